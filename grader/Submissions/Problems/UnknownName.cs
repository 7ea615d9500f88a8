using Labs.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Submissions;

/// <summary>Explains a compile error about an unknown name, by guessing what the student meant.</summary>
/// <remarks>
/// <para>The guesses are tried in this order: a missing <c>using</c>, a well-known NuGet package (which labs can't use), and a typo. If
/// none fits, the student gets general advice.</para>
/// <para>A name's <i>owner</i> is the type or namespace in which the name was looked up, such as the type of <c>log</c> in
/// <c>log.Apend()</c>. A name that stands alone has no owner.</para>
/// </remarks>
internal static class UnknownName
{
    private const int NameLengthMax = 100;
    private const string NoPackages = "NuGet packages can't be used, because the grader ignores your project file.";

    // Names from popular packages that students know from other projects, and what to use in a lab instead.
    private static readonly (string[] Names, string Help)[] Replacements =
    [
        (["Logging", "ILogger", "ILoggerFactory", "LoggerFactory", "Serilog", "NLog", "log4net"], "write log lines with node.Log(text)"),
        (["Newtonsoft", "JsonConvert", "MessagePack", "MemoryPack", "ProtoBuf", "Protobuf"],
            "send and save records as they are; if you need text or bytes, use LabCodec"),
        (["Nito", "AsyncEx"], "use AsyncLock of Labs.Framework, or a TaskCompletionSource"),
        (["Grpc"], "use node.Handle and peer.CallAsync"),
        (["Polly"], "retry in a loop, with await node.Delay(time)"),
        (["Xunit", "NUnit", "TestTools", "Moq", "FluentAssertions"], "write your tests in the lab's folder my-tests, with NUnit"),
    ];

    /// <summary>Whether an error reports an unknown identifier (CS0103), member (CS0117, CS1061), or type or namespace (the
    /// rest).</summary>
    public static bool Is(Diagnostic error) => error.Id is "CS0103" or "CS0117" or "CS0234" or "CS0246" or "CS0400" or "CS1061";

    /// <summary>Whether an error says that a <c>using</c> directive names an unknown namespace.</summary>
    public static bool IsInUsing(Diagnostic error) =>
        Is(error) && CompileHints.NodeOf(error)?.FirstAncestorOrSelf<UsingDirectiveSyntax>() is not null;

    /// <summary>Rewords the problem's message in plain words, and adds the best guess as its help.</summary>
    /// <param name="node">The syntax at the error's location.</param>
    public static SourceProblem Explain(SourceProblem problem, SyntaxNode node, SemanticModel model)
    {
        if (LastNameIn(node) is not { Identifier.ValueText: { Length: <= NameLengthMax } name } written) return problem;
        var owner = OwnerOf(written, model);
        bool isInUsing = node.FirstAncestorOrSelf<UsingDirectiveSyntax>() is not null;
        problem = problem with
        {
            Message = owner switch
            {
                ITypeSymbol type => $"'{type.ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat)}' has no member '{name}'",
                INamespaceSymbol { IsGlobalNamespace: false } => $"the name '{owner.ToDisplayString()}.{name}' is unknown",
                _ => $"the name '{name}' is unknown",
            },
        };
        // A 'using' can supply a type whose name stands alone, or, if the owner is a type, an extension method.
        if (!isInUsing && owner is not INamespaceSymbol
            && NamespaceToImport(name, isExtension: owner is not null, model.Compilation) is { } space)
            return problem with { Help = $"add 'using {space};' at the top of the file" };
        // Any part of the dotted name can reveal a package. If no entry matches, Find returns a default tuple, whose Help is null.
        string[] words = WholeName(written).ToString().Split(['.', ':', '<', ' ']);
        if (owner is not ITypeSymbol && Array.Find(Replacements, one => one.Names.Intersect(words).Any()).Help is { } instead)
            return problem with { Note = NoPackages, Help = instead };
        // Look for a typo among the names in scope. FindNearest also accepts any name that contains the written one, so offer it only names
        // of a similar length. The margin is just enough for a forgotten "Async" suffix.
        var known = model.LookupSymbols(written.SpanStart, owner, includeReducedExtensionMethods: owner is ITypeSymbol)
            .Where(symbol => !isInUsing || symbol is INamespaceOrTypeSymbol).Select(symbol => symbol.Name)
            .Where(other => other != name && Math.Abs(other.Length - name.Length) <= "Async".Length).Order(StringComparer.Ordinal);
        if (Spelling.FindNearest(name, known) is { } nearest) return problem with { Help = $"did you mean '{nearest}'?" };
        return WithGeneralHelp(problem, owner, isInUsing, words[0]);
    }

