using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text;

namespace Labs.Checking.Models;

/// <summary>Hashes the content of states to 128 bits, so that the search recognizes a state without keeping its text.</summary>
internal sealed class Fingerprints
{
    // States share their long strings, so each of these is read only once.
    private const int LongString = 200;

    private readonly Dictionary<string, UInt128> _longStrings = new(ReferenceEqualityComparer.Instance);
    private readonly StringBuilder _text = new();
    private readonly ContentText _writer;
    private readonly Type _state;

    public Fingerprints(ContentEquality equality, Type state)
    {
        _writer = new ContentText(equality, _text, WriteString);
        _state = state;
    }

    /// <summary>The number of letters that have been read, as a measure of the work and the memory that the states have cost.</summary>
    public long Letters { get; private set; }

    public UInt128 Of(object? state)
    {
        _text.Clear();
        _writer.Write(state, _state);
        return Hash(_text.ToString());
    }

    private void WriteString(StringBuilder text, string value)
    {
        if (value.Length < LongString)
        {
            text.Append('"').Append(value.Length).Append(':').Append(value);
            return;
        }

        if (!_longStrings.TryGetValue(value, out var hash)) _longStrings.Add(value, hash = Hash(value));
        text.Append('#').Append(hash);
    }

    private UInt128 Hash(string text)
    {
        Letters += text.Length;
        return XxHash128.HashToUInt128(MemoryMarshal.AsBytes(text.AsSpan()));
    }
}
