namespace Labs.RaftLab.Tests;

/// <summary>An event that a randomized search aims at one server, to find out whether the server then forgets a vote or a log
/// entry.</summary>
/// <remarks>The search stops all clocks and holds messages back, so a timer fires or a message arrives only when the search says so. A new
/// kind needs a case in <see cref="Disturbances.Disturb"/>, and a place in a <see cref="DisturbanceMix"/>. Without a case it acts as a
/// heartbeat, and so does a kind that is impossible at the moment, such as an old message when there is none.</remarks>
internal enum Disturbance
{
    /// <summary>An earlier request or reply reaches the server late, or a request reaches it again.</summary>
    OldMessage,

    /// <summary>Several requests of one type that were held back reach the server in a row.</summary>
    Backlog,

    /// <summary>The leader's next heartbeat is due, and usually reaches the server.</summary>
    Heartbeat,

    /// <summary>Another server times out, and so asks for votes unless it leads.</summary>
    Candidate,

    /// <summary>The server itself times out.</summary>
    Timeout,

    /// <summary>The leader gets a command, which usually reaches the server.</summary>
    Command,

    /// <summary>The server's own service takes a snapshot.</summary>
    Snapshot,

    /// <summary>The leader's service takes a snapshot, and the leader's next requests usually reach the server.</summary>
    LeadersSnapshot,
}

/// <summary>A weighted choice among the disturbances that suit a situation.</summary>
/// <remarks>Changing a list, even only its order, changes the trial that a seed produces.</remarks>
/// <param name="SnapshotPercent">The chance of choosing one of the two kinds of snapshot. It is ignored in the parts of the lab that have
/// no snapshots.</param>
/// <param name="Others">The disturbances to choose from otherwise. A disturbance that is listed twice is twice as likely.</param>
internal sealed record DisturbanceMix(int SnapshotPercent, params Disturbance[] Others)
{
    /// <summary>For a server that must remember its vote.</summary>
    public static DisturbanceMix ForVotes { get; } = new(
        Odds.Disturbing.VoteSnapshotPercent, Disturbance.OldMessage, Disturbance.OldMessage, Disturbance.Heartbeat, Disturbance.Candidate,
        Disturbance.Candidate, Disturbance.Timeout);

    /// <summary>For a server that must remember its log entries.</summary>
    public static DisturbanceMix ForEntries { get; } = new(
        Odds.Disturbing.EntrySnapshotPercent, Disturbance.OldMessage, Disturbance.OldMessage, Disturbance.OldMessage, Disturbance.Backlog,
        Disturbance.Heartbeat, Disturbance.Candidate, Disturbance.Timeout, Disturbance.Command);

    /// <summary>Like <see cref="ForEntries"/>, but without the disturbances that aim at a new election.</summary>
    public static DisturbanceMix ForOneTerm { get; } = new(
        Odds.Disturbing.EntrySnapshotPercent, Disturbance.OldMessage, Disturbance.OldMessage, Disturbance.Backlog, Disturbance.Heartbeat,
        Disturbance.Command);

    /// <summary>For a server that is held at an <c>await</c> in the middle of its work.</summary>
    public static DisturbanceMix ForStalledServer { get; } = new(
        Odds.Disturbing.StallSnapshotPercent, Disturbance.OldMessage, Disturbance.Backlog, Disturbance.Heartbeat, Disturbance.Candidate,
        Disturbance.Candidate, Disturbance.Command, Disturbance.Command);
}
