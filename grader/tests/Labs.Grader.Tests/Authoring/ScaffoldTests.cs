using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Authoring;

namespace Labs.Grader.Tests;

/// <summary>Tests <c>labs new</c>.</summary>
/// <remarks><c>.ci/packages</c> builds and grades a new lab. The lab <c>keeper</c> beside these tests is the one that release 1.2.0
/// wrote, without rules.</remarks>
[TestFixture]
internal sealed class ScaffoldTests
{
    private const string Name = "keeper";

    private static readonly string[] Places = [$"labs/{Name}", $"solutions-private/{Name}"];

    // The tests share one new lab, because the command starts 'dotnet sln' twice.
    private ScratchFolder _root = null!;
    private LabsProcess.Outcome _outcome = null!;

    [OneTimeSetUp]
    public void CreateLab()
    {
        _root = MakeRoot();
        _outcome = New(_root, Name);
    }

    [OneTimeTearDown]
    public void DeleteLab() => _root.Dispose();

    [Test]
    public void A_new_lab_has_a_declaration_and_its_name_in_every_place()
    {
        var written = Files(_root.Path);

        Assert.That((_outcome.Status, _outcome.Error), Is.EqualTo((0, "")));
        Assert.That(written.Keys, Is.SupersetOf(["labs/keeper/tests/KeeperService.cs", "labs/keeper/FAILURES.md"]));
        Assert.That(written.Keys.Concat(written.Values), Has.None.Match(@"\$\w+\$"));
        foreach (string path in written.Keys) Assert.That(_outcome.Output, Does.Contain($"  {path}\n"));
    }

    [Test]
    public void The_authors_guide_shows_the_declaration_of_a_new_lab()
    {
        string shown = Regex.Match(BundledFiles.Files.Read("framework/LAB-AUTHORS.md").Text(), "(?<=```csharp)[^`]*").Value;
        string written = Files(_root.Path)["labs/keeper/tests/KeeperService.cs"].Replace("Keeper", "Auction", StringComparison.Ordinal);

        Assert.That(shown, Is.Not.Empty);
        Assert.That(Regex.Replace(written, @"\s", ""), Does.Contain(Regex.Replace(shown, @"\s", "")));
    }

    [Test]
    public void The_guide_links_only_to_files_that_a_new_course_has()
    {
        string guides = string.Concat(BundledFiles.AuthorsGuides().Select(guide => guide.Text()));
        var linked = Regex.Matches(guides, @"\]\(([^)#]+)[^)]*\)")
            .Select(link => Path.GetRelativePath("/course", Path.Combine("/course/framework", link.Groups[1].Value)).Replace('\\', '/'));

        Assert.That(linked.Distinct(),
            Is.Not.Empty.And.SubsetOf(BundledFiles.Documents().Concat(BundledFiles.AuthorsGuides()).Select(file => file.Path)));
    }

    [Test]
    public void A_new_lab_is_added_to_the_README_and_the_solution_file()
    {
        Assert.That(File.ReadAllText(Path.Combine(_root.Path, "labs", "README.md")), Is.EqualTo(Ladder("3. [`keeper`](keeper/README.md): Keeper.\n")));
        string solution = File.ReadAllText(Path.Combine(_root.Path, "Labs.sln"));
        Assert.That(solution, Does.Contain("\"labs\\keeper\\tests\\Labs.Keeper.Tests.csproj\"").And.Contain("\"solutions-private\\keeper\\src\\Labs.Keeper.csproj\""));
    }

    [Test]
    [Category("Thorough")]
    public void A_lab_that_release_1_2_0_wrote_still_grades_its_solution_skeleton_and_mutant()
    {
        var solution = LabsProcess.Run("grade", Name, "--submission", "solutions-private", "--trials", "3", "--quiet");
        var skeleton = LabsProcess.Run("grade", Name, "--submission", "labs", "--trials", "3");
        var mutants = LabsProcess.Run("mutants", Name, "--trials", "3");

        Assert.That((solution.Status, solution.Error), Is.EqualTo((0, "")));
        Assert.That(solution.Output, Does.Contain("100 of 100 points"));
        Assert.That((skeleton.Status, skeleton.Error), Is.EqualTo((1, "")));
        Assert.That(skeleton.Output, Does.Contain("0 of 100 points").And.Contain("KeeperServer.Write: part A is not written yet"));
        Assert.That(mutants.Status, Is.Zero, mutants.Output);
        Assert.That(mutants.Output, Does.Contain("1 of 1 mutant dies"));
    }

