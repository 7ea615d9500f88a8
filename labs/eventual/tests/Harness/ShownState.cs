namespace Labs.EventualLab.Tests;

/// <summary>The state of a server in the picture of a run.</summary>
internal static class ShownState
{
    private const int KeysMax = 12;
    private const int ExamplesMax = 2;
    private const int CharsMax = 12;

    /// <summary>Returns the parts of a server's state that the student has already implemented.</summary>
    public static IEnumerable<StateValue> Of(Server server, IReadOnlyList<string> keys, bool isCounting)
    {
        if (Try(() => server.Elements) is { } elements)
            yield return new("set", elements.Count == 0 ? "" : Describe(elements)) { Elements = elements };
        if (Try(() => server.Total) is { } total)
            yield return new("total", total == 0 && !isCounting ? "" : $"{total}");
        foreach (var key in keys.TakeLast(KeysMax))
            yield return Of(NameOf(key), Try(() => server.Find(key)));
    }

    /// <summary>Returns the name of a key's state.</summary>
    public static string NameOf(string key) => $"\"{Shorten(key)}\"";

    private static StateValue Of(string name, StampedValue? found) => found switch
    {
        not { Stamp: > 0 } => new(name, ""),
        { Value: { } value } => new(name, $"\"{Shorten(value)}\", stamp {found.Stamp}") { Whole = $"{value}, stamp {found.Stamp}" },
        _ => new(name, $"deleted, stamp {found.Stamp}"),
    };

    private static string Describe(IReadOnlyList<string> elements)
    {
        string last = string.Join(", ", elements.TakeLast(ExamplesMax).Select(element => $"\"{Shorten(element)}\""));
        return elements.Count > ExamplesMax ? $"of {elements.Count} elements, such as {last}" : $"{{{last}}}";
    }

    private static string Shorten(string text) => text.Length <= CharsMax + "...".Length ? text : $"{text[..CharsMax]}...";

    private static T? Try<T>(Func<T?> look)
    {
        try
        {
            return look();
        }
        catch (NotImplementedException)
        {
            return default;
        }
    }
}
