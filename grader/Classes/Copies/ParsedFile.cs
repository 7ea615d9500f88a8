using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Classes;

/// <summary>A source file in the check for plagiarism, with the syntax tree of the code that a grade compiles.</summary>
internal sealed record ParsedFile(SourceText Text, SyntaxNode Root)
{
    public static ParsedFile Of(SourceFile file)
    {
        var text = RoslynCompiler.TextOf(file);
        return new(text, CSharpSyntaxTree.ParseText(text, RoslynCompiler.ParseOptions).GetRoot());
    }
}
