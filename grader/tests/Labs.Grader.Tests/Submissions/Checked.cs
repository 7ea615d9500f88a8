using System.Text;
using Labs.Framework;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Compiles and verifies sources in this process, as every command does before it runs them.</summary>
internal static class Checked
{
    /// <summary>Compiles sources with the framework and any contracts.</summary>
    public static CompiledSubmission Compile(IEnumerable<(string Path, string Text)> files, params IEnumerable<string> contracts) =>
        RoslynCompiler.Compile(
            "Labs.Theirs",
            [.. files.Select(file => new SourceFile(file.Path, Encoding.UTF8.GetBytes(file.Text)))],
            [typeof(INode).Assembly.Location, .. contracts]);

    /// <summary>Returns the rules that some sources break.</summary>
    public static IReadOnlyList<SourceProblem> Violations(params IEnumerable<(string Path, string Text)> files) =>
        Verifier.AllViolations(Compile(files), CancellationToken.None);
}
