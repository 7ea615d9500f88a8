using System.Net;
using System.Text;

namespace Labs.Reporting;

/// <summary>Builds HTML from interpolated strings, and escapes the values in them, so that text from a submission can't become
/// markup.</summary>
/// <remarks>
/// <para>In <c>Add($"&lt;p&gt;{text}&lt;/p&gt;")</c>, the literal tags are kept, and <c>text</c> is HTML-encoded and reduced to one line of
/// limited length. <c>{text:lines}</c> only encodes the value, so it keeps its line breaks and its length. <c>{text:raw}</c> inserts
/// trusted markup unchanged.</para>
/// <para>This project uses no packages, so this class takes the place of a template engine.</para>
/// </remarks>
internal sealed class HtmlBuilder : IFormatProvider, ICustomFormatter
{
    private readonly StringBuilder _text = new();

    /// <summary>Appends the markup and a line break.</summary>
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
