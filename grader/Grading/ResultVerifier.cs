using System.Text.Json;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Implements <c>grade --verify</c>, which detects a forged or wrong result file by grading the submission again.</summary>
/// <remarks>
/// <para>Trials are deterministic, so the same submission and seeds must give the same result. This class takes the settings for the rerun
/// from the file, and prints how the two results compare. It runs no trials itself, and the file is untrusted input.</para>
/// <para>The caller takes these steps in order, and stops at the first obstacle:</para>
/// <list type="number">
/// <item><see cref="CheckHidden"/> and <see cref="NeedsOtherRelease"/> decide whether the file can be verified here at all.</item>
/// <item><see cref="WithTrialsOfFile"/> sets up the rerun.</item>
/// <item><see cref="ProvenanceDifferences"/> checks that the rerun grades the same code with the same tests.</item>
/// <item>The caller runs the trials, and gives the result to <see cref="PrintComparison"/>.</item>
/// </list>
/// <para>A file of an earlier release may differ in some ways, and still be right. <see cref="ReleaseDifferences"/> excuses those.
/// Throughout, <c>stored</c> means the file's result, and <c>now</c> that of the rerun. A result's <c>Tests</c> are its scenarios, and its
/// <c>Framework</c> is the release of Labs that wrote it.</para>
/// </remarks>
internal sealed class ResultVerifier(SavedResult saved, BuiltSuite suite, TextWriter output)
{
    private const int ShownDifferencesMax = 20;

    // The most trials of one scenario that StoredTrialsOf accepts from the untrusted file.
    private const int TrialsMax = 1_000_000;

    private const string ReleasesHint = "grader/reference/compatibility.md lists the releases";

    private readonly LabResult _file = saved.Result;
    private readonly ReleaseDifferences _releases = new(saved.Result, suite);

    /// <summary>The seed from which the file's trial seeds were derived. If they came from a secret, this is only an id for them.</summary>
    public ulong BaseSeed => _file.BaseSeed;

    /// <summary>The scenarios of the file, in its order.</summary>
    /// <exception cref="InputException">The lab doesn't have one of them.</exception>
    public IReadOnlyList<Scenario> Scenarios => field ??= FindScenarios();

    /// <summary>Whether the file's release is later than this one, or so old that all its seeds give other runs today.</summary>
    public bool NeedsOtherRelease => !Release.HasSameTrials(_file.Framework);

    /// <summary>Checks that the file and the lab either both have the hidden scenarios, or both lack them.</summary>
    /// <remarks>The <i>handout</i>, which students get, normally lacks the hidden scenarios, and knows only their points.</remarks>
    /// <exception cref="InputException">Only one of them has the hidden scenarios.</exception>
    public void CheckHidden()
    {
        // HiddenPoints counts the points of hidden scenarios that are absent. So it is positive only in a handout and in its results.
        if (_file.HiddenPoints > 0 && suite.Suite.Scenarios.Any(scenario => scenario.IsHidden))
            throw new InputException("the result was graded in a handout, without the hidden scenarios; verify it in that handout, or grade the submission here without --verify");
        if (_file.Tests.Any(test => test.IsHidden) && suite.Suite.Lab.Parts.Any(part => part.HiddenPoints > 0))
            throw new InputException("the result includes hidden scenarios, which this handout lacks; only the instructor's course can verify it");
    }

    public void PrintNeededRelease()
    {
        string release = PlainText.Line(_file.Framework, most: 100);
        output.WriteLine($"Not verified: this file needs release {release}, which graded it.");
        output.WriteLine($"  framework: \"{release}\" in the file, \"{Release.Current}\" now");
        output.WriteLine($"In this release, the same seeds {(Release.IsNewerThanCurrent(release) ? "may " : "")}produce different trials; {ReleasesHint}.");
    }

