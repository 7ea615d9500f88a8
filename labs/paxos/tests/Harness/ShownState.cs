namespace Labs.PaxosLab.Tests;

/// <summary>Formats a server's state for failure reports and the picture of a run: its Min, and the most recently begun
/// instances.</summary>
/// <remarks>An instance looks like <c>promised 7, accepted "v1" in 5, decided "v1"</c>. The ballots come from the optional
/// <see cref="IPaxosProbe"/>, which may be missing or still throw <see cref="NotImplementedException"/>. Without the probe, only "decided"
/// or "forgotten" is shown.</remarks>
internal static class ShownState
{
    /// <summary>The name of the value that shows Min.</summary>
    public const string Min = nameof(IPaxos.Min);

    private const int InstancesMax = 3;

    /// <summary>Reads the values to show; <paramref name="isSequence"/> is false in part A, where Min isn't implemented yet.</summary>
    /// <remarks>This runs after each event of a server in a run that is traced for a report, and must not change anything.
    /// <c>server.Inspect</c> reads the student's Paxos, and returns the default value while the server is down.</remarks>
    public static IEnumerable<StateValue> Of(PaxosServer server, DecisionLog decisions, bool isSequence)
    {
        if (isSequence)
            yield return new(Min, $"{server.Min}");
        var highestPromised = 0L;
        foreach (var sequence in decisions.InstancesInStartOrder.TakeLast(InstancesMax))
        {
            var (promised, text) = server.Inspect(paxos => DescribeInstance(paxos, sequence));
            highestPromised = Math.Max(highestPromised, promised);
            yield return new(NameOfInstance(sequence), text ?? "");
        }

        // The ballot determines the color of the server's column in the picture.
        if (highestPromised > 0)
            yield return new("ballot", $"{highestPromised}", StateRole.Epoch);
        // This marker makes a failure report suggest implementing the probe.
        if (decisions.InstancesInStartOrder is [.., var newest] && server.Inspect(paxos => LacksProbe(paxos, newest)))
            yield return StateValue.MissingProbe(nameof(IPaxosProbe));
    }

    /// <summary>Returns the name of the value that shows an instance.</summary>
    /// <remarks>A wait for a decision uses the same name to tell the report of a timeout which value to compare across the
    /// servers.</remarks>
    public static string NameOfInstance(int sequence) => $"instance {sequence}";

    private static bool LacksProbe(IPaxos paxos, int sequence)
    {
        try
        {
            return (paxos as IPaxosProbe)?.PromisedBallot(sequence) is null;
        }
        catch (NotImplementedException)
        {
            return true;
        }
    }

    // Returns the ballot that the server has promised in an instance (0 if unknown), and the text that describes the instance.
    private static (long Promised, string Text) DescribeInstance(IPaxos paxos, int sequence)
    {
        var status = paxos.Status(sequence);
        if (status.Fate == Fate.Forgotten)
            return (0, "forgotten");
        var decision = status.Fate == Fate.Decided ? $"decided \"{status.Value}\"" : "";
        try
        {
            var probed = paxos is IPaxosProbe probe ? ProbedInstance.Of(paxos, probe, sequence) : default;
            // 0 can mean "no ballot" or a real ballot 0, so it is shown only if the server has certainly voted (accepted a value).
            if (probed is { Promised: > 0 } or { Promised: 0, HasVote: true })
            {
                var vote = probed.HasVote ? $", accepted \"{probed.Value}\" in {probed.Accepted}" : "";
                return (probed.Promised, $"promised {probed.Promised}{vote}{(decision.Length == 0 ? "" : ", ")}{decision}");
            }
        }
        catch (NotImplementedException)
        {
            // The student has not written the probe yet.
        }

        return (0, decision);
    }
}
