using System.Text;

namespace Labs.Testing;

/// <summary>Captures what a submission prints during a trial. It keeps only the beginning, so that endless output can't fill the
/// memory.</summary>
internal sealed class CappedWriter : TextWriter
{
    // The number of characters that are kept. Further characters are only counted.
    private const int Limit = 64 * 1024;

    private readonly StringBuilder _kept = new();
    private long _dropped;

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value) => Write([value]);

    public override void Write(string? value) => Write(value.AsSpan());

    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    public override void Write(ReadOnlySpan<char> buffer)
    {
        int keptCount = Math.Min(Limit - _kept.Length, buffer.Length);
        _kept.Append(buffer[..keptCount]);
        _dropped += buffer.Length - keptCount;
    }

    public override string ToString() => _dropped == 0 ? _kept.ToString() : $"{_kept}\n... and {_dropped} more characters\n";
}
