namespace Labs.PaxosLab.Tests;

/// <summary>The state of a server in the picture of a run: its Min, and the newest instances as its probe shows them.</summary>
internal static class ShownState
{
    /// <summary>The name of the value that shows Min.</summary>
    public const string Min = nameof(IPaxos.Min);

    private const int InstancesMax = 3;

    public static IEnumerable<StateValue> Of(PaxosServer server, DecisionLog decisions, bool isSequence)
    {
        if (isSequence)
            yield return new(Min, $"{server.Min}");
        var highest = 0L;
        foreach (var sequence in decisions.ByBeginning.TakeLast(InstancesMax))
        {
            var (promised, text) = server.Look(paxos => Look(paxos, sequence));
            highest = Math.Max(highest, promised);
            yield return new(NameOf(sequence), text ?? "");
        }

        if (highest > 0)
            yield return new("ballot", $"{highest}", StateRole.Epoch);
        if (decisions.ByBeginning is [.., var newest] && server.Look(paxos => LacksProbe(paxos, newest)))
            yield return StateValue.MissingProbe(nameof(IPaxosProbe));
    }

    /// <summary>Returns the name of an instance's state.</summary>
    public static string NameOf(int sequence) => $"instance {sequence}";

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

    private static (long Promised, string Text) Look(IPaxos paxos, int sequence)
    {
        var status = paxos.Status(sequence);
        if (status.Fate == Fate.Forgotten)
            return (0, "forgotten");
        var fate = status.Fate == Fate.Decided ? $"decided \"{status.Value}\"" : "";
        try
        {
            var probed = paxos is IPaxosProbe probe ? ProbedInstance.Of(paxos, probe, sequence) : default;
            if (probed is { Promised: > 0 } or { Promised: 0, HasVote: true })
            {
                var vote = probed.HasVote ? $", accepted \"{probed.Value}\" in {probed.Accepted}" : "";
                return (probed.Promised, $"promised {probed.Promised}{vote}{(fate.Length == 0 ? "" : ", ")}{fate}");
            }
        }
        catch (NotImplementedException)
        {
            // The student has not written the probe yet.
        }

        return (0, fate);
    }
}
