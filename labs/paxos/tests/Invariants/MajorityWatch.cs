namespace Labs.PaxosLab.Tests;

/// <summary>Checks that a majority of the servers has run between the first proposal and the decision of each instance. Otherwise it
/// can't have accepted the value.</summary>
internal sealed class MajorityWatch
{
    private readonly Dictionary<int, Beginning> _beginnings = [];

    /// <summary>The group.</summary>
    public IReadOnlyList<PaxosServer> Servers { get; set; } = [];

    /// <summary>Whether a majority must also have saved something. Otherwise a crash of the right servers would lose the
    /// decision.</summary>
    public bool DemandsSaves { get; set; }

    /// <summary>Records the first proposal of an instance.</summary>
    public void NoteBeginning(PaxosServer proposer, int sequence) => _beginnings[sequence] =
        new Beginning(proposer, [.. Servers.Select(server => server.Node.Turns)], [.. Servers.Select(server => server.Node.Saves)]);

    /// <summary>Checks the first report of an instance's decision.</summary>
    public void CheckDecision(PaxosServer reporter, int sequence)
    {
        var beginning = _beginnings[sequence];
        if (DemandsSaves)
            Check(server => server.Node.Saves > beginning.Saves[server.Id], "saved anything");

        // The proposer may accept the value in the very event in which its service starts the instance.
        Check(server => server == beginning.Proposer || server.Node.Turns > beginning.Turns[server.Id], "run any code");

        void Check(Func<PaxosServer, bool> hasTakenPart, string what)
        {
            var count = Servers.Count(hasTakenPart);
            Rules.MajorityAccepts.Check(
                count > Servers.Count / 2,
                $"{reporter} reports instance {sequence} as decided, but only {count} of {Servers.Count} servers have {what} since it was started");
        }
    }

    private sealed record Beginning(PaxosServer Proposer, long[] Turns, long[] Saves);
}
