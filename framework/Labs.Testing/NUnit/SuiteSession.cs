using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>Runs the scenarios of one test assembly during <c>dotnet test</c>, and holds the state that they share.</summary>
/// <remarks>
/// <para>NUnit sees each scenario as one test, which <see cref="ScenarioCommand"/> passes to this class. A run goes like this:</para>
/// <list type="number">
/// <item>The first test creates the session, which loads the submission once.</item>
/// <item>Each test runs its scenario's trials, starting with the seeds that failed last time, and reports one trial that didn't pass. Under
/// a debugger, it runs a single trial instead.</item>
/// <item>After the last test, the session saves the outcomes and prints the summary.</item>
/// </list>
/// <para>Unlike the grader, the session can't kill a trial that never ends, because all trials share its process. Such a trial keeps its
/// memory, and later scenarios must not be blamed for the shortage. So the remaining scenarios are skipped if the heap is half full before
/// a scenario, or if a scenario starts with leftover memory in use and then runs into a limit.</para>
/// <para>A scenario that needs code which the student hasn't written is <i>unwritten</i>. It fails, unless it is <i>optional</i>: one of
/// the lab's that gives no points. Missing code shows either as a <see cref="SubjectException"/> or as a failed trial, so an optional
/// scenario is skipped in both places.</para>
/// <para>Trials must run through <see cref="TrialRunner"/> and be judged by a <see cref="VerdictRule"/>, as in the grader, so that a seed
/// gives students the same result in both. Check an edit with <c>ScenarioTests</c>, <c>RunOutputTests</c> and <c>DebugTests</c>.</para>
/// </remarks>
internal sealed class SuiteSession
{
    private const string HeapExhaustedMessage =
        "The remaining scenarios were not run, because code that never ends has taken their memory.";

    // Lazy also caches an exception of the constructor, so every test of the assembly gets the same exception object.
    private static readonly ConcurrentDictionary<Assembly, Lazy<SuiteSession>> Sessions = new();

    private readonly Suite _suite;
    private readonly SuiteSettings _settings;

    // Where the submission and its repository are, and the loaded submission.
    private readonly SubmissionLocation _location;
    private readonly Subject _subject;

    // The seeds that failed in earlier runs, which are tried first. Null outside a repository.
    private readonly RememberedSeeds? _rememberedSeeds;

    // Null unless a debugger is attached.
    private readonly DebugSession? _debug;

    // Reruns a failed trial to collect details for its report.
    private readonly LimitedReplay _replay;

    private readonly TestFailures _failures;
    private readonly TestSummary _summary;

    // `labs status` shows the saved results, and uses a hash of the sources to tell whether they are stale. Both fields are null unless the
    // lab's tests run on the student's own code.
    private readonly LastTestRuns? _lastRuns;
    private readonly TestedSources? _sources;

    private readonly Dictionary<Scenario, TestOutcome> _outcomes = [];

    // For an unwritten scenario, the earlier lab to which the missing code belongs; null if it is the tested lab's.
    private readonly Dictionary<Scenario, string?> _missingLabs = [];

    // Findings that are worth a warning, but don't fail a trial.
    private readonly List<Advice> _advice = [];

    private bool _isHeapExhausted;

    private SuiteSession(Assembly assembly)
    {
        var tested = new TestedSuite(assembly);
        _settings = SuiteSettings.FromEnvironment();
        // This attribute gives the test assembly a place where the debugger can break.
        var entry = DebugEntryAttribute.Of(assembly);
        bool isDebugging = entry?.IsAttached ?? Debugger.IsAttached;
        // Weaving instruments the compiled code, but a debugger needs the original.
        _suite = tested.Load(weave: !isDebugging);
        _settings.CheckPart(_suite);
        _location = tested.Place;
        PrintHeading();
        _subject = _location.LoadSubmission(_suite.Lab, weave: !isDebugging);
        _rememberedSeeds = _location.Root is null ? null : new RememberedSeeds(_location.Root);
        _debug = isDebugging ? new DebugSession(_location, _suite.Lab.Name, entry, TestRunOutput.Writer) : null;
        _replay = new LimitedReplay(_subject, _settings.TimeLimit);
        _failures = new TestFailures(_location.ForReports(_suite.Lab), _replay);
        _summary = new TestSummary(_suite, _location, _settings, tested.IsMine);
        // Save progress only if the student's own code (IsOwnWork) runs against the lab's tests, not against tests that the student wrote
        // (IsMine).
        if (_location is { IsOwnWork: true, Root: { } root } && !tested.IsMine)
        {
            _lastRuns = new LastTestRuns(root, _suite.Lab.Name);
            _sources = TestedSources.Read(root, _suite.Lab, _location.Models, _location.BuiltAt());
        }
    }

    private bool HasFailed => _failures.First is not null;

