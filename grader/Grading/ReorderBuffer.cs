using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A reorder buffer: takes the results of parallel trials as they finish, and passes them on in a fixed order.</summary>
/// <remarks>A grade shows its first failure while it is still running, and which failure that is shouldn't depend on which worker process
/// is faster. The order is not guaranteed, though. If too many results pile up behind a slow trial, they overtake it, and its result is
/// passed on whenever it arrives.</remarks>
/// <param name="order">The trials' indexes, in the order in which the trials start.</param>
/// <param name="pass">Receives each trial's index and result. It is not called for a skipped trial.</param>
internal sealed class ReorderBuffer(IEnumerable<int> order, Action<int, TrialResult> pass)
{
    // The number of results that may wait for an earlier trial. A trial that hangs has no result until the end of the grade, and must not
    // hold up the others for so long.
    private const int WaitingMax = 200;

    private readonly Queue<int> _expectedOrder = new(order);
    private readonly Dictionary<int, TrialResult?> _waiting = [];
    private readonly HashSet<int> _overtaken = [];

    /// <summary>Records the result of a trial, or null if the trial was skipped. Only one thread at a time may call this.</summary>
    public void Add(int index, TrialResult? result)
    {
        if (_overtaken.Contains(index)) Pass(index, result);
        else _waiting[index] = result;

        while (_expectedOrder.Count > 0 && (_waiting.ContainsKey(_expectedOrder.Peek()) || _waiting.Count > WaitingMax))
        {
            int next = _expectedOrder.Dequeue();
            bool hasEnded = _waiting.Remove(next, out var nextResult);
            if (hasEnded) Pass(next, nextResult);
            else _overtaken.Add(next);
        }
    }

    private void Pass(int index, TrialResult? result)
    {
        if (result is not null) pass(index, result);
    }
}
