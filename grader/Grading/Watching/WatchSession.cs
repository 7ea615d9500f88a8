using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Runs a submission again whenever it or the student's own tests change.</summary>
/// <remarks>The compiler and the workers stay warm in between, and only what was saved is compiled. The student's own tests get the screen
/// from when they are saved until they pass. At other times they run after the lab's first answer, and get one line.</remarks>
internal sealed class WatchSession : IDisposable
{
    private readonly Compiler _compiler;
    private readonly WorkerPool _pool;
    private readonly PassedParts _passed = new();
    private readonly SortedSet<string> _leftOut = [];
    private readonly BuiltSuite _suite;
    private readonly SubmissionChoice _choice;
    private readonly IReadOnlyList<Scenario> _scenarios;
    private readonly WatchReport _report;
    private readonly ReplayLine _commands;
    private readonly SavedFiles _files;
    private readonly WatchTrials _labTrials;
    private readonly WatchTrials _myTrials;
    private LoadedSubmission? _submission;
    private MyTestsBuild? _mine;
    private bool _isMineFirst;

    /// <summary>Prepares the session.</summary>
    /// <param name="suite">The lab's suite.</param>
    /// <param name="choice">The submission.</param>
    /// <param name="scenarios">The lab's scenarios to run, in the suite's order; none for only the student's own.</param>
    /// <param name="report">The screen to report on.</param>
    /// <param name="jobs">The number of trials that run at the same time.</param>
    public WatchSession(BuiltSuite suite, SubmissionChoice choice, IReadOnlyList<Scenario> scenarios, WatchReport report, int jobs)
    {
        _commands = ReplayLine.Of(suite.Suite.Lab, choice);
        _pool = new WorkerPool(jobs, WorkerLimits.Default);
        (_suite, _choice, _scenarios, _report) = (suite, choice, scenarios, report);
        _compiler = Compiler.For(choice);
        _files = new SavedFiles(choice, suite.Suite.Lab);
        _labTrials = new WatchTrials(_pool, _files, suite.Suite.Lab.Name) { IsLeftOut = LeaveOut };
        // A test that needs unwritten code is only news for a student who is working on it.
        _myTrials = new WatchTrials(_pool, _files, suite.Suite.Lab.Name)
        {
            IsLeftOut = (scenario, result) => !_isMineFirst && FailureReport.IsLeftOut(scenario, result),
        };
    }

    /// <summary>Selects the student's own tests to run. It may throw an <see cref="InputException"/>.</summary>
    public Func<MyTestsBuild, IReadOnlyList<Scenario>> ChooseMine { get; init; } = mine => mine.Suite.Scenarios;

    /// <summary>Remembers for <c>status</c> what the lab's scenarios have shown; null if the code is not the student's own.</summary>
    public WatchFindings? Findings { get; init; }

