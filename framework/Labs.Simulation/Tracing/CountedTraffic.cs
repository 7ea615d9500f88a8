namespace Labs.Simulation;

/// <summary>A breakdown of the messages with which a submission exceeded a budget of calls or bytes, for the failure report.</summary>
/// <param name="From">The virtual time at which the measurement began.</param>
/// <param name="To">The virtual time at which it ended.</param>
/// <param name="Rows">The messages, grouped by sender, type and source line. The rows that used most of the budget come first.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CountedTraffic(TimeSpan From, TimeSpan To, IReadOnlyList<CountedTraffic.Row> Rows)
{
    /// <summary>The messages of one type that one line of a node has sent.</summary>
    /// <param name="Sender">The node's address.</param>
    /// <param name="Type">The type of the request.</param>
    /// <param name="IsReply">Whether the messages are the replies to such requests.</param>
    /// <param name="Source">The source line that sent the messages; <see langword="null"/> if it is unknown.</param>
    /// <param name="Caller">The line that called the method containing that line; <see langword="null"/> if it is unknown.</param>
    public sealed record Row(string Sender, string Type, bool IsReply, SourceLine? Source, SourceLine? Caller)
    {
        /// <summary>The number of messages.</summary>
        public long Count { get; init; }

        /// <summary>The sum of their sizes.</summary>
        public long Bytes { get; init; }
    }
}
