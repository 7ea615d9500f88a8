using System.Text.Json.Nodes;

namespace Labs.Grader.Authoring;

/// <summary>Reads the running grader's own binaries, so that they can be packed into NuGet packages.</summary>
/// <remarks>The files are chosen from <c>labs.deps.json</c>, the dependency manifest that the .NET build writes beside the program, so a
/// new library is picked up automatically. Any other file that the grader needs beside its assemblies must be added to
/// <see cref="DataFiles"/>.</remarks>
internal sealed class GraderBinaries
{
    private const string DependencyFile = "labs.deps.json";

    private static readonly string[] DataFiles =
        [DependencyFile, "labs.runtimeconfig.json", "AllowedTypes.txt", "BannedSymbols.txt", "BannedSymbols.Scenarios.txt"];

    // The analyzers that turn the use of an API in BannedSymbols.txt into a compile error.
    private static readonly string[] BanAnalyzers =
        ["Microsoft.CodeAnalysis.BannedApiAnalyzers.dll", "Microsoft.CodeAnalysis.CSharp.BannedApiAnalyzers.dll"];

    private readonly FileTree _folder = new(AppContext.BaseDirectory);

    // The manifest's entries, by "NAME/VERSION". An entry can have the sections "dependencies", "runtime" (portable assemblies) and
    // "runtimeTargets" (files for specific platforms). The last two are keyed by path.
    private readonly JsonObject _libraries;

    public GraderBinaries()
    {
        var dependencies = JsonNode.Parse(_folder.Read(DependencyFile).Content)!;
        _libraries = dependencies["targets"]![(string)dependencies["runtimeTarget"]!["name"]!]!.AsObject();
    }

    /// <summary>Reads all files that the grader needs to run, on any platform.</summary>
    /// <remarks>The build copies portable assemblies directly into the program's folder, so only their file names are used. Files for
    /// specific platforms keep their relative paths.</remarks>
    public IEnumerable<SourceFile> ReadAll() => _libraries
        .SelectMany(library => Keys(library.Value, "runtime").Select(path => Path.GetFileName(path))
            .Concat(Keys(library.Value, "runtimeTargets")))
        .SelectMany(path => path switch
        {
            "labs.dll" => [path, "labs.pdb"],
            _ when IsLabsLibrary(path) => WithSymbolsAndDocs(Path.GetFileNameWithoutExtension(path)),
            _ => [path],
        })
        .Concat(DataFiles)
        .Distinct()
        .Select(_folder.Read);

    /// <summary>Reads one of the framework's assemblies, with its symbols and documentation.</summary>
    public IEnumerable<SourceFile> ReadAssembly(string assembly) => WithSymbolsAndDocs(assembly).Select(_folder.Read);

    /// <summary>Reads the Roslyn analyzers that check the code of labs at compile time.</summary>
    public IEnumerable<SourceFile> Analyzers() => [.. ReadAssembly("Labs.Analyzers"), .. BanAnalyzers.Select(_folder.Read)];

    /// <summary>Lists the packages on which one of the framework's assemblies depends. The version is null for a package of Labs.</summary>
    public IEnumerable<(string Id, string? Version)> DependenciesOf(string assembly) =>
        from library in _libraries
        where library.Key.StartsWith(assembly + "/", StringComparison.Ordinal)
        from dependency in library.Value!["dependencies"]?.AsObject() ?? []
        select (dependency.Key, IsLabsLibrary(dependency.Key) ? null : (string?)dependency.Value);

    private static bool IsLabsLibrary(string name) => name.StartsWith("Labs.", StringComparison.Ordinal);

    private static string[] WithSymbolsAndDocs(string assembly) => [$"{assembly}.dll", $"{assembly}.pdb", $"{assembly}.xml"];

    private static IEnumerable<string> Keys(JsonNode? library, string section) =>
        library?[section]?.AsObject().Select(asset => asset.Key) ?? [];
}
