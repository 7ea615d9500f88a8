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
        var sentences = system.Kinds.GroupBy(kind => kind.Faults).SelectMany(kinds =>
        {
            string who = List([.. kinds.Select(kind => kind.Name is "server" or "client" ? $"a {kind.Name}" : $"the {kind.Name}")], "or");
            string[] own = Allowed(OfNodes), calls = Allowed(OfCalls);
            return new[]
            {
                own.Length == 0 ? "" : $"{char.ToUpperInvariant(who[0])}{who[1..]} can {List(own, "or")}. ",
                calls.Length == 0 ? "" : $"The messages of {(own.Length == 0 ? $"calls by {who}" : "its calls")} can be {List(calls, "or")}. ",
            };

            string[] Allowed((Harm Harm, string Text)[] faults) =>
                [.. faults.Where(one => kinds.Key.HasFlag(one.Harm)).Select(one => one.Text)];
        });
        string rest = system.Recovery is { } time ? $"A server crashes only after {TraceText.Seconds(time)} without any fault. " : "";
        return string.Concat(sentences) + rest;
    }

    public static string List(IReadOnlyList<string> items, string word) =>
        items.Count < 2 ? string.Concat(items) : $"{string.Join(", ", items.SkipLast(1))} {word} {items[^1]}";
}
