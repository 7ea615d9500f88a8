using System.Diagnostics;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Labs.Grader.Classes.Part;
using static Microsoft.CodeAnalysis.CSharp.SyntaxKind;

namespace Labs.Grader.Classes;

/// <summary>Has the rules of the <see cref="PlainStyle"/> for conditions.</summary>
/// <remarks>A pattern becomes comparisons, and a <c>!</c> moves inward. So <c>x is not (1 or 2)</c> and <c>!(x == 1 || x == 2)</c> are both
/// <c>x != 1 &amp;&amp; x != 2</c>. The syntax doesn't tell whether <c>x is A.B</c> names a type or a constant, so both are
/// <c>x == B</c>.</remarks>
internal static class PlainConditions
{
    /// <summary>Whether <see cref="Restyle"/> has a rule for the expression.</summary>
    public static bool IsCondition(ExpressionSyntax expression) => expression switch
    {
        BinaryExpressionSyntax binary => binary.IsKind(IsExpression) || Opposite(binary.OperatorToken.Kind()) != None,
        MemberAccessExpressionSyntax access => access.LastName() == "HasValue",
        _ => expression.Kind() is LogicalNotExpression or IsPatternExpression,
    };

    /// <summary>Writes a condition, or its negation if <paramref name="holds"/> is false.</summary>
    public static Part Restyle(ExpressionSyntax condition, bool holds = true) => condition.Bare() switch
    {
        var other when !IsCondition(other) => holds ? other : Join(ExclamationToken, other),
        MemberAccessExpressionSyntax hasValue => IsNotNull(hasValue.Expression, holds),
        PrefixUnaryExpressionSyntax negation => Later(() => Restyle(negation.Operand, !holds)),
        IsPatternExpressionSyntax test => Matches(test.Expression, test.Pattern, holds),
        BinaryExpressionSyntax { RawKind: (int)IsExpression } test => Compare(test.Left, EqualsEqualsToken, test.Right, holds),
        BinaryExpressionSyntax { RawKind: (int)LogicalAndExpression or (int)LogicalOrExpression } both => Join(
            Later(() => Restyle(both.Left, holds)), Operator(both.OperatorToken.Kind(), holds), Later(() => Restyle(both.Right, holds))),
        BinaryExpressionSyntax { Left: LiteralExpressionSyntax } test =>
            Compare(test.Right, Mirrored(test.OperatorToken.Kind()), test.Left, holds),
        BinaryExpressionSyntax test => Compare(test.Left, test.OperatorToken.Kind(), test.Right, holds),
        _ => throw new UnreachableException(),
    };

    /// <summary>Writes a case of a <c>switch</c> as a condition.</summary>
    public static Part Matches(Part subject, PatternSyntax pattern, WhenClauseSyntax? guard) =>
        Join(Matches(subject, pattern, holds: true), guard is null ? default : Join(AmpersandAmpersandToken, guard.Condition));

    /// <summary>Returns what a condition compares with null, and whether it holds for null. Returns null for other conditions.</summary>
    public static (ExpressionSyntax Variable, bool IsNull)? NullTestIn(ExpressionSyntax condition) => condition.Bare() switch
    {
        BinaryExpressionSyntax { RawKind: (int)EqualsExpression or (int)NotEqualsExpression } test
            when IsNull(test.Left) || IsNull(test.Right) => (IsNull(test.Left) ? test.Right : test.Left, test.IsKind(EqualsExpression)),
        IsPatternExpressionSyntax { Pattern: ConstantPatternSyntax value } test when IsNull(value.Expression) => (test.Expression, true),
        IsPatternExpressionSyntax { Pattern: UnaryPatternSyntax { Pattern: ConstantPatternSyntax value } } test
            when IsNull(value.Expression) => (test.Expression, false),
        MemberAccessExpressionSyntax { Name.Identifier.Text: "HasValue" } test => (test.Expression, false),
        _ => null,
    };

