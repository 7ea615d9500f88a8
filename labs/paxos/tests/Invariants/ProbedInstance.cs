namespace Labs.PaxosLab.Tests;

/// <summary>The state of an instance that a server's probe shows at one moment.</summary>
/// <remarks>Solutions write 0 or a negative number for 'no ballot', and their ballots may begin at 0. So only an accepted value can tell
/// a vote in ballot 0 from no vote.</remarks>
internal readonly record struct ProbedInstance(int Sequence, PaxosStatus Status, long Promised, long Accepted, string? Value)
{
    /// <summary>Whether the value is certainly that of a vote. Right code may drop the value, or replace it with the decision.</summary>
    public bool ShowsVotedValue => this is { Accepted: >= 0, Value.Length: > 0, Status.Fate: Fate.Pending };

    /// <summary>Whether the server has certainly voted.</summary>
    public bool HasVote => Accepted > 0 || ShowsVotedValue;

    /// <summary>Whether the server certainly has no vote.</summary>
    public bool LacksVote => this is { Accepted: < 0 } or { Accepted: 0, Value: null, Status.Fate: Fate.Pending };

    public static ProbedInstance Of(IPaxos paxos, IPaxosProbe probe, int sequence) => new(
        sequence,
        paxos.Status(sequence),
        probe.PromisedBallot(sequence),
        probe.AcceptedBallot(sequence),
        probe.AcceptedValue(sequence));

    /// <summary>Whether a ballot is certainly higher than another one. Ballot 0 is not, because it may stand for 'no ballot'.</summary>
    public static bool IsHigher(long ballot, long other) => ballot > Math.Max(0, other);
}
