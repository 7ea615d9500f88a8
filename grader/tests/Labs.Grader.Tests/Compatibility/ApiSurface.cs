using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using PublicApiGenerator;

namespace Labs.Grader.Tests;

/// <summary>Splits the text of PublicApiGenerator into items, so that an addition never changes an existing item.</summary>
/// <remarks>Attributes and the values of constants are left out: a member may become obsolete, and a limit may change.</remarks>
internal static partial class ApiSurface
{
    private static readonly ApiGeneratorOptions Options = new() { IncludeAssemblyAttributes = false, TreatRecordsAsClasses = false };

    /// <summary>Lists the public types of an assembly with their members.</summary>
    public static IEnumerable<SurfaceItem> Of(Assembly assembly) =>
    [
        .. Parse(assembly.GeneratePublicApi(Options)),
        // The generator's text doesn't show which members of an interface have a default implementation.
        .. assembly.GetExportedTypes().Where(type => type.IsInterface).SelectMany(type => SurfaceItem.Of(
            $"interface {type.FullName}",
            type.GetMethods().Where(method => method.IsAbstract).Select(method => $"abstract {method.Name}"))),
    ];

    public static IEnumerable<SurfaceItem> Parse(string declarations) => WithoutAttributes(declarations)
        .DescendantNodes().OfType<MemberDeclarationSyntax>()
        .Where(type => type is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax)
        .SelectMany(type => SurfaceItem.Of($"type {FullName(type)}", Items(type).Select(Shorten)));

    private static IEnumerable<string> Items(MemberDeclarationSyntax declaration) => declaration switch
    {
        EnumDeclarationSyntax type => type.Members.Select(member => $"{member}").Prepend("is enum"),
        TypeDeclarationSyntax type =>
        [
            $"is {string.Join(' ', [.. type.Modifiers.Skip(1), type.Keyword])} {type.ConstraintClauses}",
            .. type.BaseList?.Types.Select(parent => $"is {parent}") ?? [],
            .. type.Members.Where(member => member is not (BaseTypeDeclarationSyntax or DelegateDeclarationSyntax)).SelectMany(Member),
        ],
        _ => [$"{declaration}"],
    };

    private static IEnumerable<string> Member(MemberDeclarationSyntax member) => member switch
    {
        // A property may get another accessor.
        BasePropertyDeclarationSyntax { AccessorList: { } list } property =>
            list.Accessors.Select(accessor => $"{property.WithAccessorList(null)} {accessor.Modifiers} {accessor.Keyword}"),
        FieldDeclarationSyntax field => [$"{field.Modifiers} {field.Declaration.Type} {field.Declaration.Variables[0].Identifier}"],
        _ => [$"{member}"],
    };

    private static SyntaxNode WithoutAttributes(string declarations)
    {
        var root = CSharpSyntaxTree.ParseText(declarations).GetRoot();
        return root.RemoveNodes(root.DescendantNodes().OfType<AttributeListSyntax>(), SyntaxRemoveOptions.KeepNoTrivia)!;
    }

    private static string FullName(SyntaxNode type) => string.Join('.', type.AncestorsAndSelf().Reverse().Select(node => node switch
    {
        BaseNamespaceDeclarationSyntax space => $"{space.Name}",
        TypeDeclarationSyntax named => $"{named.Identifier}{named.TypeParameterList}",
        EnumDeclarationSyntax named => $"{named.Identifier}",
        DelegateDeclarationSyntax named => $"{named.Identifier}{named.TypeParameterList}",
        _ => null,
    }).OfType<string>());

    private static string Shorten(string item) => Spaces().Replace(Noise().Replace(item, ""), " ").Trim();

    // Words that nearly all items have would only make the listing harder to read.
    [GeneratedRegex(
        @"^\s*public |\bSystem\.(Collections\.Generic\.|Threading\.Tasks\.)?|(\{\s*\}|;)\s*$", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex Noise();

    [GeneratedRegex(@"\s+", RegexOptions.None, 60_000)]
    private static partial Regex Spaces();
}
