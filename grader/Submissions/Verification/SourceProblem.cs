using Microsoft.CodeAnalysis;

namespace Labs.Grader.Submissions;

/// <summary>A place in a submission that breaks a rule of the compiler or the analyzers, or that they warn of.</summary>
/// <param name="Location">The position in the sources.</param>
/// <param name="Rule">The rule's id in a build.</param>
/// <param name="Message">The error, a colon, and what to do instead.</param>
internal sealed record SourceProblem(SourceLocation Location, string Rule, string Message)
{
    /// <summary>The suggested fix.</summary>
    public string Fix => Message.Split(": ", 2)[^1];

    /// <summary>Formats the violation as one line, like a build error.</summary>
    public override string ToString() =>
        Message.Split(": ", 2) is [var problem, var fix] ? $"{Location}: {problem} ({Rule}): {fix}" : $"{Location}: {Message} ({Rule})";
}

/// <summary>A position in a submission's file.</summary>
/// <remarks>Lines and columns are counted from 1, as in editors.</remarks>
/// <param name="Path">The file's path relative to the submission.</param>
/// <param name="Line">The line.</param>
/// <param name="Column">The column.</param>
internal sealed record SourceLocation(string Path, int Line, int Column) : IComparable<SourceLocation>
{
    /// <summary>Returns the real position of a diagnostic, because a #line directive could point anywhere.</summary>
    public static SourceLocation Of(Diagnostic found)
    {
        var place = found.Location.GetLineSpan();
        return new SourceLocation(place.Path, place.StartLinePosition.Line + 1, place.StartLinePosition.Character + 1);
    }

    /// <inheritdoc/>
    public int CompareTo(SourceLocation? other) => other is null
        ? 1
        : (string.CompareOrdinal(Path, other.Path), Line.CompareTo(other.Line), Column.CompareTo(other.Column)) switch
        {
            (not 0 and var path, _, _) => path,
            (_, not 0 and var line, _) => line,
            (_, _, var column) => column,
        };

    /// <inheritdoc/>
    public override string ToString() => $"{Path}:{Line}:{Column}";
}