    /// <summary>Writes <c>condition ? whenTrue : whenFalse</c> with a shorter operator, such as <c>&amp;&amp;</c> or <c>??</c>. Returns
    /// null if there is none.</summary>
    public static Part? Simplify(ExpressionSyntax condition, Part whenTrue, Part whenFalse)
    {
        switch (whenTrue.AsExpression()?.Kind(), whenFalse.AsExpression()?.Kind())
        {
            case (TrueLiteralExpression, FalseLiteralExpression): return Restyle(condition);
            case (FalseLiteralExpression, TrueLiteralExpression): return Restyle(condition, holds: false);
            case (ThrowExpression, _) or (_, ThrowExpression): return null;
            case (TrueLiteralExpression, _): return Join(condition, BarBarToken, whenFalse);
            case (FalseLiteralExpression, _): return Join(Restyle(condition, holds: false), AmpersandAmpersandToken, whenFalse);
            case (_, TrueLiteralExpression): return Join(Restyle(condition, holds: false), BarBarToken, whenTrue);
            case (_, FalseLiteralExpression): return Join(condition, AmpersandAmpersandToken, whenTrue);
        }

        if (NullTestIn(condition) is not var (variable, isNull)) return null;
        var (ifNull, otherwise) = isNull ? (whenTrue, whenFalse.AsExpression()) : (whenFalse, whenTrue.AsExpression());
        if (otherwise is null) return null;

        // 'x?.Y' is written like 'x.Y'.
        if (IsNull(ifNull.AsExpression()) && otherwise.Uses(variable)) return otherwise;
        bool isVariable = variable.IsSameAs(otherwise) || (otherwise.LastName() == "Value" && condition.Bare().LastName() == "HasValue");
        return isVariable ? Join(variable, QuestionQuestionToken, ifNull) : (Part?)null;
    }

    private static Part Matches(Part subject, PatternSyntax pattern, bool holds) => pattern switch
    {
        ParenthesizedPatternSyntax inner => Later(() => Matches(subject, inner.Pattern, holds)),
        UnaryPatternSyntax negation => Later(() => Matches(subject, negation.Pattern, !holds)),
        BinaryPatternSyntax both => Join(
            Later(() => Matches(subject, both.Left, holds)),
            Operator(both.IsKind(AndPattern) ? AmpersandAmpersandToken : BarBarToken, holds),
            Later(() => Matches(subject.Again(), both.Right, holds))),
        ConstantPatternSyntax constant => Compare(subject, EqualsEqualsToken, constant.Expression, holds),
        RelationalPatternSyntax relation => Compare(subject, relation.OperatorToken.Kind(), relation.Expression, holds),
        TypePatternSyntax type => Compare(subject, EqualsEqualsToken, type.Type, holds),
        DeclarationPatternSyntax type => Compare(subject, EqualsEqualsToken, type.Type, holds),
        RecursivePatternSyntax { PositionalPatternClause: null, PropertyPatternClause: { } properties } shape => Separated(
            Operator(AmpersandAmpersandToken, holds),
            properties.Subpatterns.Select(property => Later(() => Matches(property.ExpressionColon?.Expression, property.Pattern, holds)))
                .Prepend(shape.Type is null ? IsNotNull(subject, holds) : Compare(subject, EqualsEqualsToken, shape.Type, holds))),
        _ => Join(subject, Operator(EqualsEqualsToken, holds), pattern),
    };

    private static Part Compare(Part left, SyntaxKind comparison, ExpressionSyntax right, bool holds) => right.Bare() switch
    {
        LiteralExpressionSyntax { Token.Value: bool value } when left.AsExpression() is { } condition =>
            Later(() => Restyle(condition, holds == (value == (comparison == EqualsEqualsToken)))),
        PredefinedTypeSyntax { Keyword.Text: "object" } => IsNotNull(left, holds),
        _ => Join(left, Operator(comparison, holds), right),
    };

    private static Part IsNotNull(Part subject, bool holds) => Join(subject, Operator(ExclamationEqualsToken, holds), NullKeyword);

    private static bool IsNull(ExpressionSyntax? expression) => expression?.Bare().Kind() == NullLiteralExpression;

    private static SyntaxKind Operator(SyntaxKind kind, bool holds) => holds ? kind : Opposite(kind);

    // Returns None for an operator that is neither logical nor a comparison.
    private static SyntaxKind Opposite(SyntaxKind kind) => kind switch
    {
        AmpersandAmpersandToken => BarBarToken,
        BarBarToken => AmpersandAmpersandToken,
        EqualsEqualsToken => ExclamationEqualsToken,
        ExclamationEqualsToken => EqualsEqualsToken,
        LessThanToken => GreaterThanEqualsToken,
        GreaterThanEqualsToken => LessThanToken,
        GreaterThanToken => LessThanEqualsToken,
        LessThanEqualsToken => GreaterThanToken,
        _ => None,
    };

    // '0 < x' is 'x > 0'.
    private static SyntaxKind Mirrored(SyntaxKind kind) => kind switch
    {
        LessThanToken => GreaterThanToken,
        GreaterThanToken => LessThanToken,
        LessThanEqualsToken => GreaterThanEqualsToken,
        GreaterThanEqualsToken => LessThanEqualsToken,
        _ => kind,
    };
}
