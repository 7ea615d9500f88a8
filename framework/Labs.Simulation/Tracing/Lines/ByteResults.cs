using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Remembers which source line produced each result that was returned as bytes, so that a report can point to that line.</summary>
/// <remarks>For example, a state machine builds an answer and returns it serialized, and a replication layer passes the bytes on. If the
/// answer is wrong, the forwarding line says little. So whenever a method of a lab's contract (its API) returns bytes, this class stores
/// their origin by node and content hash, and recognizes the same bytes when they turn up again.</remarks>
internal sealed class ByteResults(Kernel kernel)
{
    private readonly Dictionary<(Incarnation Node, ulong Hash), ByteResult> _results = [];

    /// <summary>The line that most recently created a serializable object, and so is the likely source of returned bytes.</summary>
    /// <remarks>The instrumentation in the submission sets it, and resets it to null whenever a contract method is entered.</remarks>
    public Origin? LastMade { get; set; }

    /// <summary>Records that a contract method of the running node returns these bytes.</summary>
    /// <param name="returned">The line of the return statement, if known. It is the fallback if <see cref="LastMade"/> is null.</param>
    public void Add(ReadOnlyMemory<byte> bytes, string method, Origin? returned)
    {
        if (kernel.Current is not { } node)
            return;
        var key = (node, MessageCodec.Hash(bytes.Span, before: 0));
        var origin = LastMade ?? returned;
        // If two different lines produced equal bytes at the same instant, either could be the source, so name neither.
        if (_results.TryGetValue(key, out var previous) && previous.At == kernel.Now && previous.Origin != origin)
            origin = null;
        _results[key] = new ByteResult(method, origin, kernel.Now);
    }

    /// <summary>Returns the source of a value; null unless the value is bytes that a known line of the node produced at or after
    /// <paramref name="since"/>, a virtual time in ticks.</summary>
    public ByteResult? Find(Incarnation node, object? value, long since)
    {
        if (value is not ReadOnlyMemory<byte> bytes)
            return null;
        var found = _results.GetValueOrDefault((node, MessageCodec.Hash(bytes.Span, before: 0)));
        return found is { Origin: not null } && found.At >= since ? found : null;
    }
}

/// <summary>The method that returned some bytes, the line that produced them (null if unknown or ambiguous), and the time in
/// ticks.</summary>
internal sealed record ByteResult(string Method, Origin? Origin, long At);
