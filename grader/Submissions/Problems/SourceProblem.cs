using Labs.Analyzers;
using Microsoft.CodeAnalysis;

namespace Labs.Grader.Submissions;

/// <summary>An error or warning about a place in a student's code, in a common form for compiler diagnostics and broken rules.</summary>
/// <param name="Rule">The diagnostic ID, as the student's own build shows it, such as <c>CS0103</c>.</param>
internal sealed record SourceProblem(SourceLocation Location, string Rule, string Message)
{
    /// <summary>What to do about the problem, as a clause without a final period; empty if no advice is known.</summary>
    public string Help { get; init; } = "";

    /// <summary>Background such as the reason for the rule, as a full sentence; empty if the message needs none.</summary>
    public string Note { get; init; } = "";

    /// <summary>The other lines with the same cause, such as <c>lines 4, 5</c>; empty if there are none.</summary>
    public string Also { get; init; } = "";

    /// <summary>The line of code to show; null to show none.</summary>
    public SourceExcerpt? Excerpt { get; init; }

    /// <summary>The help and the note as one text.</summary>
    /// <remarks>It also serves to detect duplicates: problems at the same place with the same fix count as one mistake.</remarks>
    public string Fix => Note.Length == 0 ? Help : $"{Help}. {Note}";

    /// <summary>Creates a problem from an analyzer's diagnostic, by splitting its message into the complaint and the advice.</summary>
    /// <param name="message">Has the form "what is wrong: what to do instead". The message of a warning has a semicolon in place of the
    /// colon. A message without its separator is kept whole.</param>
    public static SourceProblem OfRule(SourceLocation location, string rule, string message)
    {
        string[] parts = message.Split(Rules.IsWarning(rule) ? "; " : ": ", 2);
        if (parts is not [var problem, var fix]) return new SourceProblem(location, rule, message);
        // The message about a banned API comes from Roslyn's own analyzer. BanList rewords it, and splits its advice into Help and Note.
        return rule == BanList.Rule
            ? BanList.Explain(location, problem, fix)
            : new SourceProblem(location, rule, problem) { Help = fix.TrimEnd('.') };
    }

    public override string ToString() => $"{Location}: {Message} ({Rule}){(Fix.Length == 0 ? "" : $": {Fix}")}";
}

/// <summary>A position in a submission's file.</summary>
/// <remarks>Lines and columns are counted from 1, as in editors.</remarks>
/// <param name="Path">The file's path relative to the submission.</param>
internal sealed record SourceLocation(string Path, int Line, int Column) : IComparable<SourceLocation>
{
    /// <summary>Returns a diagnostic's physical position. It ignores <c>#line</c> directives, which could point anywhere.</summary>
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
