using Labs.Grader.Classes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that a student who still has the skeleton of an earlier release has not begun the lab.</summary>
public sealed class FormerSkeletonTests
{
    private const string Head = """
        namespace Labs.ShardKvLab;

        /// <summary>A command of a clerk or a controller to a group. It goes through the group's log, so all servers execute it.</summary>

        """;

    // The comment of Command.cs in release 1.11.0.
    private static readonly string[] Comment =
    [
        "// TODO(A): derive a record for each kind of command, such as 'internal sealed record GetCommand(string Key) : Command;', and list it above",
        "// this type: [JsonDerivedType(typeof(GetCommand), \"get\")]. Then JsonSerializer.SerializeToUtf8Bytes<Command>(command) also writes the kind,",
        "// and JsonSerializer.Deserialize<Command>(bytes.Span) returns a GetCommand.",
    ];

    [TestCase("\n", "", true)]
    [TestCase("\r\n", "", true)]
    [TestCase("\n", "record Get : Command;\n", false)]
    public void A_file_of_an_earlier_skeleton_is_not_work(string lineEnd, string added, bool isUnchanged)
    {
        var catalog = new LabCatalog(BuiltLab.RootFolder);
        var lab = catalog.LabOf("shard-kv");
        using var folder = new ScratchFolder();
        string sources = Directory.CreateDirectory(Path.Combine(folder.Path, lab.Name, "src")).FullName;
        foreach (var file in SubmissionLocator.ReadSkeleton(catalog, lab))
            File.WriteAllBytes(Path.Combine(folder.Path, file.Path), file.Content);
        string former = $"{Head}{string.Join('\n', Comment)}\ninternal abstract record Command;\n{added}";
        File.WriteAllText(Path.Combine(sources, "Command.cs"), former.ReplaceLineEndings(lineEnd));

        var found = new SourceInspector(catalog, lab, lab.BuildsOn).Inspect("ana", () => HandedInFiles.Open(folder.Path));

        Assert.That(found.Single().IsUnchanged, Is.EqualTo(isUnchanged));
    }
}
