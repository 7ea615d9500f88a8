namespace Labs.Testing;

/// <summary>States the fault model of a declaration for the handout.</summary>
internal static class FaultText
{
    private static readonly (Harm Harm, string Text)[] OfNodes =
    [
        (Harm.Crash, "crash"), (Harm.Pause, "be paused"), (Harm.Cut, "be cut off"),
        (Harm.Drift, "have a clock that is up to 10 % fast or slow"), (Harm.Jump, "have its time of day changed"),
    ];

    private static readonly (Harm Harm, string Text)[] OfCalls = [(Harm.Lose, "lost"), (Harm.Hold, "late"), (Harm.Duplicate, "duplicated")];

    /// <summary>Returns the sentences, each followed by a space.</summary>
    public static string Of(DeclaredSystem system)
    {
        string faults = string.Concat(system.Kinds.GroupBy(kind => kind.Faults).SelectMany(Sentences));
        return system.Recovery is { } time ? faults + CalmBeforeCrash(system, time) : faults;
    }

    private static string CalmBeforeCrash(DeclaredSystem system, TimeSpan time)
    {
        List<string> ignored = [];
        if ((system.Faults & (Harm.Drift | Harm.Jump)) != Harm.None)
            ignored.Add("wrong clocks");
        if ((system.ClientFaults.GetValueOrDefault() & CrashLimit.HarmlessInClients) != Harm.None)
            ignored.Add("crashed or paused clients");
        string except = ignored.Count == 0 ? "" : $", apart from {string.Join(" and ", ignored)}";
        return $"A server crashes only after {TraceText.Seconds(time)} without any fault{except}. ";
    }

    private static IEnumerable<string> Sentences(IGrouping<Harm, NodeKind> kinds)
    {
        string[] names = [.. kinds.Select(kind => kind.Name is "server" or "client" ? $"a {kind.Name}" : $"the {kind.Name}")];
        string who = TraceText.List(names, "or");
        string own = Allowed(OfNodes, kinds.Key);
        string calls = Allowed(OfCalls, kinds.Key);
        if (own.Length > 0)
            yield return $"{char.ToUpperInvariant(who[0])}{who[1..]} can {own}. ";
        if (calls.Length > 0)
            yield return $"The messages of {(own.Length == 0 ? $"calls by {who}" : "its calls")} can be {calls}. ";
    }

    private static string Allowed((Harm Harm, string Text)[] faults, Harm allowed) =>
        TraceText.List([.. faults.Where(one => allowed.HasFlag(one.Harm)).Select(one => one.Text)], "or");
}
