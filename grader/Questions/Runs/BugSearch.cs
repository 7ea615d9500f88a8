using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Finds bugs for quiz questions and debugging exercises by mutation testing: it changes one line in a copy of the student's code,
/// and runs random trials until the copy breaks a rule of the lab.</summary>
/// <param name="scenarios">The scenarios to run. The unchanged code must have passed them.</param>
internal sealed class BugSearch(QuizTrialRunner runner, IReadOnlyList<Scenario> scenarios, Random random)
{
    // The budget for one change, in trials and in simulated events. A change that uses up either without a failure is harmless, or too hard
    // to expose. BugFilter has the same limits, so change both together.
    private const int TrialsMax = 50;
    private const int EventsMax = 50_000;

    // A failing run with more events is too slow to shrink (to reduce to the steps that the failure needs), and too long to read.
    private const int RunEventsMax = 20_000;

    private readonly Dictionary<CodeChange, WorkerJob?> _compiled = [];

    /// <summary>The candidate changes, in the random order in which they are tried.</summary>
    public IReadOnlyList<CodeChange> Changes { get; } = CodeChange.ListShuffled(runner.Code.LabIndex, random);

    /// <summary>Tries the changes lazily, one for each element that the caller takes from the result.</summary>
    /// <param name="isWanted">Whether to try a change. It is called just before the change would be tried, so it may depend on earlier
    /// results.</param>
    /// <returns>For each change that is tried, its bug, or null if no usable failure was found. The caller must still check that the
    /// unchanged code passes the bug's run.</returns>
    public IEnumerable<Bug?> Try(Func<CodeChange, bool> isWanted) =>
        scenarios.Count == 0 ? [] : Changes.Where(isWanted).Select(Find);

    /// <summary>Compiles a copy of the code with a change, and caches the result; returns null if the copy does not compile.</summary>
    public WorkerJob? Compile(CodeChange change) =>
        _compiled.TryGetValue(change, out var job) ? job : _compiled[change] = runner.Compile(change);

    // Runs the scenarios round-robin, and applies the budget of events only once each has had a trial. The first failure ends the search,
    // even if it is unusable. A usable failure is short, and violates safety or liveness (BreaksRule), unlike a mere exception.
    private Bug? Find(CodeChange change)
    {
        if (Compile(change) is not { } job) return null;
        var (eventsAtStart, firstIndex) = (runner.EventCount, random.Next(scenarios.Count));
        for (int trial = 0; trial < TrialsMax && (trial < scenarios.Count || runner.EventCount - eventsAtStart < EventsMax); trial++)
        {
            var run = runner.RunNewTrial(job, scenarios[(firstIndex + trial) % scenarios.Count], (ulong)random.NextInt64());
            if (run.Result.Verdict == Verdict.Failed)
                return run.BreaksRule && run.Result.Run.Events <= RunEventsMax ? new Bug(change, job, run) : null;
        }

        return null;
    }
}

/// <summary>A bug, together with a run in which it breaks a rule of the lab.</summary>
/// <param name="Change">The change that planted the bug; null if the bug is the student's own.</param>
/// <param name="Job">The compiled code that contains the bug.</param>
internal sealed record Bug(CodeChange? Change, WorkerJob Job, QuizRun Failing)
{
    /// <summary>Runs the code with the bug again, with all steps and delays of the failing run except one fault.</summary>
    public QuizRun ReplayWithout(FaultStep fault, QuizTrialRunner runner) =>
        runner.Replay(Job, Failing.WithDeviations(Failing.DeviationKeys.Except([fault.Key])));
}
