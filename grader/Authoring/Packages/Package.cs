using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;

namespace Labs.Grader.Authoring;

/// <summary>Describes a NuGet package, and writes it as a <c>.nupkg</c> file: a zip archive with the content and a <c>.nuspec</c>
/// manifest.</summary>
/// <remarks>The grader writes packages itself, because the installed tool must be able to put them into the students' repository. The
/// output must be reproducible, so it may not depend on the clock or on the order of <paramref name="Files"/>. The version is passed
/// separately, because <see cref="PackageSet"/> may derive it from a hash of the content.</remarks>
/// <param name="Files">The content, with paths inside the archive. The README, license and manifest are added automatically.</param>
internal sealed record Package(string Id, string Description, IReadOnlyList<SourceFile> Files)
{
    public const string Framework = "net10.0";

    private const string Readme = "README.md";
    private const string License = "LICENSE.txt";

    private static readonly XNamespace Nuspec = "http://schemas.microsoft.com/packaging/2013/05/nuspec.xsd";
    private static readonly XNamespace ContentTypes = "http://schemas.openxmlformats.org/package/2006/content-types";

    /// <summary>NuGet's package type, such as <c>DotnetTool</c>; null for a library.</summary>
    public string? Type { get; init; }

    /// <summary>The packages that a library depends on. They are ignored if <see cref="Type"/> is set.</summary>
    /// <remarks>A null version marks another package of Labs, which must have exactly the same version as this one.</remarks>
    public IReadOnlyList<(string Id, string? Version)> Dependencies { get; init; } = [];

    /// <summary>Lists all files of the archive, sorted by path, and followed by the list of their content types.</summary>
    public IReadOnlyList<SourceFile> Entries(string version)
    {
        List<SourceFile> files =
        [
            .. Files,
            BundledFiles.Files.Read(BundledFiles.Readme) with { Path = Readme },
            BundledFiles.Files.Read(BundledFiles.License) with { Path = License },
            SourceFile.OfText($"{Id}.nuspec", Manifest(version).ToString()),
        ];
        files.Sort((one, other) => string.CompareOrdinal(one.Path, other.Path));
        return [.. files, SourceFile.OfText("[Content_Types].xml", ContentTypesOf(files).ToString())];
    }

    /// <summary>Creates the package's file. The same content always gives the same bytes.</summary>
    public SourceFile ToFile(string version)
    {
        using var archive = new MemoryStream();
        FileSetWriter.WriteArchive(archive, Entries(version), TimestampOf(version));
        return new SourceFile($"{Id}.{version}.nupkg", archive.ToArray());
    }

    // Each version needs its own timestamp, or an old DLL could survive an upgrade: NuGet gives an unpacked file its date from the archive,
    // and MSBuild skips copying a file whose size and date are unchanged.
    // To stay reproducible, add 28 bits of the version's hash to a fixed date. Zip stores only even seconds, hence the factor 2. The dates
    // then span about 17 years.
    private static DateTimeOffset TimestampOf(string version) =>
        FileSetWriter.Date.AddSeconds(2 * (BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(version))) >> 4));

    private XElement Manifest(string version) => Element("package", Element(
        "metadata",
        Element("id", Id),
        Element("version", version),
        Element("authors", "Labs"),
        Element("description", Description),
        Element("license", new XAttribute("type", "file"), License),
        // nuget.org requires this exact URL in a package that has a license file.
        Element("licenseUrl", "https://aka.ms/deprecateLicenseUrl"),
        Element("readme", Readme),
        Element("tags", "distributed-systems education simulation"),
        Type is null
            ? Element("dependencies", Element("group", new XAttribute("targetFramework", Framework), DependencyElements(version)))
            : Element("packageTypes", Element("packageType", new XAttribute("name", Type)))));

    // In NuGet's syntax, "[1.2.3]" means exactly that version, and "1.2.3" means at least that version.
    private IEnumerable<XElement> DependencyElements(string version) => Dependencies.Select(dependency => Element(
        "dependency",
        new XAttribute("id", dependency.Id),
        new XAttribute("version", dependency.Version ?? $"[{version}]"),
        new XAttribute("exclude", "Build,Analyzers")));

    private static XElement Element(string name, params object[] content) => new(Nuspec + name, content);

    // Creates [Content_Types].xml, which NuGet itself doesn't read, but some feeds do. It has a Default element for each file extension,
    // and an Override element for each file without an extension.
    private static XElement ContentTypesOf(IEnumerable<SourceFile> files) => new(
        ContentTypes + "Types",
        files.Select(file => Path.GetExtension(file.Path) is ['.', .. var extension]
                ? (Kind: "Default", Key: "Extension", Value: extension)
                : (Kind: "Override", Key: "PartName", Value: $"/{file.Path}"))
            .Distinct()
            .Select(part => new XElement(
                ContentTypes + part.Kind, new XAttribute(part.Key, part.Value), new XAttribute("ContentType", "application/octet"))));
}
