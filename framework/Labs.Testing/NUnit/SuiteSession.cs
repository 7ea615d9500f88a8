using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>Runs a lab's tests on a submission during one <c>dotnet test</c>.</summary>
/// <remarks>
/// <para>NUnit sees each scenario as one test, and <see cref="ScenarioCommand"/> passes it to this class. The session loads the submission
/// once, runs each scenario's trials, and reports one that did not pass. Under a debugger, <see cref="DebugSession"/> runs a single trial
/// instead.</para>
/// <para>The session ends with a summary. After a failure, that is printed as a warning, because the terminal logger of <c>dotnet test</c>
/// shows only errors and warnings at the end. That logger stays on, because without it a run of a whole solution file loses failures or
/// hangs. So <see cref="LoggerRows"/> fits the lines to it.</para>
/// <para>A change must keep this rule: trials run through <see cref="TrialRunner"/>, and are judged by a <see cref="VerdictRule"/>, as in
/// the grader. So a seed gives students the same result in both.</para>
/// </remarks>
internal sealed class SuiteSession
{
    private const string HeapIsTaken = "The remaining scenarios were not run, because code that never ends has taken their memory.";

    private static readonly ConcurrentDictionary<Assembly, Lazy<SuiteSession>> Sessions = new();

    private readonly Suite _suite;
    private readonly SuiteSettings _settings;
    private readonly SuitePlace _place;
    private readonly Subject _subject;
    private readonly RememberedSeeds? _remembered;
    private readonly DebugSession? _debug;
    private readonly LimitedReplay _replay;
    private readonly TestFailures _failures;
    private readonly TestSummary _summary;
    private readonly LastTestRuns? _lastRuns;
    private readonly TestedSources? _sources;
    private readonly Dictionary<Scenario, TestOutcome> _outcomes = [];
    private readonly List<Advice> _advice = [];
    private bool _isHeapTaken;

    private SuiteSession(Assembly assembly)
    {
        var tested = new TestedSuite(assembly);
        _settings = SuiteSettings.FromEnvironment();
        var entry = DebugEntryAttribute.Of(assembly);
        bool isDebugging = entry?.IsAttached ?? Debugger.IsAttached;
        _suite = tested.Load(weave: !isDebugging);
        _settings.CheckPart(_suite);
        _place = tested.Place;
        PrintHeading();
        _subject = _place.Load(weave: !isDebugging);
        _remembered = _place.Root is null ? null : new RememberedSeeds(_place.Root);
        _debug = isDebugging ? new DebugSession(_place, _suite.Lab.Name, entry, RunNotes.Writer) : null;
        _replay = new LimitedReplay(_subject, _settings.TimeLimit);
        _failures = new TestFailures(_place.ForReports(_suite.Lab), _replay);
        _summary = new TestSummary(_suite, _place, _settings, tested.IsMine);
        if (_place is { IsOwnWork: true, Root: { } root } && !tested.IsMine)
        {
            _lastRuns = new LastTestRuns(root, _suite.Lab.Name);
            _sources = TestedSources.Read(root, _suite.Lab, _place.Models, _place.BuiltAt());
        }
    }

    private bool HasFailed => _failures.First is not null;

    /// <summary>Returns the session of a suite. The first call loads the submission.</summary>
    public static SuiteSession Of(Assembly assembly) =>
        Sessions.GetOrAdd(assembly, static key => new Lazy<SuiteSession>(() => new SuiteSession(key))).Value;

