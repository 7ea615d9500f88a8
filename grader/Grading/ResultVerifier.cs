using System.Text.Json;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Implements <c>grade --verify</c>, which detects a forged or wrong result file by grading the submission again.</summary>
/// <remarks>
/// <para>Trials are deterministic, so the same submission and seeds must give the same result. This class takes the settings for the rerun
/// from the untrusted file, and prints how the file's result (<c>stored</c>) compares with the rerun's (<c>now</c>).</para>
/// <para>The caller takes these steps in order, and stops at the first obstacle:</para>
/// <list type="number">
/// <item><see cref="CheckHidden"/> and <see cref="NeedsOtherRelease"/> decide whether the file can be verified here at all.</item>
/// <item><see cref="WithTrialsOfFile"/> sets up the rerun.</item>
/// <item><see cref="ProvenanceDifferences"/> checks that the rerun grades the same code with the same tests.</item>
/// <item>The caller runs the trials, and gives the result to <see cref="PrintComparison"/>.</item>
/// </list>
/// <para>An honest file from an earlier release of Labs (its <c>Framework</c>) may differ from the rerun. So before the comparison,
/// <see cref="ReleaseDifferences.Excuse"/> copies some values from the file into the rerun's result, and those go unchecked. The table
/// lists the main values that are taken on trust:</para>
/// <code>
/// The file is from                                     Taken from the file
/// a later or a very old release (NeedsOtherRelease)    (the file is refused)
/// this release                                         nothing
/// an earlier release (IsOfEarlierRelease)              the release, the suite's hash, notes, the wording of messages
///   and the lab's tests have changed (HasLabChanged)   also each scenario's name, part, advice, cited rules, points and number of trials
///   and a scenario's seeds give other runs (MayDiffer) also all of that scenario's result but its score, if the verdict matches
/// </code>
/// <para>Never take a verdict or a score from the file, or a forgery would pass. Check a change with <c>VerifyTests</c> and
/// <c>EarlierGradingTests</c>.</para>
/// </remarks>
internal sealed class ResultVerifier(SavedResult resultFile, BuiltSuite suite, TextWriter output)
{
    private const int ShownDifferencesMax = 20;

    // The most trials of one scenario that StoredTrialsOf accepts from the untrusted file. An inferred --trials is not checked against it.
    private const int TrialsMax = 1_000_000;

    private const string ReleasesHint = "grader/reference/compatibility.md lists the releases";

    private readonly LabResult _stored = resultFile.Result;
    private readonly ReleaseDifferences _releases = new(resultFile.Result, suite);

    /// <summary>The seed from which the file's trial seeds were derived. If they came from a secret, this is only an id for them.</summary>
    public ulong BaseSeed => _stored.BaseSeed;

    /// <summary>The scenarios of the file, in its order.</summary>
    /// <exception cref="InputException">The lab doesn't have one of them.</exception>
    public IReadOnlyList<Scenario> Scenarios => field ??= FindScenarios();

    /// <summary>Whether the file's release is later than this one, or so old that all its seeds give other runs today.</summary>
    public bool NeedsOtherRelease => !Release.HasSameTrials(_stored.Framework);

    /// <summary>Checks that the file and the lab either both have the hidden scenarios, or both lack them.</summary>
    /// <remarks>The <i>handout</i>, which students get, normally lacks the hidden scenarios, and knows only their points.</remarks>
    /// <exception cref="InputException">Only one of them has the hidden scenarios.</exception>
    public void CheckHidden()
    {
        // HiddenPoints counts the points of hidden scenarios that are absent. So it is positive only in a handout and in its results.
        if (_stored.HiddenPoints > 0 && suite.Suite.Scenarios.Any(scenario => scenario.IsHidden))
            throw new InputException("the result was graded in a handout, without the hidden scenarios; verify it in that handout, or grade the submission here without --verify");
        if (_stored.Tests.Any(test => test.IsHidden) && suite.Suite.Lab.Parts.Any(part => part.HiddenPoints > 0))
            throw new InputException("the result includes hidden scenarios, which this handout lacks; only the instructor's course can verify it");
    }

    public void PrintNeededRelease()
    {
        string release = PlainText.Line(_stored.Framework, most: 100);
        output.WriteLine($"Not verified: this file needs release {release}, which graded it.");
        output.WriteLine($"  framework: \"{release}\" in the file, \"{Release.Current}\" now");
        output.WriteLine($"In this release, the same seeds {(Release.IsNewerThanCurrent(release) ? "may " : "")}produce different trials; {ReleasesHint}.");
    }

