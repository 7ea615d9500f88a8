using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Submissions;

/// <summary>Says what to write instead, for the compile errors that come from the course's API and don't show their cure.</summary>
internal static class CompileHints
{
    /// <summary>Returns the sentence to add to an error; null if there is none.</summary>
    /// <param name="error">The error.</param>
    /// <param name="isScenario">Whether it is in a student's own tests.</param>
    public static string? For(Diagnostic error, bool isScenario)
    {
        var node = error.Location.SourceTree?.GetRoot().FindNode(error.Location.SourceSpan, getInnermostNodeForTie: true);
        return (error.Id, (node as IdentifierNameSyntax)?.Identifier.Text) switch
        {
            ("CS0103", "Assert") when isScenario => "A scenario checks with Expect.Safety(condition, \"what is wrong\"), not with Assert.",
            ("CS0103", "node" or "_node") when isScenario => "A scenario has no node. To wait, write: await cluster.PassAsync(time);",
            ("CS0411", "Handle") => "Name the request's type in a lambda: node.Handle((PutRequest request) => OnPut(request));",
            _ => null,
        };
    }
}
