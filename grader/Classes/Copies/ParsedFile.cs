using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Classes;

/// <summary>A source file in the check for plagiarism, with the syntax tree of the code that a grade compiles.</summary>
/// <param name="Text">The text as it was written, which gives the line of each position in the tree.</param>
internal sealed record ParsedFile(SourceText Text, SyntaxNode Root)
{
    public static ParsedFile Of(SourceFile file)
    {
        var text = RoslynCompiler.TextOf(file);
        return new(text, Parse(text));
    }

    public static SyntaxNode Parse(SourceText text) => CSharpSyntaxTree.ParseText(text, RoslynCompiler.ParseOptions).GetRoot();
}
