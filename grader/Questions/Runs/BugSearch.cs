using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Plants bugs in copies of a student's code, and looks for runs in which they break a rule.</summary>
/// <param name="scenarios">The scenarios that the unchanged code passes.</param>
internal sealed class BugSearch(Runner runner, IReadOnlyList<Scenario> scenarios, Random random)
{
    // A change that gets this far without a failure is harmless, or too hard to find.
    private const int TrialsMax = 50;
    private const int EventsMax = 50_000;

    // A longer run is too slow to shrink, and too long to read.
    private const int RunEventsMax = 20_000;

    private readonly Dictionary<CodeChange, WorkerJob?> _compiled = [];

    /// <summary>All changes, in the order in which they are tried.</summary>
    public IReadOnlyList<CodeChange> Changes { get; } = CodeChange.Draw(runner.Code.Own, random);

    /// <summary>Tries one change after the other.</summary>
    /// <param name="isWanted">Whether to try a change when its turn comes.</param>
    /// <returns>For each change its bug, or null if no run broke a rule. The unchanged code may fail the same run.</returns>
    public IEnumerable<Bug?> Try(Func<CodeChange, bool> isWanted) =>
        scenarios.Count == 0 ? [] : Changes.Where(isWanted).Select(Find);

    /// <summary>Compiles a change, unless that was done before; returns null if it does not compile.</summary>
    public WorkerJob? Compile(CodeChange change) =>
        _compiled.TryGetValue(change, out var job) ? job : _compiled[change] = runner.Compile(change);

    private Bug? Find(CodeChange change)
    {
        if (Compile(change) is not { } job) return null;
        var (start, first) = (runner.Events, random.Next(scenarios.Count));
        for (int trial = 0; trial < TrialsMax && (trial < scenarios.Count || runner.Events - start < EventsMax); trial++)
        {
            var run = runner.Draw(job, scenarios[(first + trial) % scenarios.Count], (ulong)random.NextInt64());
            if (run.Result.Verdict == Verdict.Failed)
                return run.BreaksRule && run.Result.Run.Events <= RunEventsMax ? new Bug(change, job, run) : null;
        }

        return null;
    }
}

/// <summary>A bug, with a run in which it breaks a rule.</summary>
/// <param name="Change">The change that planted it; null if it is the student's own.</param>
/// <param name="Job">The code with the bug.</param>
internal sealed record Bug(CodeChange? Change, WorkerJob Job, Run Failing)
{
    public Run ReplayWithout(FaultStep fault, Runner runner) => runner.Repeat(Job, Failing.With(Failing.Keys.Except([fault.Key])));
}