    /// <summary>Prints the summary of a suite's run, and stores its results for <c>labs status</c>.</summary>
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
            _outcomes[scenario] = LeaveOut(scenario, test);
        }
        catch (SubjectException error)
        {
            _failures.Add(scenario, error, test);
            _outcomes[scenario] = error.IsUnwritten ? TestOutcome.Unwritten : TestOutcome.Failed;
        }
    }

    private void PrintHeading()
    {
        string models = string.Concat(_place.Models.Select(lab => $", on the model of {lab}"));
        RunNotes.Writer.WriteLine($"Testing the submission in {_place.Submission} ({Path.GetFileName(_place.Subject)}){models}");
        if (_place.ReferenceNotice(_suite.Lab.Name) is { } notice)
            RunNotes.Writer.WriteLine(string.Join('\n', _suite.Warnings.Prepend(notice)));
    }

    private void End()
    {
        if (_sources is not null)
            _lastRuns?.Keep(_sources, _suite.Scenarios, _outcomes, isSeedChosen: _settings.Seed is not null);
        var lines = _summary.Lines(_outcomes, _failures, _advice);
        if (_isHeapTaken)
            lines = lines.Append(HeapIsTaken);
        RunNotes.WriteLast(string.Join('\n', lines), HasFailed);
    }

    private TestOutcome Run(Scenario scenario, TestResult test)
    {
        if (_settings.Skips(scenario))
        {
            test.SetResult(ResultState.Ignored, $".runsettings chooses part {_settings.Part}.");
            return TestOutcome.NotRun;
        }

        if (_debug is not null && !OptionalPart.IsMissing(scenario, _subject))
            return Debug(_debug, scenario, test);
        if (_isHeapTaken || TestHeap.IsHalfFull())
            return GiveUp(test);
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
        bool isOnce = scenario.Plan is not null || OptionalPart.IsMissing(scenario, _subject);
        List<ulong> ofGrade = [.. SeedsOf(scenario)];
        List<ulong> seeds = [.. RememberedOf(scenario).Union(ofGrade).Take(isOnce ? 1 : int.MaxValue)];
        var rule = VerdictRule.OfDebugging(scenario);
        bool hasLeftovers = TestHeap.HasLeftovers();
        var results = new TrialBatch(seeds, seed => RunTrial(scenario, seed, ofGrade.IndexOf(seed)), _settings.TimeLimit, rule).Run();
        bool hasPassed = rule.Judge(TrialTally.Of(results)) == Verdict.Passed;
        if (!hasPassed && hasLeftovers && results.Exists(TrialBatch.HasMetHostLimit))
            return GiveUp(test);

        Remember(scenario, results);
        _advice.AddRange(Advice.In(scenario, results));
        if (hasPassed)
        {
            Pass(results, test);
            return isOnce || results.Count >= scenario.Trials ? TestOutcome.Passed : TestOutcome.PassedFewTrials;
        }

        var failed = new FailedTest(scenario, results, seeds.Count);
        if (!scenario.IsMine && FailureReport.IsLeftOut(scenario, failed.Shown))
            return LeaveOut(scenario, test);
        _failures.Add(failed with { Shown = _replay.ProbeFailure(scenario, failed.Shown) }, test);
        return failed.Shown.IsUnwritten() ? TestOutcome.Unwritten : TestOutcome.Failed;
    }

    // A remembered seed that a grade doesn't have gets the number -1.
    private TrialResult RunTrial(Scenario scenario, ulong seed, int number)
    {
        var watch = Stopwatch.StartNew();
        var options = new TrialOptions
        {
            Probing = ProbeRule.OfTrial(number, probesLater: true),
            IsNearHostLimit = () => 2 * watch.Elapsed > _settings.TimeLimit || TestHeap.IsHalfFull(),
        };
        return TestHeap.Guard(seed, () => TrialRunner.Run(scenario, _subject, seed, options));
    }

    private void Remember(Scenario scenario, List<TrialResult> results)
    {
        var seedsOf = results.ToLookup(result => result.Verdict, result => result.Seed);
        if (scenario.Plan is null && !OptionalPart.IsMissing(results[0]))
            _remembered?.Update(_suite.Lab.Name, scenario.SeedName, [.. seedsOf[Verdict.Failed]], [.. seedsOf[Verdict.Passed]]);
    }

    private static void Pass(List<TrialResult> results, TestResult test)
    {
        var notChecked = results.FindAll(result => result.Verdict == Verdict.Inconclusive);
        if (notChecked.Count > 0)
            test.OutWriter.WriteLine($"Not checked: {notChecked.Count} of {results.Count} trials; {notChecked[0].Run.Inconclusive}.");
        test.SetResult(ResultState.Success);
    }

    private TestOutcome GiveUp(TestResult test)
    {
        // A loop in a crashed node fails no scenario, but a run that couldn't finish must not be green.
        if (!HasFailed && !_isHeapTaken)
            test.SetResult(ResultState.Failure, $"{HeapIsTaken} Run them with: {_place.Command("grade", _suite.Lab.Name)}");
        else
            test.SetResult(ResultState.Ignored, "Not run.");
        _isHeapTaken = true;
        return TestOutcome.NotRun;
    }

    private static TestOutcome LeaveOut(Scenario scenario, TestResult test)
    {
        test.SetResult(ResultState.Ignored, $"Part {scenario.Part} is optional, and not written yet.");
        return TestOutcome.Unwritten;
    }

    private IEnumerable<ulong> SeedsOf(Scenario scenario)
    {
        ulong start = _settings.Seed ?? Seeds.OfLab(_suite.Lab.Name);
        return Enumerable.Range(0, _settings.Trials ?? scenario.Trials).Select(trial => Seeds.Derive(start, scenario.SeedName, trial));
    }

    /// <summary>Lists the seeds that failed last time, and so run first. There are none if a certain seed was requested.</summary>
    private IEnumerable<ulong> RememberedOf(Scenario scenario) =>
        _settings.Seed is null ? _remembered?.Of(_suite.Lab.Name, scenario.SeedName) ?? [] : [];
}
