using System.Xml.Linq;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The NuGet feed from which a repository gets the packages of Labs.</summary>
/// <param name="Source">Its address, or its folder.</param>
/// <param name="Files">The packages, if the feed is a folder of the repository.</param>
internal sealed record Feed(string Source, string Version, IEnumerable<SourceFile> Files)
{
    private const string Name = "labs";

    // GitHub has refused to copy a template with a file of more than 10,000,000 bytes.
    private const int PieceBytesMax = 8_000_000;

    // The launchers join up to nine pieces in a new folder, and install the tool from there with these settings.
    private const string PiecesConfiguration = """
        <configuration>
          <packageSources>
            <add key="labs" value="." />
          </packageSources>
        </configuration>
        """;

    /// <summary>Creates a folder feed inside the repository.</summary>
    /// <remarks>NuGet reads a package's version from its content, and needs only some number in the file's name. Git sends a changed file
    /// as a difference only if its path stays the same, and if no other path has a similar end.</remarks>
    public static Feed InRepository(PackageSet packages)
    {
        var files = packages.Files.SelectMany(file => file.Path.StartsWith($"{PackageSet.ToolId}.", StringComparison.Ordinal)
            ? InPieces(file)
            : [file with { Path = file.Path.Replace(packages.Version, "0", StringComparison.Ordinal) }]);
        return new Feed(CourseLayout.Packages, packages.Version, [.. files.Select(file => file.In(CourseLayout.Packages))]);
    }

    /// <summary>Refers to a feed that the instructor names.</summary>
    /// <param name="packages">The packages that the instructor will put there; null if the feed already has this release.</param>
    /// <exception cref="InputException">The address has a password, or the folder lacks a package.</exception>
    public static Feed Named(UserPath source, PackageSet? packages)
    {
        string version = packages?.Version ?? Release.Current;
        if (Uri.TryCreate(source.Shown, UriKind.Absolute, out var address) && !address.IsFile)
        {
            if (address.Scheme is not ("https" or "http"))
                throw new InputException($"--feed can't use {address.Scheme}: addresses; name a folder, or an address that begins with https://");
            return address.UserInfo.Length == 0
                ? new Feed(source.Shown, version, [])
                : throw new InputException("the address after --feed contains a user name or password, which all students would get; remove it");
        }

        string folder = Path.GetFullPath(
            source.Shown.StartsWith("file:", StringComparison.Ordinal) && address is not null ? address.LocalPath : source.Full);
        if (packages is null && PackageSet.Ids.FirstOrDefault(id => !Contains(folder, $"{id}.{version}.nupkg")) is { } missing)
            throw new InputException($"the feed {source} lacks {missing} {version}, so the handout would not work; add --packages {source}, which writes the packages there");
        return new Feed(folder, version, []);
    }

    /// <summary>Creates <c>nuget.config</c>.</summary>
    /// <remarks>No other feed is asked for a package of Labs, so no stranger's package can replace one.</remarks>
    public SourceFile Configuration()
    {
        bool isPlain = Source.StartsWith("http:", StringComparison.OrdinalIgnoreCase);
        var insecure = isPlain ? new XAttribute("allowInsecureConnections", true) : null;
        var configuration = new XElement(
            "configuration",
            new XElement("packageSources", new XElement("add", new XAttribute("key", Name), new XAttribute("value", Source), insecure)),
            new XElement("packageSourceMapping", Mapping(Name, "Labs.*"), Mapping("nuget.org", "*")));
        return SourceFile.OfText("nuget.config", configuration.ToString());

        static XElement Mapping(string source, string pattern) =>
            new("packageSource", new XAttribute("key", source), new XElement("package", new XAttribute("pattern", pattern)));
    }

    private static IEnumerable<SourceFile> InPieces(SourceFile tool) => tool.Content.Chunk(PieceBytesMax)
        .Select((piece, index) => new SourceFile($"{PackageSet.ToolId}.nupkg.{index + 1}", piece))
        .Append(SourceFile.OfText("pieces.config", PiecesConfiguration));

    // A folder feed has its packages at the top, or in a folder for each name and version.
    private static bool Contains(string folder, string package) => Directory.Exists(folder) && Directory.EnumerateFiles(
        folder,
        package,
        new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2, MatchCasing = MatchCasing.CaseInsensitive }).Any();
}
