using System.Text;
using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Authoring;

/// <summary>Generates mutants (copies of a solution with one small change), to find bugs that a lab's tests miss and for which nobody has
/// written a mutant by hand.</summary>
/// <remarks><see cref="MutationWalker"/> proposes the changes, such as negating a condition or removing a statement. A mutant is named
/// after its changed line, as in <c>raft/src/Log.cs: i++; =&gt; i--;</c>. A lab's author lists the mutants that the tests are known to miss
/// by these names, in <c>equivalent.txt</c> and <c>gaps.txt</c>. So changing the format of a name invalidates those files.</remarks>
internal static class GeneratedMutants
{
    /// <summary>Generates all mutants, in the order of files and positions.</summary>
    /// <remarks>Some of the mutants may not compile, and some may still be correct programs.</remarks>
    public static IReadOnlyList<Mutant> Generate(IReadOnlyList<SourceFile> solution)
    {
        var nameCounts = new Dictionary<string, int>();
        var mutants = new List<Mutant>();
        foreach (var source in solution)
        {
            string text = SourceDecoder.TextOf(source).ToString().ReplaceLineEndings("\n");
            foreach (var mutation in MutationWalker.Find(CSharpSyntaxTree.ParseText(text)))
            {
                string changed = text[..mutation.Span.Start] + mutation.Replacement + text[mutation.Span.End..];
                string name = $"{source.Path}: {DescribeChange(text, changed)}";
                // Identical lines in one file produce the same name, so repeats are numbered.
                int occurrence = nameCounts[name] = nameCounts.GetValueOrDefault(name) + 1;
                if (occurrence > 1) name += $" #{occurrence}";
                var mutatedFile = source with { Content = Encoding.UTF8.GetBytes(changed) };
                mutants.Add(new Mutant(
                    name, Title: "", Rule: "", Expect: [], Files: [.. solution.Select(other => other == source ? mutatedFile : other)]));
            }
        }

        return mutants;
    }

    // Returns "old line => new line" for the first line that differs. Unlike a line number, the text stays valid when other lines change.
    private static string DescribeChange(string before, string after)
    {
        string[] oldLines = before.Split('\n');
        string[] newLines = after.Split('\n');
        int line = 0;
        while (line < oldLines.Length - 1 && line < newLines.Length - 1 && oldLines[line] == newLines[line]) line++;
        return $"{oldLines[line].Trim()} => {newLines[line].Trim()}";
    }
}
