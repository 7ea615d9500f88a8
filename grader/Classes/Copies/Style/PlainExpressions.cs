using System.Collections.Frozen;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Labs.Grader.Classes.Part;
using static Microsoft.CodeAnalysis.CSharp.SyntaxKind;

namespace Labs.Grader.Classes;

/// <summary>Has the rules of the <see cref="PlainStyle"/> for expressions other than conditions.</summary>
internal static class PlainExpressions
{
    private static readonly FrozenDictionary<string, SyntaxKind> OperatorsByText =
        SyntaxFacts.GetPunctuationKinds().DistinctBy(SyntaxFacts.GetText).ToFrozenDictionary(SyntaxFacts.GetText);

    private static readonly Part Nothing = Join(NewKeyword, InParentheses());

    public static Part Restyle(ExpressionSyntax expression, Padding padding) => expression.Bare() switch
    {
        // Names. The dots are left out, so that all names in 'a.b?.c' merge into one.
        SimpleNameSyntax name => name.Identifier,
        var text when IsText(text) => Replace(text, StringLiteralToken),
        var condition when PlainConditions.IsCondition(condition) => PlainConditions.Restyle(condition),
        MemberAccessExpressionSyntax access => Join(access.Expression, access.Name),
        ConditionalAccessExpressionSyntax access => Join(access.Expression, access.WhenNotNull),
        MemberBindingExpressionSyntax binding => binding.Name,
        (TypeSyntax or InstanceExpressionSyntax or FieldExpressionSyntax or DeclarationExpressionSyntax) and var name =>
            Replace(name, IdentifierToken),
        TupleExpressionSyntax variables when variables.Arguments.Any(one => one.Expression is DeclarationExpressionSyntax) =>
            Replace(variables, IdentifierToken),

        InvocationExpressionSyntax call => Call(call),
        AnonymousFunctionExpressionSyntax lambda => Lambda(lambda, padding),
        DefaultExpressionSyntax value => value.Keyword,
        ConditionalExpressionSyntax choice =>
            PlainConditions.Simplify(choice.Condition, choice.WhenTrue, choice.WhenFalse) ?? choice.Children(),

        // 'x++' and 'x += 1' are 'x = x + 1'.
        AssignmentExpressionSyntax { Left: IdentifierNameSyntax { Identifier.Text: "_" } } discard => discard.Right,
        AssignmentExpressionSyntax { OperatorToken.Text: [_, .., '='] sign } change => Change(change.Left, sign[..^1], change.Right),
        PrefixUnaryExpressionSyntax { OperatorToken.Text: "++" or "--" } step => Step(step.Operand, step.OperatorToken),
        PostfixUnaryExpressionSyntax step => Step(step.Operand, step.OperatorToken),

        // 'x[^1]' is 'x[x.Count - 1]', and 'x[..n]' is 'x.Substring(0, n)'.
        PrefixUnaryExpressionSyntax { RawKind: (int)IndexExpression } index => Join(IdentifierToken, MinusToken, index.Operand),
        ElementAccessExpressionSyntax { ArgumentList.Arguments: [{ Expression: RangeExpressionSyntax range }] } slice => Join(
            slice.Expression,
            IdentifierToken,
            range.RightOperand is { } end
                ? InParentheses(range.LeftOperand ?? (Part)NumericLiteralToken, end)
                : InParentheses(range.LeftOperand)),
        var other => Creation(other) ?? other.Children(),
    };

    // Whether the expression only builds a text, as "a" + x and $"a{x}" do. A chain of '+' is searched only once, from its top.
    private static bool IsText(ExpressionSyntax expression)
    {
        if (!expression.IsKind(AddExpression) || expression.Parent.IsKind(AddExpression)) return IsLiteralText(expression);
        for (; expression is BinaryExpressionSyntax { RawKind: (int)AddExpression } sum; expression = sum.Left.Bare())
            if (IsLiteralText(sum.Right.Bare())) return true;
        return IsLiteralText(expression);

        static bool IsLiteralText(ExpressionSyntax one) => one switch
        {
            MemberAccessExpressionSyntax access => access.LastName() == "Empty" && access.Expression.LastName() is "string" or "String",
            InvocationExpressionSyntax call => call.Expression is IdentifierNameSyntax { Identifier.Text: "nameof" },
            _ => one.Kind() is StringLiteralExpression or Utf8StringLiteralExpression or InterpolatedStringExpression,
        };
    }

