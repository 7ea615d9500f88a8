using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Classes;

/// <summary>Answers the questions about syntax that several rules of the <see cref="PlainStyle"/> ask.</summary>
internal static class SyntaxShapes
{
    // Far more than a variable or an ordinary call has, in any style.
    private const int SimpleNodesMax = 64;

    /// <summary>Returns the node's own tokens and nodes, for syntax that has only one style.</summary>
    public static Part Children(this SyntaxNode node)
    {
        var children = node.ChildNodesAndTokens();
        var parts = new Part[children.Count];
        int at = 0;
        foreach (var child in children) parts[at++] = child.IsToken ? child.AsToken() : (Part)child.AsNode();
        return Part.Join(parts);
    }

    /// <summary>Returns the expression without the parentheses, casts and <c>!</c> (null-forgiving) around it.</summary>
    public static ExpressionSyntax Bare(this ExpressionSyntax expression)
    {
        while (Inside(expression) is { } inner) expression = inner;
        return expression;

        static ExpressionSyntax? Inside(ExpressionSyntax outer) => outer switch
        {
            ParenthesizedExpressionSyntax parentheses => parentheses.Expression,
            CastExpressionSyntax cast => cast.Expression,
            PostfixUnaryExpressionSyntax { RawKind: (int)SyntaxKind.SuppressNullableWarningExpression } suppressed => suppressed.Operand,
            _ => null,
        };
    }

    /// <summary>Returns the bare expression of a part; null if the part is anything else.</summary>
    public static ExpressionSyntax? AsExpression(this Part part) => (part.Content as ExpressionSyntax)?.Bare();

    /// <summary>Returns the last name of a variable, method or type, such as <c>Max</c> for <c>Math.Max</c>; otherwise null.</summary>
    public static string? LastName(this ExpressionSyntax expression) => expression switch
    {
        SimpleNameSyntax name => name.Identifier.ValueText,
        MemberAccessExpressionSyntax access => access.Name.Identifier.ValueText,
        QualifiedNameSyntax qualified => qualified.Right.Identifier.ValueText,
        PredefinedTypeSyntax type => type.Keyword.ValueText,
        _ => null,
    };

    /// <summary>Returns the name of the method that is called; null if the call is of another expression, as in <c>a[0]()</c>.</summary>
    public static string? MethodName(this InvocationExpressionSyntax call) =>
        ((call.Expression as MemberBindingExpressionSyntax)?.Name ?? call.Expression).LastName();

    /// <summary>Whether two simple expressions are the same, such as two uses of one variable.</summary>
    public static bool IsSameAs(this ExpressionSyntax one, ExpressionSyntax other) =>
        IsSimple(one) && SyntaxFactory.AreEquivalent(one.Bare(), other.Bare());

    /// <summary>Whether an expression begins with a use of a variable, as <c>x.Next()</c> begins with <c>x</c>.</summary>
    public static bool Uses(this ExpressionSyntax expression, ExpressionSyntax variable)
    {
        var first = expression.Bare() is AssignmentExpressionSyntax assignment ? assignment.Left : expression;
        while (ReceiverOf(first.Bare()) is { } receiver)
        {
            if (variable.IsSameAs(receiver)) return true;
            first = receiver;
        }

        return false;

        static ExpressionSyntax? ReceiverOf(ExpressionSyntax use) => use switch
        {
            InvocationExpressionSyntax call => call.Expression,
            MemberAccessExpressionSyntax access => access.Expression,
            ElementAccessExpressionSyntax element => element.Expression,
            _ => null,
        };
    }

    /// <summary>Returns a part that a rule writes once more, as <c>x += 1</c> repeats <c>x</c>.</summary>
    /// <remarks>Unless the code is simple, it is repeated as one name. Nested repetitions would otherwise grow exponentially.</remarks>
    public static Part Again(this Part part) => part.Content is SyntaxNode node && !IsSimple(node) ? SyntaxKind.IdentifierToken : part;

    // Whether the code is short, and contains nothing that a rule may repeat.
    private static bool IsSimple(SyntaxNode code) => code is IdentifierNameSyntax || !code.DescendantNodesAndSelf()
        .Where((node, i) => i == SimpleNodesMax || node is AssignmentExpressionSyntax or PatternSyntax or AnonymousFunctionExpressionSyntax
            or PrefixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" }
            or PostfixUnaryExpressionSyntax { OperatorToken.Text: not "!" })
        .Any();
}
