namespace Labs.Simulation;

/// <summary>A line of a submission's code.</summary>
/// <param name="File">The file's path, as the compiler was given it.</param>
/// <param name="Line">The line's number, from 1.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SourceLine(string File, int Line)
{
    /// <summary>Formats the line as <c>FILE:LINE</c>.</summary>
    public override string ToString() => $"{File}:{Line}";
}