    private static Part Change(Part variable, string sign, Part value) => value.AsExpression() is { } text && IsText(text)
        ? Join(variable, EqualsToken, text)
        : Join(variable, EqualsToken, variable.Again(), OperatorsByText[sign], value);

    private static Part Step(ExpressionSyntax variable, SyntaxToken sign) => Change(variable, sign.Text[..1], NumericLiteralToken);

    private static Part Call(InvocationExpressionSyntax call) => call switch
    {
        { ArgumentList.Arguments: [], Expression: MemberAccessExpressionSyntax method } => method switch
        {
            // These are '[.. x]' and '[]'.
            { Name.Identifier.Text: "ToList" or "ToArray" or "ToHashSet" } => Join(NewKeyword, InParentheses(method.Expression)),
            { Name: GenericNameSyntax { Identifier.Text: "Empty" } } => Nothing,
            // 'x.Where(p).Any()' is 'x.Any(p)'.
            { Expression: InvocationExpressionSyntax filter } when filter.Expression.LastName() == "Where" => filter,
            _ => Join(method, call.ArgumentList),
        },
        _ => Join(call.Expression, call.ArgumentList),
    };

    private static Part Lambda(AnonymousFunctionExpressionSyntax lambda, Padding padding)
    {
        var parameters = PlainMembers.ParametersOf(lambda);
        var body = padding.Only(lambda.Block) switch
        {
            ReturnStatementSyntax only => only.Expression,
            ExpressionStatementSyntax only => only.Expression,
            _ => lambda.ExpressionBody,
        };
        if (body is AssignmentExpressionSyntax { Left: IdentifierNameSyntax { Identifier.Text: "_" } } discard) body = discard.Right;

        // 'x => F(x)' is the method group 'F'. An editor keeps a lambda whose types the compiler needs.
        return ((body as AwaitExpressionSyntax)?.Expression ?? body) is InvocationExpressionSyntax call
            && parameters.All(parameter => parameter.Type is null)
            && call.ArgumentList.Arguments.Select(one => (one.Expression as IdentifierNameSyntax)?.Identifier.Text)
                .SequenceEqual(parameters.Select(one => one.Identifier.Text))
            ? call.Expression
            : PlainMembers.Lambda(parameters, lambda.Body);
    }

    // Any new object or collection is 'new(arguments)'. Its initializer follows as the statements that would fill the object. Returns null
    // for other expressions.
    private static Part? Creation(ExpressionSyntax expression) => expression switch
    {
        BaseObjectCreationExpressionSyntax one => New(one, one.ArgumentList?.Arguments ?? [], one.Initializer?.Expressions ?? []),
        ArrayCreationExpressionSyntax { Initializer: { } elements } => elements,
        ArrayCreationExpressionSyntax { Type.RankSpecifiers: [var size, ..] } =>
            size.Sizes is [LiteralExpressionSyntax { Token.Text: "0" }] ? Nothing : Join(NewKeyword, size),
        ImplicitArrayCreationExpressionSyntax array => array.Initializer,
        InitializerExpressionSyntax elements when !elements.IsKind(WithInitializerExpression) => New(elements, [], elements.Expressions),
        CollectionExpressionSyntax { Elements: [SpreadElementSyntax copied, ..] } list =>
            New(list, [copied.Expression], list.Elements.Skip(1)),
        CollectionExpressionSyntax list => New(list, [], list.Elements),
        _ => (Part?)null,
    };

    private static Part New(SyntaxNode creation, IEnumerable<SyntaxNode> arguments, IEnumerable<SyntaxNode> elements) => Separated(
        SemicolonToken,
        elements.Select(Fill).Prepend(Join(Replace(creation, NewKeyword), InParentheses(arguments.Select(argument => (Part)argument)))));

    // Writes an element as 'x.Name = value', 'x[key] = value' or 'x.Add(value)'.
    private static Part Fill(SyntaxNode element) => Join(IdentifierToken, element switch
    {
        AssignmentExpressionSyntax member => member,
        InitializerExpressionSyntax entry => InParentheses(entry.Expressions.Select(one => (Part)one)),
        SpreadElementSyntax spread => InParentheses(spread.Expression),
        _ => InParentheses(element),
    });
}
