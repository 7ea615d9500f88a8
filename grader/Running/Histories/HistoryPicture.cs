using Labs.Checking;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Draws a recorded history with a column for each client, and highlights the evidence against it.</summary>
internal sealed class HistoryPicture(History history, ServiceModel model, CheckResult result)
{
    private const int PlacesMax = 50;

    // 'labs run' records nanoseconds. With another unit, the picture's times are only in proportion.
    private const int UnitsPerTick = 100;

    private readonly long _start = history.Operations.Select(operation => operation.Call).DefaultIfEmpty().Min();
    private readonly List<TraceEvent> _events = [];
    private readonly Dictionary<Operation, int> _begun = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Operation, int> _ended = new(ReferenceEqualityComparer.Instance);

    /// <summary>Draws the picture.</summary>
    /// <remarks>If some keys have no legal order, it shows only the operations on these keys.</remarks>
    public RunPage Draw()
    {
        var contradictions = result.Contradictions;
        var keys = contradictions.SelectMany(found => found.Prefix.Append(found.Blocked), (_, operation) => operation.Key)
            .ToHashSet(StringComparer.Ordinal);
        Operation[] operations = [.. history.Operations.Where(operation => keys.Count == 0 || keys.Contains(operation.Key))];
        var calls = operations.Select(operation => (Time: operation.Call, IsReturn: false, Operation: operation));
        var returns = operations.Where(operation => operation.Return is not null)
            .Select(operation => (Time: operation.Return!.Value, IsReturn: true, Operation: operation));
        foreach (var (time, isReturn, operation) in calls.Concat(returns).OrderBy(moment => moment.Time))
        {
            if (isReturn)
                _ended[operation] = Add(time, operation, EventKind.Return, operation.Tell());
            else
                _begun[operation] = Add(time, operation, EventKind.Invoke, (operation with { Return = null }).Tell());
        }

        // The title is about the first contradiction, and the page opens at the last evidence.
        foreach (var found in contradictions.Reverse()) AddEvidence(found);
        return new RunPage($"Recorded history as {model.Name}", Result(contradictions));
    }

    private TrialResult Result(IReadOnlyList<Contradiction> contradictions)
    {
        var end = _events.Count == 0 ? TimeSpan.Zero : _events[^1].At;
        Failure? failure = null;
        if (contradictions.Count > 0)
        {
            string evidence = string.Join('\n', contradictions[0].Tell(time: Time));
            failure = new Failure(FailureKind.Safety, contradictions[0].InOneSentence(Time), end, evidence);
            var failed = TraceEvent.Of(end, "world", EventKind.Failure, failure.Reason);
            _events.Add(failed with { Id = _events.Count + 1, Cause = _events.Count });
        }

        string? undecided = result.Verdict == CheckVerdict.Unknown ? "The check is undecided." : null;
        var run = new RunResult(failure, undecided, end, TraceHash: 0, _events.Count, Calls: 0, Bytes: 0, [], _events);
        var verdict = failure is not null ? Verdict.Failed : undecided is not null ? Verdict.Inconclusive : Verdict.Passed;
        return new TrialResult(Seed: 0, verdict, run);
    }

    private void AddEvidence(Contradiction found)
    {
        int count = found.Prefix.Count;
        long time = found.Blocked.Return ?? found.Blocked.Call;
        for (int i = Math.Max(0, count - PlacesMax); i < count; i++)
            Add(time, found.Prefix[i], EventKind.Order, $"{i + 1} of {count} in the longest legal order: {found.Prefix[i].Tell()}", i + 1);
        Add(time, found.Blocked, EventKind.Conflict, $"doesn't fit into any legal order: {found.Blocked.Tell()}");
    }

    private int Add(long time, Operation operation, EventKind kind, string text, int place = 0)
    {
        _events.Add(TraceEvent.Of(At(time), $"client/{operation.Client}", kind, text) with
        {
            Id = _events.Count + 1,
            Call = _begun.GetValueOrDefault(operation),
            Cause = _ended.GetValueOrDefault(operation, _begun.GetValueOrDefault(operation)),
            Type = operation.Key,
            Operation = place == 0 ? null : new OperationDetail { Place = place },
        });
        return _events.Count;
    }

    private TimeSpan At(long time) => TimeSpan.FromTicks((time - _start) / UnitsPerTick);

    private string Time(long time) => TraceText.Time(At(time));
}
