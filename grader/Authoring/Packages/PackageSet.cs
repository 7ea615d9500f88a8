using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Builds all NuGet packages of Labs, with one shared version, from the running grader's own files.</summary>
/// <remarks>
/// <para>The packages let instructors and students work without the sources of Labs. There is one for each library of the framework,
/// <c>Labs.Sdk</c> with the build settings and analyzers, and <c>Labs.Tool</c> with the grader itself. The binaries come from
/// <see cref="GraderBinaries"/>. Templates, documents and build files come from <see cref="BundledFiles"/>.</para>
/// <para>The grader writes the packages itself, without NuGet's packing, because the installed tool must be able to put them into a
/// <i>handout</i> (the students' repository). The same content must give the same bytes, so nothing may depend on the clock.</para>
/// <para>Only the published tool bundles labs (<see cref="ForRelease"/>). The tool in a handout contains none, so a changed lab needs no
/// new tool, and a handout with some labs reveals nothing about the others. The tool is not precompiled to machine code, because a handout
/// would then need a copy of the tool for each platform.</para>
/// </remarks>
internal sealed class PackageSet
{
    public const string ToolId = "Labs.Tool";

    public const string SdkId = "Labs.Sdk";

    private const int HashLength = 10;

    private const string ToolSettings = """
        <?xml version="1.0" encoding="utf-8"?>
        <DotNetCliTool Version="1">
          <Commands>
            <Command Name="labs" EntryPoint="labs.dll" Runner="dotnet" />
          </Commands>
        </DotNetCliTool>
        """;

    // Each id is also the name of an assembly that the grader's build must contain. Labs.Sdk gets this list through Version.props, and
    // replaces a lab's references to these projects with references to the packages.
    private static readonly (string Id, string Description)[] Libraries =
    [
        ("Labs.Checking", "Checks recorded histories, for example for linearizability."),
        ("Labs.Framework", "The API against which students write servers: clock, random numbers, disk and peers."),
        ("Labs.Reporting", "The results of a grade, and the files that are made from them."),
        ("Labs.Runtime", "Runs the servers of a lab as real processes."),
        ("Labs.Simulation", "A deterministic simulation of servers, network and disks, in virtual time."),
        ("Labs.Testing", "The harness for the suites of labs: scenarios, faults, searches and reports."),
        ("Labs.Wire", "Serializes the messages and the saved state of servers."),
    ];

    private readonly GraderBinaries _binaries = new();
    private readonly IReadOnlyList<SourceFile> _bundledLabs;

    private PackageSet(IReadOnlyList<SourceFile> bundledLabs, string? version)
    {
        _bundledLabs = bundledLabs;
        // NuGet caches a version forever, so different content must get a different version. Unless the caller fixes the version, append a
        // hash of the content, as in "1.2.0-h0123456789". Hashing reads the other fields, so this must come last.
        Version = version ?? $"{Release.Current}-h{HashContent()}";
    }

    public static IEnumerable<string> Ids => [.. Libraries.Select(library => library.Id), SdkId, ToolId];

    public string Version { get; }

    /// <summary>The <c>.nupkg</c> files, each named <c>ID.VERSION.nupkg</c>.</summary>
    public IReadOnlyList<SourceFile> Files => field ??= [.. Packages(Version).Select(package => package.ToFile(Version))];

    /// <summary>Creates the packages to publish, whose version is the plain release number.</summary>
    /// <param name="course">The files of the labs to bundle with the tool, which it uses when it runs outside any repository.</param>
    public static PackageSet ForRelease(IReadOnlyList<SourceFile> course) => new(course, Release.Current);

    /// <summary>Creates the packages for a handout or an instructor's repository, whose version includes a hash of their content.</summary>
    public static PackageSet ForRepository() => new(bundledLabs: [], version: null);

    /// <summary>Creates <c>Labs.Tool</c>, in the layout that <c>dotnet tool install</c> expects.</summary>
    public Package Tool()
    {
        // The installed tool has no clone of Labs, so it reads its templates, documents and labs from the folder KitName beside its
        // assemblies.
        var files = _binaries.ReadAll()
            .Append(SourceFile.OfText("DotnetToolSettings.xml", ToolSettings))
            .Concat(BundledFiles.ReadAll().Concat(_bundledLabs).Select(file => file.UnderFolder(Installation.KitName)))
            .Select(file => file.UnderFolder($"tools/{Package.Framework}/any"));
        var notices = BundledFiles.Files.Read(BundledFiles.Notices) with { Path = Path.GetFileName(BundledFiles.Notices) };
        return new Package(ToolId, "The labs command: hands out, grades and runs labs in distributed systems.", [.. files, notices])
        {
            Type = "DotnetTool",
        };
    }

    // The packages contain their own version, which is not known yet. So hash them as they would be with the plain release number.
    private string HashContent()
    {
        var lines =
            from package in Packages(Release.Current)
            from file in package.Entries(Release.Current)
            select $"{Convert.ToHexString(SHA256.HashData(file.Content))} {package.Id}/{file.Path}\n";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(lines))))[..HashLength];
    }

    private IEnumerable<Package> Packages(string version) =>
        [.. Libraries.Select(library => Library(library.Id, library.Description)), Sdk(version), Tool()];

    private Package Library(string id, string description) =>
        new(id, description, [.. _binaries.ReadAssembly(id).Select(file => file.UnderFolder($"lib/{Package.Framework}"))])
        {
            Dependencies = [.. _binaries.DependenciesOf(id)],
        };

    // The build files keep the paths that they have in a clone, so that a lab builds in the same way with and without the package.
    private Package Sdk(string version)
    {
        var properties = SourceFile.OfText("Version.props", $"""
            <Project>
              <PropertyGroup>
                <LabsVersion>{version}</LabsVersion>
                <LabsLibraries>{string.Join(';', Libraries.Select(library => library.Id))}</LabsLibraries>
              </PropertyGroup>
            </Project>
            """);
        var sdkFolder = BundledFiles.Files.ReadFolder(BundledFiles.SdkFolder).Concat(_binaries.Analyzers()).Append(properties)
            .Select(file => file.UnderFolder("Sdk"));
        return new Package(
            SdkId, "Builds labs, with compile errors for code that would leave the simulation.",
            [.. sdkFolder, .. BundledFiles.BuildFiles()])
        {
            Type = "MSBuildSdk",
        };
    }
}
