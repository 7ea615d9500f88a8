namespace Labs.Simulation;

/// <summary>Lists the messages that a broken budget has counted, in a traced run.</summary>
/// <remarks>A scenario reads a counter before and after the time that it measures, and checks only the resulting amount.
/// <see cref="MeasurementFinder"/> recovers the readings, and this class adds up the messages between them. It keeps all messages itself,
/// because a full trace drops those that repeat.</remarks>
internal sealed class TrafficMeter(Kernel kernel)
{
    private readonly List<Message> _messages = [];
    private readonly MeasurementFinder _finder = new(kernel);

    // The time of the last check, and the measurements behind its amount; null if that was within the budget.
    private (long At, List<TrafficMeasurement> Measurements)? _failedCheck;

    public void Add(Envelope call, bool isReply, long size, Origin? origin) =>
        _messages.Add(new Message(isReply ? call.Target : call.Source, call.Name, isReply, origin?.Line, origin?.Caller, size));

    /// <summary>Records that a counter is read, and returns its value. The node is null for a counter of the whole network.</summary>
    public long Read(SimulatedNode? node, bool isBytes, long value)
    {
        if (kernel.Current is { IsTester: true })
            _finder.AddReading(new TrafficCounter(node, isBytes), value, _messages.Count);
        return value;
    }

    /// <summary>Records that an amount is compared with a budget. The budget needn't be about messages.</summary>
    public void Check(long amount, long limit)
    {
        _failedCheck = amount > limit ? (kernel.Now, _finder.Guess(amount)) : null;
        _finder.CountCheck();
    }

    /// <summary>Returns the messages that explain a failure; null if it is not about messages.</summary>
    public CountedTraffic? Explain(Failure? failure)
    {
        if (failure?.Violation.Topic is ViolationTopic.Calls or ViolationTopic.Bytes)
            return Sum([OfWholeRun(isBytes: failure.Violation.Topic == ViolationTopic.Bytes)]);
        if (failure?.Kind == FailureKind.Budget && _failedCheck is { } check && check.At == kernel.Now)
            return Sum(check.Measurements);
        return null;
    }

    private TrafficMeasurement OfWholeRun(bool isBytes) =>
        new(new TrafficCounter(Node: null, isBytes), TrafficReading.AtStart, new() { Messages = _messages.Count, Time = kernel.Now });

    // Adds up the measured messages by sender, type and line; null if there are none.
    private CountedTraffic? Sum(List<TrafficMeasurement> measurements)
    {
        bool isBytes = measurements.TrueForAll(measurement => measurement.Counter.IsBytes);
        var rows = _messages.Where((message, index) => measurements.Exists(measurement => Includes(measurement, message, index)))
            .GroupBy(message => message with { Size = 0 }, RowOf)
            .OrderByDescending(row => isBytes ? row.Bytes : row.Count).ToList();
        if (rows.Count == 0)
            return null;
        var from = TimeSpan.FromTicks(measurements.Min(measurement => measurement.Begin.Time));
        return new CountedTraffic(from, TimeSpan.FromTicks(measurements[0].End.Time), rows);
    }

    // A counter of calls leaves out the replies.
    private static bool Includes(TrafficMeasurement measurement, Message message, int index)
    {
        var (counter, begin, end) = measurement;
        bool isBetweenReadings = index >= begin.Messages && index < end.Messages;
        bool isOfSender = counter.Node is null || counter.Node == message.Sender;
        return isBetweenReadings && isOfSender && (counter.IsBytes || !message.IsReply);
    }

    private static CountedTraffic.Row RowOf(Message kind, IEnumerable<Message> alike) =>
        new(kind.Sender.Address, kind.Request, kind.IsReply, kind.Line, kind.Caller)
        {
            Count = alike.Count(),
            Bytes = alike.Sum(message => message.Size),
        };

    private sealed record Message(SimulatedNode Sender, string Request, bool IsReply, SourceLine? Line, SourceLine? Caller, long Size);
}
