using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using static Labs.Grader.Classes.Part;
using static Microsoft.CodeAnalysis.CSharp.SyntaxKind;

namespace Labs.Grader.Classes;

/// <summary>Has the rules of the <see cref="PlainStyle"/> for statements.</summary>
/// <remarks>Every choice is written as <c>if condition { ... }</c>, whether it was a <c>switch</c> or a <c>?:</c>. The statements of an
/// <c>else</c> simply follow, because an editor removes an <c>else</c> after a <c>return</c>. A declaration is an assignment.</remarks>
internal sealed class PlainStatements(Padding padding)
{
    /// <summary>Restyles consecutive statements.</summary>
    public Part Restyle(IReadOnlyList<StatementSyntax> statements)
    {
        var flat = Flatten(statements);
        var parts = new Part[flat.Count];
        Outcome? next = null;
        // Going backward, a whole chain such as 'if (a) return false; if (b) return false; return c;' becomes one 'return'.
        for (int i = flat.Count - 1; i >= 0; i--)
        {
            if (padding.KeptPartsOf(flat[i]) is { } kept)
            {
                (parts[i], next) = (Join([.. kept.Select(Evaluate)]), null);
                continue;
            }

            var merged = flat[i] is IfStatementSyntax choice && next is not null ? Merge(choice, next) : null;
            if (merged is not null) parts[i + 1] = default;
            next = merged ?? OutcomeOf(flat[i]);
            parts[i] = next is null ? Restyle(flat[i]) : Write(next);
        }

        return Join(parts);
    }

    /// <summary>Writes the expression after <c>=></c> as a statement.</summary>
    public static Part ExpressionBody(ExpressionSyntax body) => Write(AssignmentIn(body) ?? new(Variable: null, body));

    /// <summary>Writes a variable with its first value. A default value is left out, because an editor removes it as needless.</summary>
    public static Part Declare(SyntaxToken name, EqualsValueClauseSyntax? initializer) => initializer?.Value.Bare() switch
    {
        null or DefaultExpressionSyntax or LiteralExpressionSyntax { Token.Text: "null" or "default" or "false" or "0" } => default,
        AnonymousFunctionExpressionSyntax lambda => Member(Join(name, PlainMembers.Lambda(PlainMembers.ParametersOf(lambda), lambda.Body))),
        var value => Write(new(name, value)),
    };

    // Removes the nesting that is a matter of style: that of plain blocks, 'else' and 'using'. Also removes hidden padding.
    private List<StatementSyntax> Flatten(IReadOnlyList<StatementSyntax> statements)
    {
        List<StatementSyntax> flat = [];
        Stack<StatementSyntax> pending = new(statements.Reverse());
        while (pending.TryPop(out var statement))
        {
            if (padding.KeptPartsOf(statement) is { } kept)
            {
                if (kept.Count > 0) flat.Add(statement);
                continue;
            }

            if (statement is not (BlockSyntax or EmptyStatementSyntax)) flat.Add(statement);
            if (statement is BlockSyntax block) foreach (var inner in block.Statements.Reverse()) pending.Push(inner);
            else if (statement is IfStatementSyntax choice && padding.ElseOf(choice) is { } otherwise) pending.Push(otherwise);
            else if (statement is UsingStatementSyntax scope) pending.Push(scope.Statement);
        }

        return flat;
    }

