using System.IO.Compression;
using System.Text;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that students get nothing of the hidden scenarios but their points, and that Gradescope gets them all.</summary>
[Category("Thorough")]
public sealed class HiddenHandoutTests
{
    private static readonly LabCatalog Course = new(LabsProcess.Root);

    private ScratchFolder _folder = null!;
    private LabsProcess.Outcome _handedOut = null!;

    private string Students => Path.Combine(_folder.Path, "students");

    [OneTimeSetUp]
    public void HandOut()
    {
        _folder = new ScratchFolder();
        _handedOut = LabsProcess.Run("handout", Students, "--labs", "vault");
        Assert.That(_handedOut.Status, Is.Zero, _handedOut.Error);
    }

    [OneTimeTearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void No_byte_of_a_handout_tells_of_a_hidden_scenario()
    {
        // The tool's package is in several pieces.
        var files = Directory.GetFiles(Students, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .GroupBy(path => path.Contains(".nupkg.", StringComparison.Ordinal) ? Path.ChangeExtension(path, null) : path)
            .Select(pieces => new SourceFile(pieces.Key, [.. pieces.SelectMany(File.ReadAllBytes)]))
            .SelectMany(Unpack).ToList();

        Assert.That(_handedOut.Output, Does.Contain("Students don't get 2 hidden scenarios of vault, with 20 points."));
        Assert.That(files.Select(file => file.Path), Has.Some.EndsWith("/labs.dll").And.Some.EndsWith("Labs.Vault.Tests.pdb"));
        Assert.That(files.SelectMany(SecretsIn), Is.Empty);
    }

    [Test]
    public void Gradescope_gets_the_hidden_scenarios_with_their_built_suite()
    {
        var found = new CourseFiles(Course).Collect(["vault"], isForStudents: false).SelectMany(SecretsIn).ToList();

        Assert.That(found, Does.Contain("labs/vault/tests/Hidden/seventy-seven.plan: 5EC2E7").And.Contain("labs/vault/lab.json: Thirteen_is"));
        Assert.That(found, Does.Contain("course/suites/vault/Labs.Vault.Tests.dll: a sentence in a hidden scenario"));
    }

    [Test]
    [Category("Long")]
    public void A_student_sees_the_hidden_points_and_has_results_that_do_not_mix_with_the_instructors()
    {
        string Of(string name) => Path.Combine(_folder.Path, name);

        var graded = LabsProcess.RunApart(Students, "grade", "vault", "--jobs", "1", "--json", Of("home"), "--journal", Of("journal"));
        string status = LabsProcess.RunWith([("LABS_ROOT", Students)], Students, "status").Output;

        Assert.That((graded.Status, graded.Error), Is.EqualTo((0, "")));
        Assert.That(graded.Output, Does.Contain(": 80 of 80 points; 20 more are hidden; no failure").And.Not.Contain("differ from the handout"));
        Assert.That(status, Does.StartWith("vault: 80 of 80 points; 20 more are hidden\n  A  Doubling  80 of 80 (20 hidden points)\n"));
        Assert.That(File.ReadAllText(Of("home")), Does.Contain("\"maxScore\": 80,\n  \"hiddenPoints\": 20,"));

        Assert.That(Refusal("grade", "vault", "--verify", Of("home")), Does.Contain("graded in a handout, without the hidden scenarios"));
        Assert.That(Refusal("grade", "vault", "--journal", Of("journal"), "--resume"), Does.Contain("journal"));
        LabsProcess.Run("grade", "vault", "--submission", "labs", "--jobs", "1", "--shard", "2/2", "--json", Of("second"));
        File.WriteAllText(Of("first"), File.ReadAllText(Of("home")).Replace("\"suiteHash\"", "\"shard\": \"1/2\", \"suiteHash\""));
        Assert.That(Refusal("merge", Of("first"), Of("second"), "--json", Of("all")), Does.Contain("hidden points that were left out differs"));

        static string Refusal(params string[] arguments) => LabsProcess.Run(arguments) is { Status: 2 } outcome ? outcome.Error : "";
    }

    [TestCase("labs/vault/README.md", "# Vault\nNow *Thirteen_is_doubled_too* passes.", "labs/vault/README.md, line 2: ")]
    [TestCase("labs/vault/my-tests/seventy-seven.plan", "", "labs/vault/my-tests/seventy-seven.plan: ")]
    [TestCase("course/suites/vault/Any.dll", "\0\0\0A\0n\0_\0u\0n\0l\0u\0c\0k\0y\0_\0n\0u\0m\0b\0e\0r\0", "course/suites/vault/Any.dll: ")]
    public void A_file_that_names_a_hidden_scenario_is_not_handed_out(string path, string text, string place)
    {
        var hidden = new SuiteCopy(Course, "vault", isForStudents: true).Withheld;

        Assert.That(
            () => HiddenNameCheck.Check([new SourceFile(path, Encoding.UTF8.GetBytes(text))], hidden, labsShowing: _ => []),
            Throws.TypeOf<InputException>().With.Message.StartsWith($"{place}students would see"));
    }

    [Test]
    public void A_lab_that_shows_a_scenario_with_one_hidden_name_may_contain_only_that_name()
    {
        const string Shared = "Thirteen_is_doubled_too";
        var hidden = new SuiteCopy(Course, "vault", isForStudents: true).Withheld;

        IReadOnlyList<string> HandOut(string text) =>
            HiddenNameCheck.Check([SourceFile.OfText("labs/other/README.md", text)], hidden, name => name == Shared ? ["other"] : []);

        Assert.That(HandOut(Shared), Is.Empty);
        Assert.That(() => HandOut("seventy-seven"), Throws.TypeOf<InputException>().With.Message.Contains("would see 'seventy-seven'"));
    }

    private static IEnumerable<SourceFile> Unpack(SourceFile file)
    {
        if (!file.Content.AsSpan().StartsWith("PK"u8)) return [file];
        using var archive = new ZipArchive(new MemoryStream(file.Content));
        return [.. archive.Entries.SelectMany(entry => Unpack(new SourceFile($"{file.Path}/{entry.FullName}", Read(entry))))];

        static byte[] Read(ZipArchiveEntry entry)
        {
            using var content = entry.Open();
            byte[] bytes = new byte[entry.Length];
            content.ReadExactly(bytes);
            return bytes;
        }
    }

    private static IEnumerable<string> SecretsIn(SourceFile file) =>
        from secret in VaultCourse.Secrets
        where file.Path.Contains(secret, StringComparison.Ordinal)
            || new[] { Encoding.UTF8, Encoding.Unicode }.Any(encoding => file.Content.AsSpan().IndexOf(encoding.GetBytes(secret)) >= 0)
        select $"{file.Path}: {secret}";
}