    /// <summary>Returns a request that runs the same trials as the grade that wrote the file.</summary>
    /// <exception cref="InputException">The file's numbers of trials are inconsistent.</exception>
    public GradeRequest WithTrialsOfFile(GradeRequest request)
    {
        IEnumerable<(Scenario Scenario, TestResult Stored)> pairs = Scenarios.Zip(_stored.Tests);
        // If the lab's tests have changed since the file's release, their default numbers of trials at that time are unknown. So each
        // scenario simply runs as many trials as the file has.
        if (_releases.HasLabChanged)
            return request with { TrialsByScenario = pairs.ToDictionary(pair => pair.Scenario.Name, StoredTrialsOf) };

        // The file doesn't record the --trials option, so it is inferred from the scenarios that ran to their end.
        var inference = new PlannedTrials(resultFile);
        var planned = request with { Trials = inference.Infer(Scenarios) };
        // A student's own grade cuts a scenario short once it has lost its points. For example, 20 trials were planned, but the file has
        // only 7, of which 3 failed. The rerun plans 20, too, but EarlyEnds stops it at its third failure, provided that the points are
        // lost by then. For an honest file, that is after the same 7 trials. So find the failed scenarios with fewer trials than planned.
        var endedEarly = pairs.Where(pair => inference.StatesEndAsLost(pair.Stored, planned.TrialsOf(pair.Scenario)));
        return planned with
        {
            EarlyEnds = endedEarly.ToDictionary(pair => pair.Scenario.Name, pair => pair.Stored.Failed),
            // This overrides Trials, and normally repeats the planned number. But old releases could cut short a scenario that had not yet
            // lost its points. EarlyEnds can't reproduce that, so such a scenario runs only as many trials as the file has.
            TrialsByScenario = pairs.ToDictionary(
                pair => pair.Scenario.Name,
                pair => _releases.Trials.MayHaveEndedByOldRule(pair.Stored) ? pair.Stored.Trials : planned.TrialsOf(pair.Scenario)),
        };
    }

    /// <summary>Lists the differences in what is graded, such as the submission's hash. Any of them makes a rerun pointless.</summary>
    /// <param name="now">Today's result. It needs no finished trials.</param>
    public IReadOnlyList<Difference> ProvenanceDifferences(GradeRequest request, LabResult now) =>
        ResultComparison.ProvenanceDifferences(resultFile, _releases.Excuse(request.Submission, now));

    /// <summary>Prints that the file is not verified because of some differences.</summary>
    public void PrintNotVerified(IReadOnlyList<Difference> differences) => PrintMismatch(differences, shown: differences);

    /// <summary>Prints whether the rerun had the same result, and returns the exit status.</summary>
    /// <returns>Here, <c>Passed</c> means verified and <c>PointsLost</c> not verified, whatever the submission's score is.</returns>
    public int PrintComparison(GradeRequest request, LabResult now)
    {
        PrintWhatIsNotChecked(now);
        var differences = ResultComparison.Differences(resultFile, _releases.Excuse(request.Submission, now));
        if (differences.Count == 0)
        {
            PrintVerified(now);
            return ExitStatus.Passed;
        }

        ExplainDifferences(request, now, differences);
        return ExitStatus.PointsLost;
    }

    // A result's Tests are its scenarios. Both results have them in the order of the file.
    private IEnumerable<(TestResult Stored, TestResult Now)> PairedWith(LabResult now) => _stored.Tests.Zip(now.Tests);

    private void PrintWhatIsNotChecked(LabResult now)
    {
        // A file from which a scenario was deleted looks like one that was made with --part or --scenario. So the gap can't be rejected,
        // only pointed out.
        var (tests, all) = (now.Tests.Count, suite.Suite.Scenarios.Count);
        if (tests < all) output.WriteLine($"The file has only {tests} of the lab's {all} scenarios; its points cover only these.");
        if (_releases.HasLabChanged)
        {
            output.WriteLine(
                $"The lab has changed since release {_stored.Framework} gave {_stored.Score} of {_stored.MaxScore} points. "
                + "Each scenario's maximum points and number of trials were taken from the file; only that release can check them.");
        }

        int withOtherTrials = PairedWith(now).Count(pair => _releases.Trials.MayDiffer(pair.Stored, pair.Now));
        if (withOtherTrials > 0)
        {
            output.WriteLine(
                $"Since release {_stored.Framework}, the trials of {withOtherTrials} of these scenarios may have changed. "
                + "Of these, only the verdicts were compared; only that release can repeat their trials.");
        }
    }

