using Labs.Checking;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Draws a recorded history as an HTML page with a column for each client, and highlights why it is not linearizable.</summary>
/// <remarks>
/// <para>Each key is checked separately. If a key's operations have no legal order, the check yields a <see cref="Contradiction"/>: the
/// longest order that is legal (<c>Prefix</c>), and the operation whose result no order can explain (<c>Blocked</c>).</para>
/// <para>The page is the viewer for simulated trials (<see cref="RunPage"/>). To reuse it, this class makes up a trial with these
/// events:</para>
/// <list type="number">
/// <item>An <c>Invoke</c> for each call and a <c>Return</c> for each return, in the order of time.</item>
/// <item>For each contradiction, <c>Order</c> events, which number the operations of the legal order, and then a <c>Conflict</c>, which
/// marks the blocked operation as wrong.</item>
/// <item>A final <c>Failure</c>, if there is a contradiction.</item>
/// </list>
/// <para>The events accumulate in a field, so use an instance for only one <see cref="Draw"/>.</para>
/// </remarks>
internal sealed class HistoryPicture(History history, ServiceModel model, CheckResult result)
{
    // A legal order can be long, so only its last operations are numbered in the picture.
    private const int OrderedOperationsMax = 50;

    // Times are assumed to be nanoseconds, as 'labs run' records them. With another unit, the picture has the wrong scale.
    private const int NanosecondsPerTick = 100;

    private readonly long _start = history.Operations.Select(operation => operation.Call).DefaultIfEmpty().Min();
    private readonly List<TraceEvent> _events = [];

    // An event ID is a position in _events, counted from 1. The ID 0 means no event.
    private readonly Dictionary<Operation, int> _callEventIds = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Operation, int> _returnEventIds = new(ReferenceEqualityComparer.Instance);

    /// <summary>Draws the picture.</summary>
    /// <remarks>If some keys have no legal order, it shows only the operations on these keys.</remarks>
    public RunPage Draw()
    {
        var contradictions = result.Contradictions;
        var illegalKeys = contradictions
            .SelectMany(contradiction => contradiction.Prefix.Append(contradiction.Blocked), (_, operation) => operation.Key)
            .ToHashSet(StringComparer.Ordinal);
        Operation[] operations =
            [.. history.Operations.Where(operation => illegalKeys.Count == 0 || illegalKeys.Contains(operation.Key))];
        var calls = operations.Select(operation => (Time: operation.Call, IsReturn: false, Operation: operation));
        var returns = operations.Where(operation => operation.Return is not null)
            .Select(operation => (Time: operation.Return!.Value, IsReturn: true, Operation: operation));
        // The sort is stable, so calls stay ahead of returns with the same time.
        foreach (var (time, isReturn, operation) in calls.Concat(returns).OrderBy(moment => moment.Time))
        {
            // Tell describes an operation in a sentence. For a call, clearing Return keeps the result out of that sentence.
            if (isReturn)
                _returnEventIds[operation] = Add(time, operation, EventKind.Return, operation.Tell());
            else
                _callEventIds[operation] = Add(time, operation, EventKind.Invoke, (operation with { Return = null }).Tell());
        }

        // The page's heading describes the first contradiction, but the viewer opens at the last Conflict event. Add the contradictions in
        // reverse order, so that both show the same one.
        foreach (var contradiction in contradictions.Reverse()) AddEvidence(contradiction);
        return new RunPage($"Recorded history as {model.Name}", Result(contradictions));
    }

    // Ends the trace, and wraps it in a trial's result. The seed, the hash and the network statistics are placeholders.
    private TrialResult Result(IReadOnlyList<Contradiction> contradictions)
    {
        var end = _events.Count == 0 ? TimeSpan.Zero : _events[^1].At;
        Failure? failure = null;
        if (contradictions.Count > 0)
        {
            string evidence = string.Join('\n', contradictions[0].Tell(time: FormatTime));
            failure = new Failure(FailureKind.Safety, contradictions[0].InOneSentence(FormatTime), At: end, Details: evidence);
            var failed = TraceEvent.Of(end, node: "world", EventKind.Failure, failure.Reason);
            _events.Add(failed with { Id = _events.Count + 1, Cause = _events.Count });
        }

        string? undecided = result.Verdict == CheckVerdict.Unknown ? "The check is undecided." : null;
        var run = new RunResult(
            failure, undecided, VirtualTime: end, TraceHash: 0, Events: _events.Count, Calls: 0, Bytes: 0, Margins: [], Trace: _events);
        var verdict = failure is not null ? Verdict.Failed : undecided is not null ? Verdict.Inconclusive : Verdict.Passed;
        return new TrialResult(Seed: 0, verdict, run);
    }

    private void AddEvidence(Contradiction contradiction)
    {
        int count = contradiction.Prefix.Count;
        long time = contradiction.Blocked.Return ?? contradiction.Blocked.Call;
        for (int i = Math.Max(0, count - OrderedOperationsMax); i < count; i++)
            Add(time, contradiction.Prefix[i], EventKind.Order,
                $"{i + 1} of {count} in the longest legal order: {contradiction.Prefix[i].Tell()}", place: i + 1);
        Add(time, contradiction.Blocked, EventKind.Conflict, $"doesn't fit into any legal order: {contradiction.Blocked.Tell()}");
    }

    // Adds an event to the column of the operation's client, and returns the event's ID. "place" is the operation's position in the legal
    // order, counted from 1, or 0 for none.
    private int Add(long time, Operation operation, EventKind kind, string text, int place = 0)
    {
        _events.Add(TraceEvent.Of(At(time), node: $"client/{operation.Client}", kind, text) with
        {
            Id = _events.Count + 1,
            // Call tells the viewer which operation the event belongs to. It is 0 in the Invoke event itself.
            Call = _callEventIds.GetValueOrDefault(operation),
            // Cause is the event that led to this one: the operation's Return if that has been added, and otherwise its Invoke.
            Cause = _returnEventIds.GetValueOrDefault(operation, _callEventIds.GetValueOrDefault(operation)),
            // Type is the name by which the viewer groups similar events.
            Type = operation.Key,
            Operation = place == 0 ? null : new OperationDetail { Place = place },
        });
        return _events.Count;
    }

    // Converts a time in the history to the time since its first call.
    private TimeSpan At(long time) => TimeSpan.FromTicks((time - _start) / NanosecondsPerTick);

    private string FormatTime(long time) => TraceText.Time(At(time));
}
