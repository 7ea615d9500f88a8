using System.Runtime.CompilerServices;
using System.Text;

namespace Labs.Framework;

/// <summary>Builds the text of <c>node.Log($"...")</c>, but only if the run keeps its log.</summary>
/// <remarks>This is an interpolated string handler: the compiler turns the <c>$"..."</c> into calls of the constructor and the
/// <c>Append</c> methods. If the constructor sets <c>isEnabled</c> to false, the compiled code skips the <c>Append</c> calls and their
/// expressions.</remarks>
[InterpolatedStringHandler]
[EditorBrowsable(EditorBrowsableState.Never)]
public ref struct LogMessage
{
    // This avoids .NET's DefaultInterpolatedStringHandler, which rents its buffer from a pool. A copy of that struct would return the
    // buffer a second time, and all simulated servers share the pool. The builder is null if the run keeps no log.
    private readonly StringBuilder? _builder;
    private StringBuilder.AppendInterpolatedStringHandler _formatter;

    /// <summary>Called by compiled code.</summary>
    public LogMessage(int literalLength, int formattedCount, INode node, out bool isEnabled)
    {
        ArgumentNullException.ThrowIfNull(node);
        isEnabled = node.IsLogging;
        if (!isEnabled) return;
        _builder = new StringBuilder();
        _formatter = new StringBuilder.AppendInterpolatedStringHandler(literalLength, formattedCount, _builder);
    }

    /// <summary>Called by compiled code.</summary>
    public void AppendLiteral(string value) => _formatter.AppendLiteral(value);

    /// <summary>Called by compiled code.</summary>
    public void AppendFormatted<T>(T value) => _formatter.AppendFormatted(value);

    /// <summary>Called by compiled code.</summary>
    public void AppendFormatted<T>(T value, string? format) => _formatter.AppendFormatted(value, format);

    /// <summary>Called by compiled code.</summary>
    public void AppendFormatted<T>(T value, int alignment, string? format = null) => _formatter.AppendFormatted(value, alignment, format);

    /// <summary>Called by compiled code.</summary>
    public void AppendFormatted(ReadOnlySpan<char> value) => _formatter.AppendFormatted(value);

    /// <summary>Returns the text, or <see langword="null"/> if the run keeps no log. Call it once.</summary>
    public string? Finish() => _builder?.ToString();
}
