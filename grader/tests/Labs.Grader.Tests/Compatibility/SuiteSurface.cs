using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Tests;

/// <summary>Lists the code of a suite that a hidden scenario or a student's own can use.</summary>
/// <remarks>It reads the sources, because such a scenario is compiled against them, and also sees the internal members.</remarks>
internal sealed class SuiteSurface
{
    private static readonly string[] OtherFolders = ["bin", "obj", "Hidden"];
    private static readonly MetadataReference BaseLibrary = MetadataReference.CreateFromFile(typeof(object).Assembly.Location);

    private static readonly SymbolDisplayFormat Format = SymbolDisplayFormat.MinimallyQualifiedFormat
        .WithMemberOptions(SymbolDisplayMemberOptions.None);

    private readonly SyntaxTree[] _files;
    private readonly INamedTypeSymbol[] _types;

    /// <summary>Reads the texts of a suite's source files.</summary>
    public SuiteSurface(IEnumerable<string> sources)
    {
        _files = [.. sources.Select(source => CSharpSyntaxTree.ParseText(source))];
        _types = [.. TypesIn(CSharpCompilation.Create("suite", _files, [BaseLibrary]).Assembly.GlobalNamespace)];
    }

    /// <summary>The members that a release promises: those of the types that the lab's scenarios name, and of the types that these
    /// members take or return.</summary>
    public IEnumerable<SurfaceItem> Promised =>
        PromisedTypes().SelectMany(type => Items(type, Members(type).SelectMany(member => Forms(member).TakeLast(1))));

    /// <summary>All that a scenario can write. A member may have moved to a base class, or have got optional parameters.</summary>
    public IEnumerable<SurfaceItem> Usable =>
        _types.SelectMany(type => Items(type, Members(type).Concat(Inherited(type)).SelectMany(Forms)));

    /// <summary>Reads the suites of all labs in a repository.</summary>
    public static IEnumerable<SuiteSurface> AllIn(string root) => Directory.EnumerateDirectories(Path.Combine(root, "labs"))
        .Select(lab => Path.Combine(lab, "tests"))
        .Where(Directory.Exists)
        .Select(suite => new SuiteSurface(Sources(suite).Select(File.ReadAllText)));

    private static IEnumerable<string> Sources(string folder) => Directory.EnumerateDirectories(folder)
        .Where(child => !OtherFolders.Contains(Path.GetFileName(child)))
        .SelectMany(Sources)
        .Concat(Directory.EnumerateFiles(folder, "*.cs"));

    private HashSet<INamedTypeSymbol> PromisedTypes()
    {
        var names = _files.Select(file => file.GetRoot()).Where(HasScenario)
            .SelectMany(root => root.DescendantNodes().OfType<SimpleNameSyntax>())
            .Select(name => name.Identifier.Text)
            .ToHashSet(StringComparer.Ordinal);
        HashSet<INamedTypeSymbol> promised = new(SymbolEqualityComparer.Default);
        Queue<INamedTypeSymbol> open = new(_types.Where(type => type.ContainingType is null && names.Contains(type.Name)));
        while (open.Count > 0)
        {
            var type = open.Dequeue();
            if (promised.Contains(type)) continue;
            promised.Add(type);
            foreach (var next in ReachedFrom(type).Intersect<INamedTypeSymbol>(_types, SymbolEqualityComparer.Default)) open.Enqueue(next);
        }

        return promised;
    }

    private static bool HasScenario(SyntaxNode root) =>
        root.DescendantNodes().OfType<AttributeSyntax>().Any(attribute => $"{attribute.Name}" == "Scenario");

    private static IEnumerable<INamedTypeSymbol> ReachedFrom(INamedTypeSymbol type) =>
        Members(type).SelectMany(SignatureOf).Concat(Parents(type)).Concat(type.GetTypeMembers()).SelectMany(PartsOf);

    private static IEnumerable<ITypeSymbol> SignatureOf(ISymbol member) => member switch
    {
        IMethodSymbol method => [method.ReturnType, .. method.Parameters.Select(parameter => parameter.Type)],
        IFieldSymbol field => [field.Type],
        _ => [],
    };

