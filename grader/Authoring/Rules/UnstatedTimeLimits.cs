using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Labs.Grader.Authoring;

/// <summary>Finds time limits in hidden scenarios that don't come from a rule, and that students therefore can't know.</summary>
/// <remarks>
/// <para>Students can't read a hidden scenario. They see only the lab's <i>rules</i>, the requirements that its README states. A
/// <see cref="TimeRule"/> is a rule with a time limit. <c>WithinAsync</c> and <c>UntilAsync</c> fail the trial if a wait exceeds its limit.
/// So <c>WithinAsync(Rules.Answer, ...)</c> is fair, but <c>WithinAsync(400.Milliseconds(), ...)</c> is not.</para>
/// <para>A text search can't find these limits. Many times are harmless: <c>PassAsync(time)</c> only lets time pass. And most waits have
/// overloads for both a rule and a time. So this class uses Roslyn's semantic model. <see cref="LimitIn"/> finds the places where a time
/// becomes a limit, and <see cref="IsAtLeastRuleLimit"/> decides whether that time is fair.</para>
/// <para>The framework has only a few ways to set a limit. A lab's own helpers, such as a wait for a leader, pass their parameter on to one
/// of these, so the analysis follows parameters into the helpers. It is a heuristic: for example, it knows only the initial value of a
/// local variable, and ignores later assignments.</para>
/// </remarks>
internal sealed class UnstatedTimeLimits
{
    private const string UseRule = "pass a rule of the class Rules instead of the time, as in WithinAsync(Rules.NAME, what, of, task)";

    private readonly BuiltSuite _suite;
    private readonly Compilation _compilation;
    private readonly Dictionary<IParameterSymbol, bool> _isUsedAsLimit = new(SymbolEqualityComparer.Default);

    private UnstatedTimeLimits(BuiltSuite suite) => (_suite, _compilation) = (suite, SuiteCompilation.Parse(suite));

    /// <summary>Returns a message, with file and line, for each such limit in the suite's hidden scenarios.</summary>
    public static IEnumerable<string> FindInHidden(BuiltSuite suite) =>
        suite.Sources.Any(file => SuiteInputs.IsHidden(file.Path)) ? new UnstatedTimeLimits(suite).Find() : [];

    private IEnumerable<string> Find() =>
        from tree in _compilation.SyntaxTrees.OrderBy(tree => tree.FilePath, StringComparer.Ordinal)
        where SuiteInputs.IsHidden(tree.FilePath)
        let model = _compilation.GetSemanticModel(tree)
        from node in tree.GetRoot().DescendantNodes()
        let problem = ProblemOf(node, model)
        where problem is not null
        let line = node.GetLocation().GetLineSpan().StartLinePosition.Line + 1
        select $"labs/{_suite.Suite.Lab.Name}/{tree.FilePath}, line {line}: {problem}";

    // Returns null if the syntax node is harmless.
    private string? ProblemOf(SyntaxNode node, SemanticModel model)
    {
        if (LimitIn(node, model) is { } limit)
            return IsAtLeastRuleLimit(limit.Time, model) ? null : $"{limit.Name} sets a time limit that no rule states; {limit.Fix}";
        return node switch
        {
            InvocationExpressionSyntax call => ProblemOfCall(call, model),
            AttributeArgumentSyntax setting when EndsTrialEarly(setting, model) =>
                $"{setting} gives the trial less time than any scenario that students get; remove it, and wait with a rule",
            _ => null,
        };
    }

    // Recognizes an argument that is used as a limit, and an assignment to Cluster.Patience, the timeout of client operations. Returns null
    // for any other syntax node; it doesn't look for limits in the node's descendants.
    private Limit? LimitIn(SyntaxNode node, SemanticModel model) => node switch
    {
        ArgumentSyntax argument when model.GetOperation(argument) is IArgumentOperation { Parameter: { } parameter } =>
            LimitOfArgument(argument.Expression, parameter),
        AssignmentExpressionSyntax assignment when assignment.Left.DescendantNodesAndSelf().Any(part => IsPatience(part, model)) =>
            new Limit(assignment.Right, nameof(Cluster.Patience), $"assign a rule of the class Rules to {nameof(Cluster.PatienceRule)} instead"),
        _ => null,
    };

