using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Analyzers;

/// <summary>Holds the source files of a student's test project, <c>my-tests</c>, and makes the copies that the compiler gets in their
/// place.</summary>
/// <remarks>
/// <para><see cref="MyTestsGenerator"/> must rewrite some names in these files, but a source generator can only add files. So the build
/// withholds most files from the compiler, and the generator adds edited copies of them.</para>
/// <para>A file that another source generator must see is <i>given</i> to the compiler as it is, and must not be copied. The build passes
/// both sorts of file to the generator as additional files, so only their paths tell which ones the compiler already has.</para>
/// </remarks>
internal sealed class MyTestsFiles
{
    // The GUIDs by which #pragma checksum identifies the hash algorithms.
    private const string Sha1 = "ff1816ec-aa5e-4d10-87f7-6f4963833460";
    private const string Sha256 = "8829d00f-11b8-4213-878b-770e8597ac16";

    private readonly List<SyntaxTree> _withheld;
    private readonly CancellationToken _cancel;

    public MyTestsFiles(Compilation given, IEnumerable<AdditionalText> sources, ParseOptions options, CancellationToken cancel)
    {
        var givenPaths = new HashSet<string>(given.SyntaxTrees.Select(tree => tree.FilePath), StringComparer.Ordinal);
        _withheld = [.. sources.Where(source => !givenPaths.Contains(source.Path)).Select(source => Parse(source, options, cancel))];
        _cancel = cancel;
        Given = given;
        Whole = given.AddSyntaxTrees(_withheld);
    }

    /// <summary>The compilation with only the files that are compiled as they are.</summary>
    public Compilation Given { get; }

    /// <summary>The compilation with all files, as the student wrote them.</summary>
    public Compilation Whole { get; }

    /// <summary>Copies each file that <see cref="Given"/> lacks. Errors, stack traces and breakpoints still refer to the
    /// original.</summary>
    /// <param name="textOf">Returns the edited text for a file of <see cref="Whole"/>. It must not move any code to another line.</param>
    public List<SourceText> Copies(Func<SyntaxTree, SourceText> textOf) =>
        [.. _withheld.Select(file => SourceText.From(HeaderOf(file) + textOf(file), Encoding.UTF8))];

    private static SyntaxTree Parse(AdditionalText file, ParseOptions options, CancellationToken cancel)
    {
        var text = file.GetText(cancel) ?? throw new InvalidOperationException($"{file.Path} can't be read.");
        return CSharpSyntaxTree.ParseText(text, (CSharpParseOptions)options, file.Path, cancel);
    }

    // Returns the directives that make a copy stand in for its original. #line maps positions back to the original, and a debugger compares
    // the checksum with that of the file in the editor. #nullable is needed because generated code ignores the project's setting.
    private string HeaderOf(SyntaxTree file)
    {
        var text = file.GetText(_cancel);
        string algorithm = text.ChecksumAlgorithm == SourceHashAlgorithm.Sha1 ? Sha1 : Sha256;
        string checksum = BitConverter.ToString([.. text.GetChecksum()]).Replace("-", "");
        return $"#pragma checksum \"{file.FilePath}\" \"{{{algorithm}}}\" \"{checksum}\"\n#nullable enable\n#line 1 \"{file.FilePath}\"\n";
    }
}
