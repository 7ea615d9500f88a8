using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>Hashes the states of a model, so that the linearizability search can recognize a state that it has reached before.</summary>
/// <remarks>States must be compared by content, which <see cref="ContentText"/> writes as text. Keeping the text of every state would take
/// too much memory, so the search keeps only a 128-bit hash of the text. States with the same hash are treated as equal. An instance reuses
/// its buffer, and is not thread-safe.</remarks>
internal sealed class StateHasher
{
    // Successive states usually share their string objects. So a long string is hashed only once, and its hash is cached by reference.
    private const int LongStringLengthMin = 200;

    private readonly Dictionary<string, UInt128> _longStringHashes = new(ReferenceEqualityComparer.Instance);
    private readonly StringBuilder _text = new();
    private readonly ContentText _writer;
    private readonly Type _stateType;

    public StateHasher(ContentEquality equality, Type stateType)
    {
        _writer = new ContentText(equality, _text, WriteString);
        _stateType = stateType;
    }

    /// <summary>The total number of characters hashed so far, as a measure of the time and memory that the states have cost.</summary>
    /// <remarks>The search gives up when this count exceeds a limit, so a longer format makes it give up sooner.</remarks>
    public long CharactersHashed { get; private set; }

    public UInt128 HashState(object? state)
    {
        _text.Clear();
        _writer.Write(state, _stateType);
        return Hash(_text.ToString());
    }

    // Nobody reads this text, so it only has to be unambiguous. A short string gets a length prefix instead of escapes, and a long string
    // is replaced by its hash.
    private void WriteString(StringBuilder text, string value)
    {
        if (value.Length < LongStringLengthMin)
        {
            text.Append('"').Append(value.Length).Append(':').Append(value);
            return;
        }

        if (!_longStringHashes.TryGetValue(value, out var hash)) _longStringHashes.Add(value, hash = Hash(value));
        text.Append('#').Append(hash);
    }

    private UInt128 Hash(string text)
    {
        CharactersHashed += text.Length;
        return XxHash128.HashToUInt128(MemoryMarshal.AsBytes(text.AsSpan()));
    }
}
