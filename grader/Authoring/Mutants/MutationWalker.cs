using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Authoring;

/// <summary>Finds possible mutations in a program: operators, bounds, numbers, Booleans, conditions and statements.</summary>
internal sealed class MutationWalker
{
    private static readonly Dictionary<SyntaxKind, string[]> Operators = new()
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

    private static readonly Dictionary<string, string> Opposites = new()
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
                Replace(node, "{ }");
                break;
            case PostfixUnaryExpressionSyntax postfix:
                Step(postfix.OperatorToken);
                break;
            case PrefixUnaryExpressionSyntax prefix:
                if (prefix.IsKind(SyntaxKind.LogicalNotExpression)) Replace(prefix.OperatorToken, "");
                else Step(prefix.OperatorToken);
                break;
            case InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax { Name: IdentifierNameSyntax name } }:
                if (Opposites.TryGetValue(name.Identifier.Text, out string? other)) Replace(name.Identifier, other);
                break;
        }
    }

    private void VisitBinary(BinaryExpressionSyntax node)
    {
        foreach (string other in Operators.GetValueOrDefault(node.Kind(), []))
            Replace(node.OperatorToken, other);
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
        else if (node.Token.Value is int number)
            Replace(node, number > 2 ? "0" : (number + 1).ToString(CultureInfo.InvariantCulture));
    }

    // Negating a condition with ==, != or ! would be the same mutation as changing that operator.
    private static bool IsNegatedByOperator(ExpressionSyntax condition) =>
        condition.Kind() is SyntaxKind.EqualsExpression or SyntaxKind.NotEqualsExpression or SyntaxKind.LogicalNotExpression;

    // Removing a log line would not change the program's behaviour.
    private static bool IsLog(SyntaxNode node) =>
        node is ExpressionStatementSyntax { Expression: InvocationExpressionSyntax call } && MethodOf(call) == "Log";

    private void Step(SyntaxToken token)
    {
        if (token.IsKind(SyntaxKind.PlusPlusToken)) Replace(token, "--");
        else if (token.IsKind(SyntaxKind.MinusMinusToken)) Replace(token, "++");
    }

    private void Negate(ExpressionSyntax condition) => Replace(condition, $"!({condition})");

    private void Replace(SyntaxNodeOrToken node, string text) => _found.Add(new Mutation(node.Span, text));

    public static string MethodOf(InvocationExpressionSyntax call) => call.Expression switch
    {
        MemberAccessExpressionSyntax access => access.Name.Identifier.Text,
        SimpleNameSyntax name => name.Identifier.Text,
        _ => "",
    };
}

/// <summary>A change of a source text.</summary>
internal readonly record struct Mutation(TextSpan Span, string Replacement);
