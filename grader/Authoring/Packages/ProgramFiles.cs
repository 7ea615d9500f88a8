using System.Text.Json.Nodes;

namespace Labs.Grader.Authoring;

/// <summary>The files of the running grader, as its <c>labs.deps.json</c> lists them.</summary>
internal sealed class ProgramFiles
{
    private const string DependencyFile = "labs.deps.json";

    private static readonly string[] Settings =
        [DependencyFile, "labs.runtimeconfig.json", "AllowedTypes.txt", "BannedSymbols.txt", "BannedSymbols.Scenarios.txt"];

    private static readonly string[] BanAnalyzers =
        ["Microsoft.CodeAnalysis.BannedApiAnalyzers.dll", "Microsoft.CodeAnalysis.CSharp.BannedApiAnalyzers.dll"];

    private readonly FileTree _folder = new(AppContext.BaseDirectory);
    private readonly JsonObject _libraries;

    public ProgramFiles()
    {
        var dependencies = JsonNode.Parse(_folder.Read(DependencyFile).Content)!;
        _libraries = dependencies["targets"]![(string)dependencies["runtimeTarget"]!["name"]!]!.AsObject();
    }

    /// <summary>Reads all files that the grader needs to run, on any system.</summary>
    public IEnumerable<SourceFile> All() => _libraries
        .SelectMany(library => Keys(library.Value, "runtime").Select(path => Path.GetFileName(path))
            .Concat(Keys(library.Value, "runtimeTargets")))
        .SelectMany(path => path switch
        {
            "labs.dll" => [path, "labs.pdb"],
            _ when IsOwn(path) => PathsOf(Path.GetFileNameWithoutExtension(path)),
            _ => [path],
        })
        .Concat(Settings)
        .Distinct()
        .Select(_folder.Read);

    /// <summary>Reads one of the framework's assemblies, with its symbols and documentation.</summary>
    public IEnumerable<SourceFile> Of(string assembly) => PathsOf(assembly).Select(_folder.Read);

    public IEnumerable<SourceFile> Analyzers() => [.. Of("Labs.Analyzers"), .. BanAnalyzers.Select(_folder.Read)];

    /// <summary>Lists the packages that one of the framework's assemblies needs. The framework's own ones have no version.</summary>
    public IEnumerable<(string Id, string? Version)> DependenciesOf(string assembly) =>
        from library in _libraries
        where library.Key.StartsWith(assembly + "/", StringComparison.Ordinal)
        from needed in library.Value!["dependencies"]?.AsObject() ?? []
        select (needed.Key, IsOwn(needed.Key) ? null : (string?)needed.Value);

    private static bool IsOwn(string name) => name.StartsWith("Labs.", StringComparison.Ordinal);

    private static string[] PathsOf(string assembly) => [$"{assembly}.dll", $"{assembly}.pdb", $"{assembly}.xml"];

    private static IEnumerable<string> Keys(JsonNode? library, string name) => library?[name]?.AsObject().Select(asset => asset.Key) ?? [];
}
