using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Labs.Simulation;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing;

/// <summary>A suite and the submission that it tests, during one <c>dotnet test</c>.</summary>
internal sealed class SuiteSession
{
    private const int LinesOfReminder = 3;

    private static readonly ConcurrentDictionary<Assembly, Lazy<SuiteSession>> Sessions = new();

    private readonly Suite _suite;
    private readonly SuiteSettings _settings;
    private readonly SuitePlace _place;
    private readonly Subject _subject;
    private readonly RememberedSeeds? _remembered;
    private readonly ShownTrials? _shown;
    private readonly DebugSession? _debug;
    private readonly List<FailureReport> _failures = [];
    private readonly Dictionary<string, ShownTrial> _trials = [];

    private SuiteSession(Assembly assembly)
    {
        var tested = new TestedSuite(assembly);
        _settings = SuiteSettings.FromEnvironment();
        var entry = DebugEntryAttribute.Of(assembly);
        bool isDebugging = entry?.IsAttached ?? Debugger.IsAttached;
        _suite = tested.Load(weave: !isDebugging);
        _place = tested.Place;
        string models = string.Concat(_place.Models.Select(lab => $", on the model of {lab}"));
        RunNotes.Writer.WriteLine($"Testing the submission in {_place.Submission} ({Path.GetFileName(_place.Subject)}){models}");
        if (_place.ReferenceNotice(_suite.Lab.Name) is { } notice)
            RunNotes.Writer.WriteLine(string.Join('\n', _suite.Warnings.Prepend(notice)));
        _subject = _place.Load(weave: !isDebugging);
        _remembered = _place.Root is null ? null : new RememberedSeeds(_place.Root);
        _shown = _place.Root is null ? null : new ShownTrials(_place.Root);
        _debug = isDebugging ? new DebugSession(_place, _suite.Lab.Name, entry, RunNotes.Writer) : null;
    }

    /// <summary>Returns the session of a suite. The first call loads the submission.</summary>
    public static SuiteSession Of(Assembly assembly) =>
        Sessions.GetOrAdd(assembly, static key => new Lazy<SuiteSession>(() => new SuiteSession(key))).Value;

    /// <summary>Returns a summary with the failure to look at first; empty if there is only one failure.</summary>
    public static string Overview(Assembly assembly) =>
        Sessions.TryGetValue(assembly, out var session) && session is { IsValueCreated: true, Value._failures: { Count: > 1 } failures }
            ? string.Join('\n', new FailureOverview(failures).ClosingLines())
            : "";

    /// <summary>Runs the trials of a scenario.</summary>
    /// <param name="name">The scenario.</param>
    /// <param name="test">Receives the verdict, with the report of the first trial that did not pass.</param>
    public void Run(string name, TestResult test)
    {
        var scenario = _suite.Scenarios.First(scenario => scenario.Name == name);
        try
        {
            if (_debug is null || OptionalPart.IsMissing(scenario, _subject))
                Run(scenario, test);
            else if (_debug.Run(scenario, _subject, _settings.Seed) is { } report)
                test.SetResult(ResultState.Failure, report.ToString(), StackTraceOf(report));
            else
                test.SetResult(ResultState.Success);
        }
        catch (SubjectException missing) when (scenario is { Points: 0, IsMine: false } && missing.IsUnwritten)
        {
            LeaveOut(scenario, test);
        }
    }

    private void Run(Scenario scenario, TestResult test)
    {
        bool isOnce = scenario.Plan is not null || OptionalPart.IsMissing(scenario, _subject);
        List<ulong> seeds = [.. Plan(scenario).Take(isOnce ? 1 : int.MaxValue)];
        var rule = VerdictRule.OfDebugging(scenario);
        var batch = new TrialBatch(seeds, seed => RunTrial(scenario, seed), _settings.TimeLimit, rule);
        var results = batch.Run();
        var seedsOf = results.ToLookup(result => result.Verdict, result => result.Seed);
        if (scenario.Plan is null && !OptionalPart.IsMissing(results[0]))
            _remembered?.Update(_suite.Lab.Name, scenario.SeedName, [.. seedsOf[Verdict.Failed]], [.. seedsOf[Verdict.Passed]]);

        var notChecked = results.FindAll(result => result.Verdict == Verdict.Inconclusive);
        if (rule.Judge(TrialTally.Of(results)) == Verdict.Passed)
        {
            if (notChecked.Count > 0)
                test.OutWriter.WriteLine($"Not checked: {notChecked.Count} of {results.Count} trials; {notChecked[0].Run.Inconclusive}.");
            test.SetResult(ResultState.Success);
            return;
        }

        var shown = results.Find(result => result.Verdict == Verdict.Failed && FailureReport.Of(scenario, result).HasLine)
            ?? results.Find(result => result.Verdict == Verdict.Failed)
            ?? notChecked.Find(result => result.UncheckedCause != UncheckedCause.Limit)
            ?? notChecked[0];
        if (!scenario.IsMine && FailureReport.IsLeftOut(scenario, shown))
        {
            LeaveOut(scenario, test);
            return;
        }

        var (report, trial) = Report(scenario, results, shown, seeds.Count - results.Count);
        // Missing code fails only one test. The others are ignored, because dotnet test doesn't count inconclusive ones.
        bool isKnown = report.IsUnwritten && _failures.Exists(other => other.IsUnwritten && other.Reason == report.Reason);
        _failures.Add(report);
        if (_shown is not null)
            _trials[scenario.Name] = _shown.Keep(trial);
        _shown?.StartWith(_trials[new FailureOverview(_failures).First.Scenario]);
        if (report.Picture is { } picture)
            TestContext.AddTestAttachment(Path.Combine(_place.Root!, picture), "The run as a picture");
        test.SetResult(isKnown ? ResultState.Ignored : ResultState.Failure, MessageOf(report), StackTraceOf(report));
    }

