using System.Text.Json;
using System.Text.Json.Nodes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Assembles the files that a repository needs to build and grade labs with the NuGet packages of Labs, whichever labs it
/// contains.</summary>
/// <remarks>A clone of Labs builds the framework from source. The students' repository, and a course created by <c>labs new</c>, use the
/// packages instead. Both get their setup from here, such as launcher scripts, build settings, and the feed and version of the packages.
/// The fixed files come from <see cref="BundledFiles"/>.</remarks>
internal static class CourseSetup
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>Returns the files, with paths relative to the root of the repository that gets them.</summary>
    /// <param name="course">The root of the instructor's repository. If it has its own license, or settings for Git and editors, these
    /// replace the defaults.</param>
    public static IEnumerable<SourceFile> Files(Feed feed, string course)
    {
        var courseTree = new FileTree(course);
        // An instructor's repository is either a course that uses the packages, and then has a file with their version, or a clone of Labs.
        // A course's own Directory.Build.* files replace the defaults. A clone's must not be copied: they are the build of Labs itself,
        // which other repositories get through the package Labs.Sdk.
        bool usesPackages = CourseLayout.VersionIn(course) is not null;
        return
        [
            .. BundledFiles.RootFiles().Select(PreferCourseCopy),
            // The launcher scripts and the Directory.* files of MSBuild. ReadFolder strips the folder from their paths.
            .. BundledFiles.Files.ReadFolder(BundledFiles.CourseFolder)
                .Select(file =>
                    usesPackages && file.Path.StartsWith("Directory.Build.", StringComparison.Ordinal) ? PreferCourseCopy(file) : file),
            .. BundledFiles.Documents(),
            // The packages themselves, unless the feed is external, and nuget.config.
            .. feed.Files,
            feed.Configuration(),
            GlobalJson(feed.Version),
            SourceFile.OfText(CourseLayout.Version, feed.Version),
        ];

        SourceFile PreferCourseCopy(SourceFile file) => courseTree.Has(file.Path) ? courseTree.Read(file.Path) : file;
    }

    // Adds the version of Labs.Sdk to the global.json of Labs. MSBuild looks there for the version of an SDK that a project imports.
    private static SourceFile GlobalJson(string version)
    {
        var settings = JsonNode.Parse(BundledFiles.Files.Read(BundledFiles.GlobalJson).Content)!;
        settings["msbuild-sdks"] = new JsonObject { [PackageSet.SdkId] = version };
        return SourceFile.OfText(BundledFiles.GlobalJson, settings.ToJsonString(Indented));
    }
}
