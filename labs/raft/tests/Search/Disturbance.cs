namespace Labs.RaftLab.Tests;

/// <summary>Something that happens to a server, and must not make it forget anything.</summary>
internal enum Disturbance
{
    OldMessage,
    Backlog,
    Heartbeat,
    Candidate,
    Timeout,
    Command,
    Snapshot,
    LeadersSnapshot,
}

/// <summary>The disturbances that suit a situation.</summary>
/// <param name="SnapshotPercent">The share of snapshots, if the part has them.</param>
/// <param name="Others">The other disturbances. One that is listed twice is twice as likely.</param>
internal sealed record DisturbanceMix(int SnapshotPercent, params Disturbance[] Others)
{
    public static DisturbanceMix ForVotes { get; } = new(
        Odds.Disturbing.SnapshotAtVotes, Disturbance.OldMessage, Disturbance.OldMessage, Disturbance.Heartbeat, Disturbance.Candidate,
        Disturbance.Candidate, Disturbance.Timeout);

    public static DisturbanceMix ForEntries { get; } = new(
        Odds.Disturbing.SnapshotAtEntries, Disturbance.OldMessage, Disturbance.OldMessage, Disturbance.OldMessage, Disturbance.Backlog,
        Disturbance.Heartbeat, Disturbance.Candidate, Disturbance.Timeout, Disturbance.Command);

    public static DisturbanceMix ForOneTerm { get; } = new(
        Odds.Disturbing.SnapshotAtEntries, Disturbance.OldMessage, Disturbance.OldMessage, Disturbance.Backlog, Disturbance.Heartbeat,
        Disturbance.Command);

    public static DisturbanceMix ForWaits { get; } = new(
        Odds.Disturbing.SnapshotAtWaits, Disturbance.OldMessage, Disturbance.Backlog, Disturbance.Heartbeat, Disturbance.Candidate,
        Disturbance.Candidate, Disturbance.Command, Disturbance.Command);
}
