using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Analyzers;

/// <summary>The files of <c>my-tests</c>: those that the compiler was given, and those that it must get as copies.</summary>
internal sealed class MyTestsFiles
{
    // The identifiers of the algorithms in #pragma checksum.
    private const string Sha1 = "ff1816ec-aa5e-4d10-87f7-6f4963833460";
    private const string Sha256 = "8829d00f-11b8-4213-878b-770e8597ac16";

    private readonly List<SyntaxTree> _originals;
    private readonly CancellationToken _cancel;

    public MyTestsFiles(Compilation given, IEnumerable<AdditionalText> sources, ParseOptions options, CancellationToken cancel)
    {
        var givenPaths = new HashSet<string>(given.SyntaxTrees.Select(tree => tree.FilePath), StringComparer.Ordinal);
        _originals = [.. sources.Where(source => !givenPaths.Contains(source.Path)).Select(source => Parse(source, options, cancel))];
        _cancel = cancel;
        Given = given;
        Whole = given.AddSyntaxTrees(_originals);
    }

    /// <summary>The compilation with only the files that are compiled as they are.</summary>
    public Compilation Given { get; }

    /// <summary>The compilation with all files.</summary>
    public Compilation Whole { get; }

    /// <summary>Copies each file that <see cref="Given"/> lacks. Errors, stack traces and breakpoints refer to the original.</summary>
    /// <param name="textOf">Returns the text for a file of <see cref="Whole"/>. It must move no code to another line.</param>
    public List<SourceText> Copies(Func<SyntaxTree, SourceText> textOf) =>
        [.. _originals.Select(file => SourceText.From(HeadOf(file) + textOf(file), Encoding.UTF8))];

    private static SyntaxTree Parse(AdditionalText file, ParseOptions options, CancellationToken cancel)
    {
        var text = file.GetText(cancel) ?? throw new InvalidOperationException($"{file.Path} can't be read.");
        return CSharpSyntaxTree.ParseText(text, (CSharpParseOptions)options, file.Path, cancel);
    }

    // Returns the directives that make a copy stand for its original. A debugger compares the checksum with that of the file in the editor.
    private string HeadOf(SyntaxTree file)
    {
        var text = file.GetText(_cancel);
        string algorithm = text.ChecksumAlgorithm == SourceHashAlgorithm.Sha1 ? Sha1 : Sha256;
        string checksum = BitConverter.ToString([.. text.GetChecksum()]).Replace("-", "");
        return $"#pragma checksum \"{file.FilePath}\" \"{{{algorithm}}}\" \"{checksum}\"\n#nullable enable\n#line 1 \"{file.FilePath}\"\n";
    }
}