    private void ExplainDifferences(GradeRequest request, LabResult now, IReadOnlyList<Difference> differences)
    {
        // For an earlier release's file, list the differing verdicts in two groups. In a scenario that has changed since, the file may
        // still be honest. In any other scenario, no known change explains the difference.
        var withOtherVerdict = PairedWith(now)
            .Where(pair => _releases.IsOfEarlierRelease && pair.Stored.Verdict != pair.Now.Verdict)
            .ToList();
        var changed = withOtherVerdict.FindAll(pair => _releases.Trials.MayDiffer(pair.Stored, pair.Now));
        // A changed scenario with another verdict is listed below. Its counts and hashes are expected to differ, so leave them out.
        var shown = differences.Where(difference => !changed.Exists(pair => pair.Stored.Name == difference.Scenario));
        PrintMismatch(differences, shown: [.. shown]);
        PrintVerdicts($"These scenarios have changed since release {_stored.Framework}, and now give other verdicts:", changed);
        PrintVerdicts(
            "These scenarios give other verdicts, although they are not marked as changed:",
            [.. withOtherVerdict.Except(changed)]);
        if (differences.Any(difference => difference.Member == Difference.Tests))
            PrintAdvice(request, haveScenariosChanged: changed.Count > 0);
    }

    private static int StoredTrialsOf((Scenario Scenario, TestResult Stored) pair) => pair.Stored.Trials is > 0 and <= TrialsMax
        ? pair.Stored.Trials
        : throw new InputException($"the result can't be repeated: it has {pair.Stored.Trials} trials of {pair.Scenario.Name}");

    private Scenario[] FindScenarios()
    {
        Scenario[] found = [.. _stored.Tests.Select(test => suite.Suite.Find(test.Name) ?? throw new InputException(
            $"{suite.Suite.Lab.Name} has no scenario '{test.Name}', which is in the result; use the lab as it was when release "
            + $"{_stored.Framework} graded it"))];
        // A renamed scenario is also found by its former names, so two different names in the file can mean the same scenario.
        return found.CountBy(scenario => scenario.Name).FirstOrDefault(name => name.Value > 1) is { Key: { } duplicate }
            ? throw new InputException($"the result has the scenario {duplicate} twice, under two of its names")
            : found;
    }

    // The totals can differ although the comparison found no difference, because a changed lab's maximum points are taken from the file. An
    // honest old file then looks like one in which a forger has moved points to the scenarios that passed. Only the old release can tell
    // them apart. So the file counts as verified, as grader/reference/compatibility.md documents, but the message gives today's score.
    private void PrintVerified(LabResult now) => output.WriteLine(now.Score == _stored.Score && now.MaxScore == _stored.MaxScore
        ? "Verified: the second grading has the same result as the file."
        : "Verified: the verdicts are the same, but the points could not be checked. "
            + $"Today's score differs: {now.Score} of {now.MaxScore}, not {_stored.Score} of {_stored.MaxScore}.");

    private void PrintVerdicts(string heading, List<(TestResult Stored, TestResult Now)> tests)
    {
        if (tests.Count > 0) output.WriteLine(heading);
        foreach (var (stored, now) in tests)
            output.WriteLine($"  {now.Name}: {Word(stored.Verdict)} in the file, {Word(now.Verdict)} now");

        static string Word(TestVerdict verdict) => JsonNamingPolicy.CamelCase.ConvertName($"{verdict}");
    }

    private void PrintAdvice(GradeRequest request, bool haveScenariosChanged)
    {
        if (MayNeedSecret(request)) output.WriteLine("If the first grading used secret seeds, add --seed-secret.");
        if (haveScenariosChanged)
            output.WriteLine($"To check the file's verdicts, verify with release {_stored.Framework}; {ReleasesHint}.");
        else if (_releases.HasLabChanged)
            output.WriteLine(
                $"A scenario may have been corrected since. To be sure, verify with release {_stored.Framework}; {ReleasesHint}.");
    }

    // Whether the user may have forgotten --seed-secret. A file doesn't say whether its base seed is a real seed or the id of a secret. The
    // base seed is known to be real if it is the lab's default, or if the seed of a listed failure can be derived from it.
    private bool MayNeedSecret(GradeRequest request)
    {
        if (request.Secret is not null || BaseSeed == Seeds.OfLab(suite.Suite.Lab.Name)) return false;
        return !Scenarios.Zip(_stored.Tests).Any(
            pair => pair.Second.Failures.Any(failure => failure.Seed == Seeds.Derive(BaseSeed, pair.First.SeedName, failure.Trial)));
    }

    // Lists only the "shown" differences, but chooses the hints from all of them. A Member is a top-level property of the JSON file.
    private void PrintMismatch(IReadOnlyList<Difference> differences, IReadOnlyList<Difference> shown)
    {
        output.WriteLine("Not verified: the second grading differs from the file.");
        foreach (var difference in shown.Take(ShownDifferencesMax)) output.WriteLine($"  {difference.Line}");
        if (shown.Count > ShownDifferencesMax) output.WriteLine($"  ... and {shown.Count - ShownDifferencesMax} more");
        if (Has("suiteHash"))
            output.WriteLine("The lab or the framework has changed since the first grading. Use the commit of the repository with which it was made.");
        if (Has("submissionHash")) output.WriteLine("Other files were graded. If the first grading used --with-reference, add the same option.");

        bool Has(string member) => differences.Any(difference => difference.Member == member);
    }
}
