using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The loop of <c>labs watch</c>, which compiles and tests a student's code on every save, and shows the first failure.</summary>
/// <remarks>
/// <para>Each save starts a <i>round</i>, which is abandoned at the next save. For fast feedback, the compiler and the worker processes
/// stay alive between rounds. A round compiles what is outdated, and then runs the lab's scenarios up to the first failure:</para>
/// <list type="number">
/// <item>The scenario that failed last, if any, with all its trials.</item>
/// <item>The <i>quick</i> run, with one trial of each scenario.</item>
/// <item>The <i>full</i> run, with as many trials as in a grade.</item>
/// </list>
/// <para>For example, a student saves a fix. Step 1 passes, and the screen says so at once. Step 2 passes within seconds. Step 3 finds a
/// rare failure, which is shown in detail. After the next save, that failure's seed runs first.</para>
/// <para>Students can also write tests in the folder <c>my-tests</c>. This file calls them <i>own tests</i> (elsewhere, <c>MyTests</c> and
/// <c>--mine</c>). Only one set of tests gets the detailed report:</para>
/// <list type="bullet">
/// <item>Usually the lab's scenarios do, and a failed own test adds one line (<see cref="RunAndShowLab"/>).</item>
/// <item>Once an own test is saved, the own tests do until they pass, and the lab gets one line
/// (<see cref="RunAndShowOwnTestsFirst"/>).</item>
/// </list>
/// <para>Beware that a run which a save has interrupted returns no failure, just like a run that has passed. So check
/// <see cref="SourceWatcher.HasChanges"/> before showing or recording a pass, as <see cref="OutcomeOf"/> does. No other thread sets that
/// property: each read looks at the files again. Check changes with <c>WatchTests</c>.</para>
/// </remarks>
internal sealed class WatchSession : IDisposable
{
    private readonly CompilerClient _compiler;
    private readonly WorkerPool _pool;

    // A lab's scenarios are grouped into parts: "A", "B" and so on. This remembers, across rounds, which parts have passed.
    private readonly PassedParts _passedParts = new();

    // The parts in which this round has ignored a scenario, because it gives no points and its code is unwritten. Each has the
    // earlier lab to which that code belongs, if any.
    private readonly SortedDictionary<string, string?> _leftOutParts = [];

    private readonly BuiltSuite _suite;
    private readonly SubmissionChoice _choice;
    private readonly IReadOnlyList<Scenario> _scenarios;
    private readonly WatchReport _report;
    private readonly SuggestedCommands _commands;
    private readonly SourceWatcher _files;

    // Each of these runs one set of tests, and remembers the trial that failed last in that set.
    private readonly WatchTrials _labTrials;
    private readonly WatchTrials _ownTrials;

    // The current builds. Null means "compile in this round", whether the code was saved or its last compilation failed.
    private LoadedSubmission? _submission;
    private MyTestsBuild? _ownTests;

    // Whether the own tests, and not the lab's scenarios, get the detailed report.
    private bool _areOwnTestsFirst;

    /// <summary>Prepares the session.</summary>
    /// <param name="choice">Says where the submission's sources are.</param>
    /// <param name="scenarios">The lab's scenarios to run, in the suite's order; empty to run only the student's own tests.</param>
    /// <param name="jobs">The number of worker processes.</param>
    public WatchSession(BuiltSuite suite, SubmissionChoice choice, IReadOnlyList<Scenario> scenarios, WatchReport report, int jobs)
    {
        _commands = SuggestedCommands.Create(suite.Suite.Lab, choice);
        _pool = new WorkerPool(jobs, WorkerLimits.Default);
        (_suite, _choice, _scenarios, _report) = (suite, choice, scenarios, report);
        _compiler = CompilerClient.For(choice);
        _files = new SourceWatcher(choice, suite.Suite.Lab);
        _labTrials = new WatchTrials(_pool, _files, report, suite.Suite.Lab.Name)
        {
            // A student may skip the extra work that gives no points. So a failure that only says "this code is unwritten" doesn't stop the
            // run there, and its part is noted instead. But a student who watches only such extra work is about to write it, and wants to
            // see the failure.
            IsLeftOut = (scenario, result) => _scenarios.Any(other => other.Points > 0) && FailureReport.IsLeftOut(scenario, result),
            LeftOut = (scenario, result) => _leftOutParts[scenario.Part] = result.Run.Failure?.Violation.MissingLab,
        };
        // Likewise, ignore an own test that needs unwritten code, unless the student is working on the own tests.
        _ownTrials = new WatchTrials(_pool, _files, report, suite.Suite.Lab.Name)
        {
            IsLeftOut = (scenario, result) => !_areOwnTestsFirst && FailureReport.IsLeftOut(scenario, result),
        };
    }

