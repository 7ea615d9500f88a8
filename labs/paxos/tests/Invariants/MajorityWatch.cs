namespace Labs.PaxosLab.Tests;

/// <summary>Catches a server that reports a decision before a majority can have accepted the value.</summary>
/// <remarks>The tests can't see votes, because each student designs their own messages. So this class checks a necessary condition: between
/// the first proposal of a Paxos instance and the first report of its decision, a majority of the servers must have run some code. It
/// compares the simulator's counters at these two moments. Unrelated activity counts too, so the check can miss a bug, but it never fails
/// correct code.</remarks>
internal sealed class MajorityWatch
{
    private readonly Dictionary<int, Beginning> _beginnings = [];

    /// <summary>The servers of the group, indexed by their ids. Set it before the first proposal.</summary>
    public IReadOnlyList<PaxosServer> Servers { get; set; } = [];

    /// <summary>Whether a majority must also have saved something to disk. Without these saves, a crash of the voters could lose the
    /// decision.</summary>
    public bool DemandsSaves { get; set; }

    /// <summary>Records the first proposal of an instance.</summary>
    public void RecordFirstProposal(PaxosServer proposer, int sequence) => _beginnings[sequence] =
        new Beginning(proposer, [.. Servers.Select(server => server.Node.Turns)], [.. Servers.Select(server => server.Node.Saves)]);

    /// <summary>Checks the first report of an instance's decision.</summary>
    public void CheckDecision(PaxosServer reporter, int sequence)
    {
        var beginning = _beginnings[sequence];
        if (DemandsSaves)
            CheckMajority(server => server.Node.Saves > beginning.Saves[server.Id], "saved anything");

        // The proposer always counts, because it may accept the value in the very event in which it starts the instance.
        CheckMajority(server => server == beginning.Proposer || server.Node.Turns > beginning.Turns[server.Id], "run any code");

        void CheckMajority(Func<PaxosServer, bool> hasTakenPart, string what)
        {
            var count = Servers.Count(hasTakenPart);
            Rules.MajorityAccepts.Check(
                count > Servers.Count / 2,
                $"{reporter} reports instance {sequence} as decided, but only {count} of {Servers.Count} servers have {what} since it was started");
        }
    }

    // The counters at an instance's first proposal, indexed by server id: how often each server had run code (Turns), and had saved.
    private sealed record Beginning(PaxosServer Proposer, long[] Turns, long[] Saves);
}
