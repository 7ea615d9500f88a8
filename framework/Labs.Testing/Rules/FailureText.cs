using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Testing;

/// <summary>An interpolated string handler that formats a check's message only if the check fails.</summary>
/// <remarks>Some checks run after every event, and nearly always pass. In <c>rule.Check(holds, $"term {term} has two leaders")</c>, the
/// compiler passes <c>holds</c> to the constructor, and skips the appends if the text isn't needed. The expressions in the braces are then
/// not evaluated at all, so they must have no side effect that a passing run relies on.</remarks>
[InterpolatedStringHandler]
public readonly struct FailureText
{
    // Null if the check has passed.
    private readonly StringBuilder? _text;

    /// <summary>Begins the text, unless the checked condition holds. The compiler requires this order of parameters.</summary>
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
