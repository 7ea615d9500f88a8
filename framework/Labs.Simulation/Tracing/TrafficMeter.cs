namespace Labs.Simulation;

/// <summary>Works out which messages exceeded a budget of calls or bytes, so that a failure report can show which lines sent
/// them.</summary>
/// <remarks>A scenario reads a traffic counter before and after an interval, and passes only the resulting amount to the budget check.
/// <see cref="MeasurementFinder"/> guesses which readings produced the amount, and this class adds up the messages between them. It keeps
/// its own log of all messages, because a long trace drops those that repeat. Only a run that is traced for a report has a meter.</remarks>
internal sealed class TrafficMeter(Kernel kernel)
{
    private readonly List<Message> _messages = [];
    private readonly MeasurementFinder _finder = new(kernel);

    // The time in ticks of the latest budget check, and the measurements behind its amount; null if that check passed.
    private (long At, List<TrafficMeasurement> Measurements)? _failedCheck;

    /// <summary>Logs a request or a reply that a node sends. <paramref name="call"/> is the request's envelope in both cases.</summary>
    public void Add(Envelope call, bool isReply, long size, Origin? origin) =>
        _messages.Add(new Message(isReply ? call.Target : call.Source, call.Name, isReply, origin?.Line, origin?.Caller, size));

    /// <summary>Returns a counter's value unchanged, and logs the reading if the scenario (the tester) is the reader.</summary>
    /// <param name="node">The sender whose traffic the counter counts; null for the whole network.</param>
    /// <param name="isBytes">Whether the counter counts bytes, as opposed to calls.</param>
    public long RecordReading(SimulatedNode? node, bool isBytes, long value)
    {
        if (kernel.Current is { IsTester: true })
            _finder.AddReading(new TrafficCounter(node, isBytes), value, _messages.Count);
        return value;
    }

    /// <summary>Records that an amount is compared with a budget. The budget needn't be about messages.</summary>
    public void RecordBudgetCheck(long amount, long limit)
    {
        _failedCheck = amount > limit ? (kernel.Now, _finder.Guess(amount)) : null;
        _finder.CountCheck();
    }

    /// <summary>Returns the messages that explain a failure; null if the failure is not about messages.</summary>
    public CountedTraffic? Explain(Failure? failure)
    {
        // These two topics mean that the whole run has exceeded a limit on calls or bytes, so there is no interval to guess.
        if (failure?.Violation.Topic is ViolationTopic.Calls or ViolationTopic.Bytes)
            return Sum([MeasureWholeRun(isBytes: failure.Violation.Topic == ViolationTopic.Bytes)]);
        // The failed check explains the failure only if the run ended at that same instant.
        if (failure?.Kind == FailureKind.Budget && _failedCheck is { } check && check.At == kernel.Now)
            return Sum(check.Measurements);
        return null;
    }

    // A measurement is a counter and two of its readings. A reading's Messages is the length of _messages at that moment, so the two
    // readings delimit a range of the log. Sum doesn't need the counter's values.
    private TrafficMeasurement MeasureWholeRun(bool isBytes) =>
        new(new TrafficCounter(Node: null, isBytes), TrafficReading.AtStart, new() { Messages = _messages.Count, Time = kernel.Now });

    // Adds up the measured messages by sender, type and line, with the largest row first; null if there are none.
    private CountedTraffic? Sum(List<TrafficMeasurement> measurements)
    {
        bool isBytes = measurements.TrueForAll(measurement => measurement.Counter.IsBytes);
        // With the size cleared, messages that agree in all other members are equal, and form one row.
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
        bool isFromCountedSender = counter.Node is null || counter.Node == message.Sender;
        return isBetweenReadings && isFromCountedSender && (counter.IsBytes || !message.IsReply);
    }

    private static CountedTraffic.Row RowOf(Message key, IEnumerable<Message> messages) =>
        new(key.Sender.Address, key.Request, key.IsReply, key.Line, key.Caller)
        {
            Count = messages.Count(),
            Bytes = messages.Sum(message => message.Size),
        };

    // Request is the request's name in reports, even for a reply. Line is the student's line behind the message, and Caller is the line
    // that called its method.
    private sealed record Message(SimulatedNode Sender, string Request, bool IsReply, SourceLine? Line, SourceLine? Caller, long Size);
}