    /// <summary>Returns a request that runs the same trials as the grade that wrote the file.</summary>
    /// <exception cref="InputException">The file's numbers of trials are inconsistent.</exception>
    public GradeRequest WithTrialsOfFile(GradeRequest request)
    {
        IEnumerable<(Scenario Scenario, TestResult Stored)> pairs = Scenarios.Zip(_file.Tests);
        // If the lab's tests have changed since the file's release, their default numbers of trials at that time are unknown. So each
        // scenario simply runs as many trials as the file has.
        if (_releases.HasLabChanged)
            return request with { TrialsByScenario = pairs.ToDictionary(pair => pair.Scenario.Name, StoredTrialsOf) };

        // The file doesn't record the --trials option, so it is inferred from the scenarios that ran to their end.
        var inference = new PlannedTrials(saved);
        var planned = request with { Trials = inference.Infer(Scenarios) };
        // A student's own grade cuts a scenario short once it has lost its points. The rerun may end it after equally many failures.
        var endedEarly = pairs.Where(pair => inference.StatesEndAsLost(pair.Stored, planned.TrialsOf(pair.Scenario)));
        return planned with
        {
            EarlyEnds = endedEarly.ToDictionary(pair => pair.Scenario.Name, pair => pair.Stored.Failed),
            // Old releases could also cut short a scenario that had not yet lost its points. Such a scenario runs only the file's trials.
            TrialsByScenario = pairs.ToDictionary(
                pair => pair.Scenario.Name,
                pair => _releases.Trials.MayHaveEndedByOldRule(pair.Stored) ? pair.Stored.Trials : planned.TrialsOf(pair.Scenario)),
        };
    }

    /// <summary>Lists the differences in what is graded, such as the submission's hash. Any of them makes a rerun pointless.</summary>
    /// <param name="now">Today's result. It needs no finished trials.</param>
    public IReadOnlyList<Difference> ProvenanceDifferences(GradeRequest request, LabResult now) =>
        // Excuse copies the file's value into today's result wherever two releases may rightly differ.
        ResultComparison.ProvenanceDifferences(saved, _releases.Excuse(request.Submission, now));

    /// <summary>Prints that the file is not verified because of some differences.</summary>
    public void PrintNotVerified(IReadOnlyList<Difference> differences) => PrintNotVerified(differences, shown: differences);

    /// <summary>Prints whether the rerun had the same result, and returns the exit status.</summary>
    /// <returns>Here, <c>Passed</c> means verified and <c>PointsLost</c> not verified, whatever the submission's score is.</returns>
    public int PrintComparison(GradeRequest request, LabResult now)
    {
        PrintWhatIsNotChecked(now);
        var differences = ResultComparison.Differences(saved, _releases.Excuse(request.Submission, now));
        if (differences.Count == 0)
        {
            PrintVerified(now);
            return ExitStatus.Passed;
        }

        ExplainDifferences(request, now, differences);
        return ExitStatus.PointsLost;
    }

    // Both results have the scenarios in the order of the file.
    private IEnumerable<(TestResult Stored, TestResult Now)> PairedWith(LabResult now) => _file.Tests.Zip(now.Tests);

    private void PrintWhatIsNotChecked(LabResult now)
    {
        // A file from which a scenario was deleted looks like one that was made with --part or --scenario. So the gap can't be rejected,
        // only pointed out.
        var (tests, all) = (now.Tests.Count, suite.Suite.Scenarios.Count);
        if (tests < all) output.WriteLine($"The file has only {tests} of the lab's {all} scenarios; its points cover only these.");
        if (_releases.HasLabChanged)
        {
            output.WriteLine(
                $"The lab has changed since release {_file.Framework} gave {_file.Score} of {_file.MaxScore} points. "
                + "Each scenario's maximum points and number of trials were taken from the file; only that release can check them.");
        }

        // MayDiffer means that the scenario, a rule or a limit has changed since the file's release, so a seed may give another run.
        int withOtherTrials = PairedWith(now).Count(pair => _releases.Trials.MayDiffer(pair.Stored, pair.Now));
        if (withOtherTrials > 0)
        {
            output.WriteLine(
                $"Since release {_file.Framework}, the trials of {withOtherTrials} of these scenarios may have changed. "
                + "Of these, only the verdicts were compared; only that release can repeat their trials.");
        }
    }

