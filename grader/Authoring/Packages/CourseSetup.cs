using System.Text.Json;
using System.Text.Json.Nodes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>The files that each repository needs to build and grade labs with the packages, whatever its labs are.</summary>
internal static class CourseSetup
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>Lists the files.</summary>
    /// <param name="course">The instructor's repository, whose license and settings replace those of Labs.</param>
    public static IEnumerable<SourceFile> Files(Feed feed, string course)
    {
        var own = new FileTree(course);
        // The build files of a clone are in Labs.Sdk.
        bool usesPackages = CourseLayout.VersionIn(course) is not null;
        return
        [
            .. Kit.RootFiles().Select(OwnOr),
            .. Kit.Files.ContentOf(Kit.Course)
                .Select(file => usesPackages && file.Path.StartsWith("Directory.Build.", StringComparison.Ordinal) ? OwnOr(file) : file),
            .. Kit.Documents(),
            .. feed.Files,
            feed.Configuration(),
            GlobalJson(feed.Version),
            SourceFile.OfText(CourseLayout.Version, feed.Version),
        ];

        SourceFile OwnOr(SourceFile file) => own.Has(file.Path) ? own.Read(file.Path) : file;
    }

    private static SourceFile GlobalJson(string version)
    {
        var settings = JsonNode.Parse(Kit.Files.Read(Kit.GlobalJson).Content)!;
        settings["msbuild-sdks"] = new JsonObject { [PackageSet.SdkId] = version };
        return SourceFile.OfText(Kit.GlobalJson, settings.ToJsonString(Indented));
    }
}