    /// <summary>Returns the session of a suite. The first call loads the submission.</summary>
    public static SuiteSession Of(Assembly assembly) =>
        Sessions.GetOrAdd(assembly, static key => new Lazy<SuiteSession>(() => new SuiteSession(key))).Value;

    /// <summary>Prints the summary of a suite's run, and stores its results for <c>labs status</c>. Does nothing if no session was created,
    /// or under a debugger.</summary>
    public static void End(Assembly assembly)
    {
        if (Sessions.TryGetValue(assembly, out var session) && session is { IsValueCreated: true, Value._debug: null })
            session.Value.End();
    }

    /// <summary>Runs the trials of a scenario.</summary>
    /// <param name="name">The scenario.</param>
    /// <param name="test">Receives the verdict, with the report of one trial that did not pass.</param>
    public void Run(string name, TestResult test)
    {
        var scenario = _suite.Scenarios.First(scenario => scenario.Name == name);
        try
        {
            _outcomes[scenario] = Run(scenario, test);
        }
        catch (SubjectException missing) when (scenario is { Points: 0, IsMine: false } && missing.IsUnwritten)
        {
            // The submission lacks a class, but the scenario is optional.
            _missingLabs[scenario] = missing.MissingLab;
            _outcomes[scenario] = SkipOptionalPart(scenario, test);
        }
        catch (SubjectException error)
        {
            _failures.Add(scenario, error, test);
            _missingLabs[scenario] = error.MissingLab;
            _outcomes[scenario] = error.IsUnwritten ? TestOutcome.Unwritten : TestOutcome.Failed;
        }
    }

    private void PrintHeading()
    {
        string models = string.Concat(_location.Models.Select(lab => $", on the model of {lab}"));
        TestRunOutput.Writer.WriteLine($"Testing the submission in {_location.Submission} ({Path.GetFileName(_location.Subject)}){models}");
        // The suite's warnings are meant for the instructor, so print them only in a run of the reference solution.
        if (_location.ReferenceNotice(_suite.Lab.Name) is { } notice)
            TestRunOutput.Writer.WriteLine(string.Join('\n', _suite.Warnings.Prepend(notice)));
    }

    private void End()
    {
        if (_sources is not null)
            _lastRuns?.Save(_sources, _suite.Scenarios, _outcomes, _missingLabs, isSeedChosen: _settings.Seed is not null);
        var lines = _summary.Lines(_outcomes, _missingLabs, _failures, _advice);
        if (_isHeapExhausted)
            lines = lines.Append(HeapExhaustedMessage);
        // After a failure, WriteLast prints the summary as a warning, because the terminal logger of `dotnet test` shows only errors and
        // warnings at the end. That logger can't simply be turned off: without it, a run of a whole solution file loses failures or hangs.
        TestRunOutput.WriteLast(string.Join('\n', lines), HasFailed);
    }

    private TestOutcome Run(Scenario scenario, TestResult test)
    {
        if (_settings.Skips(scenario))
        {
            test.SetResult(ResultState.Ignored, $".runsettings chooses part {_settings.Part}.");
            return TestOutcome.NotRun;
        }

        // If the submission doesn't implement an extra interface that the scenario needs, no code runs, so there is nothing to debug.
        // RunTrials then gets a failed trial that counts as unwritten.
        if (_debug is not null && !OptionalPart.IsMissing(scenario, _subject))
            return Debug(_debug, scenario, test);
        if (_isHeapExhausted || TestHeap.IsHalfFull())
            return SkipForLackOfMemory(test);
        return RunTrials(scenario, test);
    }

    private TestOutcome Debug(DebugSession debug, Scenario scenario, TestResult test)
    {
        if (debug.Run(scenario, _subject, _settings.Seed) is { } report)
        {
            TestFailures.Fail(test, report);
            return TestOutcome.Failed;
        }

        test.SetResult(ResultState.Success);
        return TestOutcome.PassedFewTrials;
    }

