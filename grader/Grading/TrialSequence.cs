using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Passes on the results of trials in the order of their start, so that the faster of two workers doesn't come first.</summary>
/// <param name="order">The trials' indexes, in the order of their start.</param>
/// <param name="pass">Gets each trial's index and result.</param>
internal sealed class TrialSequence(IEnumerable<int> order, Action<int, TrialResult> pass)
{
    // A trial that hangs has no result until the end of the grade, and must not hold up the others for so long.
    private const int WaitingMax = 200;

    private readonly Queue<int> _due = new(order);
    private readonly Dictionary<int, TrialResult?> _waiting = [];
    private readonly HashSet<int> _overtaken = [];

    /// <summary>Records a trial that has ended, or null for a skipped one. Only one thread at a time may call this.</summary>
    public void Add(int index, TrialResult? result)
    {
        if (_overtaken.Contains(index)) Pass(index, result);
        else _waiting[index] = result;

        while (_due.Count > 0 && (_waiting.ContainsKey(_due.Peek()) || _waiting.Count > WaitingMax))
        {
            int next = _due.Dequeue();
            bool hasEnded = _waiting.Remove(next, out var ended);
            if (hasEnded) Pass(next, ended);
            else _overtaken.Add(next);
        }
    }

    private void Pass(int index, TrialResult? result)
    {
        if (result is not null) pass(index, result);
    }
}