    [TestCase("Keeper")]
    [TestCase("../keeper")]
    [TestCase("two--dashes")]
    [TestCase("2-phase")]
    public void An_invalid_name_for_a_lab_is_refused(string name)
    {
        using var root = MakeRoot();

        var outcome = New(root, name);

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")));
        Assert.That(outcome.Error, Does.StartWith($"labs: '{name}' can't be a lab's name; "));
        Assert.That(Directory.EnumerateDirectories(Path.Combine(root.Path, "labs")), Is.Empty);
    }

    [Test]
    [Category("Thorough")]
    public void The_README_keeps_its_encoding_and_its_line_breaks()
    {
        using var root = MakeRoot();
        string readme = Path.Combine(root.Path, "labs", "README.md");
        File.WriteAllBytes(readme, SavedOnWindows(Ladder("")));

        New(root, Name);

        Assert.That(File.ReadAllBytes(readme), Is.EqualTo(SavedOnWindows(Ladder("3. [`keeper`](keeper/README.md): Keeper.\n"))));

        static byte[] SavedOnWindows(string text) => Encoding.Unicode.GetBytes($"\uFEFFCaf\u00e9 hours\n{text}".ReplaceLineEndings("\r\n"));
    }

    [Test]
    public void An_existing_lab_is_not_overwritten()
    {
        using var root = MakeRoot();
        Directory.CreateDirectory(Path.Combine(root.Path, "labs", Name));
        string file = Path.Combine(root.Path, "labs", Name, "README.md");
        File.WriteAllText(file, "mine");

        var outcome = New(root, Name);

        Assert.That((outcome.Status, outcome.Error.WithSlashes()), Is.EqualTo((2, "labs: labs/keeper already exists; choose another name, or delete it first\n")));
        Assert.That(File.ReadAllText(file), Is.EqualTo("mine"));
    }

    [Test]
    public void A_students_repository_gets_no_new_lab()
    {
        using var root = MakeRoot();
        Directory.Delete(Path.Combine(root.Path, "solutions-private"));

        var outcome = New(root, Name);

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.Contain("this is a students' repository"));
    }

    [Test]
    public void A_course_is_not_created_above_other_projects()
    {
        using var folder = new ScratchFolder();
        folder.Write("Other.csproj", "");

        Assert.That(() => NewCourse.Write(folder.Path), Throws.TypeOf<InputException>().With.Message.Contains("Other.csproj"));
        Assert.That(Directory.GetFileSystemEntries(folder.Path), Has.Length.EqualTo(1));
    }

    private static LabsProcess.Outcome New(ScratchFolder root, string name) => LabsProcess.RunWith([("LABS_ROOT", root.Path)], root.Path, "new", name);

    // Creates the parts of a repository that the command reads.
    private static ScratchFolder MakeRoot()
    {
        var root = new ScratchFolder();
        Directory.CreateDirectory(Path.Combine(root.Path, "labs"));
        Directory.CreateDirectory(Path.Combine(root.Path, "solutions-private"));
        File.WriteAllText(Path.Combine(root.Path, "labs", "README.md"), Ladder(""));
        File.WriteAllText(Path.Combine(root.Path, "Labs.sln"), "Microsoft Visual Studio Solution File, Format Version 12.00\nGlobal\nEndGlobal\n");
        return root;
    }

    private static string Ladder(string more) => $"The ladder:\n\n1. [`one`](one/README.md): the first.\n2. [`two`](two/README.md), which\n   goes on.\n{more}\nThe end.\n";

    private static SortedDictionary<string, string> Files(string root) => new(
        Places.Select(place => Path.Combine(root, place))
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            .Select(file => Path.GetRelativePath(root, file).Replace(Path.DirectorySeparatorChar, '/'))
            .ToDictionary(path => path, path => File.ReadAllText(Path.Combine(root, path))),
        StringComparer.Ordinal);
}
