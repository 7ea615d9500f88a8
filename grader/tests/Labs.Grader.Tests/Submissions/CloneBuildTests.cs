using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks which changes in a clone make the grader build a suite again.</summary>
public sealed class CloneBuildTests
{
    private const string Output = "labs/echo/tests/bin/grading";

    private static readonly DateTime Built = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private static string Members => $"framework/Labs.Testing/obj/{SuiteBuild.Configuration}/net10.0/ref/Labs.Testing.dll";

    [TestCase("labs/echo/tests/Scenarios.cs", false)]
    [TestCase("labs/echo/tests/New.cs", false)]
    [TestCase("labs/echo/api/IEcho.cs", false)]
    [TestCase("labs/Suites.props", false)]
    [TestCase("labs/echo/tests/TestResults/run.trx", true)]
    [TestCase("labs/echo/src/Server.cs", true)]
    [TestCase("labs/relay/tests/Scenarios.cs", true)]
    [TestCase("framework/Labs.Testing/Cluster.cs", true)]
    public void Only_its_own_inputs_make_a_build_outdated(string saved, bool isCurrent)
    {
        using var clone = new ScratchFolder();
        var build = Make(clone);

        Save(clone, saved, "");

        Assert.That(build.IsCurrent(), Is.EqualTo(isCurrent));
    }

    [Test]
    public void New_members_of_the_framework_make_a_build_outdated() => Only_its_own_inputs_make_a_build_outdated(Members, false);

    [TestCase("labs/echo/tests/Cluster.cs")]
    [TestCase($"{Output}/build.stamp")]
    public void A_deleted_file_makes_a_build_outdated(string deleted)
    {
        using var clone = new ScratchFolder();
        var build = Make(clone);

        File.Delete(Path.Combine(clone.Path, deleted));

        Assert.That(build.IsCurrent(), Is.False);
    }

    private static CloneBuild Make(ScratchFolder clone)
    {
        string[] files = ["Labs.sln", Members, "labs/echo/api/IEcho.cs", "labs/echo/tests/Scenarios.cs", "labs/echo/tests/Cluster.cs"];
        foreach (string file in files) Save(clone, file, "");
        Save(clone, "labs/echo/lab.json", File.ReadAllText(Path.Combine(LabsProcess.Root, "labs/echo/lab.json")));
        Save(clone, $"{Output}/build.stamp", $"{Built.Ticks}\nCluster.cs\nScenarios.cs\n../api/IEcho.cs\n");
        foreach (var entry in new DirectoryInfo(clone.Path).GetFileSystemInfos("*", SearchOption.AllDirectories))
            entry.LastWriteTimeUtc = Built;
        var build = new CloneBuild(new LabCatalog(clone.Path), "echo", Path.Combine(clone.Path, Output));
        Assert.That(build.IsCurrent(), Is.True);
        return build;
    }

    private static void Save(ScratchFolder clone, string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(clone.Path, file))!);
        clone.Write(file, text);
    }
}
