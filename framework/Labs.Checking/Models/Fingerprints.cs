using System.Numerics;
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

    public Fingerprints() => _writer = new ContentText(_text, WriteString);

    /// <summary>The number of letters that have been read, as a measure of the work and the memory that the states have cost.</summary>
    public long Letters { get; private set; }

    /// <summary>Returns the fingerprint of a state.</summary>
    public UInt128 Of(object? state)
    {
        _text.Clear();
        _writer.Write(state);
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
        var (high, low) = ((ulong)text.Length, 0x243F6A8885A308D3UL);
        foreach (ulong word in MemoryMarshal.Cast<char, ulong>(text.AsSpan())) Add(word);
        foreach (char letter in text.AsSpan(text.Length & ~3)) Add(letter);
        return new UInt128(high, low);

        void Add(ulong word)
        {
            high = BitOperations.RotateLeft((high ^ word) * 0x9E3779B97F4A7C15, 29) + low;
            low = BitOperations.RotateLeft((low + word) * 0xC2B2AE3D27D4EB4F, 31) ^ high;
        }
    }
}
