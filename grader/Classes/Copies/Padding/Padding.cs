using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Classes;

/// <summary>The statements of a program that can't change what it does, and so must not hide a copy.</summary>
/// <remarks>The rules of the <see cref="PlainStyle"/> look at statements through this class, so that they see the code as if it had never
/// been padded. For example, <c>if (a) { Log(a); F(); }</c> has only one statement in its body. Removing the padding from the syntax trees
/// would be simpler, but parsing them again makes a large class about a tenth slower.</remarks>
/// <param name="statements">The outermost statements that are padding, each with the calls and assignments in it that could matter. An
/// <c>else</c>, or a method with an expression as its body, counts as a statement here.</param>
internal sealed class Padding(Dictionary<SyntaxNode, List<SyntaxNode>> statements)
{
    /// <summary>Returns what must be kept of padding, such as <c>Save()</c> in <c>int unused = 1 + Save();</c>. Returns null if the
    /// statement is no padding.</summary>
    public IReadOnlyList<SyntaxNode>? KeptPartsOf(SyntaxNode statement) => statements.GetValueOrDefault(statement);

    /// <summary>Whether the statement is padding, of which nothing is kept.</summary>
    public bool Hides(SyntaxNode statement) => KeptPartsOf(statement) is [];

    /// <summary>Lists the statements of which anything is kept.</summary>
    public StatementSyntax[] Visible(IEnumerable<StatementSyntax> all) => [.. all.Where(statement => !Hides(statement))];

    /// <summary>Returns the statement after <c>else</c>; null if there is none, or it is hidden.</summary>
    public StatementSyntax? ElseOf(IfStatementSyntax choice) => choice.Else is { } clause && !Hides(clause) ? clause.Statement : null;

    /// <summary>Returns the statement without the braces around it; null if these contain several statements, none, or a part of
    /// padding.</summary>
    public StatementSyntax? Only(StatementSyntax? statement)
    {
        while (statement is not null && KeptPartsOf(statement) is null)
        {
            if (statement is not BlockSyntax block) return statement;
            statement = Visible(block.Statements) is [var only] ? only : null;
        }

        return null;
    }
}