    /// <summary>Runs until the session is canceled.</summary>
    public void Run(CancellationToken cancel)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            var before = _files.Versions;
            _files.Remember();
            bool isMineSaved = !isFirst && before.MyTests != _files.Versions.MyTests;
            if (before.Sources != _files.Versions.Sources) _submission = null;
            // Tests that don't compile must not hide what a change of the sources does.
            _isMineFirst = _scenarios.Count == 0 || isMineSaved || (_isMineFirst && _mine is not null);
            if (isMineSaved || (_submission is null && _mine is { UsesSubmission: true })) _mine = null;
            _report.Begin();
            RunOnce(cancel);
            _files.Wait(cancel);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _pool.Dispose();
        _compiler.Dispose();
    }

    private void RunOnce(CancellationToken cancel)
    {
        _leftOut.Clear();
        _report.Passed = [.. _passed.Lines(sourceHash: null)];
        try
        {
            _submission ??= LoadedSubmission.ForTerminal(_suite, _choice, () => LoadedSubmission.Load(_compiler, _suite, _choice, cancel));
            _report.WarnOf(_submission);
            _report.Passed = [.. _passed.Lines(_submission.SourceHash)];
            if (!_isMineFirst)
                RunLab(_submission, isMineDue: true, cancel);
            else if (RunMineFirst(_submission, cancel))
                RunLab(_submission, isMineDue: false, cancel);
        }
        catch (InputException error)
        {
            _report.ShowRefusal(error.Message, _commands.Check());
        }
    }

    // The last failure runs first. Then one trial of each scenario finds most failures within a second or two. All trials of a grade come
    // last.
    private void RunLab(LoadedSubmission submission, bool isMineDue, CancellationToken cancel)
    {
        var failure = RunQuickly(submission, _report.ShowFixed, cancel);
        if (failure is null && _files.HaveChanged) return;
        if (failure is { } first) Show(submission, first.Scenario, first.Result, cancel);
        else _report.ShowQuickPass();
        // If the lab already fails, the result of the example test adds nothing, and would push the report up.
        if (isMineDue && (failure is null || !IsMineExample())) RunMineAside(submission, isQuick: failure is not null, cancel);
        if (failure is not null || _files.HaveChanged) return;

        Scenario[] written = [.. _scenarios.Where(scenario => scenario.Needs is null || !_leftOut.Contains(scenario.Part))];
        if (RunAndNote(submission, written, isQuick: false, cancel) is { } rare)
            Show(submission, rare.Scenario, rare.Result, cancel);
        else if (!_files.HaveChanged)
            _report.ShowAllPassed(_leftOut, _labTrials.NotChecked);
    }

    private void Show(LoadedSubmission submission, Scenario scenario, TrialResult failed, CancellationToken cancel)
    {
        var request = TrialRequest.ToShow(scenario.Name, failed.Seed);
        _report.ShowFailure(submission, scenario, failed, () => _pool.RunForReport(workerIndex: 0, submission.Job, request, cancel));
    }

    private (Scenario Scenario, TrialResult Result)? RunQuickly(
        LoadedSubmission submission, Action<Scenario> isFixed, CancellationToken cancel)
    {
        if (_labTrials.LastAmong(_scenarios) is { } last)
        {
            if (_labTrials.RunAgain(submission.Job, last, cancel) is { } again) return Note(submission, [], isQuick: true, again);
            if (_files.HaveChanged) return null;
            isFixed(last);
        }

        return RunAndNote(submission, _scenarios, isQuick: true, cancel);
    }

    private (Scenario Scenario, TrialResult Result)? RunAndNote(
        LoadedSubmission submission, IReadOnlyList<Scenario> scenarios, bool isQuick, CancellationToken cancel) =>
        Note(submission, scenarios, isQuick, _labTrials.Run(submission.Job, scenarios, isQuick, cancel));

    // The scenarios ran in order, up to the failure.
    private (Scenario Scenario, TrialResult Result)? Note(
        LoadedSubmission submission, IReadOnlyList<Scenario> scenarios, bool isQuick, (Scenario Scenario, TrialResult Result)? failure)
    {
        if (_files.HaveChanged) return failure;
        var passed = scenarios.TakeWhile(scenario => scenario != failure?.Scenario).ToHashSet();
        foreach (var part in _suite.Suite.Scenarios.GroupBy(scenario => scenario.Part))
        {
            if (!part.All(passed.Contains) || _leftOut.Contains(part.Key)) continue;
            _passed.Add(part.Key, submission.SourceHash, isQuick);
            if (isQuick) Findings?.Keep(part.Key, submission.SourceHash, WatchOutcome.OneTrial);
            else Findings?.Keep(part.Key, submission.SourceHash, WatchOutcome.AllTrials, points: part.Sum(scenario => scenario.Points));
        }

        if (failure is var (failed, result))
        {
            var outcome = result.IsUnwritten() ? WatchOutcome.Unwritten : WatchOutcome.Failed;
            Findings?.Keep(failed.Part, submission.SourceHash, outcome, failed.Name);
            _passed.Remove(failed.Part);
        }

        _report.Passed = [.. _passed.Lines(submission.SourceHash)];
        return failure;
    }

    // Returns whether they pass, and the lab's scenarios get the screen next.
    private bool RunMineFirst(LoadedSubmission submission, CancellationToken cancel)
    {
        try
        {
            var (withMine, mine) = LoadMine(submission, cancel);
            _report.WarnOf(withMine);
            if (RunMine(withMine, mine, isQuick: false, cancel) is not { } failure)
            {
                if (_files.HaveChanged) return false;
                _report.ShowMinePassed(mine.Count, isLast: _scenarios.Count == 0);
                _isMineFirst = false;
                return _scenarios.Count > 0;
            }

            Show(withMine, failure.Scenario, failure.Result, cancel);
        }
        catch (InputException error)
        {
            _report.ShowRefusal(error.Message, $"{_commands.Grade()} --mine");
        }

        if (_scenarios.Count == 0) return false;
        var ofLab = RunQuickly(submission, _ => { }, cancel);
        if (_files.HaveChanged) return false;
        var place = submission.InTerminal(_choice.Catalog);
        _report.AddLab(ofLab is { } found ? place.Adapt(found.Scenario, FailureReport.WithoutEvents(found.Scenario, found.Result)) : null);
        return false;
    }

    private void RunMineAside(LoadedSubmission submission, bool isQuick, CancellationToken cancel)
    {
        try
        {
            if (_files.HaveChanged) return;
            var (withMine, mine) = LoadMine(submission, cancel);
            if (RunMine(withMine, mine, isQuick, cancel) is { } failure) _report.AddMine(submission, $"'{failure.Scenario.Title}' fails");
        }
        catch (InputException)
        {
            _report.AddMine(submission, "They have an error");
        }
    }

    private bool IsMineExample() => Skeleton.HasOnlyExamples(Path.Combine(_choice.Catalog.DefaultSubmission, _suite.Suite.Lab.Name));

    private (LoadedSubmission Submission, IReadOnlyList<Scenario> Scenarios) LoadMine(LoadedSubmission submission, CancellationToken cancel)
    {
        _report.IsMineExample = IsMineExample();
        _mine ??= MyTestsBuild.Load(_compiler, _choice.Catalog, _suite, cancel);
        return (_mine.AddTo(submission), ChooseMine(_mine));
    }

    private (Scenario Scenario, TrialResult Result)? RunMine(
        LoadedSubmission submission, IReadOnlyList<Scenario> mine, bool isQuick, CancellationToken cancel) =>
        (_myTrials.LastAmong(mine) is { } last ? _myTrials.RunAgain(submission.Job, last, cancel) : null)
        ?? _myTrials.Run(submission.Job, mine, isQuick: true, cancel)
        ?? (isQuick ? null : _myTrials.Run(submission.Job, mine, isQuick: false, cancel));

    // A student who watches only an optional part wants to begin with it.
    private bool LeaveOut(Scenario scenario, TrialResult result)
    {
        if (!_scenarios.Any(other => other.Points > 0) || !FailureReport.IsLeftOut(scenario, result)) return false;
        _leftOut.Add(scenario.Part);
        return true;
    }
}
