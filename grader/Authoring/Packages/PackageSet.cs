using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>All packages of Labs, with one version. They are made of the running grader's own files.</summary>
/// <remarks>
/// <para>The grader writes the packages itself, even for <c>dotnet pack</c>, because the installed tool must be able to put them into a
/// handout, with the same bytes each time.</para>
/// <para>The tool in a handout contains no lab. So a changed lab needs no new tool, and a handout with some labs reveals nothing about the
/// others. The tool is not precompiled to machine code, because a handout would then need a copy of the tool for each platform.</para>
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

    private readonly ProgramFiles _program = new();
    private readonly IReadOnlyList<SourceFile> _course;

    private PackageSet(IReadOnlyList<SourceFile> course, string? version)
    {
        _course = course;
        // NuGet never fetches a version again, so other content must have another version.
        Version = version ?? $"{Release.Current}-h{Hash()}";
    }

    public static IEnumerable<string> Ids => [.. Libraries.Select(library => library.Id), SdkId, ToolId];

    public string Version { get; }

    public IReadOnlyList<SourceFile> Files => field ??= [.. Packages(Version).Select(package => package.Write(Version))];

    /// <summary>Creates the packages of this release.</summary>
    /// <param name="course">The files of the labs that the tool uses outside any repository.</param>
    public static PackageSet ForRelease(IReadOnlyList<SourceFile> course) => new(course, Release.Current);

    /// <summary>Creates the packages for a repository. They contain no lab, so they stay the same when a lab changes.</summary>
    public static PackageSet ForRepository() => new([], version: null);

    public Package Tool()
    {
        var files = _program.All()
            .Append(SourceFile.OfText("DotnetToolSettings.xml", ToolSettings))
            .Concat(Kit.All().Concat(_course).Select(file => file.In(Installation.KitName)))
            .Select(file => file.In($"tools/{Package.Framework}/any"));
        var notices = Kit.Files.Read(Kit.Notices) with { Path = Path.GetFileName(Kit.Notices) };
        return new Package(ToolId, "The labs command: hands out, grades and runs labs in distributed systems.", [.. files, notices])
        {
            Type = "DotnetTool",
        };
    }

    private string Hash()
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
        new(id, description, [.. _program.Of(id).Select(file => file.In($"lib/{Package.Framework}"))])
        {
            Dependencies = [.. _program.DependenciesOf(id)],
        };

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
        var own = Kit.Files.ContentOf(Kit.Sdk).Concat(_program.Analyzers()).Append(properties).Select(file => file.In("Sdk"));
        return new Package(
            SdkId, "Builds labs, with compile errors for code that would leave the simulation.", [.. own, .. Kit.BuildFiles()])
        {
            Type = "MSBuildSdk",
        };
    }
}
