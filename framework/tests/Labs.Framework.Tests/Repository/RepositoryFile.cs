using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Repository.Tests;

/// <summary>A file of the repository.</summary>
/// <param name="Path">The file's path, relative to the root, with forward slashes.</param>
/// <param name="Text">The file's content.</param>
internal sealed record RepositoryFile(string Path, string Text)
{
    /// <summary>The file's code, parsed once for all rules.</summary>
    public SyntaxNode Syntax =>
        field ??= CSharpSyntaxTree.ParseText(Text, CSharpParseOptions.Default.WithLanguageVersion(LanguageVersion.Preview), Path).GetRoot();

    public bool IsCode => Path.EndsWith(".cs", StringComparison.Ordinal);

    public bool IsProject => Path.EndsWith(".csproj", StringComparison.Ordinal);

    public bool IsIn(string folder) => Path.StartsWith(folder + "/", StringComparison.Ordinal);

    /// <summary>Whether the file is a test, or material for one.</summary>
    public bool IsOfTests => Path.Split('/').Contains("tests");
}
