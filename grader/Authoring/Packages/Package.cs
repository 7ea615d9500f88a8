using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;

namespace Labs.Grader.Authoring;

/// <summary>A NuGet package, without its version.</summary>
internal sealed record Package(string Id, string Description, IReadOnlyList<SourceFile> Files)
{
    public const string Framework = "net10.0";

    private const string Readme = "README.md";
    private const string License = "LICENSE.txt";

    private static readonly XNamespace Nuspec = "http://schemas.microsoft.com/packaging/2013/05/nuspec.xsd";
    private static readonly XNamespace ContentTypes = "http://schemas.openxmlformats.org/package/2006/content-types";

    /// <summary>The type of the package; null for a library.</summary>
    public string? Type { get; init; }

    /// <summary>The packages that it needs. One without a version is a package of Labs, and has the same version as this one.</summary>
    public IReadOnlyList<(string Id, string? Version)> Dependencies { get; init; } = [];

    /// <summary>Lists all files of the archive, sorted by path.</summary>
    public IReadOnlyList<SourceFile> Entries(string version)
    {
        List<SourceFile> files =
        [
            .. Files,
            Kit.Files.Read(Kit.Readme) with { Path = Readme },
            Kit.Files.Read(Kit.License) with { Path = License },
            SourceFile.OfText($"{Id}.nuspec", Manifest(version).ToString()),
        ];
        files.Sort((one, other) => string.CompareOrdinal(one.Path, other.Path));
        return [.. files, SourceFile.OfText("[Content_Types].xml", TypesOf(files).ToString())];
    }

    /// <summary>Creates the package's file. The same content always gives the same bytes.</summary>
    public SourceFile Write(string version)
    {
        using var archive = new MemoryStream();
        HandoutFolder.WriteArchive(archive, Entries(version), DateOf(version));
        return new SourceFile($"{Id}.{version}.nupkg", archive.ToArray());
    }

    // NuGet gives an unpacked file its date in the package, and MSBuild doesn't copy a file whose size and date are unchanged. So each
    // version gets another date, within about 17 years. A zip archive stores only even seconds.
    private static DateTimeOffset DateOf(string version) =>
        HandoutFolder.Date.AddSeconds(2 * (BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(version))) >> 4));

    private XElement Manifest(string version) => Element("package", Element(
        "metadata",
        Element("id", Id),
        Element("version", version),
        Element("authors", "Labs"),
        Element("description", Description),
        Element("license", new XAttribute("type", "file"), License),
        // nuget.org demands this address beside a license file.
        Element("licenseUrl", "https://aka.ms/deprecateLicenseUrl"),
        Element("readme", Readme),
        Element("tags", "distributed-systems education simulation"),
        Type is null
            ? Element("dependencies", Element("group", new XAttribute("targetFramework", Framework), Needs(version)))
            : Element("packageTypes", Element("packageType", new XAttribute("name", Type)))));

    private IEnumerable<XElement> Needs(string version) => Dependencies.Select(needed => Element(
        "dependency",
        new XAttribute("id", needed.Id),
        new XAttribute("version", needed.Version ?? $"[{version}]"),
        new XAttribute("exclude", "Build,Analyzers")));

    private static XElement Element(string name, params object[] content) => new(Nuspec + name, content);

    // NuGet doesn't read this list, but some feeds do.
    private static XElement TypesOf(IEnumerable<SourceFile> files) => new(
        ContentTypes + "Types",
        files.Select(file => Path.GetExtension(file.Path) is ['.', .. var extension]
                ? (Kind: "Default", Key: "Extension", Value: extension)
                : (Kind: "Override", Key: "PartName", Value: $"/{file.Path}"))
            .Distinct()
            .Select(part => new XElement(
                ContentTypes + part.Kind, new XAttribute(part.Key, part.Value), new XAttribute("ContentType", "application/octet"))));
}
