namespace Labs.Testing;

/// <summary>Describes in English the faults that a lab's declaration allows, for the rules in the lab's README.</summary>
/// <remarks>For example: "A server can crash or be paused. The messages of its calls can be lost or late." Kinds of node with the same
/// faults share their sentences. <see cref="Harm.Stop"/> (a crash without a restart) is missing from the tables on purpose, because
/// <see cref="ProtocolDeclaration"/> adds its own sentence for that fault.</remarks>
internal static class FaultText
{
    private static readonly (Harm Harm, string Text)[] NodeFaultPhrases =
    [
        (Harm.Crash, "crash"), (Harm.Pause, "be paused"), (Harm.Cut, "be cut off"),
        (Harm.Drift, "have a clock that is up to 10 % fast or slow"), (Harm.Jump, "have its time of day changed"),
    ];

    private static readonly (Harm Harm, string Text)[] MessageFaultPhrases =
        [(Harm.Lose, "lost"), (Harm.Hold, "late"), (Harm.Duplicate, "duplicated")];

    /// <summary>Returns the description. Every sentence ends with a space, so that the caller can append more text.</summary>
    public static string Describe(DeclaredSystem system)
    {
        string faults = string.Concat(system.NodeKinds.GroupBy(kind => kind.Faults).SelectMany(Sentences));
        return system.Recovery is { } time ? faults + DescribeCrashLimit(system, time) : faults;
    }

    // Servers without disks declare a Recovery time, which must pass without faults before each crash. CrashLimit enforces that, but
    // ignores faults of clocks, and crashes and pauses of clients (HarmlessInClients). Keep the exceptions in this text the same.
    private static string DescribeCrashLimit(DeclaredSystem system, TimeSpan time)
    {
        List<string> exceptions = [];
        if ((system.Faults & (Harm.Drift | Harm.Jump)) != Harm.None)
            exceptions.Add("wrong clocks");
        if ((system.ClientFaults.GetValueOrDefault() & CrashLimit.HarmlessInClients) != Harm.None)
            exceptions.Add("crashed or paused clients");
        string except = exceptions.Count == 0 ? "" : $", apart from {string.Join(" and ", exceptions)}";
        return $"A server crashes only after {TraceText.Seconds(time)} without any fault{except}. ";
    }

    // Yields up to two sentences: one for the faults of these nodes, and one for the faults of their messages.
    private static IEnumerable<string> Sentences(IGrouping<Harm, NodeKind> kinds)
    {
        string[] names = [.. kinds.Select(kind => kind.Name is "server" or "client" ? $"a {kind.Name}" : $"the {kind.Name}")];
        string who = TraceText.List(names, "or");
        string nodeFaults = JoinPhrases(NodeFaultPhrases, kinds.Key);
        string messageFaults = JoinPhrases(MessageFaultPhrases, kinds.Key);
        if (nodeFaults.Length > 0)
            yield return $"{char.ToUpperInvariant(who[0])}{who[1..]} can {nodeFaults}. ";
        if (messageFaults.Length > 0)
            yield return $"The messages of {(nodeFaults.Length == 0 ? $"calls by {who}" : "its calls")} can be {messageFaults}. ";
    }

    private static string JoinPhrases((Harm Harm, string Text)[] faults, Harm allowed) =>
        TraceText.List([.. faults.Where(one => allowed.HasFlag(one.Harm)).Select(one => one.Text)], "or");
}
