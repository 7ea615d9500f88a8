using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks which changes in a clone make the grader build a suite again.</summary>
public sealed class CloneBuildTests
{
    private static readonly DateTime Built = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private ScratchFolder _clone = null!;

    private static string Output => $"labs/relay/tests/bin/grading/{Installation.Configuration}";

    private static string Members => $"framework/Labs.Testing/obj/{Installation.Configuration}/net10.0/ref/Labs.Testing.dll";

    private LabCatalog Catalog => new(_clone.Path);

    [SetUp]
    public void MakeClone()
    {
        _clone = new ScratchFolder();
        string[] sources =
        [
            "labs/Suites.props", "labs/echo/api/IEcho.cs", "labs/relay/api/IRelay.cs", "labs/relay/tests/Relay.csproj",
            "labs/relay/tests/Scenarios.cs", "labs/relay/src/Server.cs", "labs/keeper/tests/Scenarios.cs",
        ];
        foreach (string file in (string[])["Labs.sln", Members, $"{Output}/Relay.dll", .. sources]) Save(file, "");
        foreach (string file in (string[])["labs/echo/lab.json", "labs/relay/lab.json"])
            Save(file, File.ReadAllText(Path.Combine(LabsProcess.Root, file)));
        var lines = sources.Select(file => $"{CloneBuild.HashOf(PathOf(file))} ../../../{file}").Prepend("buildsOn=echo");
        Save($"{Output}/{CloneBuild.Stamp}", string.Join('\n', lines));
        Assert.That(IsCurrent(), Is.True);
    }

    [TearDown]
    public void DeleteClone() => _clone.Dispose();

    [TestCase("labs/relay/tests/Scenarios.cs", false)]
    [TestCase("labs/relay/tests/New.cs", false)]
    [TestCase("labs/relay/api/IRelay.cs", false)]
    [TestCase("labs/echo/api/IEcho.cs", false)]
    [TestCase("labs/Suites.props", false)]
    [TestCase("labs/relay/tests/TestResults/run.trx", true)]
    [TestCase("labs/relay/src/Server.cs", true)]
    [TestCase("labs/keeper/tests/Scenarios.cs", true)]
    [TestCase("framework/Labs.Testing/Cluster.cs", true)]
    public void Only_its_own_inputs_make_a_build_outdated_even_if_they_keep_their_times(string saved, bool isCurrent)
    {
        Save(saved, "changed");

        Assert.That(IsCurrent(), Is.EqualTo(isCurrent));
    }

    [TestCase("labs/relay/tests/Scenarios.cs", false)]
    [TestCase("labs/echo/api/IEcho.cs", false)]
    [TestCase("labs/keeper/tests/Scenarios.cs", true)]
    public void A_deleted_input_makes_a_build_outdated(string deleted, bool isCurrent)
    {
        File.Delete(PathOf(deleted));

        Assert.That(IsCurrent(), Is.EqualTo(isCurrent));
    }

    [TestCase("\"echo\"", "", false)]
    [TestCase("\"points\": ", "\"points\": 1", true)]
    public void Other_lower_labs_make_a_build_outdated_but_other_points_do_not(string before, string after, bool isCurrent)
    {
        Save("labs/relay/lab.json", _clone.Read("labs/relay/lab.json").Replace(before, after, StringComparison.Ordinal));

        Assert.That(IsCurrent(), Is.EqualTo(isCurrent));
    }

    [Test]
    public void New_members_of_the_framework_make_a_build_outdated()
    {
        File.SetLastWriteTimeUtc(PathOf(Members), Built.AddSeconds(1));

        Assert.That(IsCurrent(), Is.False);
    }

    [TestCase("echo")]
    [TestCase("relay")]
    public void The_grader_accepts_the_stamp_of_a_real_build(string lab)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        string output = Path.Combine(catalog.LabsFolder, lab, "tests", "bin", "grading", Installation.Configuration);

        Assert.That(new CloneBuild(catalog, lab, Installation.Folder).IsCurrent(output), Is.True);
    }

    [Test]
    public void A_new_build_leaves_the_files_of_a_running_command_unchanged()
    {
        string first = new SuiteBuild(Catalog, "relay").FindOrBuild().Assembly;

        Save($"{Output}/Relay.dll", "new");

        string second = new SuiteBuild(Catalog, "relay").FindOrBuild().Assembly;
        Assert.That((File.ReadAllText(first), File.ReadAllText(second)), Is.EqualTo(("", "new")));
    }

    [Test]
    public void A_command_says_that_it_waits_for_another_build_and_can_be_interrupted()
    {
        File.Delete(PathOf($"{Output}/{CloneBuild.Stamp}"));
        using var other = FileLock.TryTake(PathOf(".labs/suites/build.lock"), TimeSpan.Zero);
        using var interrupt = new CancellationTokenSource();
        using var progress = new InterruptingWriter(interrupt);

        var build = new SuiteBuild(Catalog with { Progress = progress, Cancel = interrupt.Token }, "relay");

        Assert.That(build.FindOrBuild, Throws.InstanceOf<OperationCanceledException>());
        Assert.That(progress.ToString(), Does.StartWith("Waiting for another command"));
    }

    private bool IsCurrent() => new CloneBuild(Catalog, "relay", _clone.Path).IsCurrent(PathOf(Output));

    private string PathOf(string file) => Path.Combine(_clone.Path, file);

    private void Save(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
        _clone.Write(file, text);
        File.SetLastWriteTimeUtc(PathOf(file), Built);
    }

    private sealed class InterruptingWriter(CancellationTokenSource interrupt) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            interrupt.Cancel();
        }
    }
}
