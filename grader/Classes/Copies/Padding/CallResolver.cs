using System.Collections.Frozen;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Classes;

/// <summary>Guesses whether a call goes to a student's own function or to a library, and whether the library's method matters.</summary>
/// <remarks>Compiling a whole class would take too long, so this goes by names, and by the types that declarations spell out. The name of
/// the method alone would not do: in <c>void Save() => node.Persister.Save(state);</c>, the call is no recursion. In doubt, a call has an
/// effect.</remarks>
internal sealed class CallResolver
{
    /// <summary>The methods of .NET and Labs that only log, or only compute a value, as those in a message for the log do.</summary>
    public static readonly FrozenSet<string> Harmless = """
        Log WriteLine nameof ToString GetType GetHashCode Equals CompareTo
        Format Join Concat Substring PadLeft PadRight Trim ToUpper ToLower ToUpperInvariant ToLowerInvariant StartsWith EndsWith
        IsNullOrEmpty GetString ToHexString ToBase64String
        Abs Clamp Max Min Pow Round Sqrt Floor Ceiling
        All Any Average Contains ContainsKey Count Empty First FirstOrDefault GetValueOrDefault IndexOf Last LastOrDefault Order OrderBy
        Range Select Skip Sum Take ToArray ToHashSet ToList Where
        GetTimestamp GetElapsedTime GetUtcNow FromMilliseconds FromSeconds Milliseconds Seconds
        """.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).ToFrozenSet();

    private readonly HashSet<string> _functions = [];
    private readonly HashSet<string> _extensions = [];
    private readonly HashSet<string> _types = [];

    // The types of all variables, parameters and properties of each name.
    private readonly Dictionary<string, HashSet<string>> _typesByVariable = [];

    /// <summary>Returns the name of the function that a node declares; null if it declares none, or one without a body.</summary>
    public static string? FunctionDeclaredBy(SyntaxNode node) => node switch
    {
        MethodDeclarationSyntax { Body: null, ExpressionBody: null } => null,
        MethodDeclarationSyntax method => method.Identifier.ValueText,
        LocalFunctionStatementSyntax local => local.Identifier.ValueText,
        VariableDeclaratorSyntax { Initializer.Value: AnonymousFunctionExpressionSyntax } variable => variable.Identifier.ValueText,
        // A type's constructors and initializers count as a function with the type's name.
        TypeDeclarationSyntax type => type.Identifier.ValueText,
        _ => null,
    };

    /// <summary>Learns what a node declares. All nodes of the program must be added before a call is resolved.</summary>
    public void Add(SyntaxNode node)
    {
        if (FunctionDeclaredBy(node) is { } name) (node is TypeDeclarationSyntax ? _types : _functions).Add(name);
        switch (node)
        {
            case ParameterSyntax parameter:
                AddVariable(parameter.Identifier, parameter.Type);
                if (parameter.Modifiers.Any(SyntaxKind.ThisKeyword) && parameter.Parent?.Parent is MethodDeclarationSyntax method)
                    _extensions.Add(method.Identifier.ValueText);
                break;
            case PropertyDeclarationSyntax property:
                AddVariable(property.Identifier, property.Type);
                break;
            case VariableDeclaratorSyntax { Parent: VariableDeclarationSyntax declaration } variable:
                AddVariable(variable.Identifier, (variable.Initializer?.Value as ObjectCreationExpressionSyntax)?.Type ?? declaration.Type);
                break;
        }
    }

    /// <summary>Decides on what it depends whether a call has an effect.</summary>
    /// <param name="caller">The name of the function that contains the call.</param>
    public CallEffect Resolve(InvocationExpressionSyntax call, string caller)
    {
        if (call.MethodName() is not { } name) return CallEffect.Possible;
        var target = call.Expression switch
        {
            MemberAccessExpressionSyntax access => access.Expression,
            MemberBindingExpressionSyntax => (call.Parent as ConditionalAccessExpressionSyntax)?.Expression ?? call,
            _ => null,
        };
        string receiver = target?.Bare().LastName() ?? "";
        var types = _typesByVariable.GetValueOrDefault(receiver) ?? [];
        if (receiver == "Console" || (name == "Log" && types.Contains("INode"))) return CallEffect.None;

        bool isOwn = target is null or ThisExpressionSyntax || _types.Contains(receiver) || types.Any(_types.Contains)
            || (_extensions.Contains(name) && name != caller);
        // A harmless name may also be that of an own method, on a receiver whose type isn't spelled out.
        return (isOwn && _functions.Contains(name)) || Harmless.Contains(name) ? CallEffect.AsOwnFunction : CallEffect.Possible;
    }

    private void AddVariable(SyntaxToken variable, TypeSyntax? type)
    {
        if (((type as NullableTypeSyntax)?.ElementType ?? type)?.LastName() is not { } name) return;
        if (!_typesByVariable.TryGetValue(variable.ValueText, out var types)) _typesByVariable[variable.ValueText] = types = [];
        types.Add(name);
    }
}

/// <summary>Says whether a call can change what a program does.</summary>
internal enum CallEffect
{
    None,

    /// <summary>It can if the program has a function with the method's name, and that function has an effect.</summary>
    AsOwnFunction,

    Possible,
}