    private void ExplainDifferences(GradeRequest request, LabResult now, IReadOnlyList<Difference> differences)
    {
        var otherVerdicts = PairedWith(now)
            .Where(pair => _releases.IsOfEarlierRelease && pair.Stored.Verdict != pair.Now.Verdict)
            .ToList();
        var changed = otherVerdicts.FindAll(pair => _releases.Trials.MayDiffer(pair.Stored, pair.Now));
        // A changed scenario with another verdict is listed below. Its counts and hashes are expected to differ, so leave them out.
        var shown = differences.Where(difference => !changed.Exists(pair => pair.Stored.Name == difference.Scenario));
        PrintNotVerified(differences, [.. shown]);
        PrintVerdicts($"These scenarios have changed since release {_file.Framework}, and now give other verdicts:", changed);
        PrintVerdicts("These scenarios give other verdicts, although they are not marked as changed:", [.. otherVerdicts.Except(changed)]);
        if (differences.Any(difference => difference.Member == Difference.Tests))
            PrintAdvice(request, haveScenariosChanged: changed.Count > 0);
    }

    private static int StoredTrialsOf((Scenario Scenario, TestResult Stored) pair) => pair.Stored.Trials is > 0 and <= TrialsMax
        ? pair.Stored.Trials
        : throw new InputException($"the result can't be repeated: it has {pair.Stored.Trials} trials of {pair.Scenario.Name}");

    private Scenario[] FindScenarios()
    {
        Scenario[] found = [.. _file.Tests.Select(test => suite.Suite.Find(test.Name) ?? throw new InputException(
            $"{suite.Suite.Lab.Name} has no scenario '{test.Name}', which is in the result; use the lab as it was when release "
            + $"{_file.Framework} graded it"))];
        // A renamed scenario is also found by its former names, so two different names in the file can mean the same scenario.
        return found.CountBy(scenario => scenario.Name).FirstOrDefault(name => name.Value > 1) is { Key: { } duplicate }
            ? throw new InputException($"the result has the scenario {duplicate} twice, under two of its names")
            : found;
    }

    // The totals can differ although the comparison found no difference. If the lab has changed, the comparison takes each scenario's
    // maximum points from the file, where a forger could have moved points to the scenarios that passed.
    private void PrintVerified(LabResult now) => output.WriteLine(now.Score == _file.Score && now.MaxScore == _file.MaxScore
        ? "Verified: the second grading has the same result as the file."
        : "Verified: the verdicts are the same, but the points could not be checked. "
            + $"Today's score differs: {now.Score} of {now.MaxScore}, not {_file.Score} of {_file.MaxScore}.");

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
            output.WriteLine($"To check the file's verdicts, verify with release {_file.Framework}; {ReleasesHint}.");
        else if (_releases.HasLabChanged)
            output.WriteLine($"A scenario may have been corrected since. To be sure, verify with release {_file.Framework}; {ReleasesHint}.");
    }

    // Whether the user may have forgotten --seed-secret. A file doesn't say whether its base seed is a real seed or the id of a secret. The
    // base seed is known to be real if it is the lab's default, or if the seed of a listed failure can be derived from it.
    private bool MayNeedSecret(GradeRequest request)
    {
        if (request.Secret is not null || BaseSeed == Seeds.OfLab(suite.Suite.Lab.Name)) return false;
        return !Scenarios.Zip(_file.Tests).Any(
            pair => pair.Second.Failures.Any(failure => failure.Seed == Seeds.Derive(BaseSeed, pair.First.SeedName, failure.Trial)));
    }

    private void PrintNotVerified(IReadOnlyList<Difference> differences, IReadOnlyList<Difference> shown)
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