    private TestOutcome RunTrials(Scenario scenario, TestResult test)
    {
        // The seed makes no difference if the scenario is a plan (a file with the steps of one trial), or if no code will run.
        bool needsOneTrial = scenario.Plan is not null || OptionalPart.IsMissing(scenario, _subject);
        List<ulong> regularSeeds = [.. RegularSeedsOf(scenario)];
        List<ulong> seeds = [.. RememberedSeedsOf(scenario).Union(regularSeeds).Take(needsOneTrial ? 1 : int.MaxValue)];
        // This rule tolerates no timeouts, unlike the rule for a grade, because a student who is looking for bugs wants to see rare ones.
        var rule = VerdictRule.OfDebugging(scenario);
        // If earlier scenarios left memory behind and this scenario then hits a limit, it may not be at fault. Measure before it runs.
        bool hasLeftovers = TestHeap.HasLeftovers();
        // The trials run in parallel, so RunTrial must be thread-safe. Once the scenario can't pass, the batch may stop early.
        var results = new TrialBatch(seeds, seed => RunTrial(scenario, seed, regularSeeds.IndexOf(seed)), _settings.TimeLimit, rule).Run();
        bool hasPassed = rule.Judge(TrialTally.Of(results)) == Verdict.Passed;
        if (!hasPassed && hasLeftovers && results.Exists(TrialBatch.HasMetHostLimit))
            return SkipForLackOfMemory(test);

        UpdateRememberedSeeds(scenario, results);
        _advice.AddRange(Advice.FindAll(scenario, results));
        if (hasPassed)
        {
            Pass(results, test);
            return needsOneTrial || results.Count >= scenario.Trials ? TestOutcome.Passed : TestOutcome.PassedFewTrials;
        }

        var failed = new FailedTest(scenario, results, seeds.Count);
        _missingLabs[scenario] = failed.Shown.Run.Failure?.Violation.MissingLab;
        // Skip an optional scenario if the trial picked for the report (Shown) failed only for lack of code.
        if (!scenario.IsMine && FailureReport.IsLeftOut(scenario, failed.Shown))
            return SkipOptionalPart(scenario, test);
        // ProbeFailure reruns the trial while inspecting the servers, to find the first wrong state. Add also fails the test.
        _failures.Add(failed with { Shown = _replay.ProbeFailure(scenario, failed.Shown) }, test);
        return failed.Shown.IsUnwritten() ? TestOutcome.Unwritten : TestOutcome.Failed;
    }

    // trialIndex is the seed's position among the regular seeds, or -1 for a remembered seed that isn't among them.
    private TrialResult RunTrial(Scenario scenario, ulong seed, int trialIndex)
    {
        var watch = Stopwatch.StartNew();
        var options = new TrialOptions
        {
            // Probing (inspecting the servers' state during the trial) is slow, so probe only trial 0. Other failures aren't probed at once
            // either (probesLater), because RunTrials reruns just the one that it reports.
            Probing = ProbeRule.OfTrial(trialIndex, probesLater: true),
            // A stress test polls this, and stops early once half of the time or of the heap is used.
            IsNearHostLimit = () => 2 * watch.Elapsed > _settings.TimeLimit || TestHeap.IsHalfFull(),
        };
        // Guard turns running out of memory into a failed trial.
        return TestHeap.Guard(seed, () => TrialRunner.Run(scenario, _subject, seed, options));
    }

    private void UpdateRememberedSeeds(Scenario scenario, List<TrialResult> results)
    {
        var seedsOf = results.ToLookup(result => result.Verdict, result => result.Seed);
        if (scenario.Plan is null && !OptionalPart.IsMissing(results[0]))
            _rememberedSeeds?.Update(_suite.Lab.Name, scenario.SeedName, [.. seedsOf[Verdict.Failed]], [.. seedsOf[Verdict.Passed]]);
    }

    private static void Pass(List<TrialResult> results, TestResult test)
    {
        var notChecked = results.FindAll(result => result.Verdict == Verdict.Inconclusive);
        if (notChecked.Count > 0)
            test.OutWriter.WriteLine($"Not checked: {notChecked.Count} of {results.Count} trials; {notChecked[0].Run.Inconclusive}.");
        test.SetResult(ResultState.Success);
    }

    private TestOutcome SkipForLackOfMemory(TestResult test)
    {
        // An endless loop in a crashed node can use up memory without failing any scenario. But a run that couldn't finish must not be
        // green, so if nothing has failed yet, the first skipped test fails.
        if (!HasFailed && !_isHeapExhausted)
            test.SetResult(ResultState.Failure, $"{HeapExhaustedMessage} Run them with: {_location.LabsCommand("grade", _suite.Lab.Name)}");
        else
            test.SetResult(ResultState.Ignored, "Not run.");
        _isHeapExhausted = true;
        return TestOutcome.NotRun;
    }

    private TestOutcome SkipOptionalPart(Scenario scenario, TestResult test)
    {
        string why = PartOutcome.DescribeUnwritten([_missingLabs[scenario]]);
        test.SetResult(ResultState.Ignored, $"Part {scenario.Part} is optional, and {why}.");
        return TestOutcome.Unwritten;
    }

    /// <summary>Lists one seed for each trial, derived from the base seed and the scenario's name in the same way as in a grade.</summary>
    private IEnumerable<ulong> RegularSeedsOf(Scenario scenario)
    {
        ulong start = _settings.Seed ?? Seeds.OfLab(_suite.Lab.Name);
        return Enumerable.Range(0, _settings.Trials ?? scenario.Trials).Select(trial => Seeds.Derive(start, scenario.SeedName, trial));
    }

    /// <summary>Lists the seeds that failed last time, and so run first. There are none if the student has set a base seed.</summary>
    private IEnumerable<ulong> RememberedSeedsOf(Scenario scenario) =>
        _settings.Seed is null ? _rememberedSeeds?.Of(_suite.Lab.Name, scenario.SeedName) ?? [] : [];
}
