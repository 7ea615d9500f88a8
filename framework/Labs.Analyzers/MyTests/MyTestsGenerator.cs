using System.Collections.Immutable;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Analyzers;

/// <summary>Gives the compiler the files of <c>my-tests</c>, with the meanings that <see cref="MyTestsNames"/> has chosen.</summary>
/// <remarks>
/// <para>For example, a student has a class <c>Cluster</c>, as <c>Labs.Testing</c> does. Plain tests need the student's classes, whose
/// namespace encloses that of the tests. So the student's class would hide the other one from a scenario, and C# has no references for
/// single files. This generator therefore writes <c>Labs.Testing.Cluster</c> there.</para>
/// <para>A generator can't change a source, so <c>Suites.targets</c> passes the sources as additional files, and this one adds changed
/// copies. Errors, stack traces and breakpoints still refer to the student's own files. A file that another generator must see is also
/// compiled as it is, so this one only checks it.</para>
/// </remarks>
[Generator(LanguageNames.CSharp)]
internal sealed class MyTestsGenerator : IIncrementalGenerator
{
    // The identifiers of the algorithms in #pragma checksum.
    private const string Sha1 = "ff1816ec-aa5e-4d10-87f7-6f4963833460";
    private const string Sha256 = "8829d00f-11b8-4213-878b-770e8597ac16";

    /// <inheritdoc/>
    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        var files = context.AdditionalTextsProvider.Where(file => file.Path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase)).Collect();
        var inputs = files.Combine(context.CompilationProvider).Combine(context.ParseOptionsProvider);
        context.RegisterSourceOutput(inputs, (output, input) => Write(output, input.Left.Left, input.Left.Right, input.Right));
    }

    // The given compilation has the files that are compiled as they are, and lacks those that this generator copies.
    private static void Write(SourceProductionContext output, ImmutableArray<AdditionalText> files, Compilation given, ParseOptions options)
    {
        if (files.IsEmpty || !MyTestsCode.IsIn(given))
            return;
        var cancel = output.CancellationToken;
        var givenPaths = given.SyntaxTrees.Select(tree => tree.FilePath).ToImmutableHashSet(StringComparer.Ordinal);
        var originals = files.Where(file => !givenPaths.Contains(file.Path)).Select(file => Parse(file, options, cancel)).ToList();
        var code = new MyTestsCode(OwnCodec.Qualify(given.AddSyntaxTrees(originals), originals, cancel), cancel);
        var names = new MyTestsNames(code, cancel);

        // OwnCodec may have replaced some of the added trees, but they keep their places after the given ones.
        var added = code.Compilation.SyntaxTrees.Skip(given.SyntaxTrees.Count()).ToList();
        for (int i = 0; i < originals.Count; i++)
            output.AddSource($"File{i}.cs", SourceText.From(HeadOf(originals[i], cancel) + names.TextOf(added[i]), Encoding.UTF8));

        var errors = names.Conflicts()
            .Concat(ErrorsInUnchangeableFiles(given, code, names))
            .Concat(new UnseenNames(given, code.Compilation, cancel).Errors());
        foreach (var error in errors)
            output.ReportDiagnostic(error);
    }

    // In a file that is compiled as it is, only the student can write a name in full.
    private static IEnumerable<Diagnostic> ErrorsInUnchangeableFiles(Compilation given, MyTestsCode code, MyTestsNames names) =>
        given.SyntaxTrees.SelectMany(names.QualifiedIn)
            .Where(name => code.IsSimulated(name.Syntax))
            .Select(name => name.Report(Rules.HiddenBesideGenerator, name.Syntax.GetLocation()));

    private static SyntaxTree Parse(AdditionalText file, ParseOptions options, CancellationToken cancel)
    {
        var text = file.GetText(cancel) ?? throw new InvalidOperationException($"{file.Path} can't be read.");
        return CSharpSyntaxTree.ParseText(text, (CSharpParseOptions)options, file.Path, cancel);
    }

    // Returns the directives that make a copy stand for its original. A debugger compares the checksum with that of the file in the editor.
    private static string HeadOf(SyntaxTree file, CancellationToken cancel)
    {
        var text = file.GetText(cancel);
        string algorithm = text.ChecksumAlgorithm == SourceHashAlgorithm.Sha1 ? Sha1 : Sha256;
        string checksum = BitConverter.ToString([.. text.GetChecksum()]).Replace("-", "");
        return $"#pragma checksum \"{file.FilePath}\" \"{{{algorithm}}}\" \"{checksum}\"\n#nullable enable\n#line 1 \"{file.FilePath}\"\n";
    }
}
