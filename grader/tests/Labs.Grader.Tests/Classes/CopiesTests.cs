using Labs.Grader.Classes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that copies are found despite disguises, and that other solutions don't count as copies.</summary>
public sealed class CopiesTests
{
    /// <summary>The body of a method, long enough for a copy of it to be listed.</summary>
    public const string Loop = """
        var heard = new Dictionary<string, int>();
        foreach (var one in text) { if (one > 3) heard[text] = one + 1; else heard.Clear(); }
        int[] widths = [.. text.Split(' ').Select(word => word.Length * 2 + 1)];
        for (int at = widths.Length; at-- > 1;) (widths[at], widths[0]) = (widths[0], widths[at] % 7);
        string mood = widths switch { [] => "quiet", [< 5, ..] => "short", _ => "long" };
        if (mood is not ("quiet" or "short") && heard.Count >= widths.Sum() << 4) heard.Remove(mood);
        return text;
        """;

    private const string Other = """
        int sum = 0;
        do { sum ^= text.Length << 2; } while (sum % 5 != 0 && sum < 9);
        switch (sum) { case 0: sum++; break; default: throw new Exception(); }
        Stack<(char Letter, bool IsOpen)> marks = new();
        while (marks.TryPop(out var top) && !top.IsOpen) marks.Push((text[^1], sum-- == -1));
        checked { sum += (int)Math.Floor(marks.Count / 2.5) | ~sum; }
        text ??= marks.Any(mark => mark.Letter != default) ? string.Empty : text?.ToUpperInvariant()!;
        return text;
        """;

