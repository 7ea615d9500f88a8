namespace Labs.EventualLab.Tests;

/// <summary>Formats a server's set, total and keys as short texts, for the trace and the failure report.</summary>
/// <remarks>Each <see cref="StateValue"/> has a name and a text, which is empty if there is no value to show. Long data is abridged in the
/// text, so <see cref="StateValue.Elements"/> and <see cref="StateValue.Whole"/> carry the full data, with which a report compares the
/// servers. A key is shown with its <i>stamp</i>, the number that orders its puts. All reads of a crashed server return null.</remarks>
internal static class ShownState
{
    private const int ShownKeysMax = 12;
    private const int ShownElementsMax = 2;
    private const int ShownCharsMax = 12;

    /// <summary>Returns the parts of a server's state that the student has already implemented.</summary>
    /// <param name="server">The server.</param>
    /// <param name="keys">The keys that have been put, oldest first. Only the last few are shown.</param>
    /// <param name="isCounting">Whether the scenario has changed the total. Until then, a total of 0 is not worth showing.</param>
    /// <param name="setbacks">Is told the stamps of the shown keys.</param>
    public static IEnumerable<StateValue> Of(Server server, IReadOnlyList<string> keys, bool isCounting, Setbacks setbacks)
    {
        if (NullIfUnimplemented(() => server.Elements) is { } elements)
            yield return new("set", elements.Count == 0 ? "" : Describe(elements)) { Elements = elements };
        if (NullIfUnimplemented(() => server.Total) is { } total)
            yield return new("total", total == 0 && !isCounting ? "" : $"{total}");
        foreach (var key in keys.TakeLast(ShownKeysMax))
        {
            var found = NullIfUnimplemented(() => server.Find(key));
            if (found is not null)
                setbacks.Observe(server, key, found.Stamp);
            yield return Of(NameOfKey(key), found);
        }
    }

    /// <summary>Returns the name under which a key appears in the state.</summary>
    public static string NameOfKey(string key) => $"\"{Shorten(key)}\"";

    private static StateValue Of(string name, StampedValue? found) => found switch
    {
        // The key was never put (stamp 0), the server is down, or Find is not implemented.
        not { Stamp: > 0 } => new(name, ""),
        { Value: { } value } => new(name, $"\"{Shorten(value)}\", stamp {found.Stamp}") { Whole = $"{value}, stamp {found.Stamp}" },
        _ => new(name, $"deleted, stamp {found.Stamp}"),
    };

    private static string Describe(IReadOnlyList<string> elements)
    {
        string last = string.Join(", ", elements.TakeLast(ShownElementsMax).Select(element => $"\"{Shorten(element)}\""));
        return elements.Count > ShownElementsMax ? $"of {elements.Count} elements, such as {last}" : $"{{{last}}}";
    }

    private static string Shorten(string text) => text.Length <= ShownCharsMax + "...".Length ? text : $"{text[..ShownCharsMax]}...";

    private static T? NullIfUnimplemented<T>(Func<T?> read)
    {
        try
        {
            return read();
        }
        catch (NotImplementedException)
        {
            return default;
        }
    }
}
