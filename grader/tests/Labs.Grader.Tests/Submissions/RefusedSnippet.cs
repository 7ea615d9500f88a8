using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>A few lines of C# that must be refused at the lines that end with a mark.</summary>
/// <param name="Rule">The rule.</param>
/// <param name="Says">Words that the message must contain.</param>
/// <param name="Seen">The checks that must find the violation independently.</param>
/// <param name="Code">The code, which gets a separate file and namespace.</param>
internal sealed record RefusedSnippet(string Rule, string Says, Seen Seen, string Code)
{
    private const string Mark = "// <-";

    /// <summary>The lines that the messages must name.</summary>
    public IEnumerable<int> Lines => Code.Split('\n')
        .Select((line, index) => (Line: index + 1, IsMarked: line.TrimEnd().EndsWith(Mark, StringComparison.Ordinal)))
        .Where(line => line.IsMarked)
        .Select(line => line.Line);

    /// <summary>Whether a violation is the expected one.</summary>
    public bool Is(SourceProblem violation) =>
        violation.Rule == Rule && $"{violation}".Contains(Says, StringComparison.Ordinal) && Lines.Contains(violation.Location.Line);

    /// <summary>Returns the file's text, with the namespace before the first line.</summary>
    public string InNamespace(int number) => "using System.Collections.Concurrent; using System.Diagnostics; using System.Linq.Expressions; "
        + "using System.Runtime.CompilerServices; using System.Runtime.InteropServices; using System.Threading.Channels; "
        + $"using Labs.Framework; namespace Snippet{number}; {Code}";

    /// <inheritdoc/>
    public override string ToString() => Code.ReplaceLineEndings(" ").Replace(Mark, "", StringComparison.Ordinal).Trim();
}