    // In a terminal, a run ends with its last failure, and not with the overview. So each later failure leads back to the first.
    private string MessageOf(FailureReport report)
    {
        var first = new FailureOverview(_failures).First;
        if (RunNotes.HasConsoleLogger || first == report)
            return report.ToString();
        var lines = first.Lines().Take(LinesOfReminder);
        return $"{report}\n\nAn earlier failure may be easier to fix. Its own test has the whole report:\n{string.Join('\n', lines)}";
    }

    private TrialResult RunTrial(Scenario scenario, ulong seed)
    {
        var watch = Stopwatch.StartNew();
        var options = new TrialOptions { IsNearHostLimit = () => 2 * watch.Elapsed > _settings.TimeLimit || TestHeap.IsHalfFull() };
        return TestHeap.Guard(seed, () => TrialRunner.Run(scenario, _subject, seed, options));
    }

    // Editors jump to the frames of this text. Without an exception, they get the lines of a wrong answer or of a stall.
    private static string? StackTraceOf(FailureReport report)
    {
        if (CodePlace.In(report.Details) is not null)
            return string.Join('\n', report.Details.Split('\n').Where(StudentFrames.Has));
        string[] frames = [.. report.ClueLines.Select(seen => $"   at Clue.WasSeenHere() in {seen.File}:line {seen.Line}")];
        return frames.Length == 0 ? null : string.Join('\n', frames);
    }

    private static void LeaveOut(Scenario scenario, TestResult test) =>
        test.SetResult(ResultState.Ignored, $"Part {scenario.Part} is optional, and not written yet.");

    /// <summary>Lists the seeds to run. Those that failed last time come first, unless a certain seed was requested.</summary>
    private IEnumerable<ulong> Plan(Scenario scenario)
    {
        int count = _settings.Trials ?? scenario.Trials;
        ulong start = _settings.Seed ?? Seeds.OfLab(_suite.Lab.Name);
        var known = _settings.Seed is null ? _remembered?.Of(_suite.Lab.Name, scenario.SeedName) ?? [] : [];
        return known.Concat(Enumerable.Range(0, count).Select(trial => Seeds.Derive(start, scenario.SeedName, trial))).Distinct();
    }

    private (FailureReport Report, ShownTrial Trial) Report(Scenario scenario, List<TrialResult> results, TrialResult shown, int left)
    {
        // A trial that never ended would not end the second time either.
        bool canReplay = shown.Run.Failure is not { Kind: FailureKind.Hang or FailureKind.Memory }
            && shown.Run.Search?.EarlyEnd != EarlyEnd.HostLimit;
        string lab = _suite.Lab.Name;
        var traced = canReplay ? TrialRunner.Replay(scenario, _subject, shown) : shown;
        var report = FailureReport.Of(scenario, traced);
        var commands = report.IsUnwritten
            ? [_place.Command("watch", lab)]
            : _place.Commands(lab, scenario, shown.Seed, report.CanShrink);
        report = report with
        {
            Count = Count(results, left),
            Share = (double)results.Count(result => result.Verdict == Verdict.Failed) / results.Count,
            Handout = $"labs/{lab}/README.md",
            PathFor = _place.PathFor,
            TextOf = place => SourceExcerpts.LinesOf(place.File).ElementAtOrDefault(place.Line - 1),
            Picture = report.IsUnwritten || _place.Root is null ? null : PictureFile.Write(_place.Root, lab, scenario, traced, commands),
            Commands = commands,
            ModelAdvice = _place.ModelAdvice(_suite.Lab, scenario),
        };
        return (report, ShownTrial.Of(lab, scenario, traced) with { Picture = report.Picture, Models = _place.Models });
    }

    private static string Count(List<TrialResult> results, int left)
    {
        int failed = results.Count(result => result.Verdict == Verdict.Failed);
        int inconclusive = results.Count(result => result.Verdict == Verdict.Inconclusive);
        return $"{failed} of {results.Count} trials failed" + (inconclusive == 0 ? "" : $", {inconclusive} not checked")
            + (left == 0 ? "" : $" (the other {left:N0} were not run)");
    }
}
