using System.Collections.Concurrent;
using System.Reflection;
using System.Text;
using Basic.Reference.Assemblies;
using Labs.Framework;
using Labs.Toy;
using Labs.Toy.Tests;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;
using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Compiles submissions in memory.</summary>
internal static class Submissions
{
    private static readonly MetadataReference[] References =
    [
        .. Net100.References.All,
        MetadataReference.CreateFromFile(typeof(INode).Assembly.Location),
        MetadataReference.CreateFromFile(typeof(IToy).Assembly.Location),
    ];

    /// <summary>The further assemblies that a suite references. The compiler reads each reference only once.</summary>
    private static readonly MetadataReference[] HostReferences = Array.ConvertAll(
        [typeof(Suite), typeof(Checking.Operation), typeof(Simulation.World), typeof(ToyCluster), typeof(TestAttribute)],
        MetadataReference (Type type) => MetadataReference.CreateFromFile(type.Assembly.Location));

    // Many tests compile the same sources. They share only the bytes, so each test still loads its own static fields.
    private static readonly ConcurrentDictionary<(string Name, OptimizationLevel Level, string Sources, bool IsSuite), SubmissionAssembly>
        Images = [];

    /// <summary>The repository's root.</summary>
    public static string Root { get; } = typeof(Submissions).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(metadata => metadata.Key == "RepositoryRoot").Value!;

    /// <summary>The folder with the toy lab and its faulty submissions.</summary>
    public static string BadSubjects { get; } = Path.Combine(Root, "framework", "tests", "Labs.BadSubjects");

    /// <summary>The source of the base class for most submissions of the toy lab.</summary>
    public static string ToyServer { get; } = File.ReadAllText(Path.Combine(BadSubjects, "toy", "src", "ToyServer.cs"));

    /// <summary>Compiles sources, of which the first gets the file name <c>Subject.cs</c>.</summary>
    public static SubmissionAssembly Compile(string source, params string[] others) =>
        Compile("Labs.Toy", OptimizationLevel.Debug, [source, .. others]);

    public static SubmissionAssembly Compile(string name, OptimizationLevel level, string[] sources) =>
        Images.GetOrAdd((name, level, string.Join('\0', sources), IsSuite: false), _ => Compile(name, level, sources, more: []));

    /// <summary>Compiles sources with more references, even if they have been compiled before.</summary>
    public static SubmissionAssembly Compile(string name, OptimizationLevel level, string[] sources, params MetadataReference[] more)
    {
        var trees = sources.Select((source, i) => CSharpSyntaxTree.ParseText(
            SourceText.From(source, Encoding.UTF8), path: i == 0 ? "Subject.cs" : $"Other{i}.cs"));
        var compilation = CSharpCompilation.Create(
            name,
            trees,
            [.. References, .. more],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: level, deterministic: true));
        using var assembly = new MemoryStream();
        using var symbols = new MemoryStream();
        var portable = new EmitOptions(debugInformationFormat: DebugInformationFormat.PortablePdb);
        var result = compilation.Emit(assembly, symbols, options: portable);
        if (!result.Success)
            throw new InvalidOperationException(string.Join('\n', result.Diagnostics.Where(d => d.Severity == DiagnosticSeverity.Error)));
        return new SubmissionAssembly(assembly.ToArray(), symbols.ToArray());
    }

    public static Subject Load(SubmissionAssembly image, bool weave = true) => Subject.Load([image], weave);

    /// <summary>Compiles a submission of the toy lab: the correct one, or a faulty one.</summary>
    public static SubmissionAssembly Toy(string? bad = null) =>
        Compile(File.ReadAllText(Path.Combine(BadSubjects, bad is null ? "toy/src/Toy.cs" : $"bad/{bad}.cs")), ToyServer);

    /// <summary>Compiles scenarios for the toy lab.</summary>
    public static SubmissionAssembly CompileSuite(string name, string source) => Images.GetOrAdd(
        (name, OptimizationLevel.Debug, source, IsSuite: true), _ => Compile(name, OptimizationLevel.Debug, [source], HostReferences));

    /// <summary>Compiles and loads a suite for the toy lab whose lab.json lists these scenarios.</summary>
    public static Suite LoadSuite(string source, string[] listed, string demands = "", string assembly = "Suite")
    {
        var image = CompileSuite(assembly, source);
        string path = Path.Combine(Directory.CreateTempSubdirectory("labs-").FullName, Lab.FileName);
        string scenarios = string.Join(',', listed.Select(name => $$"""{ "name": "{{name}}", "points": 1, "trials": 20 }"""));
        File.WriteAllText(path, $$"""
            {
              "name": "toy", "title": "A toy", "assembly": "Labs.Toy", "demands": [{{demands}}],
              "parts": [{ "name": "A", "title": "A" }], "scenarios": [{{scenarios}}]
            }
            """);
        try
        {
            return Suite.Load(Assembly.Load(image.Assembly, image.Symbols), path);
        }
        finally
        {
            Directory.Delete(Path.GetDirectoryName(path)!, recursive: true);
        }
    }
}
