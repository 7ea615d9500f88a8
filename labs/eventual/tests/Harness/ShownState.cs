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
        if (Try(() => server.Elements) is { Count: > 0 } elements)
            yield return new("set", Describe(elements));
        if (Try(() => server.Total) is { } total)
            yield return new("total", total == 0 && !isCounting ? "" : $"{total}");
        foreach (var key in keys.TakeLast(KeysMax))
        {
            var found = Try(() => server.Find(key));
            var text = found is not { Stamp: > 0 } ? "" : found.Value is { } value ? $"\"{Shorten(value)}\", stamp {found.Stamp}" : $"deleted, stamp {found.Stamp}";
            yield return new(NameOf(key), text);
        }
    }

    /// <summary>Returns the name of a key's state.</summary>
    public static string NameOf(string key) => $"\"{Shorten(key)}\"";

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