    /// <summary>Selects the student's own tests to run. It may throw an <see cref="InputException"/>.</summary>
    public Func<MyTestsBuild, IReadOnlyList<Scenario>> ChooseOwnTests { get; init; } = build => build.Suite.Scenarios;

    /// <summary>Stores the results of the lab's scenarios for <c>labs status</c>; null if the code is not the student's own.</summary>
    public WatchRecords? Records { get; init; }

    /// <summary>Runs rounds until the session is canceled, and then throws <see cref="OperationCanceledException"/>.</summary>
    public void Run(CancellationToken cancel)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            PrepareRound(isFirst);
            _report.BeginRound();
            RunRound(cancel);
            _files.WaitForChange(cancel);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _pool.Dispose();
        _compiler.Dispose();
    }

    // Discards the builds that the last save has made outdated, and decides which set of tests gets the detailed report.
    private void PrepareRound(bool isFirstRound)
    {
        // TakeSnapshot updates the fingerprints of the solution (Sources) and of the own tests (MyTests), and resets HasChanges.
        var before = _files.Fingerprints;
        _files.TakeSnapshot();
        bool areOwnTestsSaved = !isFirstRound && before.MyTests != _files.Fingerprints.MyTests;
        if (before.Sources != _files.Fingerprints.Sources) _submission = null;

        // The own tests keep the detailed report only if they compiled in the last round. Otherwise their compiler error would hide the
        // effect of every change to the solution. So decide this before their build is discarded below.
        bool keepsOwnTestsFirst = _areOwnTestsFirst && _ownTests is not null;
        _areOwnTestsFirst = _scenarios.Count == 0 || areOwnTestsSaved || keepsOwnTestsFirst;

        // Own tests that use the solution's classes must be compiled again whenever the solution is.
        bool dependsOnDiscardedBuild = _submission is null && _ownTests is { UsesSubmission: true };
        if (areOwnTestsSaved || dependsOnDiscardedBuild) _ownTests = null;
    }

    private void RunRound(CancellationToken cancel)
    {
        _leftOutParts.Clear();
        // Until the code has compiled, there is no hash of the sources, and each pass is shown as "before your last change".
        _report.PassedLines = [.. _passedParts.Lines(sourceHash: null)];
        try
        {
            // Load compiles the code, and throws InputException for the student's errors. WithTerminalPaths only adapts their paths.
            _submission ??= LoadedSubmission.WithTerminalPaths(_suite, _choice,
                () => LoadedSubmission.Load(_compiler, _suite, _choice, cancel));
            // Keep the first few warnings about the code on this round's screens.
            _report.WarnOf(_submission);
            _report.PassedLines = [.. _passedParts.Lines(_submission.SourceHash)];
            if (_areOwnTestsFirst) RunAndShowOwnTestsFirst(_submission, cancel);
            else RunAndShowLab(_submission, alsoRunsOwnTests: true, cancel);
        }
        catch (InputException error)
        {
            _report.ShowRefusal(error.Message, command: _commands.Check());
        }
    }

    // Runs the lab's scenarios and reports on them. The quick run finds most failures within a second or two, so the full run comes last.
    private void RunAndShowLab(LoadedSubmission submission, bool alsoRunsOwnTests, CancellationToken cancel)
    {
        var quick = RunLastFailureThenQuickRun(submission, onFixed: _report.ShowFixed, cancel);
        if (quick is Superseded) return;
        if (quick is Failed failed)
        {
            ShowFailure(submission, failed, cancel);
            // The examples that came with the lab aren't worth a line, which could scroll the top of the report off the screen.
            if (alsoRunsOwnTests && !AreOwnTestsExamples()) AddLineIfOwnTestsFail(submission, isQuick: true, cancel);
            return;
        }

        _report.ShowQuickPass();
        if (alsoRunsOwnTests) AddLineIfOwnTestsFail(submission, isQuick: false, cancel);
        if (_files.HasChanges) return;

        // An optional part asks the submission to implement an extra interface (Needs). Skip its scenarios if the quick run has found the
        // part unwritten. A scenario without such an interface always runs, even if it gives no points.
        Scenario[] written = [.. _scenarios.Where(scenario => scenario.Needs is null || !_leftOutParts.ContainsKey(scenario.Part))];
        var full = RunAndRecord(submission, written, isQuick: false, cancel);
        if (full is Failed rareFailure) ShowFailure(submission, rareFailure, cancel);
        // The final screen admits what the pass doesn't cover: unwritten parts, and trials that ended without a verdict (NotChecked).
        if (full is Passed) _report.ShowAllPassed(_leftOutParts, _labTrials.NotChecked, _commands.Grade());
    }

    // If the own tests pass, the lab's scenarios get the detailed report in the same round. Otherwise the lab gets only one line.
    private void RunAndShowOwnTestsFirst(LoadedSubmission submission, CancellationToken cancel)
    {
        var outcome = RunAndShowOwnTests(submission, cancel);
        if (outcome is Passed) _areOwnTestsFirst = false;
        if (outcome is Superseded || _scenarios.Count == 0) return;
        if (outcome is Passed) RunAndShowLab(submission, alsoRunsOwnTests: false, cancel);
        else AddLabSummaryLine(submission, cancel);
    }

    private Outcome RunAndShowOwnTests(LoadedSubmission submission, CancellationToken cancel)
    {
        try
        {
            var (withTests, tests) = LoadOwnTests(submission, cancel);
            _report.WarnOf(withTests);
            var outcome = RunOwnTests(withTests, tests, isQuick: false, cancel);
            if (outcome is Failed failed) ShowFailure(withTests, failed, cancel);
            if (outcome is Passed) _report.ShowOwnTestsPassed(tests.Count, isLast: _scenarios.Count == 0);
            return outcome;
        }
        catch (InputException error)
        {
            _report.ShowRefusal(error.Message, command: $"{_commands.Grade()} --mine");
            return new Refused();
        }
    }

    // Ordinary runs record no events, so the report gets a callback that replays the failed trial with tracing. Any worker process can load
    // the compiled code (Job), and the first one always exists.
    private void ShowFailure(LoadedSubmission submission, Failed failed, CancellationToken cancel)
    {
        var request = TrialRequest.ForReport(failed.Scenario.Name, failed.Result.Seed);
        _report.ShowFailure(
            submission, failed.Scenario, failed.Result, () => _pool.RunForReport(workerIndex: 0, submission.Job, request, cancel));
    }

    private void AddLabSummaryLine(LoadedSubmission submission, CancellationToken cancel)
    {
        var outcome = RunLastFailureThenQuickRun(submission, onFixed: _ => { }, cancel);
        if (_files.HasChanges) return;
        var terminal = submission.InTerminal(_choice.Catalog);
        var failed = outcome as Failed;
        // This builds a short report without replaying the trial. Adapt rewrites its paths and commands for the terminal.
        _report.AddLabLine(
            failed is null ? null : terminal.Adapt(failed.Scenario, FailureReport.WithoutEvents(failed.Scenario, failed.Result)));
    }

    private void AddLineIfOwnTestsFail(LoadedSubmission submission, bool isQuick, CancellationToken cancel)
    {
        try
        {
            if (_files.HasChanges) return;
            var (withTests, tests) = LoadOwnTests(submission, cancel);
            if (RunOwnTests(withTests, tests, isQuick, cancel) is Failed failed)
                _report.AddOwnTestsLine(submission, $"'{failed.Scenario.Title}' fails");
        }
        catch (InputException)
        {
            _report.AddOwnTestsLine(submission, "They have an error");
        }
    }

    // Steps 1 and 2 of a round. The student is probably fixing the scenario that failed last, so that scenario runs first: the failed seed,
    // and then all its trials. If they pass, onFixed is called, and the quick run follows.
    private Outcome RunLastFailureThenQuickRun(LoadedSubmission submission, Action<Scenario> onFixed, CancellationToken cancel)
    {
        if (_labTrials.LastAmong(_scenarios) is { } lastFailed)
        {
            var rerun = OutcomeOf(_labTrials.RunAgain(submission.Job, lastFailed, cancel));
            // Record only the failure. The empty list says that no scenario has passed, so isQuick has no effect.
            if (rerun is Failed failed) RecordParts(submission, scenarios: [], isQuick: true, (failed.Scenario, failed.Result));
            if (rerun is not Passed) return rerun;
            // All trials have passed, which clears a stored failure even if the sources are unchanged. One trial would not.
            Records?.ForgetFailure(lastFailed, submission.SourceHash, isQuick: false);
            onFixed(lastFailed);
        }

        return RunAndRecord(submission, _scenarios, isQuick: true, cancel);
    }

    private Outcome RunAndRecord(LoadedSubmission submission, IReadOnlyList<Scenario> scenarios, bool isQuick, CancellationToken cancel)
    {
        var failure = _labTrials.Run(submission.Job, scenarios, isQuick, cancel);
        RecordParts(submission, scenarios, isQuick, failure);
        // Decide the outcome last, so that a save during the recording also turns a pass into Superseded.
        return OutcomeOf(failure);
    }

    // Records which parts have passed or failed, for the screen (_passedParts) and for 'labs status' (Records). Each result is stored with
    // the hash of the sources, so that it can be recognized as outdated later.
    private void RecordParts(
        LoadedSubmission submission, IReadOnlyList<Scenario> scenarios, bool isQuick, (Scenario Scenario, TrialResult Result)? failure)
    {
        if (_files.HasChanges) return;
        // The scenarios ran in order, so those before the failure have passed.
        var passed = scenarios.TakeWhile(scenario => scenario != failure?.Scenario)
            .Where(scenario => !_leftOutParts.ContainsKey(scenario.Part))
            .ToHashSet();
        // Clear the stored failure of each scenario that now passes. The loop below would overwrite it only if the whole part has passed,
        // which never happens while the student watches just some of the part's scenarios.
        foreach (var scenario in passed) Records?.ForgetFailure(scenario, submission.SourceHash, isQuick);
        // Go through the whole suite, so that a part doesn't count as passed if some of its scenarios were not chosen.
        foreach (var part in _suite.Suite.Scenarios.GroupBy(scenario => scenario.Part))
        {
            if (!part.All(passed.Contains)) continue;
            _passedParts.Add(part.Key, submission.SourceHash, isQuick);
            if (isQuick) Records?.Store(part.Key, submission.SourceHash, WatchOutcome.OneTrial);
            else Records?.Store(part.Key, submission.SourceHash, WatchOutcome.AllTrials, points: part.Sum(scenario => scenario.Points));
        }

        if (failure is var (failed, result))
        {
            var watchOutcome = result.IsUnwritten() ? WatchOutcome.Unwritten : WatchOutcome.Failed;
            string? missingLab = result.Run.Failure?.Violation.MissingLab;
            Records?.Store(failed.Part, submission.SourceHash, watchOutcome, scenario: failed.Name, missingLab: missingLab);
            _passedParts.Remove(failed.Part);
        }

        _report.PassedLines = [.. _passedParts.Lines(submission.SourceHash)];
    }

    // The own tests always come from the user's own folder (DefaultSubmission), even if another submission is being watched.
    private bool AreOwnTestsExamples() =>
        Skeleton.HasOnlyExamples(Path.Combine(_choice.Catalog.DefaultSubmission, _suite.Suite.Lab.Name));

    // Compiles the own tests if needed, and returns a copy of the submission that can run them. Throws InputException for their errors.
    private (LoadedSubmission Submission, IReadOnlyList<Scenario> Scenarios) LoadOwnTests(
        LoadedSubmission submission, CancellationToken cancel)
    {
        _report.AreOwnTestsExamples = AreOwnTestsExamples();
        _ownTests ??= MyTestsBuild.Load(_compiler, _choice.Catalog, _suite, cancel);
        return (_ownTests.AddTo(submission), ChooseOwnTests(_ownTests));
    }

    private Outcome RunOwnTests(LoadedSubmission submission, IReadOnlyList<Scenario> tests, bool isQuick, CancellationToken cancel)
    {
        var failure = _ownTrials.LastAmong(tests) is { } lastFailed ? _ownTrials.RunAgain(submission.Job, lastFailed, cancel) : null;
        failure ??= _ownTrials.Run(submission.Job, tests, isQuick: true, cancel);
        if (!isQuick) failure ??= _ownTrials.Run(submission.Job, tests, isQuick: false, cancel);
        return OutcomeOf(failure);
    }

    private Outcome OutcomeOf((Scenario Scenario, TrialResult Result)? failure)
    {
        if (failure is var (scenario, result)) return new Failed(scenario, result);
        return _files.HasChanges ? new Superseded() : new Passed();
    }

    private abstract record Outcome;

    private sealed record Passed : Outcome;

    private sealed record Failed(Scenario Scenario, TrialResult Result) : Outcome;

    // No trial has failed, but a file was saved during the run, so some trials may not have run.
    private sealed record Superseded : Outcome;

    // The student's own tests could not run, for example because they don't compile.
    private sealed record Refused : Outcome;
}
