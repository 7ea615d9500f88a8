using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Framework;

/// <summary>The text of <c>node.Log($"...")</c>. It is built only if the run keeps its log.</summary>
[InterpolatedStringHandler]
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct LogMessage
{
    // This isn't the base library's handler, because a copy of that one would return its rented buffer twice, and all servers share the
    // pool.
    private readonly StringBuilder? _builder;
    private StringBuilder.AppendInterpolatedStringHandler _text;

    /// <summary>Called by compiled code.</summary>
    public LogMessage(int literalLength, int formattedCount, INode node, out bool isEnabled)
    {
        ArgumentNullException.ThrowIfNull(node);
        isEnabled = node.IsLogging;
        if (!isEnabled) return;
        _builder = new StringBuilder();
        _text = new StringBuilder.AppendInterpolatedStringHandler(literalLength, formattedCount, _builder);
    }

    /// <summary>Called by compiled code.</summary>
    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    /// <summary>Called by compiled code.</summary>
    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    /// <summary>Called by compiled code.</summary>
    public void AppendFormatted<T>(T value, string? format) => _text.AppendFormatted(value, format);

    /// <summary>Called by compiled code.</summary>
    public void AppendFormatted<T>(T value, int alignment, string? format = null) => _text.AppendFormatted(value, alignment, format);

    /// <summary>Called by compiled code.</summary>
    public void AppendFormatted(ReadOnlySpan<char> value) => _text.AppendFormatted(value);

    /// <summary>Returns the text, or <see langword="null"/> if the run keeps no log. Call it once.</summary>
    public string? Finish() => _builder?.ToString();
}
