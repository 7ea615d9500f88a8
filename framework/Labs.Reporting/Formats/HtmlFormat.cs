using System.Net;
using System.Text;

namespace Labs.Reporting;

/// <summary>Builds HTML from interpolated strings, and escapes each value in them.</summary>
/// <remarks>A value becomes one line of text, unless its format is <c>lines</c> for several, or <c>raw</c> for markup. This library uses no
/// packages, so it has no template engine.</remarks>
internal sealed class HtmlFormat : IFormatProvider, ICustomFormatter
{
    private readonly StringBuilder _text = new();

    public void Add(FormattableString markup) => _text.Append(markup.ToString(this)).Append('\n');

    public override string ToString() => _text.ToString();

    object? IFormatProvider.GetFormat(Type? formatType) => formatType == typeof(ICustomFormatter) ? this : null;

    string ICustomFormatter.Format(string? format, object? arg, IFormatProvider? formatProvider) => format switch
    {
        "raw" => $"{arg}",
        "lines" => WebUtility.HtmlEncode($"{arg}"),
        _ => WebUtility.HtmlEncode(PlainText.Line($"{arg}")),
    };
}
