using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>Many pieces of code in one assembly, each in a separate file and namespace, with the warnings of one analyzer.</summary>
internal sealed class Corpus
{
    private const string Usings = "using System.Collections; using System.Collections.Immutable; using System.Text.Json; "
        + "using System.Text.Json.Serialization; using Labs.Framework;";

    private readonly List<string> _pieces;
    private readonly CSharpCompilation _compilation;
    private readonly ILookup<string, Diagnostic> _found;
    private readonly Lazy<byte[]> _image;
    private readonly Lazy<Assembly> _assembly;

    public Corpus(
        DiagnosticAnalyzer analyzer, IEnumerable<string> pieces, Func<string, string> complete, params MetadataReference[] references)
    {
        _pieces = [.. pieces];
        _compilation = StudentCompiler.Library.WithAssemblyName($"Corpus{references.Length}").AddReferences(references).AddSyntaxTrees(
            _pieces.Select((piece, index) => StudentCompiler.Parse($"{Usings} namespace Piece{index}; {complete(piece)}", $"{index}")));
        _found = _compilation.WithAnalyzers([analyzer]).GetAnalyzerDiagnosticsAsync().GetAwaiter().GetResult()
            .ToLookup(found => found.Location.SourceTree?.FilePath ?? throw new InvalidOperationException($"The analyzer failed: {found}"));
        _image = new(Emit);
        _assembly = new(() => new AssemblyLoadContext(null).LoadFromStream(new MemoryStream(Image)));
    }

    /// <summary>The compiled assembly. Reading it fails the test if a piece doesn't compile.</summary>
    public byte[] Image => _image.Value;

    /// <summary>Returns the warnings of a piece in the order of their places, with lines that are counted from 1.</summary>
    public IReadOnlyList<(int Line, string Message)> Warnings(string piece) =>
    [
        .. _found[$"{_pieces.IndexOf(piece)}"].OrderBy(found => found.Location.SourceSpan.Start)
            .Select(found => (found.Location.GetLineSpan().StartLinePosition.Line + 1, found.GetMessage())),
    ];

    /// <summary>Loads a type that a piece declares.</summary>
    public Type TypeOf(string piece, string name) => _assembly.Value.GetType($"Piece{_pieces.IndexOf(piece)}.{name}", throwOnError: true)!;

    private byte[] Emit()
    {
        using var image = new MemoryStream();
        Assert.That(_compilation.Emit(image).Diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error), Is.Empty);
        return image.ToArray();
    }
}
