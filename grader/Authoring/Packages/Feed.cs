using System.Xml.Linq;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The NuGet feed from which a course's or a student's repository gets the packages of Labs.</summary>
/// <remarks>By default, the feed is a folder that is committed to the repository itself, so the instructor needs no package server. With
/// <c>--feed</c>, the instructor names an external folder or URL instead.</remarks>
/// <param name="Source">The feed's URL or folder, as it appears in <c>nuget.config</c>.</param>
/// <param name="Files">The files to add to the repository; empty for an external feed.</param>
internal sealed record Feed(string Source, string Version, IEnumerable<SourceFile> Files)
{
    private const string Name = "labs";

    // The package Labs.Tool (the grader) is large, so it is stored in pieces: GitHub has refused to copy a template repository that
    // contains a file of more than 10,000,000 bytes.
    private const int PieceBytesMax = 8_000_000;

    // The launcher scripts (course/lab and course/lab.cmd) join the pieces in a new folder, and install the tool from there with this NuGet
    // configuration. They rely on the file names in SplitIntoPieces, and can join at most nine pieces.
    private const string PiecesConfiguration = """
        <configuration>
          <packageSources>
            <add key="labs" value="." />
          </packageSources>
        </configuration>
        """;

    /// <summary>Creates a feed in a folder of the repository.</summary>
    /// <remarks>The file names contain "0" instead of the version, as in <c>Labs.Wire.0.nupkg</c>. A path that stays the same across
    /// versions lets Git send an update as a small delta. Git pairs files by the ends of their paths, so these must also differ between
    /// packages. NuGet needs some number in the name, but reads the real version from the package's content.</remarks>
    public static Feed InRepository(PackageSet packages)
    {
        var files = packages.Files.SelectMany(file => file.Path.StartsWith($"{PackageSet.ToolId}.", StringComparison.Ordinal)
            ? SplitIntoPieces(file)
            : [file with { Path = file.Path.Replace(packages.Version, "0", StringComparison.Ordinal) }]);
        return new Feed(CourseLayout.Packages, packages.Version, [.. files.Select(file => file.UnderFolder(CourseLayout.Packages))]);
    }

    /// <summary>Creates a reference to an external feed.</summary>
    /// <param name="source">The URL or folder after <c>--feed</c>. <c>Shown</c> is the text as typed; <c>Full</c> is absolute.</param>
    /// <param name="packages">The packages that the instructor will publish there; null if the feed should already contain the current
    /// release. In that case, a folder is checked for the packages, but a URL is not.</param>
    /// <exception cref="InputException">The URL is not HTTP or HTTPS, or contains credentials; or the folder lacks a package.</exception>
    public static Feed External(UserPath source, PackageSet? packages)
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

        // The source is a folder, written as a file: URL or as a path. An absolute path parses as a file URI too, so check the text.
        string folder = Path.GetFullPath(
            source.Shown.StartsWith("file:", StringComparison.Ordinal) && address is not null ? address.LocalPath : source.Full);
        if (packages is null && PackageSet.Ids.FirstOrDefault(id => !Contains(folder, $"{id}.{version}.nupkg")) is { } missing)
            throw new InputException($"the feed {source} lacks {missing} {version}, so the handout would not work; add --packages {source}, which writes the packages there");
        return new Feed(folder, version, []);
    }

    /// <summary>Creates the repository's <c>nuget.config</c>.</summary>
    /// <remarks>It maps all <c>Labs.*</c> packages to this feed alone, so that a stranger's package of the same name on nuget.org can't
    /// replace one of them (dependency confusion).</remarks>
    public SourceFile Configuration()
    {
        bool isPlainHttp = Source.StartsWith("http:", StringComparison.OrdinalIgnoreCase);
        var insecure = isPlainHttp ? new XAttribute("allowInsecureConnections", true) : null;
        var configuration = new XElement(
            "configuration",
            new XElement("packageSources", new XElement("add", new XAttribute("key", Name), new XAttribute("value", Source), insecure)),
            new XElement("packageSourceMapping", Mapping(Name, "Labs.*"), Mapping("nuget.org", "*")));
        return SourceFile.OfText("nuget.config", configuration.ToString());

        static XElement Mapping(string source, string pattern) =>
            new("packageSource", new XAttribute("key", source), new XElement("package", new XAttribute("pattern", pattern)));
    }

    private static IEnumerable<SourceFile> SplitIntoPieces(SourceFile tool) => tool.Content.Chunk(PieceBytesMax)
        .Select((piece, index) => new SourceFile($"{PackageSet.ToolId}.nupkg.{index + 1}", piece))
        .Append(SourceFile.OfText("pieces.config", PiecesConfiguration));

    // A folder feed is either flat, or laid out as ID/VERSION/FILE with lower-case names.
    private static bool Contains(string folder, string package) => Directory.Exists(folder) && Directory.EnumerateFiles(
        folder,
        package,
        new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2, MatchCasing = MatchCasing.CaseInsensitive }).Any();
}