    private Part Restyle(StatementSyntax statement) => statement switch
    {
        ExpressionStatementSyntax plain => Evaluate(plain.Expression),
        LocalDeclarationStatementSyntax { UsingKeyword.RawKind: 0 } locals => Join([.. locals.Declaration.Variables.Select(Local)]),
        LocalDeclarationStatementSyntax scope => Using(scope.Declaration, value: null),
        UsingStatementSyntax scope => Using(scope.Declaration, scope.Expression),
        LocalFunctionStatementSyntax local =>
            PlainMembers.Function(local.Identifier, local.ParameterList, local.Body ?? (SyntaxNode?)local.ExpressionBody),
        IfStatementSyntax choice => If(choice),
        SwitchStatementSyntax choice => Switch(choice),
        WhileStatementSyntax loop => Join(loop.WhileKeyword, loop.Condition, loop.Statement),
        ForStatementSyntax { Declaration: null, Initializers: [], Incrementors: [] } loop =>
            Join(WhileKeyword, loop.Condition ?? (Part)TrueKeyword, loop.Statement),
        CommonForEachStatementSyntax loop => Join(loop.ForEachKeyword, loop.Expression, loop.Statement),
        _ => statement.Children(),
    };

    private static Part Evaluate(SyntaxNode expression) => Join(expression, SemicolonToken);

    private static Part Using(VariableDeclarationSyntax? declaration, ExpressionSyntax? value) =>
        Join(UsingKeyword, value ?? declaration?.Variables.FirstOrDefault()?.Initializer?.Value, SemicolonToken);

    // The pattern in 'if (x is T y)' replaces 'var y = (T)x;'.
    private static Part Local(VariableDeclaratorSyntax local) =>
        local.Initializer?.Value is CastExpressionSyntax { Expression: IdentifierNameSyntax }
            ? default
            : Declare(local.Identifier, local.Initializer);

    private Part If(IfStatementSyntax choice)
    {
        if (padding.ElseOf(choice) is null && padding.Only(choice.Statement) is ExpressionStatementSyntax { Expression: var only }
            && PlainConditions.NullTestIn(choice.Condition) is var (variable, isNull))
        {
            // These are 'x?.F();' and 'x ??= y;'.
            if (!isNull && only.Uses(variable)) return Restyle([choice.Statement]);
            if (isNull && only is AssignmentExpressionSyntax fill && variable.IsSameAs(fill.Left))
                return Join(fill.Left, EqualsToken, variable, QuestionQuestionToken, fill.Right, SemicolonToken);
        }

        // 'if (a) { if (b) ... }' is 'if (a && b) ...'.
        List<Part> conditions = [choice.Condition];
        while (padding.ElseOf(choice) is null && padding.Only(choice.Statement) is IfStatementSyntax inner && padding.ElseOf(inner) is null)
            conditions.Add((choice = inner).Condition);
        return Join(IfKeyword, Separated(AmpersandAmpersandToken, conditions), choice.Statement);
    }

    private static Part If(Part condition, Part statements) => Join(IfKeyword, condition, OpenBraceToken, statements, CloseBraceToken);

    private Part Switch(SwitchStatementSyntax choice)
    {
        Part subject = choice.Expression;
        List<Part> cases = [];
        Part otherwise = default;
        foreach (var section in choice.Sections)
        {
            var statements = WithoutBreak(section);
            var body = Statements(statements);
            if (section.Labels.Any(DefaultSwitchLabel))
            {
                otherwise = body;
            }
            else if (statements.Length > 0)
            {
                var labels = section.Labels.Select((label, i) => Matches(cases.Count + i == 0 ? subject : subject.Again(), label));
                cases.Add(If(Separated(BarBarToken, labels), body));
            }
        }

        return Join([.. cases, otherwise]);

        StatementSyntax[] WithoutBreak(SwitchSectionSyntax section)
        {
            var all = padding.Visible(section.Statements);
            if (all is [BlockSyntax block]) all = padding.Visible(block.Statements);
            return [.. all.SkipLast(all is [.., BreakStatementSyntax] ? 1 : 0)];
        }

        static Part Matches(Part subject, SwitchLabelSyntax label) => label is CasePatternSwitchLabelSyntax pattern
            ? PlainConditions.Matches(subject, pattern.Pattern, pattern.WhenClause)
            : Join(subject, EqualsEqualsToken, ((CaseSwitchLabelSyntax)label).Value);
    }

