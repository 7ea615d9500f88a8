using System.Reflection;
using System.Runtime.Loader;
using System.Text.RegularExpressions;
using Labs.Grader.Commands;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Works out what today's build would promise to programs if it were released.</summary>
/// <remarks>
/// <para>A search of the manual alone would miss many names. For example, a page names <c>FaultInjector</c>, and its reader then needs the
/// class that the constructor takes. So this class starts from the types that users see, and from those that the built suites refer to,
/// which include the ones that only the compiler uses. It then adds each type in their signatures.</para>
/// <para>A type is promised with all its members, because the manual sends its readers to the documentation comments. The exception is a
/// type that editors hide, and that is only reached through a signature. Only its name is promised.</para>
/// </remarks>
internal sealed partial class PromisedSurface
{
    private static readonly string[] OtherFolders = ["bin", "obj", "tests"];

    private readonly BuiltSuite[] _suites;
    private readonly Assembly[] _contracts;
    private readonly Assembly[] _libraries;

    // The items of all public types, by the type's full name without type parameters.
    private readonly ILookup<string, SurfaceItem> _types;

    public PromisedSurface()
    {
        var catalog = new LabCatalog(Releases.Root);
        _suites = [.. catalog.Labs().Select(catalog.LoadSuite)];
        var contracts = _suites.SelectMany(suite => suite.Files.Contracts).DistinctBy(Path.GetFileName);
        _contracts = [.. contracts.Select(AssemblyLoadContext.Default.LoadFromAssemblyPath)];
        var projects = Directory.EnumerateDirectories(At("framework"), "Labs*");
        _libraries = [.. projects.Select(folder => Assembly.Load(Path.GetFileName(folder)))];
        _types = _libraries.Concat(_contracts).SelectMany(ApiSurface.Of).ToLookup(item => PlainName(item.Group.Split(' ', 2)[1]));
    }

    /// <summary>All that programs can use today, whether promised or not.</summary>
    public IEnumerable<SurfaceItem> Offered => [.. _types.SelectMany(type => type), .. TextSurface.OfVariables(Releases.Root), .. Others];

    /// <summary>The names of the scenarios, by lab.</summary>
    public IEnumerable<SurfaceItem> Scenarios => _suites.Select(built => built.Suite)
        .SelectMany(suite => SurfaceItem.Of($"lab {suite.Lab.Name}", suite.Scenarios.SelectMany(scenario => scenario.Names)));

    // All of these are promised.
    private IEnumerable<SurfaceItem> Others =>
    [
        .. Scenarios,
        .. TextSurface.OfCommands(Audience.CommandsOf(Audience.All(CommandHost.Silent()))),
        .. TextSurface.OfAllowedTypes(Releases.Root),
        .. PackageSurface.Of(Releases.Root),
    ];

    /// <summary>Lists the part of <see cref="Offered"/> that a release of today's build would promise.</summary>
    public IEnumerable<SurfaceItem> Promised()
    {
        var shown = ShownWords();
        var variables = TextSurface.OfVariables(Releases.Root).Where(item => item.Name.Length == 0 || shown.Contains(item.Name));
        return [.. PromisedTypes(shown), .. variables, .. Others];
    }

    private List<SurfaceItem> PromisedTypes(HashSet<string> shownWords)
    {
        var publicTypes = _libraries.SelectMany(library => library.GetExportedTypes()).ToList();
        var hidden = publicTypes.Where(VisibleTypeTests.IsHidden).Select(NameOf).ToHashSet();
        HashSet<string> used =
        [
            .. _contracts.Append(typeof(Framework.INode).Assembly).SelectMany(api => api.GetExportedTypes()).Select(NameOf),
            .. _suites.SelectMany(suite => SuiteCompatibility.SymbolsUsedBy(suite.Files)).Select(name => PlainName(name.Type)),
            .. publicTypes.Select(NameOf).Except(hidden).Where(IsShown),
            // The build adds labs/DebugEntry.cs to a suite, except for grading.
            NameOf(typeof(Testing.DebugEntryAttribute)),
        ];

        List<SurfaceItem> promised = [];
        HashSet<string> reached = [.. used];
        for (Queue<string> open = new(used); open.TryDequeue(out string? type);)
        {
            var items = _types[type].Where(item => used.Contains(type) || !hidden.Contains(type) || item.IsOfWholeType).ToList();
            promised.AddRange(items);
            var inSignatures = items.SelectMany(item => TypeName().Matches(item.Name)).Select(match => match.Value);
            foreach (string next in inSignatures.Where(reached.Add)) open.Enqueue(next);
        }

        return promised;

        bool IsShown(string type) => shownWords.Contains(type.Split('.')[^1].Replace("Attribute", ""));
    }

    // Returns the words of all code that users read: in the manual, in the starter code, and in the templates of 'labs new'.
    private static HashSet<string> ShownWords()
    {
        string[] files = [.. FilesIn(At("labs")), .. FilesIn(At("grader"))];
        string[] pages =
        [
            At("README.md"), At("framework/Labs.Checking/HISTORIES.md"), .. Directory.GetFiles(At("framework"), "LAB-*.md"),
            .. files.Where(file => Path.GetExtension(file) == ".md" && Path.GetFileName(file) != "older-releases.md"),
        ];
        var starterCode = FilesIn(At("labs")).Where(file => Path.GetExtension(file) == ".cs");
        var templates = Directory.GetFiles(At("grader/Authoring/Scaffolding/Template"), "*", SearchOption.AllDirectories);
        var code = pages.SelectMany(page => CodeInPage().Matches(File.ReadAllText(page))).Select(match => match.Value)
            .Concat(starterCode.Concat(templates).Select(File.ReadAllText));
        return [.. code.SelectMany(text => Word().Matches(text)).Select(match => match.Value)];
    }

    private static IEnumerable<string> FilesIn(string folder) => Directory.EnumerateFiles(folder)
        .Concat(Directory.EnumerateDirectories(folder).Where(child => !OtherFolders.Contains(Path.GetFileName(child))).SelectMany(FilesIn));

    private static string At(string path) => Path.Combine(Releases.Root, path);

    private static string NameOf(Type type) => PlainName(type.FullName!);

    private static string PlainName(string type) => TypeParameters().Replace(type, "").Replace('+', '.');

    [GeneratedRegex(@"<[^>]*>|`\d+", RegexOptions.None, 60_000)]
    private static partial Regex TypeParameters();

    [GeneratedRegex(@"\bLabs(\.\w+)+", RegexOptions.ExplicitCapture, 60_000)]
    private static partial Regex TypeName();

    // A fenced block, a span, or an indented line.
    [GeneratedRegex(@"```[\s\S]*?```|`[^`]+`|^    .*", RegexOptions.Multiline, 60_000)]
    private static partial Regex CodeInPage();

    [GeneratedRegex(@"\w+", RegexOptions.None, 60_000)]
    private static partial Regex Word();
}
