using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Labs.Grader.Authoring;

/// <summary>Finds the time limits in hidden scenarios that come from no rule, so that students can't know them.</summary>
/// <remarks>
/// <para>A time in a scenario is often harmless: <c>PassAsync(time)</c> only lets time pass. And the text of a call doesn't show whether it
/// sets a limit, because most waits take either a rule or a time. So this class asks the compiler what each call means.</para>
/// <para>The framework has only a few ways to set a limit. A lab's own methods, such as a wait for a leader, pass their parameter on to
/// one of these. So a parameter counts as a limit if its method mentions it in a limit.</para>
/// </remarks>
internal sealed class UnstatedTimeLimits
{
    private const string UseRule = "pass a rule of the class Rules instead of the time, as in WithinAsync(Rules.NAME, what, of, task)";

    private readonly BuiltSuite _suite;
    private readonly Compilation _compilation;
    private readonly Dictionary<IParameterSymbol, bool> _isLimit = new(SymbolEqualityComparer.Default);

    private UnstatedTimeLimits(BuiltSuite suite) => (_suite, _compilation) = (suite, SuiteCompilation.Parse(suite));

    /// <summary>Lists such limits, in one sentence each.</summary>
    public static IEnumerable<string> InHidden(BuiltSuite suite) =>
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

    private string? ProblemOf(SyntaxNode node, SemanticModel model)
    {
        if (LimitIn(node, model) is { } limit)
            return IsOfRule(limit.Time, model) ? null : $"{limit.Name} sets a time limit that no rule states; {limit.Fix}";
        return node switch
        {
            InvocationExpressionSyntax call => ProblemOfCall(call, model),
            AttributeArgumentSyntax setting when EndsTrialEarly(setting, model) =>
                $"{setting} gives the trial less time than any scenario that students get; remove it, and wait with a rule",
            _ => null,
        };
    }

    // Returns null unless this very piece of code makes a time into a limit.
    private Limit? LimitIn(SyntaxNode node, SemanticModel model) => node switch
    {
        ArgumentSyntax argument when model.GetOperation(argument) is IArgumentOperation { Parameter: { } parameter } =>
            LimitOfArgument(argument.Expression, parameter),
        AssignmentExpressionSyntax assignment when assignment.Left.DescendantNodesAndSelf().Any(one => IsPatience(one, model)) =>
            new Limit(assignment.Right, nameof(Cluster.Patience), $"assign a rule of the class Rules to {nameof(Cluster.PatienceRule)} instead"),
        _ => null,
    };

    private Limit? LimitOfArgument(ExpressionSyntax time, IParameterSymbol parameter)
    {
        if (!IsTime(parameter.Type)) return null;
        var method = parameter.ContainingSymbol;
        if (!IsMember<TimeRule>(method, nameof(TimeRule.Plus)))
            return IsLimit(parameter.OriginalDefinition) ? new Limit(time, method.Name, UseRule) : null;

        // More time than a rule allows is fair, but a minus sign can make it less.
        bool hasMinus = time.DescendantTokens().Any(token => token.Text is "-" or "Negate" or "Subtract");
        return hasMinus ? new Limit(time, method.Name, "don't subtract from a rule's time") : null;
    }

    private bool IsLimit(IParameterSymbol parameter)
    {
        if (parameter.DeclaringSyntaxReferences is not [var declaration, ..])
            return parameter.ContainingSymbol.Name is nameof(Cluster.WithinAsync) or nameof(Cluster.UntilAsync) or nameof(Task.WaitAsync);

        // The first entry ends the search in a method that calls itself.
        if (!_isLimit.TryAdd(parameter, false)) return _isLimit[parameter];
        var model = _compilation.GetSemanticModel(declaration.SyntaxTree);
        var method = declaration.GetSyntax().Ancestors().First(one => one is not BaseParameterListSyntax);
        var times = method.DescendantNodes().Select(node => LimitIn(node, model)?.Time).OfType<ExpressionSyntax>();
        return _isLimit[parameter] = times.Any(Mentions);

        bool Mentions(ExpressionSyntax? code) => code is not null && code.DescendantNodesAndSelf().OfType<IdentifierNameSyntax>()
            .Select(name => model.GetSymbolInfo(name).Symbol)
            .Any(symbol => SymbolEqualityComparer.Default.Equals(symbol, parameter) || Mentions(FirstValueOf(symbol, usedIn: code)));
    }