    private static readonly StarterCode NoStarterCode = new([]);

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
            Compare(original, Compared("copy", [.. original.Versions[0].Files.Select(file => Disguise.Of(file, seed))])))).ToList();

        Assert.That(pairs.Select(pair => pair.Percent), Is.All.GreaterThan(40));
    }

    [Test]
    public void Solutions_of_different_labs_share_little_code()
    {
        var pairs = PairFinder.Pairs(Solutions, solutions: []);

        Assert.That(pairs.Select(pair => pair.Percent), Is.All.LessThan(40));
    }

    [Test]
    public void Code_that_was_handed_out_does_not_count_as_copied()
    {
        var files = Solutions[0].Versions[0].Files;
        var edited = files.Select(file => file.WithText(file.Text().Replace("public ", "public async "))).ToList();
        var starter = new StarterCode(files);

        Assert.That(new Fingerprints(files, starter).Count, Is.Zero);
        Assert.That(new Fingerprints(edited, starter).Count, Is.Zero);
    }

    [Test]
    public void The_code_that_comments_dictate_is_not_a_students_own()
    {
        const string Handlers = "node.Handle((Ask ask) => OnAsk(ask)); node.Every(Pace.Tick, () => Tick(node.Clock));";
        var starter = new StarterCode([SourceFile.OfText("Server.cs", $"// Don't forget the handlers: {Handlers}")]);
        SourceFile[] work = [SourceFile.OfText("Server.cs", $"void Start() {{ {Handlers} {Handlers} }}")];

        Assert.That(new Fingerprints(work, starter).Count, Is.Zero);
        Assert.That(new Fingerprints(work, new StarterCode([])).Count, Is.Positive);
    }

    [TestCase("labs/PAGE.md", "```csharp", "```")]
    [TestCase("labs/echo/PAGE.md", "   ~~~ C# title", "   ~~~")]
    public void A_sample_from_the_courses_pages_does_not_count_even_in_another_style(string page, string opening, string closing)
    {
        using var course = new EchoClass();
        string settings = File.ReadAllText(Path.Combine(LabsProcess.Root, "labs", "echo", "lab.json"));
        string text = $"```text\n{Other}\n```\n{opening}\n{Loop}\n{closing}\n".ReplaceLineEndings("\r\n");
        OutputFile.WriteAll(course.PathOf("course"), [SourceFile.OfText("labs/echo/lab.json", settings), SourceFile.OfText(page, text)]);
        foreach (string name in (string[])["ana", "bo"]) course.Add(name, Loop.Replace("heard", "this.seen").Replace("var this.", "var "));
        foreach (string name in (string[])["cy", "di"]) course.Add(name, Other);

        var outcome = LabsProcess.RunWith([("LABS_ROOT", "course")], course.Folder, "copies", "echo", "class", "--out", "copies");

        Assert.That(course.Read("copies/index.html"), Does.Contain(">cy and di</a>").And.Not.Contain("ana and bo"), outcome.Error);
    }

    [TestCase("heard.Clear();", "heard.Clear()")]
    [TestCase("heard.Clear(); }", "heard.Clear();")]
    [TestCase("heard.Clear(); }", "heard.Clear(); } }")]
    [TestCase("if (one > 3)", "if (one > 3")]
    [TestCase("if (one > 3)", "if one > 3)")]
    [TestCase("\"long\"", "\"long")]
    [TestCase("int[] widths", "<<<<<<< HEAD\nint[] widths")]
    public void Work_with_a_syntax_error_is_still_compared(string right, string wrong)
    {
        string source = $"class C {{ string A() {{\n{Loop}\n}} private string B() {{\n{Other}\n}} }}";
        var copy = Compared("copy", [SourceFile.OfText("C.cs", source.Replace(right, wrong))]);

        var pair = Compare(Compared("original", [SourceFile.OfText("C.cs", source)]), copy);

        Assert.That(source, Does.Contain(right));
        Assert.That(pair.IsWorthALook ? pair.Percent : 0, Is.AtLeast(60));
    }

    [Test]
    public void Identical_work_has_100_percent_and_is_named_apart_if_it_is_too_little()
    {
        using var course = new EchoClass();
        foreach (string name in (string[])["ana", "bo"]) course.Add(name, Loop);
        foreach (string name in (string[])["cy", "di"])
            course.Add(name, Other[..Other.IndexOf("switch", StringComparison.Ordinal)] + "F(sum);");

        var outcome = Copies(course, "echo", "class");

        Assert.That(outcome.Output, Does.Contain("Pairs to look at: 1,"), outcome.Error);
        Assert.That(course.Read("copies/index.html"), Does.Match(">100 %.*>ana and bo</a>"));
        Assert.That(course.Read("copies/index.html"), Does.Match("(?s)<details>.*too little code: 1\\..*>100 %.*>cy and di</a>"));
        Assert.That(course.Read("copies/pair-2.html"), Does.Contain("<h1>cy and di: 100 %"));
    }

    [Test]
    public void The_five_closest_pairs_below_the_limit_get_pages_but_are_not_pairs_to_look_at()
    {
        using var course = new EchoClass();
        string[] names = ["ana", "bo", "cy", "di"];
        foreach (var (i, name) in names.Index()) course.Add(name, $"{Loop.Split('\n')[2]} F(widths); {OwnCode(seed: i, statements: 50)}");

        var outcome = Copies(course, "echo", "class");

        string[] lists = course.Read("copies/index.html").Split("<details>");
        Assert.That(outcome.Output, Does.Contain("Pairs to look at: 0,"), outcome.Error);
        Assert.That(lists[0], Does.Contain("No pair shares enough code"));
        Assert.That(lists[1], Does.Contain("no proof").And.Match("median, which is [0-9]+ %").And.Contain("\"pair-5.html\""));
        Assert.That(course.Read("copies/pair-5.html"), Does.Contain("no proof").And.Contain("approximate").And.Contain("class=\"same\""));
        Assert.That(course.PathOf("copies/pair-6.html"), Does.Not.Exist);
    }

    [Test]
    public void The_closest_pairs_below_the_limit_are_ranked_and_work_that_has_barely_begun_comes_last()
    {
        PairSide large = SideOf(statements: 60), begun = SideOf(statements: 4);
        int[] counts = [0, 3, 1, 6, 2, 5, 4];
        SimilarPair[] pairs = [new(large, begun, Shared: 1), .. counts.Select(shared => new SimilarPair(large, large, shared))];

        Assert.That(pairs[0].Percent, Is.InRange(pairs[4].Percent + 1, SimilarPair.PercentMin - 1));
        Assert.That(new PairList(pairs).ClosestBelowLimit.Select(pair => pair.Shared), Is.EqualTo([6, 5, 4, 3, 2]));
        Assert.That(new PairList(pairs[..3]).ClosestBelowLimit, Is.EqualTo([pairs[2], pairs[0]]));

        static PairSide SideOf(int statements) => new(Compared("ana", []), VersionOf("", OwnCode(seed: 1, statements)));
    }

    [Test]
    public void A_pair_has_its_most_similar_versions_among_those_that_share_enough()
    {
        string tiny = Other[..Other.IndexOf("Stack", StringComparison.Ordinal)];
        ComparedSubmission ana = new("ana", "ana", [VersionOf("tiny", tiny), VersionOf("original", Loop + Other[tiny.Length..])]);
        string copy = Loop.Replace("int[]", "text += 1; int[]") + Loop;
        ComparedSubmission bo = new("bo", "bo", [VersionOf("tiny", tiny), VersionOf("copy", copy)]);

        var pair = Compare(ana, bo);

        Assert.That((pair.First.Version.Name, pair.Second.Version.Name), Is.EqualTo(("original", "copy")));
        Assert.That(pair.Percent, Is.LessThan(100));
    }

    [Test]
    public void The_index_lists_the_same_pairs_as_a_comparison_of_all_pairs()
    {
        var random = new Random(1);
        string[] lines = [.. Loop.Split('\n'), .. Other.Split('\n')];
        ComparedSubmission[] all = [.. Enumerable.Range(0, 80).Select(i => new ComparedSubmission(
            $"s{i:00}", Group: $"{random.Next(60)}", [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => RandomVersion())])
        { IsFromOutsideClass = i >= 70 })];
        var ranked = (
            from one in all.Index()
            from other in all.Skip(one.Index + 1)
            where one.Item.Group != other.Group && !one.Item.IsFromOutsideClass
            let versions =
                from first in one.Item.Versions
                from second in other.Versions
                let shared = first.Prints.Hashes.Intersect(second.Prints.Hashes).Count()
                select new SimilarPair(new(one.Item, first), new(other, second), shared)
            select versions.MaxBy(pair => pair.Similarity)).OrderByDescending(pair => pair.Similarity).ToList();
        var worthALook = ranked.FindAll(pair => pair.IsWorthALook);
        var named = new HashSet<string>();
        var expected = worthALook
            .Where((pair, i) => named.Add(pair.First.Submission.Name) | named.Add(pair.Second.Submission.Name) | i < 50).ToList();

        var list = new PairList(PairFinder.Pairs(all, solutions: []));

        Assert.That(expected, Has.Count.InRange(51, worthALook.Count - 1));
        Assert.That(list.Listed.SequenceEqual(expected));
        Assert.That((list.Compared, list.LeftOut), Is.EqualTo((ranked.Count, worthALook.Count - expected.Count)));

        ComparedVersion RandomVersion() => VersionOf("", string.Concat(lines.Where(_ => random.Next(4) > 0)));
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
        Assert.That(course.Read("sources/submissions/bob/echo/src/Theirs.cs"), Does.Contain("words"));
    }

    [TestCase("ana,A,1 bo,A,1 cy,B,1 di,B,1", "yes", 1, TestName = "Teams_of_one_name_in_two_sections_are_compared")]
    [TestCase("ana,A,Team_1 cy,A,team-1", "yes", 0, TestName = "Teammates_are_not_compared")]
    [TestCase("ana,A,1 cy,A,1", "no", 1, TestName = "Students_of_a_group_that_is_no_team_are_compared")]
    [TestCase("ana,A,1 cy,A,1", null, 1, TestName = "A_group_is_not_assumed_to_be_a_team")]
    [TestCase("ana,A,Tutorial cy,A,Tutorial", "yes", 1, TestName = "A_tutorial_among_the_teams_is_compared")]
    public void Only_teams_may_share_code(string students, string? teams, int pairs)
    {
        using var course = new EchoClass();
        foreach (string name in (string[])["ana", "cy"]) course.Add(name, Loop);
        File.WriteAllLines(course.PathOf("roster.csv"), students.Split(' ').Prepend("login,section,team"));

        var outcome = Copies(course, ["echo", "class", "--roster", "roster.csv", .. teams is null ? [] : new[] { "--teams", teams }]);

        Assert.That(outcome.Output, Does.Contain($"Pairs to look at: {pairs},"), outcome.Error);
        Assert.That(course.Read("copies/index.html").Contains("Teammates were not compared"), Is.EqualTo(pairs == 0));
    }

    [Test]
    public void A_large_group_hides_no_other_pair_and_the_list_says_what_it_leaves_out()
    {
        using var course = new EchoClass();
        for (int i = 10; i < 22; i++) course.Add($"s{i}", Loop + Loop);
        course.Add("yan", Other);
        course.Add("zed", Other + "while (true) { text += text; }");

        Copies(course, "echo", "class");

        Assert.That(course.Read("copies/index.html"), Does.Contain(">yan and zed</a>").And.Match("leaves out [0-9]+ more pairs"));
        Assert.That(Enumerable.Range(10, 12).Where(i => !course.Read("copies/index.html").Contains($"s{i}")), Is.Empty);
    }

    [Test]
    public void The_page_names_the_work_that_was_not_compared()
    {
        using var course = new EchoClass();
        course.Add("ana", Loop);
        File.WriteAllText(course.PathOf("class/bo.zip"), "not an archive");
        File.WriteAllText(course.PathOf("class/cy.cs"), "");

        Copies(course, "echo", "class");

        Assert.That(
            course.Read("copies/index.html"),
            Does.Contain("<li>bo: bo.zip is damaged").And.Contain("<li>cy.cs: ").And.Contain("No pair shares enough code"));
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
    public void Two_outside_folders_of_one_name_stay_apart()
    {
        using var course = new EchoClass();
        foreach (var (year, code) in new[] { ("2024", Loop), ("2025", Other) })
        {
            course.Add("ana", code);
            Directory.CreateDirectory(course.PathOf(year));
            Directory.Move(course.PathOf("class"), course.PathOf($"{year}/results"));
        }

        course.Add("bo", Loop + Other);

        var outcome = Copies(
            course, "echo class --sources sources --against 2024/results --against 2025/results --against 2025/results/".Split(' '));

        Assert.That(outcome.Output, Does.StartWith("Submissions compared: 3."), outcome.Error);
        Assert.That(course.Read("copies/index.html"), Does.Contain(">bo and 2024/results/ana<").And.Contain(">bo and 2025/results/ana<"));
        Assert.That(course.Read("sources/submissions/2024-results-ana/echo/src/Theirs.cs"), Does.Contain(Loop));
        Assert.That(course.Read("sources/submissions/2025-results-ana/echo/src/Theirs.cs"), Does.Contain(Other));
    }

    [TestCase("--out")]
    [TestCase("--sources")]
    public void A_folder_with_other_files_is_refused_before_anything_is_written(string option)
    {
        using var course = new EchoClass();
        course.Add("alice", Loop);
        File.WriteAllText(course.PathOf("index.html"), "<title>Lab 1</title>");
        var before = course.Files("");

        var outcome = LabsProcess.RunIn(
            course.Folder, "copies", "echo", "class", option, ".", option == "--out" ? "--sources" : "--out", "new");

        Assert.That(outcome.Error, Does.StartWith($"labs: . contains other files; name a new or empty folder with {option}"));
        Assert.That(course.Files(""), Is.EqualTo(before));
    }

    [TestCase("sources")]
    [TestCase("copies")]
    public void A_second_run_replaces_its_own_files_and_keeps_those_of_the_user(string sources)
    {
        using var course = new EchoClass();
        foreach (string name in (string[])["ana", "bo"]) course.Add(name, "text = $\"{text}\";" + Loop);
        Copies(course, "echo", "class", "--sources", sources);
        string[] added = ["copies/pair-7.html", $"{sources}/submissions/ana/echo/src/Mine.cs"];
        foreach (string file in added) File.WriteAllText(course.PathOf(file), "mine");
        // The manual has this step for JPlag.
        string exported = $"{sources}/submissions/ana/echo/src/Theirs.cs";
        File.WriteAllText(course.PathOf(exported), course.Read(exported).Replace("$", ""));
        Folders.Delete(course.PathOf("class/bo"));

        var outcome = Copies(course, "echo", "class", "--sources", sources);

        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        Assert.That(added.Select(course.Read), Is.All.EqualTo("mine"));
        Assert.That(new[] { "copies/pair-1.html", $"{sources}/submissions/bo" }.Select(course.PathOf), Has.None.Exist);
    }

    [Test]
    public void A_page_that_the_user_has_edited_is_not_overwritten()
    {
        using var course = new EchoClass();
        foreach (string name in (string[])["ana", "bo"]) course.Add(name, Loop);
        Copies(course, "echo", "class");
        File.AppendAllText(course.PathOf("copies/pair-1.html"), "Spoke to both on Monday.");
        var before = course.Files("copies");

        var outcome = Copies(course, "echo", "class");

        Assert.That(outcome.Error.WithSlashes(), Does.StartWith("labs: copies/pair-1.html would be overwritten, but you have added or edited it"));
        Assert.That(course.Files("copies"), Is.EqualTo(before));
    }

    [Test]
    public void A_folder_without_its_list_is_refused_so_that_notes_in_its_pages_stay()
    {
        using var course = new EchoClass();
        foreach (string name in (string[])["ana", "bo"]) course.Add(name, Loop);
        Copies(course, "echo", "class");
        foreach (string page in (string[])["index", "pair-1"]) File.AppendAllText(course.PathOf($"copies/{page}.html"), "Spoke to both.");
        File.Delete(course.PathOf("copies/.labs-out"));
        var before = course.Files("copies");

        var outcome = Copies(course, "echo", "class");

        Assert.That(outcome.Error, Does.StartWith("labs: copies contains other files; name a new or empty folder with --out"));
        Assert.That(course.Files("copies"), Is.EqualTo(before));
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

    // Returns statements that have next to nothing in common with those of another seed.
    private static string OwnCode(int seed, int statements)
    {
        var random = new Random(seed);
        return string.Concat(Enumerable.Range(0, statements)
            .Select(_ => $"F({string.Concat(random.GetItems(["a + ", "1 - ", "a * ", "1 / ", "a % ", "a, "], 6))}a);"));
    }

    private static LabsProcess.Outcome Copies(EchoClass course, params string[] arguments) =>
        LabsProcess.RunIn(course.Folder, ["copies", .. arguments, "--out", "copies"]);

    private static ComparedSubmission Compared(string name, IReadOnlyList<SourceFile> files) =>
        new(name, name, [new ComparedVersion(name: "", files, NoStarterCode)]);

    private static ComparedVersion VersionOf(string name, string code) =>
        new(name, [SourceFile.OfText("Code.cs", $"void Run() {{ {code} }}")], NoStarterCode);

    private static SimilarPair Compare(ComparedSubmission one, ComparedSubmission other) => PairFinder.Pairs([one, other], []).Single();
}
