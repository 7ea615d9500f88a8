using Labs.Grader.Classes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that copies are found despite disguises, and that other solutions don't count as copies.</summary>
public sealed class CopiesTests
{
    private const string Loop = "var heard = new Dictionary<string, int>(); foreach (var one in text) { if (one > 3) heard[text] = one + 1; else heard.Clear(); } return text;";

    private static readonly IReadOnlySet<ulong> NoFingerprints = new HashSet<ulong>();

    private static IReadOnlyList<ComparedSubmission> Solutions
    {
        get
        {
            var catalog = new LabCatalog(Labs.Testing.Repository.RootAbove(AppContext.BaseDirectory)!);
            return [.. catalog.Labs().Select(name => Compared(name, SubmissionLocator.ReadSolution(catalog, catalog.LabOf(name)).Files))];
        }
    }

    [Test]
    [Category("Long")]
    public void Copies_with_changed_names_order_and_layout_are_found()
    {
        var pairs = Solutions.SelectMany(original => Enumerable.Range(0, 10).Select(seed =>
            Compare(original, Compared("copy", [.. original.Files.Select(file => Disguise.Of(file, seed))])))).ToList();

        Assert.That(pairs.Select(pair => pair.Percent), Is.All.GreaterThan(40));
    }

    [Test]
    public void Solutions_of_different_labs_share_little_code()
    {
        var pairs = SimilarPair.RankPairs(Solutions);

        Assert.That(pairs.Select(pair => pair.Percent), Is.All.LessThan(40));
    }

    [Test]
    public void Code_that_was_handed_out_does_not_count_as_copied()
    {
        var solution = Solutions[0];
        var known = Fingerprints.HashAllPieces(solution.Files);

        Assert.That(new Fingerprints(solution.Files, known).Count, Is.Zero);
    }

    [Test]
    public void Similar_submissions_are_shown_side_by_side()
    {
        using var course = new EchoClass();
        course.Add("alice", Loop);
        course.Add("bob", Loop.Replace("heard", "words", StringComparison.Ordinal).Replace("one", "letter", StringComparison.Ordinal));
        course.Add("carol", "return text;");

        var outcome = LabsProcess.RunIn(course.Folder, "copies", "echo", "class", "--out", "copies", "--sources", "sources");

        Assert.That(
            outcome.Output.WithSlashes(),
            Does.StartWith("Submissions compared: 3. Pairs to look at: 1, in copies/index.html.\n"),
            outcome.Error);
        Assert.That(course.Read("copies/index.html"), Does.Contain(">alice and bob</a>"));
        Assert.That(course.Read("copies/pair-1.html"), Does.Contain("href=\"#b0-").And.Contains("href=\"#a0-"));
        Assert.That(course.Read("sources/submissions/bob/echo/src/Theirs.cs"), Does.Contain("words"));
    }

    [Test]
    public void Teams_of_one_name_in_two_sections_are_compared()
    {
        using var course = new EchoClass();
        foreach (string name in (string[])["ana", "cy"]) course.Add(name, Loop);
        File.WriteAllText(course.PathOf("roster.csv"), "login,section,team\nana,A,1\nbo,A,1\ncy,B,1\ndi,B,1\n");

        var outcome = LabsProcess.RunIn(course.Folder, "copies", "echo", "class", "--out", "copies", "--roster", "roster.csv");

        Assert.That(outcome.Output, Does.Contain("Pairs to look at: 1,"), outcome.Error);
    }

    [Test]
    public void A_copy_of_a_solution_of_the_course_is_shown_once()
    {
        using var course = new EchoClass();
        var catalog = new LabCatalog(Labs.Testing.Repository.RootAbove(AppContext.BaseDirectory)!);
        var solution = SubmissionLocator.ReadSolution(catalog, catalog.LabOf("kv-server")).Files;
        OutputFile.WriteAll(course.PathOf("class/alice"), [.. solution.Select(file => Disguise.Of(file, seed: 1))]);

        var outcome = LabsProcess.RunWith([("LABS_ROOT", catalog.Root)], course.Folder, "copies", "kv-server", "class", "--out", "copies");

        Assert.That(outcome.Output, Does.Contain("Pairs to look at: 1,").And.Contain("with the reference solution and "), outcome.Error);
        Assert.That(course.Read("copies/index.html"), Does.Match(">alice and the (reference solution|variant [a-z-]+)</a>"));
    }

    [Test]
    public void Older_submissions_are_shown_with_the_name_of_their_folder()
    {
        using var course = new EchoClass();
        course.Add("alice", Loop);

        // Shells complete the name of a folder with a slash.
        var outcome = LabsProcess.RunIn(course.Folder, "copies", "echo", "class", "--out", "copies", "--against", "class/");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(course.Read("copies/index.html"), Does.Contain(">alice and class/alice</a>"));
    }

    [Test]
    public void The_results_of_a_class_are_not_replaced()
    {
        using var course = new EchoClass();
        course.Add("alice", "return text;");
        Directory.CreateDirectory(course.PathOf("out"));
        File.WriteAllText(course.PathOf("out/batch.txt"), "");

        var outcome = LabsProcess.RunIn(course.Folder, "copies", "echo", "class", "--out", "out");

        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(
            2, "", "labs: out contains the results of 'labs batch'; choose another folder with --out\n")));
    }

    [Test]
    public void An_output_folder_that_is_a_file_is_refused_in_one_line()
    {
        using var course = new EchoClass();
        course.Add("alice", "return text;");
        File.WriteAllText(course.PathOf("notes.txt"), "");

        var outcome = LabsProcess.RunIn(course.Folder, "copies", "echo", "class", "--out", "notes.txt");

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")));
        Assert.That(outcome.Error, Does.Match("^labs: notes.txt can't be created: [^\n]+\n$"));
    }

    private static ComparedSubmission Compared(string name, IReadOnlyList<SourceFile> files) =>
        new(name, name, files, new Fingerprints(files, NoFingerprints));

    private static SimilarPair Compare(ComparedSubmission one, ComparedSubmission other) => SimilarPair.RankPairs([one, other]).Single();
}
