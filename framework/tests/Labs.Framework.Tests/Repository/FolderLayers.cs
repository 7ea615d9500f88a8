using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Repository.Tests;

/// <summary>Checks that the subfolders of one namespace use each other in one direction.</summary>
/// <remarks>They need no <c>using</c> for each other, so the compiler has to say what a name means.</remarks>
internal static class FolderLayers
{
    /// <summary>Finds code that uses a type or an extension method of a later folder.</summary>
    /// <param name="files">The code of the repository.</param>
    /// <param name="parent">The folder that contains the layers.</param>
    /// <param name="order">The subfolders with spaces between them, the lowest first; <c>.</c> stands for the files in the parent.</param>
    public static IEnumerable<string> Violations(IEnumerable<RepositoryFile> files, string parent, string order)
    {
        string[] layers = order.Split(' ');
        SyntaxTree[] trees = [.. files.Where(file => file.IsIn(parent)).Select(file => file.Syntax.SyntaxTree)];
        var compilation = CSharpCompilation.Create("layers", trees);
        var declared = trees.SelectMany(NamesIn, (tree, name) => (Name: name, Layer: LayerOf(tree)))
            .ToLookup(one => one.Name, one => one.Layer);
        var unlisted = trees.Select(FolderOf).Except(layers).Select(folder => $"{parent}/{folder} is not in the order '{order}'; add it.");
        var upward =
            from tree in trees
            where LayerOf(tree) >= 0
            let model = compilation.GetSemanticModel(tree)
            from name in tree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
            where declared[name.Identifier.Text].Any(layer => layer > LayerOf(tree))
            let used = Meaning(model.GetSymbolInfo(name))?.Locations.Select(place => place.SourceTree).OfType<SyntaxTree>().MinBy(LayerOf)
            where used is not null && LayerOf(used) > LayerOf(tree)
            select $"{tree.FilePath} may not use {name.Identifier.Text}, because {FolderOf(used)} comes after {FolderOf(tree)}.";
        return unlisted.Concat(upward).Distinct();

        string FolderOf(SyntaxTree tree) => tree.FilePath[(parent.Length + 1)..].Split('/') is [var folder, _, ..] ? folder : ".";

        int LayerOf(SyntaxTree tree) => Array.IndexOf(layers, FolderOf(tree));
    }

    // The compilation has no references, so many calls have only candidates.
    private static ISymbol? Meaning(SymbolInfo found) => found.Symbol ?? found.CandidateSymbols.FirstOrDefault();

    private static IEnumerable<string> NamesIn(SyntaxTree tree) => tree.GetRoot().DescendantNodes().Select(node => node switch
    {
        BaseTypeDeclarationSyntax type => type.Identifier.Text,
        MethodDeclarationSyntax { ParameterList.Parameters: [var first, ..] } method when first.Modifiers.Any(SyntaxKind.ThisKeyword) =>
            method.Identifier.Text,
        _ => null,
    }).OfType<string>();
}
