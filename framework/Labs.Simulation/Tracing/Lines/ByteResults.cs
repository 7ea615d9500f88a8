using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Remembers which line has made each result that a contract's method returns as bytes, such as the answer of a state
/// machine.</summary>
/// <remarks>The code that passes these bytes on decides nothing, so its own lines say little.</remarks>
internal sealed class ByteResults(Kernel kernel)
{
    private readonly Dictionary<(Incarnation Node, ulong Hash), ByteResult> _results = [];

    /// <summary>The line that has made the last serializable object since a contract's method was entered; null if there is none.</summary>
    public Origin? LastMade { get; set; }

    public void Add(ReadOnlyMemory<byte> bytes, string method, Origin? returned)
    {
        if (kernel.Current is not { } node)
            return;
        var key = (node, MessageCodec.Hash(bytes.Span, 0));
        var origin = LastMade ?? returned;
        // If two lines have just made equal bytes, either may be the source.
        if (_results.TryGetValue(key, out var equal) && equal.At == kernel.Now && equal.Origin != origin)
            origin = null;
        _results[key] = new ByteResult(method, origin, kernel.Now);
    }

    /// <summary>Returns the source of a value; null if no known line of the node has made such bytes since a time.</summary>
    public ByteResult? Find(Incarnation node, object? value, long since)
    {
        if (value is not ReadOnlyMemory<byte> bytes)
            return null;
        var found = _results.GetValueOrDefault((node, MessageCodec.Hash(bytes.Span, 0)));
        return found is { Origin: not null } && found.At >= since ? found : null;
    }
}

/// <summary>The method that has returned some bytes, the line that made them, and the time in ticks.</summary>
internal sealed record ByteResult(string Method, Origin? Origin, long At);