    // firstWord is the start of the dotted name, such as 'Labs' in 'Labs.Testing.Expect'. A solution may use only some of Labs' namespaces.
    private static SourceProblem WithGeneralHelp(SourceProblem problem, ISymbol? owner, bool isInUsing, string firstWord)
    {
        if (owner is ITypeSymbol) return problem with { Help = "check the spelling, or declare it in that type" };
        if (firstWord == "Labs")
            return problem with { Help = "use only Labs.Framework, the types in the lab's api folder, and your own namespaces" };
        if (isInUsing || owner is not null)
            return problem with { Note = NoPackages, Help = "remove it, and use only .NET itself and Labs.Framework" };
        return problem with { Help = "check the spelling, or declare it; types of NuGet packages can't be used" };
    }

    private static SimpleNameSyntax? LastNameIn(SyntaxNode node) => node switch
    {
        MemberAccessExpressionSyntax access => access.Name,
        MemberBindingExpressionSyntax binding => binding.Name,
        QualifiedNameSyntax qualified => qualified.Right,
        _ => node as SimpleNameSyntax,
    };

    // Expands a name to the whole dotted chain that contains it, such as 'Newtonsoft.Json.Linq'.
    private static SyntaxNode WholeName(SyntaxNode name) =>
        name.AncestorsAndSelf().TakeWhile(node => node is NameSyntax or MemberAccessExpressionSyntax).Last();

    // Finds the owner of 'name' in 'x.name', 'x?.name' or 'new X { name = ... }'. Returns null for a name that stands alone.
    private static INamespaceOrTypeSymbol? OwnerOf(SimpleNameSyntax name, SemanticModel model)
    {
        var left = name.Parent switch
        {
            MemberAccessExpressionSyntax access when access.Name == name => access.Expression,
            QualifiedNameSyntax qualified when qualified.Right == name => qualified.Left,
            MemberBindingExpressionSyntax => name.FirstAncestorOrSelf<ConditionalAccessExpressionSyntax>()?.Expression,
            AssignmentExpressionSyntax { Parent: InitializerExpressionSyntax initializer } assignment when assignment.Left == name =>
                initializer.Parent as ExpressionSyntax,
            _ => null,
        };
        return left is null ? null : model.GetSymbolInfo(left).Symbol as INamespaceOrTypeSymbol ?? model.GetTypeInfo(left).Type;
    }

    // Finds a namespace to import for a type or extension method of this name; null if there is none. Namespaces that the ban list forbids
    // in student code are skipped. The student's and the course's namespaces are preferred to System.*, and then shorter names to longer
    // ones.
    private static string? NamespaceToImport(string name, bool isExtension, Compilation compilation)
    {
        var bans = BanList.Read();
        return AllowedIn(compilation.GlobalNamespace)
            .Where(space => isExtension ? space.GetTypeMembers().Any(HasExtension) : space.GetTypeMembers(name).Any(IsUsable))
            .Select(space => space.ToDisplayString())
            .OrderBy(space => (space.StartsWith("System", StringComparison.Ordinal), space.Length))
            .ThenBy(space => space, StringComparer.Ordinal)
            .FirstOrDefault();

        // Lists the nested namespaces recursively. The ban list uses documentation IDs, in which "N:" marks a namespace.
        IEnumerable<INamespaceSymbol> AllowedIn(INamespaceSymbol space) => space.GetNamespaceMembers()
            .Where(inner => !bans.Ids.Contains($"N:{inner.ToDisplayString()}")).SelectMany(inner => AllowedIn(inner).Prepend(inner));

        bool IsUsable(INamedTypeSymbol type) => compilation.IsSymbolAccessibleWithin(type, compilation.Assembly);

        // .NET's extension methods have common names and are mostly meant for other types, so a match would usually mislead. Only those of
        // System.Collections.Immutable are suggested.
        bool HasExtension(INamedTypeSymbol type) => type.IsStatic && IsUsable(type)
            && (type.ContainingNamespace.Name == "Immutable" || !type.ToDisplayString().StartsWith("System.", StringComparison.Ordinal))
            && type.GetMembers(name).Any(member => member is IMethodSymbol { IsExtensionMethod: true });
    }
}
