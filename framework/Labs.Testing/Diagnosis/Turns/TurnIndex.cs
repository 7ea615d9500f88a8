using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the turn to which an event or a change of fields belongs.</summary>
internal sealed class TurnIndex(RunIndex index, FieldHistory fields)
{
    // An endless loop can have any number of events and steps at one instant.
    private const int LookBackMax = 500;

    private readonly Dictionary<int, TraceEvent?> _inputs = [];

    private readonly ILookup<(string Node, TimeSpan At), int> _moments = Enumerable.Range(0, fields.Steps.Count)
        .Where(moment => !fields.Steps[moment].IsSummary)
        .ToLookup(moment => (fields.Steps[moment].Node, fields.Steps[moment].At));

    /// <summary>Returns the turn in which a node's event has happened.</summary>
    public Turn Of(TraceEvent happened)
    {
        var input = InputOf(happened);
        return OfQueue(input, happened) ?? Create(happened.Node, happened.At, input, happened);
    }

    /// <summary>Returns the turn of a step.</summary>
    public Turn At(int moment)
    {
        var step = fields.Steps[moment];
        return Create(step.Node, step.At, InputOf(step), index.Find(step.Event) ?? index.Events[0]);
    }

    /// <summary>Lists a node's last turns that have changed a field before an event, the latest one first.</summary>
    public IEnumerable<Turn> Before(string node, TraceEvent happened)
    {
        if (!fields.IsWhole)
            return [];
        var moments = fields.MomentsOf(node).Where(moment => fields.Steps[moment].Event < happened.Id);
        return moments.Reverse().Take(LookBackMax).DistinctBy(moment => fields.Steps[moment].Event).Select(At);
    }

    // A handler may only put its message into a queue. The first message wakes the loop, which then handles all that have arrived.
    private Turn? OfQueue(TraceEvent? first, TraceEvent happened)
    {
        // The trace may put a change of state before the arrival that has caused it.
        if (first?.Event != EventKind.Receive || first.Activity == happened.Activity || happened.Id < first.Id)
            return null;
        var between = Enumerable.Range(first.Id + 1, Math.Min(happened.Id - first.Id, LookBackMax)).Select(index.Find);
        var last = between.LastOrDefault(one => one?.Event == EventKind.Receive && one.Node == first.Node && one.Type == first.Type);
        if (last is null)
            return null;
        var moments = _moments[(first.Node, first.At)]
            .Where(moment => fields.Steps[moment].Event >= first.Id && fields.Steps[moment].Event <= happened.Id);
        return new Turn(first.Node, first.At, last, last, [.. moments]);
    }

    private Turn Create(string node, TimeSpan at, TraceEvent? input, TraceEvent shown)
    {
        var moments = _moments[(node, at)].Where(moment => InputOf(fields.Steps[moment])?.Id == input?.Id);
        return new Turn(node, at, input, input ?? shown, [.. moments]);
    }

    private TraceEvent? InputOf(FieldStep step)
    {
        if (!step.IsOfEvent || index.Find(step.Event) is not { } happened)
            return null;
        if (!_inputs.ContainsKey(step.Event))
            _inputs[step.Event] = InputOf(happened);
        var input = _inputs[step.Event];
        return input?.Event == EventKind.Start && !step.IsStart ? null : input;
    }

    private TraceEvent? InputOf(TraceEvent happened)
    {
        if (IsInput(happened))
            return happened;
        if (happened.Event == EventKind.Returned && index.Find(happened.Id - 1) is { Event: EventKind.Exit } exit)
            return InputOf(exit);
        var causes = index.CausesOf(happened).Take(LookBackMax).TakeWhile(cause => cause.At == happened.At && cause.Node == happened.Node);
        var input = OpenCallAt(happened) ?? causes.FirstOrDefault(IsInput);
        // What a constructor's tasks and timers do is not a part of the start.
        return input?.Event == EventKind.Start && input.Activity != happened.Activity ? null : input;
    }

    private static bool IsInput(TraceEvent happened) =>
        happened.Event is EventKind.Receive or EventKind.Answer or EventKind.Timeout or EventKind.Start or EventKind.Enter;

    // A call of the node's code is not among the causes of its events.
    private TraceEvent? OpenCallAt(TraceEvent happened)
    {
        HashSet<string?> returned = [];
        for (int number = happened.Id - 1; number > happened.Id - LookBackMax; number--)
        {
            if (index.Find(number) is not { } earlier || earlier.Iteration != happened.Iteration)
                break;
            if (earlier.Event == EventKind.Exit)
                returned.Add(earlier.Type);
            if (earlier.Event == EventKind.Enter && earlier.Node == happened.Node && !returned.Contains(earlier.Type))
                return earlier;
        }

        return null;
    }
}
