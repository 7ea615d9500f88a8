using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Authoring;

/// <summary>Lists small changes to a C# file that are likely to introduce a bug, such as replacing <c>&lt;</c> with <c>&lt;=</c>, negating
/// a condition, or removing a statement.</summary>
/// <remarks>
/// <para>These are the <i>mutation operators</i> of mutation testing. Each change is meant to be applied alone. The walker looks only at
/// syntax, so a changed file may fail to compile, or may still be correct.</para>
/// <para>A lab can list the mutations that its tests don't catch in <c>equivalent.txt</c> and <c>gaps.txt</c>. If you remove or alter an
/// operator, update these files, because an entry that is no longer generated is an error.</para>
/// </remarks>
internal sealed class MutationWalker
{
    // The replacements for each binary operator. An inequality gets two: an off-by-one error, and its negation.
    private static readonly Dictionary<SyntaxKind, string[]> OperatorReplacements = new()
    {
        [SyntaxKind.LessThanExpression] = ["<=", ">="],
        [SyntaxKind.LessThanOrEqualExpression] = ["<", ">"],
        [SyntaxKind.GreaterThanExpression] = [">=", "<="],
        [SyntaxKind.GreaterThanOrEqualExpression] = [">", "<"],
        [SyntaxKind.EqualsExpression] = ["!="],
        [SyntaxKind.NotEqualsExpression] = ["=="],
        [SyntaxKind.AddExpression] = ["-"],
        [SyntaxKind.SubtractExpression] = ["+"],
        [SyntaxKind.DivideExpression] = ["*"],
    };

    private static readonly Dictionary<string, string> OppositeMethods = new()
    {
        ["Min"] = "Max",
        ["Max"] = "Min",
        ["Any"] = "All",
        ["All"] = "Any",
        ["First"] = "Last",
        ["Last"] = "First",
    };

    private readonly List<Mutation> _found = [];

    /// <summary>Finds all mutations, sorted by position.</summary>
    public static IReadOnlyList<Mutation> Find(SyntaxTree tree)
    {
        var walker = new MutationWalker();
        foreach (var node in tree.GetRoot().DescendantNodes(descendIntoChildren: node => !IsLog(node))) walker.Visit(node);
        return [.. walker._found.OrderBy(mutation => mutation.Span.Start).ThenBy(mutation => mutation.Span.End)];
    }

    private void Visit(SyntaxNode node)
    {
        switch (node)
        {
            case BinaryExpressionSyntax binary:
                VisitBinary(binary);
                break;
            case LiteralExpressionSyntax literal:
                VisitLiteral(literal);
                break;
            case IfStatementSyntax branch when !IsNegatedByOperator(branch.Condition):
                Negate(branch.Condition);
                break;
            case WhileStatementSyntax loop when !loop.Condition.IsKind(SyntaxKind.TrueLiteralExpression):
                Replace(loop.Condition, "true");
                Negate(loop.Condition);
                break;
            case ConditionalExpressionSyntax choice:
                Negate(choice.Condition);
                break;
            case ExpressionStatementSyntax when !IsLog(node):
            case ReturnStatementSyntax { Expression: null }:
            case ContinueStatementSyntax:
                // Remove the statement. An empty block is valid even where a statement is required, such as the body of an "if".
                Replace(node, "{ }");
                break;
            case PostfixUnaryExpressionSyntax postfix:
                SwapIncrementAndDecrement(postfix.OperatorToken);
                break;
            case PrefixUnaryExpressionSyntax prefix:
                if (prefix.IsKind(SyntaxKind.LogicalNotExpression)) Replace(prefix.OperatorToken, "");
                else SwapIncrementAndDecrement(prefix.OperatorToken);
                break;
            case InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name: IdentifierNameSyntax name } }:
                if (OppositeMethods.TryGetValue(name.Identifier.Text, out string? other)) Replace(name.Identifier, other);
                break;
        }
    }

    private void VisitBinary(BinaryExpressionSyntax node)
    {
        foreach (string other in OperatorReplacements.GetValueOrDefault(node.Kind(), []))
            Replace(node.OperatorToken, other);
        // Also drop operands: "a && b" becomes "a" or "b", and "a + 1" becomes "a".
        if (node.Kind() is SyntaxKind.LogicalAndExpression or SyntaxKind.LogicalOrExpression)
        {
            Replace(node, node.Left.ToString());
            Replace(node, node.Right.ToString());
        }
        else if (node.Kind() is SyntaxKind.AddExpression or SyntaxKind.SubtractExpression && node.Right is LiteralExpressionSyntax)
        {
            Replace(node, node.Left.ToString());
        }
    }

    private void VisitLiteral(LiteralExpressionSyntax node)
    {
        if (node.IsKind(SyntaxKind.TrueLiteralExpression)) Replace(node, "false");
        else if (node.IsKind(SyntaxKind.FalseLiteralExpression)) Replace(node, "true");
        // 0, 1 and 2 get an off-by-one error. Any larger number becomes 0.
        else if (node.Token.Value is int number)
            Replace(node, number > 2 ? "0" : (number + 1).ToString(CultureInfo.InvariantCulture));
    }

    // Negating a condition with ==, != or ! would be the same mutation as changing that operator.
    private static bool IsNegatedByOperator(ExpressionSyntax condition) =>
        condition.Kind() is SyntaxKind.EqualsExpression or SyntaxKind.NotEqualsExpression or SyntaxKind.LogicalNotExpression;

    // Log statements and their arguments get no mutations, because a different log line is not a bug.
    private static bool IsLog(SyntaxNode node) =>
        node is ExpressionStatementSyntax { Expression: InvocationExpressionSyntax call } && MethodOf(call) == "Log";

    private void SwapIncrementAndDecrement(SyntaxToken token)
    {
        if (token.IsKind(SyntaxKind.PlusPlusToken)) Replace(token, "--");
        else if (token.IsKind(SyntaxKind.MinusMinusToken)) Replace(token, "++");
    }

    private void Negate(ExpressionSyntax condition) => Replace(condition, $"!({condition})");

    private void Replace(SyntaxNodeOrToken node, string text) => _found.Add(new Mutation(node.Span, text));

    /// <summary>Returns the name of the called method, such as "Log" for <c>node.Log(...)</c>; empty for other forms of call.</summary>
    public static string MethodOf(InvocationExpressionSyntax call) => call.Expression switch
    {
        MemberAccessExpressionSyntax access => access.Name.Identifier.Text,
        SimpleNameSyntax name => name.Identifier.Text,
        _ => "",
    };
}

/// <summary>A change of a source file: the text in <paramref name="Span"/> is replaced.</summary>
internal readonly record struct Mutation(TextSpan Span, string Replacement);
