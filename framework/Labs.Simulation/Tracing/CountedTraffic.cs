namespace Labs.Simulation;

/// <summary>The messages that a broken budget has counted.</summary>
/// <param name="From">The virtual time at which the measurement began.</param>
/// <param name="To">The virtual time at which it ended.</param>
/// <param name="Rows">The messages by sender, type and line of code. Those that have used most of the budget come first.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CountedTraffic(TimeSpan From, TimeSpan To, IReadOnlyList<CountedTraffic.Row> Rows)
{
    /// <summary>The messages of one type that one line of a node has sent.</summary>
    /// <param name="Sender">The node's address.</param>
    /// <param name="Type">The type of the request.</param>
    /// <param name="IsReply">Whether the messages are the replies to such requests.</param>
    /// <param name="Source">The line; <see langword="null"/> if it is unknown.</param>
    /// <param name="Caller">The line that called its method; <see langword="null"/> if it is unknown.</param>
    public sealed record Row(string Sender, string Type, bool IsReply, SourceLine? Source, SourceLine? Caller)
    {
        /// <summary>The number of messages.</summary>
        public long Count { get; init; }

        /// <summary>The sum of their sizes.</summary>
        public long Bytes { get; init; }
    }
}
