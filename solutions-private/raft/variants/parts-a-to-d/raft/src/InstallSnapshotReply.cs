namespace Labs.RaftLab;

/// <summary>The reply to <see cref="InstallSnapshot"/>. The follower now has everything that the snapshot covers, unless its term is newer
/// than the leader's.</summary>
/// <param name="Term">The follower's term. If it is newer than the leader's, the leader steps down.</param>
public sealed record InstallSnapshotReply(int Term);