    private Limit? LimitOfArgument(ExpressionSyntax time, IParameterSymbol parameter)
    {
        if (!IsTime(parameter.Type)) return null;
        var method = parameter.ContainingSymbol;
        if (!IsMember<TimeRule>(method, nameof(TimeRule.Plus)))
            return IsUsedAsLimit(parameter.OriginalDefinition) ? new Limit(time, method.Name, UseRule) : null;

        // This is rule.Plus(time). Allowing more time than the rule states is fair, but a negative time would shorten the limit. The value
        // is unknown here, so any minus in the expression counts.
        bool hasMinus = time.DescendantTokens().Any(token => token.Text is "-" or "Negate" or "Subtract");
        return hasMinus ? new Limit(time, method.Name, "don't subtract from a rule's time") : null;
    }

    // Whether a method uses this TimeSpan parameter as a time limit. A method without source, from the framework or .NET, is recognized by
    // its name. For a lab's own method, some limit in its body must mention the parameter, directly or through local variables.
    private bool IsUsedAsLimit(IParameterSymbol parameter)
    {
        if (parameter.DeclaringSyntaxReferences is not [var declaration, ..])
            return parameter.ContainingSymbol.Name is nameof(Cluster.WithinAsync) or nameof(Cluster.UntilAsync) or nameof(Task.WaitAsync);

        // Cache a provisional "no" first, so that the analysis of a recursive method terminates.
        if (!_isUsedAsLimit.TryAdd(parameter, false)) return _isUsedAsLimit[parameter];
        var model = _compilation.GetSemanticModel(declaration.SyntaxTree);
        var method = declaration.GetSyntax().Ancestors().First(ancestor => ancestor is not BaseParameterListSyntax);
        var limitTimes = method.DescendantNodes().Select(node => LimitIn(node, model)?.Time).OfType<ExpressionSyntax>();
        return _isUsedAsLimit[parameter] = limitTimes.Any(Mentions);

        bool Mentions(ExpressionSyntax? code) => code is not null && code.DescendantNodesAndSelf().OfType<IdentifierNameSyntax>()
            .Select(name => model.GetSymbolInfo(name).Symbol)
            .Any(symbol => SymbolEqualityComparer.Default.Equals(symbol, parameter) || Mentions(InitialValueOf(symbol, usedIn: code)));
    }

    // Returns the initial value of a local variable, as in "var time = VALUE" or "VALUE is { } time"; null for other symbols. It also
    // returns null for a variable that is declared inside usedIn, because following such a value could loop forever.
    private static ExpressionSyntax? InitialValueOf(ISymbol? symbol, SyntaxNode usedIn) =>
        (symbol as ILocalSymbol)?.DeclaringSyntaxReferences[0].GetSyntax() switch
        {
            null => null,
            var declaration when usedIn.Contains(declaration) => null,
            VariableDeclaratorSyntax variable => variable.Initializer?.Value,
            var declaration => declaration.FirstAncestorOrSelf<IsPatternExpressionSyntax>()?.Expression,
        };

    private static string? ProblemOfCall(InvocationExpressionSyntax call, SemanticModel model)
    {
        // The compilation lacks the files that the lab links from other labs, so a call may be unresolved. Report it if it takes a time.
        if (model.GetSymbolInfo(call).Symbol is not { } method)
        {
            bool hasTime = call.ArgumentList.Arguments.Any(argument => IsTime(model.GetTypeInfo(argument.Expression).Type));
            return hasTime ? $"Labs can't tell whether {call.Expression} sets a time limit; call it with full names, or pass a rule" : null;
        }

        // Check, Broken and Fail report a violation, but ignore a TimeRule's limit. For example, this enforces a time that no rule states:
        //     await PassAsync(time); rule.Check(task.IsCompleted, ...);
        // So accept such a call only if the enclosing member reads the limit of some TimeRule.
        if (!IsMember<Rule>(method, nameof(Rule.Check), nameof(Rule.Broken), nameof(Rule.Fail))) return null;
        if (call.Expression is not MemberAccessExpressionSyntax { Expression: var rule }) return null;
        if (model.GetTypeInfo(rule).Type?.Name != nameof(TimeRule)) return null;
        var member = call.FirstAncestorOrSelf<MemberDeclarationSyntax>()!;
        bool usesLimit = member.DescendantNodes().OfType<MemberAccessExpressionSyntax>().Any(access => ReadsRuleLimit(access, model));
        return usesLimit ? null : $"{call.Expression} checks a rule without waiting for the rule's time; wait with WithinAsync({rule}, ...) instead";
    }

