using System.Text.Json;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Repeats the grading of a result file, and says whether the result is the same (<c>--verify</c>).</summary>
/// <remarks>A new release may add scenarios to a suite, and change points and numbers of trials. A result of an earlier release with the
/// same trials is therefore repeated with its own scenarios, points and numbers of trials.</remarks>
/// <param name="saved">The file.</param>
/// <param name="suite">The lab's suite.</param>
/// <param name="output">The writer for the answer.</param>
internal sealed class ResultCheck(SavedResult saved, BuiltSuite suite, TextWriter output)
{
    private const int DifferencesMax = 20;
    private const int TrialsMax = 1_000_000;
    private const string Releases = "grader/reference/compatibility.md lists the releases";

    private readonly LabResult _file = saved.Result;

    /// <summary>The seed from which the trial seeds were derived, or the id of the set of seeds.</summary>
    public ulong BaseSeed => _file.BaseSeed;

    /// <summary>The scenarios of the file, in its order.</summary>
    /// <exception cref="InputException">The lab doesn't have one of them.</exception>
    public IReadOnlyList<Scenario> Scenarios => field ??= FindScenarios();

    private bool IsOfEarlierRelease => _file.Framework != Release.Current;

    private bool IsSameSuite => _file.SuiteHash == suite.SourceHash || (IsOfEarlierRelease && suite.FormerHashes.Contains(_file.SuiteHash));

    private bool HasOwnPoints => IsOfEarlierRelease && !IsSameSuite;

    /// <summary>Prints which release the file needs, if this one can't repeat its trials.</summary>
    /// <returns>Whether it needs another release.</returns>
    public bool PrintNeededRelease()
    {
        if (Release.HasSameTrials(_file.Framework)) return false;
        string release = PlainText.Line(_file.Framework, most: 100);
        output.WriteLine($"Not verified: this file needs release {release}, which graded it.");
        output.WriteLine($"  framework: \"{release}\" in the file, \"{Release.Current}\" now");
        output.WriteLine($"The same seeds {(Release.IsLater(release) ? "may give" : "give")} other trials in this release; {Releases}.");
        return true;
    }

    /// <summary>Gives a request the file's numbers of trials.</summary>
    /// <exception cref="InputException">The file's numbers of trials are inconsistent.</exception>
    public GradeRequest Apply(GradeRequest request)
    {
        IEnumerable<(Scenario Scenario, TestResult Stored)> pairs = Scenarios.Zip(_file.Tests);
        if (HasOwnPoints) return request with { TrialsByScenario = pairs.ToDictionary(pair => pair.Scenario.Name, TrialsOf) };

        var whole = request with { Trials = saved.Trials(Scenarios) };
        var endedEarly = pairs.Where(pair => saved.StatesEarlyEnd(pair.Stored, whole.TrialsOf(pair.Scenario)));
        return whole with
        {
            EarlyEnds = endedEarly.ToDictionary(pair => pair.Scenario.Name, pair => pair.Stored.Failed),
            TrialsByScenario = pairs.ToDictionary(
                pair => pair.Scenario.Name, pair => MayBeGivenUp(pair.Stored) ? pair.Stored.Trials : whole.TrialsOf(pair.Scenario)),
        };
    }

    /// <summary>Prints the differences in the receipt, which make it pointless to run any trial.</summary>
    /// <returns>Whether there are any.</returns>
    public bool PrintOtherReceipt(GradeRequest request, LabResult now)
    {
        var differences = saved.ReceiptDifferences(AsInFile(request, now));
        if (differences.Count > 0) Print(differences, differences);
        return differences.Count > 0;
    }

