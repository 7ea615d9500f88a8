using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Testing;

/// <summary>The text of a failure, which is formatted only if the check fails. The compiler converts interpolated strings to this
/// type.</summary>
[InterpolatedStringHandler]
public readonly struct FailureText
{
    private readonly StringBuilder? _text;

    /// <summary>Begins the text, unless the checked condition holds.</summary>
    public FailureText(int literalLength, int formattedCount, bool holds, out bool isNeeded)
    {
        isNeeded = !holds;
        _text = isNeeded ? new StringBuilder(literalLength + (8 * formattedCount)) : null;
    }

    /// <summary>Appends a constant part.</summary>
    public void AppendLiteral(string text) => _text!.Append(text);

    /// <summary>Appends a value.</summary>
    public void AppendFormatted<T>(T value, string? format = null) =>
        _text!.Append(value is IFormattable formattable ? formattable.ToString(format, null) : value?.ToString());

    /// <inheritdoc/>
    public override string ToString() => $"{_text}";
}