    // [Scenario(LimitSeconds = ...)] limits the virtual time of the whole trial. A hidden scenario's value is unfair if it is below both
    // the default (ScenarioSeconds) and the values of all visible scenarios.
    private bool EndsTrialEarly(AttributeArgumentSyntax setting, SemanticModel model) =>
        setting.NameEquals?.Name.Identifier.Text == nameof(ScenarioAttribute.LimitSeconds)
        && model.GetConstantValue(setting.Expression).Value is int seconds
        && seconds < _suite.Suite.Scenarios.Where(scenario => !scenario.IsHidden).Select(scenario => scenario.LimitSeconds)
            .Append(TimeLimits.ScenarioSeconds).Min();

    // Whether a time is visibly no shorter than a rule's limit: Rules.Answer.Limit itself, a sum that contains it, or a whole multiple of
    // it. The constant null is accepted too, because it sets no limit.
    private static bool IsAtLeastRuleLimit(ExpressionSyntax time, SemanticModel model) => time switch
    {
        ParenthesizedExpressionSyntax inner => IsAtLeastRuleLimit(inner.Expression, model),
        BinaryExpressionSyntax { OperatorToken.Text: "+" } sum =>
            IsAtLeastRuleLimit(sum.Left, model) || IsAtLeastRuleLimit(sum.Right, model),
        BinaryExpressionSyntax { OperatorToken.Text: "*" } product =>
            (IsAtLeastRuleLimit(product.Left, model) && IsPositiveIntConstant(product.Right, model))
            || (IsPositiveIntConstant(product.Left, model) && IsAtLeastRuleLimit(product.Right, model)),
        InvocationExpressionSyntax call => ReadsRuleLimit(call.Expression, model),
        IdentifierNameSyntax name when InitialValueOf(model.GetSymbolInfo(name).Symbol, name) is { } initial =>
            IsAtLeastRuleLimit(initial, model),
        _ => ReadsRuleLimit(time, model) || model.GetConstantValue(time) is { HasValue: true, Value: null },
    };

    private static bool IsPositiveIntConstant(ExpressionSyntax factor, SemanticModel model) =>
        model.GetConstantValue(factor).Value is int and >= 1;

    // rule.ApplyIn(world) returns the rule's limit, as rule.Limit does.
    private static bool ReadsRuleLimit(ExpressionSyntax code, SemanticModel model) =>
        IsMember<TimeRule>(model.GetSymbolInfo(code).Symbol, nameof(TimeRule.Limit), nameof(TimeRule.ApplyIn));

    private static bool IsPatience(SyntaxNode node, SemanticModel model) =>
        node is IdentifierNameSyntax && IsMember<Cluster>(model.GetSymbolInfo(node).Symbol, nameof(Cluster.Patience));

    private static bool IsMember<TOwner>(ISymbol? symbol, params string[] names) =>
        symbol is not null && names.Contains(symbol.Name) && symbol.ContainingType?.ToDisplayString() == typeof(TOwner).FullName;

    private static bool IsTime(ITypeSymbol? type) => type?.ToDisplayString() is "System.TimeSpan" or "System.TimeSpan?";

    /// <summary>A place where a time becomes a limit.</summary>
    /// <param name="Name">The method or property that gets the time.</param>
    /// <param name="Fix">The advice with which the message ends.</param>
    private sealed record Limit(ExpressionSyntax Time, string Name, string Fix);
}
