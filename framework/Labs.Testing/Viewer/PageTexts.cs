namespace Labs.Testing;

/// <summary>Collects the distinct texts of a page, to which its data refers by index. The empty text has the index 0.</summary>
internal sealed class PageTexts(Wording words)
{
    private readonly Dictionary<string, int> _indexes = new(StringComparer.Ordinal) { [""] = 0 };

    // A long run repeats a few names many thousand times.
    private readonly Dictionary<string, int> _nodeIndexes = new(StringComparer.Ordinal);

    public IEnumerable<string> All => _indexes.Keys;

    /// <summary>Returns the index of a text, and adds the text if it is new.</summary>
    public int IndexOf(string? text)
    {
        text ??= "";
        if (!_indexes.TryGetValue(text, out int index))
            _indexes.Add(text, index = _indexes.Count);
        return index;
    }

    /// <summary>Returns the index of the name that reports use for a node's address.</summary>
    public int IndexOfNode(string? address)
    {
        address ??= "";
        if (!_nodeIndexes.ContainsKey(address))
            _nodeIndexes[address] = IndexOf(words.In(address));
        return _nodeIndexes[address];
    }
}
