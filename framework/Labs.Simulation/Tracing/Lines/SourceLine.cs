namespace Labs.Simulation;

/// <summary>A line of source code, usually the submission's, to which a trace event or a report can point.</summary>
/// <param name="File">The file's path, as it was passed to the compiler.</param>
/// <param name="Line">The line number, starting at 1.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SourceLine(string File, int Line)
{
    /// <summary>Formats the line as <c>FILE:LINE</c>.</summary>
    public override string ToString() => $"{File}:{Line}";

    /// <summary>Sorts lines by file and number, and removes repetitions.</summary>
    internal static SourceLine[] InOrder(IEnumerable<SourceLine> lines) =>
        [.. lines.Distinct().OrderBy(line => line.File, StringComparer.Ordinal).ThenBy(line => line.Line)];
}
