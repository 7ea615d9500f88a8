using System.IO.Compression;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that Gradescope's autograders keep the secret of their seeds, and that students never get it.</summary>
[Category("Thorough")]
public sealed class AutograderSecretTests
{
    private const string Secret = "// 5c1d0b7e93a84f26";

    private ScratchFolder _course = null!;

    [SetUp]
    public void MakeCourse()
    {
        _ = new SuiteCopy(new LabCatalog(LabsProcess.Root), "echo", isForStudents: true).Build;
        _course = new ScratchFolder();
        var paths = FileSetWriter.FilesIn(Path.Combine(LabsProcess.Root, "labs/echo")).Where(path => !path.Split('/').Contains("obj"));
        FileSetWriter.Write(_course.Path, [.. paths.Select(path => new FileTree(LabsProcess.Root).Read($"labs/echo/{path}"))]);
        _course.Write("labs/echo/README.md", "# Echo\n");
        _course.Write("secret.txt", Secret);
    }

    [TearDown]
    public void DeleteCourse() => _course.Dispose();

    [Test]
    public void A_rebuilt_autograder_keeps_its_secret_or_is_refused()
    {
        Assert.That(HandOut("--gradescope", "first"), Does.Contain("It uses the seeds that students know."));

        HandOut("--gradescope", "first", "--seed-secret", "secret.txt");

        Assert.That(HandOut("--gradescope", "second"), Does.Contain("It derives its seeds from "));
        Assert.That((SecretIn("first/echo.zip"), SecretIn("second/echo.zip")), Is.EqualTo((Secret, Secret)));
        File.Delete($"{_course.Path}/secret.txt");
        Assert.That(HandOut("--gradescope", "third"), Does.Contain("secret.txt doesn't exist; name the secret with --seed-secret FILE"));
    }

    [Test]
    public void An_archive_does_not_lose_a_secret_that_was_added_by_hand()
    {
        HandOut("--gradescope", "bundles");
        using (var archive = ZipFile.Open($"{_course.Path}/bundles/echo.zip", ZipArchiveMode.Update))
            archive.CreateEntryFromFile($"{_course.Path}/secret.txt", "seed-secret");

        string output = HandOut("--gradescope", "bundles");

        Assert.That(SecretIn("bundles/echo.zip"), Is.EqualTo(Secret));
        Assert.That(output, Does.Contain("echo.zip has a seed-secret, which the new autograder would lack"));
    }

    [Test]
    public void Students_never_get_the_secret()
    {
        HandOut("students", "--gradescope", "bundles", "--seed-secret", "secret.txt");

        string[] given = [.. FileSetWriter.FilesIn($"{_course.Path}/students").Select(path => _course.Read($"students/{path}"))];
        Assert.That(given, Is.Not.Empty.And.None.Contains(Secret));
        Assert.That(HandOut("refused", "--seed-secret", "secret.txt"), Does.Contain("add --gradescope DIR"));
        Assert.That(HandOut("refused", "--gradescope", "refused/bundles"), Does.Contain("would get the secret of the seeds, because "));
        _course.Write("labs/echo/src/Secret.cs", Secret);
        Assert.That(HandOut("refused"), Does.Contain("would get the secret of the seeds as labs/echo/src/Secret.cs"));
        Assert.That($"{_course.Path}/refused", Does.Not.Exist);
    }

    [TestCase("echo.zip", "echo.zip would be overwritten")]
    [TestCase("echo/Server.cs", "echo contains Server.cs")]
    public void A_download_in_the_place_of_an_autograder_is_kept_and_nothing_is_written(string path, string message)
    {
        _course.Write($"term/{path}", "handed in");

        Assert.That(HandOut("students", "--gradescope", "term"), Does.Contain(message));
        Assert.That(FileSetWriter.FilesIn($"{_course.Path}/term").Select(file => _course.Read($"term/{file}")), Is.EqualTo(["handed in"]));
        Assert.That($"{_course.Path}/students", Does.Not.Exist);
    }

    [Test]
    public void An_autograder_replaces_its_own_files_but_not_an_edited_one()
    {
        _course.Write("labs/echo/src/Dropped.cs", "// Soon gone.\n");
        HandOut("--gradescope", "term");
        File.Delete($"{_course.Path}/labs/echo/src/Dropped.cs");
        string lab = _course.Read("labs/echo/lab.json");
        _course.Write("labs/echo/lab.json", lab.Replace("\"title\": \"", "\"title\": \"New ", StringComparison.Ordinal));

        Assert.That(HandOut("--gradescope", "term"), Does.Contain("files for Gradescope"));
        Assert.That(_course.Read("term/echo/labs/echo/lab.json"), Does.Contain("New "));
        Assert.That(FileSetWriter.FilesIn($"{_course.Path}/term"), Has.None.EndWith("Dropped.cs"));

        _course.Write("term/echo/setup.sh", "Mine.");
        Assert.That(HandOut("--gradescope", "term"), Does.Contain("contains setup.sh").And.Contain("and delete that folder"));
        Assert.That(_course.Read("term/echo/setup.sh"), Is.EqualTo("Mine."));
    }

    // With a named feed, the command needs no time to write packages. It never contacts the feed.
    private string HandOut(params string[] arguments)
    {
        var outcome = LabsProcess.RunWith(
            [("LABS_ROOT", _course.Path)], _course.Path, ["handout", .. arguments, "--feed", "https://feed.example/index.json"]);
        return outcome.Output + outcome.Error;
    }

    private string? SecretIn(string path)
    {
        using var archive = ZipFile.OpenRead(Path.Combine(_course.Path, path));
        using var reader = archive.GetEntry("seed-secret") is { } entry ? new StreamReader(entry.Open()) : null;
        return reader?.ReadToEnd();
    }
}
