namespace Labs.Simulation;

/// <summary>Finds the messages that a budget has counted, in a traced run.</summary>
/// <remarks>A scenario reads a counter before and after the time that it measures, and checks only the difference. So its readings tell
/// the time, the senders and the unit. The meter has its own list of messages, because a full trace drops those that repeat.
/// For example, a scenario reads 100 calls at 2 s and 350 at 3 s, and then checks the amount 250. The messages of that second are the
/// counted ones.</remarks>
internal sealed class TrafficMeter(Kernel kernel)
{
    private readonly List<Message> _messages = [];
    private readonly Dictionary<Counter, List<Reading>> _readings = [];
    private int _checkCount;

    // The time of the last check, and the measurements behind its amount if that was over the budget.
    private long _lastCheckAt;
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
        _readings.TryAdd(counter, [Reading.AtStart]);
        _readings[counter].Add(new Reading(value, _messages.Count, kernel.Now, kernel.Events, _checkCount));
        return value;
    }

    /// <summary>Records that an amount is compared with a budget, which may be one of something else than messages.</summary>
    public void Check(long amount, long limit)
    {
        _overspent = amount > limit ? GuessMeasurements(amount) : [];
        _lastCheckAt = kernel.Now;
        _checkCount++;
    }

    /// <summary>Returns the messages that explain a failure; null if it is not about messages.</summary>
    public CountedTraffic? Explain(Failure? failure)
    {
        // A failure with one of these topics is explained by all messages of the run.
        if (failure?.Violation.Topic is ViolationTopic.Calls or ViolationTopic.Bytes)
        {
            var network = new Counter(Node: null, IsBytes: failure.Violation.Topic == ViolationTopic.Bytes);
            return Sum([new Measurement(network, Reading.AtStart, new Reading { Messages = _messages.Count, Time = kernel.Now })]);
        }

        bool isOfLastCheck = failure?.Kind == FailureKind.Budget && _lastCheckAt == kernel.Now;
        return isOfLastCheck ? Sum(_overspent) : null;
    }

    // Guesses which readings have given an amount. A difference of two readings of one counter wins, and the counter that was read last is
    // tried first. If there is none, the amount may be a sum or a rate of the counters that were just read.
    private List<Measurement> GuessMeasurements(long amount)
    {
        var counters = _readings.OrderByDescending(known => (known.Value[^1].Turn, known.Value[^1].ChecksBefore));
        List<Measurement> justRead = [];
        foreach (var (counter, readings) in counters)
        {
            var end = readings[^1];
            if (BeginOfDifference(readings, amount) is { } begin)
                return [new Measurement(counter, begin, end)];
            // Such a measurement begins at the counter's last reading in an earlier turn, or else at the start of the run.
            if (IsOfThisTurn(end) && IsSinceLastCheck(end))
                justRead.Add(new Measurement(counter, readings.FindLast(reading => reading.Turn < end.Turn), end));
        }

        return justRead;
    }

    // Returns the latest reading that is lower than the last one by exactly the amount; null if there is none, or if it may be chance.
    private Reading? BeginOfDifference(List<Reading> readings, long amount)
    {
        var end = readings[^1];
        int index = readings.FindLastIndex(reading => end.Value - reading.Value == amount);
        if (index < 0)
            return null;
        // A counter that was last read in an earlier turn may match by chance. Then only its last two readings count, and only if no
        // check has come since. Index 0 is AtStart, which the scenario has not read.
        bool isLastPair = index > 0 && index == readings.Count - 2;
        bool isPlausible = IsOfThisTurn(end) || (isLastPair && IsSinceLastCheck(end));
        return isPlausible ? readings[index] : null;
    }

    private bool IsOfThisTurn(Reading reading) => reading.Turn == kernel.Events;

    private bool IsSinceLastCheck(Reading reading) => reading.ChecksBefore == _checkCount;

    // Adds up the measured messages by sender, type and line; null if there are none.
    private CountedTraffic? Sum(List<Measurement> measurements)
    {
        bool isBytes = measurements.TrueForAll(measurement => measurement.Counter.IsBytes);
        var rows = _messages.Where((message, index) => measurements.Exists(measurement => measurement.Includes(message, index)))
            .GroupBy(message => message with { Size = 0 }, RowOf)
            .OrderByDescending(row => isBytes ? row.Bytes : row.Count).ToList();
        if (rows.Count == 0)
            return null;
        var from = TimeSpan.FromTicks(measurements.Min(measurement => measurement.Begin.Time));
        return new CountedTraffic(from, TimeSpan.FromTicks(measurements[0].End.Time), rows);
    }

    private static CountedTraffic.Row RowOf(Message kind, IEnumerable<Message> alike) =>
        new(kind.Sender.Address, kind.Request, kind.IsReply, kind.Line, kind.Caller)
        {
            Count = alike.Count(),
            Bytes = alike.Sum(message => message.Size),
        };

    private sealed record Message(SimulatedNode Sender, string Request, bool IsReply, SourceLine? Line, SourceLine? Caller, long Size);

    /// <summary>A counter of bytes or of calls, for one sender or, if the node is null, for the whole network.</summary>
    private sealed record Counter(SimulatedNode? Node, bool IsBytes);

    /// <summary>A counter's value, with the numbers of messages, turns and budget checks that the run had had when it was read.</summary>
    private readonly record struct Reading(long Value, int Messages, long Time, long Turn, int ChecksBefore)
    {
        /// <summary>The first reading of each counter, for a scenario that measures from the start of the run.</summary>
        public static Reading AtStart => default;
    }

    /// <summary>The messages between two readings of a counter. A counter of calls leaves out the replies.</summary>
    private sealed record Measurement(Counter Counter, Reading Begin, Reading End)
    {
        public bool Includes(Message message, int index) => index >= Begin.Messages && index < End.Messages
            && (Counter.Node is null || Counter.Node == message.Sender) && (Counter.IsBytes || !message.IsReply);
    }
}
