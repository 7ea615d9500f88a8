using Labs.Analyzers;
using Microsoft.CodeAnalysis;

namespace Labs.Grader.Submissions;

/// <summary>A place in a submission that does not compile, breaks a rule, or gets a warning.</summary>
/// <param name="Rule">The rule's id in a build.</param>
internal sealed record SourceProblem(SourceLocation Location, string Rule, string Message)
{
    /// <summary>The suggested fix, as a clause; empty if none is known.</summary>
    public string Help { get; init; } = "";

    /// <summary>The reason of the rule, as a sentence; empty if the message gives it.</summary>
    public string Note { get; init; } = "";

    /// <summary>The other lines with the same cause, such as <c>lines 4, 5</c>; empty if there are none.</summary>
    public string Also { get; init; } = "";

    /// <summary>The code; null if it is not shown.</summary>
    public SourceExcerpt? Excerpt { get; init; }

    /// <summary>The help with its reason. Problems at one place that have the same fix are one mistake.</summary>
    public string Fix => Note.Length == 0 ? Help : $"{Help}. {Note}";

    /// <summary>Creates a problem from the message of an analyzer, which is a single text in a build.</summary>
    /// <param name="message">What is wrong, a colon, and what to do instead. A warning has a semicolon there.</param>
    public static SourceProblem OfRule(SourceLocation location, string rule, string message)
    {
        string[] parts = message.Split(Rules.IsWarning(rule) ? "; " : ": ", 2);
        if (parts is not [var problem, var fix]) return new SourceProblem(location, rule, message);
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
