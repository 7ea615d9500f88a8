namespace Labs.Simulation;

/// <summary>Finds the messages that a budget has counted, in a traced run.</summary>
/// <remarks>A scenario reads a counter before and after the time that it measures, and checks only the difference. So its readings tell
/// the time, the senders and the unit. The meter has its own list of messages, because a full trace drops those that repeat.</remarks>
internal sealed class TrafficMeter(Kernel kernel)
{
    private readonly List<Message> _messages = [];
    private readonly Dictionary<Counter, List<Reading>> _readings = [];
    private int _checks;
    private long _checkedAt;
    private List<Measurement> _overspent = [];

    public void Add(Envelope call, bool isReply, long size, Origin? origin) =>
        _messages.Add(new Message(isReply ? call.Target : call.Source, call.Name, isReply, origin?.Line, origin?.Caller, size));

    /// <summary>Records that a counter of a node is read, or one of the whole network if the node is null.</summary>
    /// <returns>The counter's value.</returns>
    public long Read(SimulatedNode? node, bool isBytes, long value)
    {
        if (kernel.Current is not { IsTester: true })
            return value;
        var counter = new Counter(node, isBytes);
        _readings.TryAdd(counter, [default]);
        _readings[counter].Add(new Reading(value, _messages.Count, kernel.Now, kernel.Events, _checks));
        return value;
    }

    /// <summary>Records that an amount is compared with a budget, which may be one of something else than messages.</summary>
    public void Check(long amount, long limit)
    {
        _overspent = amount > limit ? Measurements(amount) : [];
        _checkedAt = kernel.Now;
        _checks++;
    }

    /// <summary>Returns the messages that explain a failure; null if it is not about messages.</summary>
    public CountedTraffic? Explain(Failure? failure)
    {
        if (failure?.Violation.Topic is not (ViolationTopic.Calls or ViolationTopic.Bytes))
            return failure?.Kind == FailureKind.Budget && _checkedAt == kernel.Now ? Sum(_overspent) : null;
        var all = new Counter(null, failure.Violation.Topic == ViolationTopic.Bytes);
        return Sum([new Measurement(all, default, new Reading { Messages = _messages.Count, Time = kernel.Now })]);
    }

    private List<Measurement> Measurements(long amount)
    {
        List<Measurement> latest = [];
        foreach (var (counter, readings) in _readings.OrderByDescending(known => (known.Value[^1].Event, known.Value[^1].Checks)))
        {
            var end = readings[^1];
            bool isNow = end.Event == kernel.Events;
            // Long after its measurement, a counter may match by chance, so only its last two readings count then.
            int begin = readings.FindLastIndex(reading => end.Value - reading.Value == amount);
            if (begin >= 0 && (isNow || (begin > 0 && begin == readings.Count - 2 && end.Checks == _checks)))
                return [new Measurement(counter, readings[begin], end)];
            if (isNow && end.Checks == _checks)
                latest.Add(new Measurement(counter, readings.FindLast(reading => reading.Event < end.Event), end));
        }

        // The amount is not a plain difference. It may be a sum or a rate of the counters that were just read.
        return latest;
    }

    private CountedTraffic? Sum(List<Measurement> measurements)
    {
        bool isBytes = measurements.TrueForAll(one => one.Counter.IsBytes);
        var rows = _messages.Where((message, index) => measurements.Exists(one => one.Includes(message, index)))
            .GroupBy(message => message with { Size = 0 }, RowOf)
            .OrderByDescending(row => isBytes ? row.Bytes : row.Count).ToList();
        if (rows.Count == 0)
            return null;
        var from = TimeSpan.FromTicks(measurements.Min(one => one.Begin.Time));
        return new CountedTraffic(from, TimeSpan.FromTicks(measurements[0].End.Time), rows);
    }

    private static CountedTraffic.Row RowOf(Message kind, IEnumerable<Message> alike) =>
        new(kind.Sender.Address, kind.Request, kind.IsReply, kind.Line, kind.Caller)
        {
            Count = alike.Count(),
            Bytes = alike.Sum(message => message.Size),
        };

    private sealed record Message(SimulatedNode Sender, string Request, bool IsReply, SourceLine? Line, SourceLine? Caller, long Size);

    private sealed record Counter(SimulatedNode? Node, bool IsBytes);

    private readonly record struct Reading(long Value, int Messages, long Time, long Event, int Checks);

    private sealed record Measurement(Counter Counter, Reading Begin, Reading End)
    {
        public bool Includes(Message message, int index) => index >= Begin.Messages && index < End.Messages
            && (Counter.Node is null || Counter.Node == message.Sender) && (Counter.IsBytes || !message.IsReply);
    }
}
