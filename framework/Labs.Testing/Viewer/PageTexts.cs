namespace Labs.Testing;

/// <summary>Interns the strings of the HTML page that draws a run, so that the page stores each string once and refers to it by
/// index.</summary>
/// <remarks>The index 0 is always the empty string, which also stands for null.</remarks>
internal sealed class PageTexts(PhraseFormatter words)
{
    private readonly Dictionary<string, int> _indexes = new(StringComparer.Ordinal) { [""] = 0 };

    // A cache by address. A long run repeats a few addresses thousands of times, and each should be reworded only once.
    private readonly Dictionary<string, int> _nodeIndexes = new(StringComparer.Ordinal);

    /// <summary>The texts in the order of their indexes.</summary>
    /// <remarks>This relies on the dictionary keeping its insertion order, so never remove an entry.</remarks>
    public IEnumerable<string> All => _indexes.Keys;

    /// <summary>Returns the index of a text, and adds the text if it is new.</summary>
    public int IndexOf(string? text)
    {
        text ??= "";
        if (!_indexes.TryGetValue(text, out int index))
            _indexes.Add(text, index = _indexes.Count);
        return index;
    }

    /// <summary>Returns the index of a node's name in reports, such as <c>server 0</c> for the address <c>raft/0</c>.</summary>
    public int IndexOfNode(string? address)
    {
        address ??= "";
        if (!_nodeIndexes.ContainsKey(address))
            _nodeIndexes[address] = IndexOf(words.Reword(address));
        return _nodeIndexes[address];
    }
}