    /// <summary>Prints whether the second grading had the same result.</summary>
    /// <returns>The exit status.</returns>
    public int PrintComparison(GradeRequest request, LabResult now)
    {
        // A result with a missing scenario looks like one that was made with --part or --scenario.
        var (tests, all) = (now.Tests.Count, suite.Suite.Scenarios.Count);
        if (tests < all) output.WriteLine($"The file has only {tests} of the lab's {all} scenarios; its points cover only these.");
        if (HasOwnPoints)
        {
            output.WriteLine(
                $"The lab has changed since release {_file.Framework} gave {_file.Score} of {_file.MaxScore} points. "
                + "Each scenario's maximum points and number of trials were taken from the file; only that release can check them.");
        }

        int withOtherTrials = _file.Tests.Zip(now.Tests).Count(pair => HasOtherTrials(pair.First, pair.Second));
        if (withOtherTrials > 0)
        {
            output.WriteLine(
                $"Since release {_file.Framework}, the trials of {withOtherTrials} of these scenarios may have changed. "
                + "Of these, only the verdicts were compared; only that release can repeat their trials.");
        }

        var differences = saved.Differences(AsInFile(request, now));
        if (differences.Count == 0)
        {
            PrintVerified(now);
            return ExitStatus.Passed;
        }

        var otherVerdicts = _file.Tests.Zip(now.Tests)
            .Where(pair => IsOfEarlierRelease && pair.First.Verdict != pair.Second.Verdict)
            .ToList();
        var changed = otherVerdicts.FindAll(pair => HasOtherTrials(pair.First, pair.Second));
        // The other figures of a changed scenario say nothing.
        Print(differences, shown: [.. differences.Where(one => !changed.Exists(pair => pair.First.Name == one.Scenario))]);
        PrintVerdicts($"These scenarios have changed since release {_file.Framework}, and now give other verdicts:", changed);
        PrintVerdicts("These scenarios give other verdicts, although they are not marked as changed:", [.. otherVerdicts.Except(changed)]);
        if (differences.Any(difference => difference.Member == Difference.Tests)) PrintAdvice(request, hasChanged: changed.Count > 0);
        return ExitStatus.PointsLost;
    }

    // In files from before 1.16.0, a student's own grade may end after three failed trials that its scenario tolerates.
    private bool MayBeGivenUp(TestResult stored) =>
        Release.IsBefore(_file.Framework, "1.16.0") && stored is { Verdict: TestVerdict.Failed, Trials: 3, Failed: 3 };

    private static int TrialsOf((Scenario Scenario, TestResult Stored) pair) => pair.Stored.Trials is > 0 and <= TrialsMax
        ? pair.Stored.Trials
        : throw new InputException($"the result can't be repeated: it has {pair.Stored.Trials} trials of {pair.Scenario.Name}");

    /// <summary>Checks that the file and the lab either both have the hidden scenarios, or both lack them.</summary>
    /// <exception cref="InputException">Only one of them has the hidden scenarios.</exception>
    public void CheckHidden()
    {
        if (_file.HiddenPoints > 0 && suite.Suite.Scenarios.Any(scenario => scenario.IsHidden))
            throw new InputException("the result was graded in a handout, without the hidden scenarios; verify it in that handout, or grade the submission here without --verify");
        if (_file.Tests.Any(test => test.IsHidden) && suite.Suite.Lab.Parts.Any(part => part.HiddenPoints > 0))
            throw new InputException("the result includes hidden scenarios, which this handout lacks; only the instructor's course can verify it");
    }

    private Scenario[] FindScenarios()
    {
        Scenario[] found = [.. _file.Tests.Select(test => suite.Suite.Find(test.Name) ?? throw new InputException(
            $"{suite.Suite.Lab.Name} has no scenario '{test.Name}', which is in the result; use the lab as it was when release "
            + $"{_file.Framework} graded it"))];
        return found.CountBy(scenario => scenario.Name).FirstOrDefault(name => name.Value > 1) is { Key: { } twice }
            ? throw new InputException($"the result has the scenario {twice} twice, under two of its names")
            : found;
    }

    // Replaces what may differ between two releases with the same trials.
    private LabResult AsInFile(GradeRequest request, LabResult now) => !IsOfEarlierRelease ? now : now with
    {
        Framework = _file.Framework,
        SuiteHash = _file.SuiteHash,
        SubmissionHash = request.Submission.FormerHashes.Contains(_file.SubmissionHash) ? _file.SubmissionHash : now.SubmissionHash,
        Notes = _file.Notes,
        Tests = [.. now.Tests.Zip(_file.Tests, (test, stored) =>
            HasOtherTrials(stored, test) && test.Verdict == stored.Verdict
                ? stored with { Score = AsInFile(test, stored).Score }
                : WithMembersOf(stored, AsInFile(test, stored)))],
    };

    private bool HasOtherTrials(TestResult stored, TestResult now) =>
        Release.IsBefore(_file.Framework, suite.Suite.Find(stored.Name)?.DrawnSince)
        || (now.HasRepairedLinksEarly && Release.IsBefore(_file.Framework, Release.SameLinkRepairsSince))
        || HasLongerLoop(stored, _file.Framework)
        || MayBreakLoosenedRule(stored, _file.Framework, suite.Suite.Rules);

