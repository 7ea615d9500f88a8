using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs a submission again whenever it or the student's own tests change.</summary>
/// <remarks>
/// <para>Each save starts a <i>round</i>, and the next save supersedes it. The compiler and the workers stay warm in between, and only
/// what was saved is compiled. A round is of one of two kinds.</para>
/// <para>Usually the lab's scenarios get the screen (<see cref="ShowLab"/>), and a failure of the student's own tests gets one line. But
/// from when the own tests are saved until they pass, it is the other way round (<see cref="ShowOwnTestsFirst"/>). Own tests that don't
/// compile get the screen only for one round, unless there are no scenarios of the lab to run.</para>
/// </remarks>
internal sealed class WatchSession : IDisposable
{
    private readonly CompilerClient _compiler;
    private readonly WorkerPool _pool;
    private readonly PassedParts _passedParts = new();

    // The optional parts that this round has found to be not written yet.
    private readonly SortedSet<string> _leftOutParts = [];

    private readonly BuiltSuite _suite;
    private readonly SubmissionChoice _choice;
    private readonly IReadOnlyList<Scenario> _scenarios;
    private readonly WatchReport _report;
    private readonly SuggestedCommands _commands;
    private readonly SavedFiles _files;
    private readonly WatchTrials _labTrials;
    private readonly WatchTrials _ownTrials;

    // What is compiled; null if it must be compiled again, because it was saved or has an error.
    private LoadedSubmission? _submission;
    private MyTestsBuild? _ownTests;

    private bool _areOwnTestsFirst;

    /// <summary>Prepares the session.</summary>
    /// <param name="scenarios">The lab's scenarios to run, in the suite's order; none for only the student's own.</param>
    public WatchSession(BuiltSuite suite, SubmissionChoice choice, IReadOnlyList<Scenario> scenarios, WatchReport report, int jobs)
    {
        _commands = SuggestedCommands.Of(suite.Suite.Lab, choice);
        _pool = new WorkerPool(jobs, WorkerLimits.Default);
        (_suite, _choice, _scenarios, _report) = (suite, choice, scenarios, report);
        _compiler = CompilerClient.For(choice);
        _files = new SavedFiles(choice, suite.Suite.Lab);
        _labTrials = new WatchTrials(_pool, _files, report, suite.Suite.Lab.Name)
        {
            // A student who watches only an optional part wants to begin with it.
            IsLeftOut = (scenario, result) => _scenarios.Any(other => other.Points > 0) && FailureReport.IsLeftOut(scenario, result),
            LeftOut = scenario => _leftOutParts.Add(scenario.Part),
        };
        // A test that needs unwritten code is only news for a student who is working on it.
        _ownTrials = new WatchTrials(_pool, _files, report, suite.Suite.Lab.Name)
        {
            IsLeftOut = (scenario, result) => !_areOwnTestsFirst && FailureReport.IsLeftOut(scenario, result),
        };
    }

    /// <summary>Selects the student's own tests to run. It may throw an <see cref="InputException"/>.</summary>
    public Func<MyTestsBuild, IReadOnlyList<Scenario>> ChooseOwnTests { get; init; } = build => build.Suite.Scenarios;

    /// <summary>Remembers for <c>status</c> what the lab's scenarios have shown; null if the code is not the student's own.</summary>
    public WatchRecords? Records { get; init; }