    private static IEnumerable<INamedTypeSymbol> PartsOf(ITypeSymbol type) => type switch
    {
        IArrayTypeSymbol array => PartsOf(array.ElementType),
        INamedTypeSymbol named => [named.OriginalDefinition, .. named.TypeArguments.SelectMany(PartsOf)],
        _ => [],
    };

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceOrTypeSymbol container) => container.GetMembers()
        .OfType<INamespaceOrTypeSymbol>()
        .Where(member => member.DeclaredAccessibility != Accessibility.Private)
        .SelectMany(member => member is INamedTypeSymbol type ? TypesIn(type).Prepend(type) : TypesIn(member));

    private static IEnumerable<INamedTypeSymbol> Parents(INamedTypeSymbol type) =>
        type.BaseType is { SpecialType: SpecialType.None } parent ? type.Interfaces.Prepend(parent) : type.Interfaces;

    // A property counts as its accessors. An override belongs to the base class.
    private static IEnumerable<ISymbol> Members(INamedTypeSymbol type) => type.GetMembers()
        .Where(member => member is IMethodSymbol or IFieldSymbol)
        .Where(member => member is { DeclaredAccessibility: not Accessibility.Private, IsOverride: false })
        .Where(member => !member.IsImplicitlyDeclared || member is IMethodSymbol { AssociatedSymbol: { IsImplicitlyDeclared: false } }
            || member is IMethodSymbol { MethodKind: MethodKind.Constructor, Parameters: [] });

    private static IEnumerable<ISymbol> Inherited(INamedTypeSymbol type) => type.BaseType is { SpecialType: SpecialType.None } parent
        ? Members(parent).Where(member => member is not IMethodSymbol { MethodKind: MethodKind.Constructor }).Concat(Inherited(parent))
        : [];

    private static IEnumerable<SurfaceItem> Items(INamedTypeSymbol type, IEnumerable<string> members) => SurfaceItem.Of(
        $"suite {type.ToDisplayString()}",
        [
            .. members,
            .. Parents(type).Where(parent => parent.Name != "IEquatable").Select(parent => $"is {parent.ToDisplayString(Format)}"),
            .. type.GetMembers().Where(member => member.IsAbstract).Select(member => $"abstract {member.Name}"),
            .. type.GetMembers().OfType<IPropertySymbol>().Where(member => member.IsRequired).Select(member => $"required {member.Name}"),
        ]);

    /// <summary>Lists the ways to use a member. The last one has all optional parameters.</summary>
    private static IEnumerable<string> Forms(ISymbol member)
    {
        string access = member.DeclaredAccessibility == Accessibility.Protected ? "protected " : "";
        string modifiers = member.IsStatic ? access + "static " : access;
        return Signatures(member).Select(signature => modifiers + signature);
    }

    private static IEnumerable<string> Signatures(ISymbol member) => member switch
    {
        IFieldSymbol { IsReadOnly: false, IsConst: false } field => [$"{field.Type.ToDisplayString(Format)} {field.Name} get and set"],
        IFieldSymbol field => [$"{field.Type.ToDisplayString(Format)} {field.Name} get"],
        IMethodSymbol { AssociatedSymbol: IPropertySymbol property } accessor => Accessors(property, accessor),
        IMethodSymbol { MethodKind: MethodKind.Constructor } method => Calls("new", method),
        IMethodSymbol method => Calls($"{method.ReturnType.ToDisplayString(Format)} {method.ToDisplayString(Format)}", method),
        _ => [],
    };

    private static string[] Accessors(IPropertySymbol property, IMethodSymbol accessor)
    {
        string own = property.IsIndexer ? $"this[{string.Join(", ", property.Parameters.Select(Show))}]" : property.Name;
        string name = $"{property.Type.ToDisplayString(Format)} {own}";
        if (accessor.MethodKind == MethodKind.PropertyGet) return [$"{name} get"];
        return accessor.IsInitOnly ? [$"{name} init"] : [$"{name} init", $"{name} set"];
    }

    private static IEnumerable<string> Calls(string name, IMethodSymbol method)
    {
        int optional = method.Parameters.Count(parameter => parameter.IsOptional);
        return Enumerable.Range(method.Parameters.Length - optional, optional + 1)
            .Select(count => $"{name}({string.Join(", ", method.Parameters.Take(count).Select(Show))})");
    }

    // A default value is shown as it was written, because it may name a type of another assembly.
    private static string Show(IParameterSymbol parameter)
    {
        var declaration = parameter.DeclaringSyntaxReferences.Select(place => place.GetSyntax()).OfType<ParameterSyntax>().FirstOrDefault();
        // A parameter may begin to accept null.
        string type = parameter.Type.ToDisplayString(Format).TrimEnd('?');
        return $"{declaration?.Modifiers} {type} {parameter.Name} {declaration?.Default}".Trim();
    }
}
