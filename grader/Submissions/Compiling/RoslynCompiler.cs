using System.Text;
using Basic.Reference.Assemblies;
using Labs.Framework;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>Compiles a submission from its sources only, in the process that calls it.</summary>
/// <remarks>A student's project files, targets, generators and analyzers are never run.</remarks>
internal static class RoslynCompiler
{
    /// <summary>The path of the source that is added to the submitted files.</summary>
    public const string UsingsPath = "implicit usings";

    // The SDK adds these to a project with implicit usings.
    private const string ImplicitUsings = """
        global using global::System;
        global using global::System.Collections.Generic;
        global using global::System.IO;
        global using global::System.Linq;
        global using global::System.Net.Http;
        global using global::System.Threading;
        global using global::System.Threading.Tasks;
        """;

    // Fixed to the language version and symbols of 'dotnet test', because a newer compiler must not change a grade.
    private static readonly CSharpParseOptions ParseOptions = new(
        LanguageVersion.CSharp14,
        DocumentationMode.None,
        preprocessorSymbols:
        [
            "TRACE", "DEBUG", "NET", "NET10_0", "NETCOREAPP",
            .. Enumerable.Range(5, 6).Select(version => $"NET{version}_0_OR_GREATER"),
            .. ((string[])["1_0", "1_1", "2_0", "2_1", "2_2", "3_0", "3_1"]).Select(version => $"NETCOREAPP{version}_OR_GREATER"),
        ]);

    /// <summary>Compiles one lab's files against the framework and the suite's contracts.</summary>
    /// <param name="contracts">The paths of the contracts' assemblies.</param>
    /// <exception cref="InputException">The files don't compile.</exception>
    public static CompiledSubmission CompileLab(Lab lab, IReadOnlyList<SourceFile> files, IEnumerable<string> contracts) =>
        Compile(lab.Assembly, files, [typeof(INode).Assembly.Location, .. contracts]);

    /// <summary>Compiles the sources of one assembly.</summary>
    /// <param name="name">The assembly's name.</param>
    /// <param name="references">The paths of assemblies that the sources may use.</param>
    /// <param name="libraries">The bytes of more such assemblies.</param>
    /// <exception cref="InputException">The sources don't compile; the message contains the compiler's errors.</exception>
    public static CompiledSubmission Compile(
        string name,
        IReadOnlyList<SourceFile> files,
        IEnumerable<string> references,
        IEnumerable<byte[]>? libraries = null) =>
        TryCompile(name, files, references, libraries, out var errors) ?? throw new InputException(errors!.Describe("the submission"));

    /// <summary>Compiles the sources of one assembly; returns null and their errors if they don't compile.</summary>
    public static CompiledSubmission? TryCompile(
        string name,
        IReadOnlyList<SourceFile> files,
        IEnumerable<string> references,
        IEnumerable<byte[]>? libraries,
        out CompileErrors? errors) =>
        TryEmit(Parse(name, files, references, libraries), out errors);

    /// <summary>Parses the sources of one assembly.</summary>
    public static CSharpCompilation Parse(
        string name,
        IReadOnlyList<SourceFile> files,
        IEnumerable<string> references,
        IEnumerable<byte[]>? libraries)
    {
        var options = new CSharpCompilationOptions(
            OutputKind.DynamicallyLinkedLibrary,
            optimizationLevel: OptimizationLevel.Release,
            allowUnsafe: false,
            deterministic: true,
            nullableContextOptions: NullableContextOptions.Enable,
            metadataImportOptions: MetadataImportOptions.Public);
        return CSharpCompilation.Create(
            name,
            [
                Parse(UsingsPath, SourceText.From(ImplicitUsings, Encoding.UTF8)),
                .. files.Select(file => Parse(file.Path, TextOf(file))),
            ],
            [
                .. Net100.References.All,
                .. references.Select(path => MetadataReference.CreateFromFile(path)),
                .. (libraries ?? []).Select(bytes => MetadataReference.CreateFromImage(bytes)),
            ],
            options);
    }

    /// <summary>Compiles parsed sources; returns null and their errors if they don't compile.</summary>
    public static CompiledSubmission? TryEmit(CSharpCompilation compilation, out CompileErrors? errors)
    {
        using var assembly = new MemoryStream();
        using var symbols = new MemoryStream();
        var portable = new EmitOptions(debugInformationFormat: DebugInformationFormat.PortablePdb);
        var emitted = compilation.Emit(assembly, symbols, options: portable);
        string? advice = SourceDecoder.AdviceOn(compilation, emitted.Diagnostics);
        errors = emitted.Success ? null : new CompileErrors(compilation, emitted.Diagnostics) { EncodingNote = advice };
        if (errors is not null) return null;
        return new CompiledSubmission(compilation, assembly.ToArray(), symbols.ToArray())
        {
            Warnings = [.. emitted.Diagnostics.Where(IsWarning).Select(CompileErrors.ProblemOf)],
            EncodingNote = advice,
        };
    }

    public static SourceText TextOf(SourceFile file) => SourceDecoder.TextOf(file);

    private static SyntaxTree Parse(string path, SourceText text) => CSharpSyntaxTree.ParseText(text, ParseOptions, path);

    private static bool IsWarning(Diagnostic found) =>
        found is { Severity: DiagnosticSeverity.Warning, IsSuppressed: false, Location.IsInSource: true };
}

/// <summary>A compiled submission in memory.</summary>
/// <param name="Symbols">The bytes of its portable debug symbols.</param>
internal sealed record CompiledSubmission(CSharpCompilation Compilation, byte[] Assembly, byte[] Symbols)
{
    public IReadOnlyList<SourceProblem> Warnings { get; init; } = [];

    /// <summary>The advice for files whose strings have lost characters, because they are not UTF-8; null if there are none.</summary>
    public string? EncodingNote { get; init; }

    /// <summary>The assembly and its symbols, without the compilation.</summary>
    public SubmissionAssembly Image => new(Assembly, Symbols);
}