    /// <summary>Runs until the session is canceled.</summary>
    public void Run(CancellationToken cancel)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            TakeSavedFiles(isFirst);
            _report.Begin();
            RunRound(cancel);
            _files.Wait(cancel);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _pool.Dispose();
        _compiler.Dispose();
    }

    // Drops the builds that the last save has outdated, and chooses the kind of the next round.
    private void TakeSavedFiles(bool isFirstRound)
    {
        var before = _files.Versions;
        _files.Remember();
        bool areOwnTestsSaved = !isFirstRound && before.MyTests != _files.Versions.MyTests;
        if (before.Sources != _files.Versions.Sources) _submission = null;

        // Tests that don't compile must not hide what a change of the sources does.
        bool doOwnTestsKeepScreen = _areOwnTestsFirst && _ownTests is not null;
        _areOwnTestsFirst = _scenarios.Count == 0 || areOwnTestsSaved || doOwnTestsKeepScreen;
        bool doOwnTestsUseOldCode = _submission is null && _ownTests is { UsesSubmission: true };
        if (areOwnTestsSaved || doOwnTestsUseOldCode) _ownTests = null;
    }

    private void RunRound(CancellationToken cancel)
    {
        _leftOutParts.Clear();
        _report.Passed = [.. _passedParts.Lines(sourceHash: null)];
        try
        {
            _submission ??= LoadedSubmission.ForTerminal(_suite, _choice, () => LoadedSubmission.Load(_compiler, _suite, _choice, cancel));
            _report.WarnOf(_submission);
            _report.Passed = [.. _passedParts.Lines(_submission.SourceHash)];
            if (_areOwnTestsFirst) ShowOwnTestsFirst(_submission, cancel);
            else ShowLab(_submission, alsoRunsOwnTests: true, cancel);
        }
        catch (InputException error)
        {
            _report.ShowRefusal(error.Message, _commands.Check());
        }
    }

    // One trial of each scenario finds most failures within a second or two. So all trials of a grade come last.
    private void ShowLab(LoadedSubmission submission, bool alsoRunsOwnTests, CancellationToken cancel)
    {
        var quick = RunLabQuickly(submission, _report.ShowFixed, cancel);
        if (quick is Superseded) return;
        if (quick is Failed failed)
        {
            ShowFailure(submission, failed, cancel);
            // The result of the example test adds nothing here, and would push the report up.
            if (alsoRunsOwnTests && !AreOwnTestsExamples()) AddLineOnOwnTests(submission, isQuick: true, cancel);
            return;
        }

        _report.ShowQuickPass();
        if (alsoRunsOwnTests) AddLineOnOwnTests(submission, isQuick: false, cancel);
        if (_files.HaveChanged) return;

        // Only the scenarios of optional parts have Needs. The quick run has shown which of those parts are not written yet.
        Scenario[] written = [.. _scenarios.Where(scenario => scenario.Needs is null || !_leftOutParts.Contains(scenario.Part))];
        var full = RunLab(submission, written, isQuick: false, cancel);
        if (full is Failed rare) ShowFailure(submission, rare, cancel);
        if (full is Passed) _report.ShowAllPassed(_leftOutParts, _labTrials.NotChecked, _commands.Grade());
    }

    private void ShowOwnTestsFirst(LoadedSubmission submission, CancellationToken cancel)
    {
        var outcome = ShowOwnTests(submission, cancel);
        if (outcome is Passed) _areOwnTestsFirst = false;
        if (outcome is Superseded || _scenarios.Count == 0) return;
        if (outcome is Passed) ShowLab(submission, alsoRunsOwnTests: false, cancel);
        else AddLineOnLab(submission, cancel);
    }

    private Outcome ShowOwnTests(LoadedSubmission submission, CancellationToken cancel)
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
            _report.ShowRefusal(error.Message, $"{_commands.Grade()} --mine");
            return new Refused();
        }
    }

    private void ShowFailure(LoadedSubmission submission, Failed failed, CancellationToken cancel)
    {
        var request = TrialRequest.ToShow(failed.Scenario.Name, failed.Result.Seed);
        _report.ShowFailure(
            submission, failed.Scenario, failed.Result, () => _pool.RunForReport(workerIndex: 0, submission.Job, request, cancel));
    }

    private void AddLineOnLab(LoadedSubmission submission, CancellationToken cancel)
    {
        var outcome = RunLabQuickly(submission, onFixed: _ => { }, cancel);
        if (_files.HaveChanged) return;
        var place = submission.InTerminal(_choice.Catalog);
        var failed = outcome as Failed;
        _report.AddLab(failed is null ? null : place.Adapt(failed.Scenario, FailureReport.WithoutEvents(failed.Scenario, failed.Result)));
    }

    private void AddLineOnOwnTests(LoadedSubmission submission, bool isQuick, CancellationToken cancel)
    {
        try
        {
            if (_files.HaveChanged) return;
            var (withTests, tests) = LoadOwnTests(submission, cancel);
            if (RunOwnTests(withTests, tests, isQuick, cancel) is Failed failed)
                _report.AddOwnTests(submission, $"'{failed.Scenario.Title}' fails");
        }
        catch (InputException)
        {
            _report.AddOwnTests(submission, "They have an error");
        }
    }

    // Runs the scenario that failed last, and then one trial of each.
    private Outcome RunLabQuickly(LoadedSubmission submission, Action<Scenario> onFixed, CancellationToken cancel)
    {
        if (_labTrials.LastAmong(_scenarios) is { } last)
        {
            var again = OutcomeOf(_labTrials.RunAgain(submission.Job, last, cancel));
            if (again is Failed failed) RecordParts(submission, [], isQuick: true, (failed.Scenario, failed.Result));
            if (again is not Passed) return again;
            Records?.ForgetFailure(last, submission.SourceHash, isQuick: false);
            onFixed(last);
        }

        return RunLab(submission, _scenarios, isQuick: true, cancel);
    }

    private Outcome RunLab(LoadedSubmission submission, IReadOnlyList<Scenario> scenarios, bool isQuick, CancellationToken cancel)
    {
        var failure = _labTrials.Run(submission.Job, scenarios, isQuick, cancel);
        RecordParts(submission, scenarios, isQuick, failure);
        // This comes last, so that a save during the recording also supersedes a pass.
        return OutcomeOf(failure);
    }

    // Records for the screen and for 'status' which parts have passed or failed. The scenarios ran in order, up to the failure.
    private void RecordParts(
        LoadedSubmission submission, IReadOnlyList<Scenario> scenarios, bool isQuick, (Scenario Scenario, TrialResult Result)? failure)
    {
        if (_files.HaveChanged) return;
        var passed = scenarios.TakeWhile(scenario => scenario != failure?.Scenario)
            .Where(scenario => !_leftOutParts.Contains(scenario.Part))
            .ToHashSet();
        foreach (var scenario in passed) Records?.ForgetFailure(scenario, submission.SourceHash, isQuick);
        foreach (var part in _suite.Suite.Scenarios.GroupBy(scenario => scenario.Part))
        {
            if (!part.All(passed.Contains)) continue;
            _passedParts.Add(part.Key, submission.SourceHash, isQuick);
            if (isQuick) Records?.Keep(part.Key, submission.SourceHash, WatchOutcome.OneTrial);
            else Records?.Keep(part.Key, submission.SourceHash, WatchOutcome.AllTrials, points: part.Sum(scenario => scenario.Points));
        }

        if (failure is var (failed, result))
        {
            var found = result.IsUnwritten() ? WatchOutcome.Unwritten : WatchOutcome.Failed;
            Records?.Keep(failed.Part, submission.SourceHash, found, failed.Name);
            _passedParts.Remove(failed.Part);
        }

        _report.Passed = [.. _passedParts.Lines(submission.SourceHash)];
    }

    private bool AreOwnTestsExamples() =>
        Skeleton.HasOnlyExamples(Path.Combine(_choice.Catalog.DefaultSubmission, _suite.Suite.Lab.Name));

    private (LoadedSubmission Submission, IReadOnlyList<Scenario> Scenarios) LoadOwnTests(
        LoadedSubmission submission, CancellationToken cancel)
    {
        _report.AreOwnTestsExamples = AreOwnTestsExamples();
        _ownTests ??= MyTestsBuild.Load(_compiler, _choice.Catalog, _suite, cancel);
        return (_ownTests.AddTo(submission), ChooseOwnTests(_ownTests));
    }

    private Outcome RunOwnTests(LoadedSubmission submission, IReadOnlyList<Scenario> tests, bool isQuick, CancellationToken cancel)
    {
        var failure = _ownTrials.LastAmong(tests) is { } last ? _ownTrials.RunAgain(submission.Job, last, cancel) : null;
        failure ??= _ownTrials.Run(submission.Job, tests, isQuick: true, cancel);
        if (!isQuick) failure ??= _ownTrials.Run(submission.Job, tests, isQuick: false, cancel);
        return OutcomeOf(failure);
    }

    private Outcome OutcomeOf((Scenario Scenario, TrialResult Result)? failure)
    {
        if (failure is var (scenario, result)) return new Failed(scenario, result);
        return _files.HaveChanged ? new Superseded() : new Passed();
    }

    private abstract record Outcome;

    private sealed record Passed : Outcome;

    private sealed record Failed(Scenario Scenario, TrialResult Result) : Outcome;

    // No trial has failed, but a file was saved, so some may not have run.
    private sealed record Superseded : Outcome;

    // The student's own tests have an error.
    private sealed record Refused : Outcome;
}
