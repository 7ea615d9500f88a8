using System.Text;
using Basic.Reference.Assemblies;
using Labs.Framework;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>Compiles C# sources in memory with Roslyn and fixed settings, in place of a normal build.</summary>
/// <remarks>
/// <para>A normal build can run arbitrary code, so a student's project files, targets, generators and analyzers are never used. The
/// settings here imitate the student's build. Changing them can change the compiled program, and so the grades of existing
/// submissions.</para>
/// <para>This class runs in the caller's process, and hostile sources can crash it. Use <see cref="CompilerClient"/> for untrusted
/// code.</para>
/// </remarks>
internal static class RoslynCompiler
{
    /// <summary>The made-up file path of the implicit usings, which are added to every compilation.</summary>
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

    // The language version and preprocessor symbols are those of 'dotnet test'. They are pinned, so that a newer compiler can't change a
    // grade.
    public static readonly CSharpParseOptions ParseOptions = new(
        LanguageVersion.CSharp14,
        DocumentationMode.None,
        preprocessorSymbols:
        [
            "TRACE", "DEBUG", "NET", "NET10_0", "NETCOREAPP",
            // .NET 5 to .NET 10.
            .. Enumerable.Range(5, 6).Select(version => $"NET{version}_0_OR_GREATER"),
            .. ((string[])["1_0", "1_1", "2_0", "2_1", "2_2", "3_0", "3_1"]).Select(version => $"NETCOREAPP{version}_OR_GREATER"),
        ]);

    /// <summary>Compiles one lab's files against the framework and the lab's interfaces.</summary>
    /// <param name="contracts">The paths of the assemblies with those interfaces.</param>
    /// <exception cref="InputException">The files don't compile.</exception>
    public static CompiledSubmission CompileLab(Lab lab, IReadOnlyList<SourceFile> files, IEnumerable<string> contracts) =>
        Compile(lab.Assembly, files, [typeof(INode).Assembly.Location, .. contracts]);

    /// <summary>Compiles the sources of one assembly.</summary>
    /// <param name="name">The assembly's name.</param>
    /// <param name="references">The paths of assemblies that the sources may use, in addition to .NET itself.</param>
    /// <param name="libraries">Further references, given as bytes because a sandboxed process may be unable to open their files.</param>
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

    /// <summary>Parses the sources of one assembly into a compilation, which can be inspected or changed before
    /// <see cref="TryEmit"/>.</summary>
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
                // The reference assemblies of .NET 10 ship with the grader, so they don't depend on the installed SDK.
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
        // A file that is not valid UTF-8 loses characters in decoding. The note names the files in which that may matter.
        string? encodingNote = SourceDecoder.AdviceOn(compilation, emitted.Diagnostics);
        errors = emitted.Success ? null : new CompileErrors(compilation, emitted.Diagnostics) { EncodingNote = encodingNote };
        if (errors is not null) return null;
        return new CompiledSubmission(compilation, assembly.ToArray(), symbols.ToArray())
        {
            Warnings = [.. emitted.Diagnostics.Where(IsWarning).Select(CompileErrors.ProblemOf)],
            EncodingNote = encodingNote,
        };
    }

    /// <summary>Decodes a file as the student's build does, and converts its line endings to LF.</summary>
    public static SourceText TextOf(SourceFile file) => SourceDecoder.TextOf(file);

    private static SyntaxTree Parse(string path, SourceText text) => CSharpSyntaxTree.ParseText(text, ParseOptions, path);

    private static bool IsWarning(Diagnostic found) =>
        found is { Severity: DiagnosticSeverity.Warning, IsSuppressed: false, Location.IsInSource: true };
}

/// <summary>A successfully compiled assembly in memory, with its Roslyn compilation for further checks.</summary>
/// <param name="Symbols">The bytes of its portable PDB.</param>
internal sealed record CompiledSubmission(CSharpCompilation Compilation, byte[] Assembly, byte[] Symbols)
{
    public IReadOnlyList<SourceProblem> Warnings { get; init; } = [];

    /// <summary>A note for the student if code has lost characters because a file is not valid UTF-8; otherwise null.</summary>
    public string? EncodingNote { get; init; }

    /// <summary>The assembly and its symbols, without the compilation.</summary>
    public SubmissionAssembly Image => new(Assembly, Symbols);
}
