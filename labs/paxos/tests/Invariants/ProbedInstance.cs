namespace Labs.PaxosLab.Tests;

/// <summary>What a server's probe shows about one Paxos instance at one moment: the ballot that it has promised, and the ballot and value
/// that it has accepted (its <i>vote</i>).</summary>
/// <remarks>
/// <para>The probe is an optional interface through which a student's server shows its state, so that the tests can explain a
/// failure.</para>
/// <para>Ballot 0 is ambiguous. Some solutions return 0 for "no ballot", while others return a negative number and use 0 as a real ballot.
/// So a vote in ballot 0 shows only through its value, and the value is reliable only while the instance is <c>Pending</c> (the server
/// knows no decision). The properties claim only what is certain, so <see cref="HasVote"/> and <see cref="LacksVote"/> can both be
/// false.</para>
/// </remarks>
internal readonly record struct ProbedInstance(int Sequence, PaxosStatus Status, long Promised, long Accepted, string? Value)
{
    /// <summary>Whether <see cref="Value"/> is certainly the value for which the server has voted.</summary>
    /// <remarks>Once the instance is decided, correct code may drop the value or replace it with the decision. An empty value is no proof
    /// either, because it may stand for "no value".</remarks>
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