    private static Outcome? OutcomeOf(StatementSyntax? statement) => statement switch
    {
        ReturnStatementSyntax { Expression: { } value } => new(Variable: null, value),
        ExpressionStatementSyntax plain => AssignmentIn(plain.Expression),
        _ => null,
    };

    // '_ = F();' only discards a result.
    private static Outcome? AssignmentIn(ExpressionSyntax expression) =>
        expression.Bare() is AssignmentExpressionSyntax { RawKind: (int)SimpleAssignmentExpression } assignment
            && assignment.Left is not IdentifierNameSyntax { Identifier.Text: "_" }
            ? new(assignment.Left, assignment.Right)
            : null;

    // Returns the one statement that an editor would make of an 'if' and the statement after it; null if it would keep both values.
    private Outcome? Merge(IfStatementSyntax choice, Outcome next)
    {
        if (OutcomeOf(padding.Only(choice.Statement)) is not { } first) return null;
        bool areAlternatives = (first.Variable?.AsExpression(), next.Variable?.AsExpression()) switch
        {
            (null, null) => true,
            ({ } one, { } other) => padding.Only(padding.ElseOf(choice)) is not null && one.IsSameAs(other),
            _ => false,
        };
        return areAlternatives && PlainConditions.Simplify(choice.Condition, first.Value, next.Value) is { } value
            ? first with { Value = value }
            : null;
    }

    private static Part Write(Outcome outcome)
    {
        var (variable, value) = outcome;
        switch (value.AsExpression())
        {
            case ThrowExpressionSyntax error:
                return Evaluate(error);
            case ConditionalExpressionSyntax choice
                when PlainConditions.Simplify(choice.Condition, choice.WhenTrue, choice.WhenFalse) is null:
                return Join(If(choice.Condition, With(choice.WhenTrue)), With(choice.WhenFalse));
            case SwitchExpressionSyntax choice:
                return Join([.. choice.Arms.Where(arm => !IsPlaceholder(arm)).Select((arm, i) => Arm(choice.GoverningExpression, arm, i))]);
            // 'x = F() ?? y;' is 'x = F();' followed by a test for null, and 'x = y ?? throw e;' has that test first.
            case BinaryExpressionSyntax { RawKind: (int)CoalesceExpression, Left: var left, Right: var right }
                when variable is { } first && left.Bare().LastName() is null:
                return Join(With(left), right is ThrowExpressionSyntax
                    ? IfNull(first.Again(), right)
                    : Join(first.Again(), EqualsToken, first.Again(), QuestionQuestionToken, right, SemicolonToken));
            case BinaryExpressionSyntax { RawKind: (int)CoalesceExpression, Left: var left, Right: ThrowExpressionSyntax error }:
                return Join(IfNull(((Part)left).Again(), error), With(left));
            default:
                return Join(variable is { } target ? Join(target, EqualsToken) : ReturnKeyword, value, SemicolonToken);
        }

        Part With(ExpressionSyntax other) => Later(() => Write(new(variable?.Again(), other)));

        Part IfNull(Part tested, ExpressionSyntax error) => If(Join(tested, EqualsEqualsToken, NullKeyword), Evaluate(error));

        Part Arm(Part subject, SwitchExpressionArmSyntax arm, int index) => arm is { Pattern: DiscardPatternSyntax, WhenClause: null }
            ? With(arm.Expression)
            : If(PlainConditions.Matches(index == 0 ? subject : subject.Again(), arm.Pattern, arm.WhenClause), With(arm.Expression));
    }

    // An editor adds such an arm for each value that a switch doesn't name.
    private static bool IsPlaceholder(SwitchExpressionArmSyntax arm) =>
        arm.Expression is ThrowExpressionSyntax { Expression: ObjectCreationExpressionSyntax error }
        && error.Type.LastName() == nameof(NotImplementedException);

    // A statement that assigns a value to a variable, or returns the value if the variable is null.
    private sealed record Outcome(Part? Variable, Part Value);
}
