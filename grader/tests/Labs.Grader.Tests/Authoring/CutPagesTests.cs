using System.Text.RegularExpressions;
using CsCheck;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks what is left of a course that drops parts or hints.</summary>
public sealed class CutPagesTests
{
    private const string PageWithPartC = """
        # Lab

        It has one idea. In part C you build
        a lock. Part C has a limit. It is short.

        Contents: [Part B](#part-b) · [Part C: a lock](#part-c-a-lock) ·
        [More](MORE.md) · [End](#end)

        ## Part B

        ```
        ## Part C: only code
        ./lab grade kv-server --part C
        class Clerk
        {
            void Get();   // part B
            void Wait();  // part C
        }

        class Lock
        {
            void Acquire();  // part C
            void Release();  // part C
        }
        ```

        <!-- limits: C except fast-lock -->
        | rule |

        <!-- rules: C -->
        | rule |

        - In part C, clients crash. They restart.
        - In parts B and C, see [the lock](#part-c-a-lock).

        ## Part C: a lock

        ### Its steps

        Text.

        ## More

        [MORE.md](MORE.md) has more.

        ## End

        Text.
        """;

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [Test]
    public void A_page_for_release_1_10_loses_the_members_of_a_dropped_part()
    {
        var pages = Cut(hasHints: true, ("README.md", File.ReadAllText(Releases.PathOf("1.10.0", "page.txt"))));

        Assert.That(pages.Single().Text(), Does.Contain("Get();").And.Not.Contain("Wait();"));
    }

    [Test]
    public void A_dropped_part_leaves_no_section_table_command_or_link()
    {
        var pages = Cut(hasHints: true, ("README.md", PageWithPartC), ("MORE.md", "# More\n\nText.\n\n## Part C: more\n\nText."));

        Assert.That(pages.Single().Text(), Is.EqualTo("""
            # Lab

            > This course leaves out part C. Ignore any text and code that is only for that part.

            It has one idea. Part C has a limit. It is short.

            Contents: [Part B](#part-b) · [End](#end)

            ## Part B

            ```
            ## Part C: only code
            class Clerk
            {
                void Get();   // part B
            }
            ```

            - In parts B and C, see the lock.

            ## End

            Text.

            """));
    }

    [Test]
    public void Without_hints_a_section_to_which_failures_link_states_its_rule()
    {
        var pages = Cut(hasHints: false, ("FAILURES.md", """
            # Failures

            Replies have leader hints. The causes are folded away as hints. See the [mistakes](#mistakes).

            ## Old values

            Look for:

            <details>
            <summary>Hints</summary>

            <details><summary>More</summary>A cause.</details>

            Another cause.

            </details>

            ## Mistakes

            <details><summary>Hints</summary>
            A mistake.
            </details>
            """.ReplaceLineEndings("\r\n")));

        Assert.That(pages.Single().Text(), Is.EqualTo("""
            # Failures

            > This course leaves out the hints.

            Replies have leader hints. See the mistakes.

            ## Old values

            - A get never returns a version older than one that any client had seen before the call.

            """));
    }

    [Test]
    public void Any_page_can_be_cut_and_keeps_no_fold()
    {
        string[] lines =
        [
            "", "", "# T", "## Part C: x", "## Old values", "### Sub", "<details>", "</details>", "a <details>b</details> c", "| a |",
            "<!-- rules: C -->", "- [x](#sub)", "[y](#part-c-x) · [z](#sub) ·", "Part C is. Look:", "1. (Text. More.)", "    code",
        ];
        var lab = new LabPages(Without("kv-server", "C"), hasHints: false);

        Seeded.Check(Gen.Int[0, lines.Length - 1].Select(i => lines[i]).Array[0, 14], some =>
        {
            var pages = HandoutPages.Cut(
                [SourceFile.OfText("labs/kv-server/README.md", string.Join('\n', some))],
                new Dictionary<string, LabPages> { ["kv-server"] = lab });
            Assert.That(pages.Single().Text(), Does.Not.Contain("<details>").And.Not.Contain("## Part C"));
        });
    }

    [TestCase("One. <details>Secret.</details> Two. <details>Secret.</details> Three.")]
    [TestCase("One. <details>\nSecret.\n</details> Two. <details>\nSecret.\n</details> Three.")]
    [TestCase("One. <details><details>Secret.</details>Secret.</details> Two. <details>Secret.\n\nSecret.</details> Three.")]
    public void The_text_between_two_folds_on_one_line_stays(string text)
    {
        var pages = Cut(hasHints: false, ("FAILURES.md", $"# Failures\n\n{text}\n"));

        Assert.That(pages.Single().Text(), Is.EqualTo("# Failures\n\nOne.\n\nTwo.\n\nThree.\n"));
    }