    /// <summary>Whether a release may have failed a trial of this scenario at a check that is more patient in this one.</summary>
    /// <remarks>A result lists only the first failures, so each later one may have broken any rule.</remarks>
    internal static bool MayBreakLoosenedRule(TestResult stored, string release, IEnumerable<Rule> rules) => rules
        .Where(rule => Release.IsBefore(release, rule.LoosenedIn))
        .Any(rule => stored.Failed > stored.Failures.Count || stored.Failures.Any(failure => failure.Rule == rule.Id));

    /// <summary>Whether a release has stopped an endless loop of this scenario later than this one does.</summary>
    internal static bool HasLongerLoop(TestResult stored, string release) =>
        Release.IsBefore(release, Release.SameLoopLimitsSince)
        && stored.Failures.Any(failure => failure.Kind == FailureReport.Word(FailureKind.BusyLoop));

    // Up to release 1.2.0, a failure had its reason only as a sentence. Only 1.4.0 counted early ends among the passes.
    internal static TestResult WithMembersOf(TestResult stored, TestResult now) => now with
    {
        Failures = stored.Failures is [{ Text: null }, ..] ? [.. WordedAs(stored, now).Select(AsSentence)] : [.. WordedAs(stored, now)],
        EndedEarly = stored.EndedEarly,
        // The framework words some advice, so its text can change although the suite has not.
        Advice = stored.Advice is not null && now.Advice is not null ? stored.Advice : now.Advice,
        AdvisedRule = now.AdvisedRule is { } found ? found with { Text = stored.AdvisedRule?.Text ?? found.Text } : null,
    };

    // A later release may describe the same run in other words, and with a more exact line.
    private static IEnumerable<TrialFailure> WordedAs(TestResult stored, TestResult now) => now.Failures.Select(failure =>
        stored.Failures.FirstOrDefault(one => one.Trial == failure.Trial && one.TraceHash == failure.TraceHash) is { } same
            ? failure with { Reason = same.Reason, Text = same.Text, Cause = same.Cause, Place = same.Place }
            : failure);

    private static TrialFailure AsSentence(TrialFailure failure) =>
        failure with { Text = null, See = null, Rule = null, Cause = null, Place = null };

    private TestResult AsInFile(TestResult now, TestResult stored) => !HasOwnPoints ? now : now with
    {
        Name = stored.Name,
        Part = stored.Part,
        Advice = stored.Advice,
        AdvisedRule = stored.AdvisedRule,
        Points = stored.Points,
        Score = now.Verdict == TestVerdict.Passed ? stored.Points : 0,
    };

    // The scores can differ only if the points were taken from the file, where anyone could have moved them.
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

    private void PrintAdvice(GradeRequest request, bool hasChanged)
    {
        if (MayNeedSecret(request)) output.WriteLine("If the first grading used secret seeds, add --seed-secret.");
        if (hasChanged)
            output.WriteLine($"To check the file's verdicts, verify with release {_file.Framework}; {Releases}.");
        else if (HasOwnPoints)
            output.WriteLine($"A scenario may have been corrected since. To be sure, verify with release {_file.Framework}; {Releases}.");
    }

    // A file doesn't say whether its base seed is the id of a secret. But the seed of a failed trial shows that it is not.
    private bool MayNeedSecret(GradeRequest request)
    {
        if (request.Secret is not null || BaseSeed == Seeds.OfLab(suite.Suite.Lab.Name)) return false;
        return !Scenarios.Zip(_file.Tests).Any(
            pair => pair.Second.Failures.Any(failure => failure.Seed == Seeds.Derive(BaseSeed, pair.First.SeedName, failure.Trial)));
    }

    private void Print(IReadOnlyList<Difference> differences, IReadOnlyList<Difference> shown)
    {
        output.WriteLine("Not verified: the second grading differs from the file.");
        foreach (var difference in shown.Take(DifferencesMax)) output.WriteLine($"  {difference.Line}");
        if (shown.Count > DifferencesMax) output.WriteLine($"  ... and {shown.Count - DifferencesMax} more");
        if (Has("suiteHash"))
            output.WriteLine("The lab or the framework has changed since the first grading. Use the commit of the repository with which it was made.");
        if (Has("submissionHash")) output.WriteLine("Other files were graded. If the first grading used --with-reference, add the same option.");

        bool Has(string member) => differences.Any(difference => difference.Member == member);
    }
}