    // Returns the value in the declaration of a local variable, as in "var time = VALUE" or "VALUE is { } time"; null for other symbols.
    // A variable that is declared inside the code that uses it gives null too, so that following the values comes to an end.
    private static ExpressionSyntax? FirstValueOf(ISymbol? symbol, SyntaxNode usedIn) =>
        (symbol as ILocalSymbol)?.DeclaringSyntaxReferences[0].GetSyntax() switch
        {
            null => null,
            var declaration when usedIn.Contains(declaration) => null,
            VariableDeclaratorSyntax variable => variable.Initializer?.Value,
            var declaration => declaration.FirstAncestorOrSelf<IsPatternExpressionSyntax>()?.Expression,
        };

    // A scenario can also let some time pass, and then call the method Check of a rule that has a limit. That ignores the rule's limit.
    private static string? ProblemOfCall(InvocationExpressionSyntax call, SemanticModel model)
    {
        if (model.GetSymbolInfo(call).Symbol is not { } method)
        {
            bool hasTime = call.ArgumentList.Arguments.Any(argument => IsTime(model.GetTypeInfo(argument.Expression).Type));
            return hasTime ? $"Labs can't tell whether {call.Expression} sets a time limit; call it with full names, or pass a rule" : null;
        }

        if (!IsMember<Rule>(method, nameof(Rule.Check), nameof(Rule.Broken), nameof(Rule.Fail))) return null;
        if (call.Expression is not MemberAccessExpressionSyntax { Expression: var rule }) return null;
        if (model.GetTypeInfo(rule).Type?.Name != nameof(TimeRule)) return null;
        var member = call.FirstAncestorOrSelf<MemberDeclarationSyntax>()!;
        bool usesLimit = member.DescendantNodes().OfType<MemberAccessExpressionSyntax>().Any(access => ReadsLimit(access, model));
        return usesLimit ? null : $"{call.Expression} checks a rule without waiting for the rule's time; wait with WithinAsync({rule}, ...) instead";
    }

    private bool EndsTrialEarly(AttributeArgumentSyntax setting, SemanticModel model) =>
        setting.NameEquals?.Name.Identifier.Text == nameof(ScenarioAttribute.LimitSeconds)
        && model.GetConstantValue(setting.Expression).Value is int seconds
        && seconds < _suite.Suite.Scenarios.Where(scenario => !scenario.IsHidden).Select(scenario => scenario.LimitSeconds)
            .Append(TimeLimits.ScenarioSeconds).Min();

    // Whether a time is at least that of a rule, such as Rules.Answer.Limit, or is null, which sets no limit.
    private static bool IsOfRule(ExpressionSyntax time, SemanticModel model) => time switch
    {
        ParenthesizedExpressionSyntax inner => IsOfRule(inner.Expression, model),
        BinaryExpressionSyntax { OperatorToken.Text: "+" } sum => IsOfRule(sum.Left, model) || IsOfRule(sum.Right, model),
        BinaryExpressionSyntax { OperatorToken.Text: "*" } product =>
            (IsOfRule(product.Left, model) && IsWholeFactor(product.Right, model))
            || (IsWholeFactor(product.Left, model) && IsOfRule(product.Right, model)),
        InvocationExpressionSyntax call => ReadsLimit(call.Expression, model),
        IdentifierNameSyntax name when FirstValueOf(model.GetSymbolInfo(name).Symbol, name) is { } first => IsOfRule(first, model),
        _ => ReadsLimit(time, model) || model.GetConstantValue(time) is { HasValue: true, Value: null },
    };

    private static bool IsWholeFactor(ExpressionSyntax factor, SemanticModel model) => model.GetConstantValue(factor).Value is int and >= 1;

    private static bool ReadsLimit(ExpressionSyntax code, SemanticModel model) =>
        IsMember<TimeRule>(model.GetSymbolInfo(code).Symbol, nameof(TimeRule.Limit), nameof(TimeRule.ApplyIn));

    private static bool IsPatience(SyntaxNode node, SemanticModel model) =>
        node is IdentifierNameSyntax && IsMember<Cluster>(model.GetSymbolInfo(node).Symbol, nameof(Cluster.Patience));

    private static bool IsMember<TOwner>(ISymbol? symbol, params string[] names) =>
        symbol is not null && names.Contains(symbol.Name) && symbol.ContainingType?.ToDisplayString() == typeof(TOwner).FullName;

    private static bool IsTime(ITypeSymbol? type) => type?.ToDisplayString() is "System.TimeSpan" or "System.TimeSpan?";

    /// <summary>A place where a time becomes a limit.</summary>
    /// <param name="Name">The method or property that gets the time.</param>
    /// <param name="Fix">What to write instead, as a clause.</param>
    private sealed record Limit(ExpressionSyntax Time, string Name, string Fix);
}