    [TestCase(0, false)]
    [TestCase(1, true)]
    [TestCase(2, false)]
    public void The_standard_labs_keep_their_rules_and_have_no_dead_link(int dropped, bool hasHints)
    {
        var suites = Catalog.Labs().ToDictionary(
            lab => lab, lab => Without(lab, [.. Catalog.LabOf(lab).Parts.TakeLast(dropped).Select(part => part.Name)]));
        var files = new FileTree(Catalog.Course).ReadMatching("labs", path => path.EndsWith(".md", StringComparison.Ordinal));

        var pages = HandoutPages.Cut(files, suites.ToDictionary(suite => suite.Key, suite => new LabPages(suite.Value, hasHints)))
            .ToDictionary(page => page.Path, page => page.Text());

        var targets = pages
            .SelectMany(page => new MarkdownText(page.Value).Anchors.Select(anchor => $"{page.Key}#{anchor}").Append(page.Key));
        var links =
            from page in pages
            from link in Regex.Matches(page.Value, @"\]\(((?:[^)#:]+\.md)?)(#[^)]*)?\)")
            let file = link.Groups[1].Length == 0 ? Path.GetFileName(page.Key) : link.Groups[1].Value
            let path = Path.GetRelativePath(".", Path.Join(Path.GetDirectoryName(page.Key), file)).Replace('\\', '/')
            select $"{path}{link.Groups[2]}";
        var ofReports = suites.Values.SelectMany(built => built.Suite.KeptRules).Select(rule => rule.See);
        Assert.That(links.Concat(ofReports).Where(link => link.StartsWith("labs/", StringComparison.Ordinal)).Except(targets), Is.Empty);
        foreach (var (lab, built) in suites)
        {
            string text = string.Concat(pages.Where(page => page.Key.Split('/')[1] == lab).Select(page => page.Value));
            Assert.That(built.Suite.Rules.Where(rule => text.Contains($"| [{rule.Id}](")), Is.EqualTo(built.Suite.KeptRules), lab);
            Assert.That(text.Contains("<details>"), Is.EqualTo(hasHints), lab);
            Assert.That(built.Suite.DroppedParts.Where(part => Regex.IsMatch(text, $"(# Part|// part) {part}")), Is.Empty, lab);
        }
    }

    [Test]
    public void The_handout_of_a_course_on_a_model_says_so_once()
    {
        string labFile = LabFileWithout("kv-raft").Replace("\"models\"", "\"withModel\": [\"raft\"], \"models\"", StringComparison.Ordinal);
        var pages = new LabPages(Load("kv-raft", labFile), hasHints: true);

        string page = pages.Cut("README.md", "# Lab\n\nText.")!;

        Assert.That(page, Does.StartWith("# Lab\n\n> This course gives you a model of the lab `raft`."));
        Assert.That(pages.Cut("README.md", page), Is.EqualTo(page));
    }

    [Test]
    public void A_part_is_dropped_with_or_without_the_lines_of_its_scenarios()
    {
        var built = Without("kv-server", "C");
        var file = SourceFile.OfText("lab.json", LabFileWithout("kv-server", "C"));

        var forStudents = Load("kv-server", StudentsLabFile.Create(file, built.Suite, []).Text()).Suite;

        Assert.That(built.Suite.Scenarios.Select(scenario => scenario.Part).Distinct(), Is.EqualTo(["A", "B"]));
        Assert.That(forStudents.Scenarios.Select(scenario => scenario.Names), Is.EqualTo(built.Suite.Scenarios.Select(one => one.Names)));
        Assert.That(StudentsLabFile.Create(file, built.Suite, []).Text(), Does.Not.Contain("lock_"));
    }

    [TestCase("kv-server", "C", "")]
    [TestCase("kv-server", "A", "part A of kv-server for parts B and C of kv-server")]
    [TestCase("shard-kv", "B C", "")]
    [TestCase("raft", "F", "")]
    [TestCase("raft", "E", "part E of raft for part D of kv-raft")]
    [TestCase("raft", "D F G E", "parts D and E of raft for parts C and D of kv-raft|part D of raft for parts A, B and C of shard-kv")]
    public void The_parts_that_need_a_dropped_part_are_named(string lab, string parts, string gaps) => Assert.That(
        DroppedParts.Gaps(Catalog, Without(lab, parts.Split(' ')).Suite).Select(gap => gap.Split('.')[0]),
        Is.EqualTo(gaps.Split('|', StringSplitOptions.RemoveEmptyEntries).Select(gap => $"Students need the dropped {gap}")));

    [Test]
    public void A_lab_that_the_course_does_not_hand_out_needs_no_repair()
    {
        using var folder = new ScratchFolder();
        folder.Write("solutions-private/README.md", "");
        folder.Write(CourseSettings.FilePath, """{ "labs": ["raft"] }""");
        foreach (string lab in Catalog.Labs())
            folder.Write($"labs/{lab}/{Lab.FileName}", LabFileWithout(lab));
        var suite = Without("raft", "D", "E", "F", "G").Suite;

        Assert.That(DroppedParts.Gaps(new LabCatalog(folder.Path), suite), Is.Empty);
        folder.Write(CourseSettings.FilePath, """{ "labs": ["raft", "kv-raft"] }""");
        Assert.That(DroppedParts.Gaps(new LabCatalog(folder.Path), suite).Single(), Does.Contain(" of kv-raft."));
    }

    private static IReadOnlyList<SourceFile> Cut(bool hasHints, params (string Name, string Text)[] pages) => HandoutPages.Cut(
        [.. pages.Select(page => new SourceFile($"labs/kv-server/{page.Name}", System.Text.Encoding.UTF8.GetBytes(page.Text)))],
        new Dictionary<string, LabPages> { ["kv-server"] = new(Without("kv-server", "C"), hasHints) });

    private static BuiltSuite Without(string lab, params string[] parts) => Load(lab, LabFileWithout(lab, parts));

    private static string LabFileWithout(string lab, params string[] parts) => string.Join(
        '\n',
        File.ReadLines(Path.Combine(Catalog.LabsFolder, lab, Lab.FileName))
            .Where(line => !parts.Any(part => line.Contains($"\"name\": \"{part}\""))));

    private static BuiltSuite Load(string lab, string labFile)
    {
        using var folder = new ScratchFolder();
        folder.Write(Lab.FileName, labFile);
        var built = Catalog.LoadSuite(lab);
        return built with { Suite = BuiltSuite.Load(built.Files with { Lab = Path.Combine(folder.Path, Lab.FileName) }) };
    }
}
