using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Finds the trial at which a scenario has failed often enough to stop, so that no time is spent on its later trials.</summary>
/// <remarks>Trials run in parallel, but the cutoff must not depend on the order in which they finish. So it is the lowest trial number up
/// to which there are enough failures. For example, if two failures are enough and trials 3 and 7 fail, the cutoff is 7. If trial 1 then
/// fails as well, the cutoff moves to 3.</remarks>
/// <param name="areEnough">Whether the given failures end the scenario. If they do, any longer list must end it, too.</param>
internal sealed class FailureCutoff(Func<IReadOnlyList<TrialResult>, bool> areEnough)
{
    private const int NoEnd = int.MaxValue;

    // The failed trials by their number within the scenario.
    private readonly SortedList<int, TrialResult> _failures = [];

    /// <summary>The cutoff so far: the number of the last trial that counts, or <see cref="int.MaxValue"/>. It never grows.</summary>
    public int LastTrial { get; private set; } = NoEnd;

    /// <summary>Whether the scenario has failed often enough to end.</summary>
    public bool IsReached => LastTrial < NoEnd;

    /// <summary>Records the result of the trial with the given number. Call it at most once for each trial.</summary>
    public void Add(int trial, TrialResult result)
    {
        if (result.Verdict != Verdict.Failed || trial > LastTrial) return;
        _failures.Add(trial, result);

        // Find the shortest prefix of the failures that is enough. The new failure may precede known ones, and so lower the cutoff.
        int count = _failures.Count;
        while (count > 0 && areEnough([.. _failures.Values.Take(count)]))
        {
            LastTrial = _failures.Keys[count - 1];
            count--;
        }
    }
}
