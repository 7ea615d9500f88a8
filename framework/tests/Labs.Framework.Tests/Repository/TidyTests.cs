using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Checks the repository's own rules, which no compiler knows, and that each rule finds a violation.</summary>
[TestFixture]
internal sealed class TidyTests
{
    private const string PoolContinuations = "RunContinuationsAsynchronously";

    // In two parts, so that the rules don't find their own samples.
    private const string Mark = "TO" + "DO";
    private const string Home = "/ho" + "me/";

    private static readonly Regex Codec = new("System.Text.Json|^Json|MessagePack");

    // LAB-AUTHORS.md creates the last one.
    private static readonly Regex AnyLab =
        new(string.Join('|', WorkingTree.Labs.Append("key-cache").Select(Naming)), RegexOptions.IgnoreCase);

    private static IEnumerable<RepositoryFile> FilesWithoutLabNames => WorkingTree.Files.Where(file =>
        (file.IsIn("framework") || file.IsIn("grader")) && !file.IsOfTests && (file.IsCode || file.IsProject));

    // A lab can have an ordinary word as its name, such as 'queue'. Only its folder and its namespace certainly mean the lab.
    // The word 'draft' doesn't name a lab.
    private static string Naming(string lab) => lab.Contains('-', StringComparison.Ordinal) || lab is "raft" or "paxos"
        ? $@"(?<!\bd){lab.Replace("-", "-?", StringComparison.Ordinal)}"
        : $@"labs/{lab}\b|{lab}Lab\b";

    // These two files watch over the students' own use of System.Text.Json, and encode nothing.
    private static bool MayNameCodecs(RepositoryFile file) =>
        file.IsIn("framework/Labs.Wire")
        || file.Path is "framework/Labs.Simulation/Woven/JsonContent.cs" or "framework/Labs.Simulation/Woven/UnixLineEnds.cs";

    [Test]
    public void No_file_or_line_is_too_long()
    {
        Assert.That(WorkingTree.Code.SelectMany(TidyRules.TooLong), Is.Empty);
        Assert.That(TidyRules.TooLong(Sample(new string('\n', 500))), Has.Exactly(1).Items);
        Assert.That(TidyRules.TooLong(Sample("//" + new string('x', 140))), Has.Exactly(1).Items);
        Assert.That(TidyRules.TooLong(Sample($"class C {{ string s = \"{new string('x', 140)}\"; }}")), Is.Empty);
    }

    [Test]
    public void Only_skeletons_have_marks_of_unfinished_work()
    {
        var files = WorkingTree.Code.Where(file => !Regex.IsMatch(file.Path, "^labs/[^/]+/src/|/tests/.+/src/"));

        Assert.That(files.SelectMany(TidyRules.Unfinished), Is.Empty);
        Assert.That(TidyRules.Unfinished(Sample($"class C {{ }} // {Mark}: later")), Has.Exactly(1).Items);
        Assert.That(TidyRules.Unfinished(Sample($"class C {{ string s = \"{Mark}\"; }}")), Is.Empty);
    }

    [Test]
    public void A_file_has_at_most_one_public_type()
    {
        var files = WorkingTree.Code.Where(file => (file.IsIn("framework") || file.IsIn("grader")) && !file.IsOfTests);

        Assert.That(files.SelectMany(TidyRules.SeveralPublicTypes), Is.Empty);
        Assert.That(TidyRules.SeveralPublicTypes(Sample("public class A { public class B; } public enum C;")), Has.Exactly(1).Items);
        Assert.That(TidyRules.SeveralPublicTypes(Sample("namespace N; public class A { public class B; } class C;")), Is.Empty);
    }

    [Test]
    public void No_code_of_the_framework_or_the_grader_names_a_lab()
    {
        Assert.That(WorkingTree.Labs, Is.Not.Empty);
        string lab = WorkingTree.Labs.First();

        Assert.That(FilesWithoutLabNames.SelectMany(file => TidyRules.Says(file, AnyLab)), Is.Empty);
        Assert.That(TidyRules.Says(Sample($"class C {{ string s = \"labs/{lab}/tests\"; }}"), AnyLab), Has.Exactly(1).Items);
        Assert.That(TidyRules.Says(Sample($"// As in {lab}.\nclass C {{ }}"), AnyLab), Is.Empty);
        Assert.That(TidyRules.Says(Sample("class EventQueue { }"), new Regex(Naming("queue"), RegexOptions.IgnoreCase)), Is.Empty);
    }

    [Test]
    public void The_simulation_completes_no_task_through_the_thread_pool()
    {
        var word = new Regex(PoolContinuations);

        var files = WorkingTree.Code.Where(file => file.IsIn("framework/Labs.Simulation"));

        Assert.That(files.SelectMany(file => TidyRules.Says(file, word)), Is.Empty);
        Assert.That(TidyRules.Says(Sample($"class C {{ object o = {PoolContinuations}; }}"), word), Has.Exactly(1).Items);
    }

    [Test]
    public void Real_servers_read_no_clock_that_can_be_set()
    {
        var word = new Regex("UtcNow|DateTime|TickCount");

        var files = WorkingTree.Code.Where(file => file.IsIn("framework/Labs.Runtime"));

        Assert.That(files.SelectMany(file => TidyRules.Says(file, word)), Is.Empty);
        Assert.That(TidyRules.Says(Sample("class C { object o = TimeProvider.System.GetUtcNow(); }"), word), Has.Exactly(1).Items);
    }

    [Test]
    public void Commands_reach_the_console_the_folder_and_the_environment_only_through_their_context()
    {
        var word = new Regex(@"(?<![\w.])(Ansi)?Console\.(?!Create)[A-Z]|CurrentDirectory|[GS]etEnvironmentVariable|AppContext\.SetData");
        // These files belong to the start of a process.
        string[] entryPoints = ["Program.cs", "Terminal/CommandContext.cs", "Terminal/ConsoleEncoding.cs", "Running/Nodes/NodeMain.cs"];

        var files = WorkingTree.Code.Where(file => file.IsIn("grader") && !file.IsIn("grader/tests") && !file.IsIn("grader/Processes")
            && !entryPoints.Contains(file.Path["grader/".Length..]));

        Assert.That(files.Where(file => word.IsMatch(file.Text)).Select(file => file.Path), Is.Empty, "Use the CommandContext instead.");
        Assert.That(word.Count("using Spectre.Console; Console.Write(Environment.CurrentDirectory);"), Is.EqualTo(2));
    }

    [Test]
    public void No_regular_expression_fails_if_the_machine_stalls()
    {
        var files = WorkingTree.Code.Where(file => file.Text.Contains("Regex", StringComparison.Ordinal));
        var sample = Sample("""
            class C
            {
                [GeneratedRegex("a", RegexOptions.None, 1000)] partial Regex A();
                bool B => Regex.IsMatch("", "b", RegexOptions.None, TimeSpan.FromSeconds(9));
            }
            """);

        Assert.That(files.SelectMany(TidyRules.ShortRegexLimits), Is.Empty);
        Assert.That(TidyRules.ShortRegexLimits(sample), Has.Exactly(2).Items);
    }

    // By default, a console of Spectre turns colours on in a job of GitHub.
    [Test]
    public void The_grader_and_its_tests_each_create_consoles_in_one_place()
    {
        var files = WorkingTree.Code.Where(file => file.IsIn("grader"))
            .Where(file => file.Text.Contains("AnsiConsole.Create", StringComparison.Ordinal));

        Assert.That(files.Select(file => Path.GetFileName(file.Path)), Is.EquivalentTo(["Screen.cs", "TestConsole.cs"]));
    }

    [Test]
    public void Only_Labs_Wire_names_a_codec()
    {
        string[] folders = ["framework/Labs.Framework", "framework/Labs.Simulation", "framework/Labs.Checking"];
        var files = WorkingTree.Code.Where(file => folders.Any(file.IsIn) && !MayNameCodecs(file));

        Assert.That(files.SelectMany(file => TidyRules.Says(file, Codec)), Is.Empty);
        Assert.That(TidyRules.Says(Sample("class C { object o = JsonSerializer.Serialize(1); }"), Codec), Has.Exactly(1).Items);
    }

    [Test]
    public void No_file_has_a_path_of_a_particular_machine()
    {
        Assert.That(WorkingTree.Files.SelectMany(TidyRules.MachinePaths), Is.Empty);
        Assert.That(TidyRules.MachinePaths(Sample($"// see {Home}student/labs")), Has.Exactly(1).Items);
    }

    [Test]
    public void Every_link_in_a_document_has_a_target()
    {
        // Links in a template are relative to the place where the handout puts it.
        const string Templates = "grader/Authoring/Handouts/students/";
        var documents = WorkingTree.Files.Where(file => file.Path.EndsWith(".md", StringComparison.Ordinal)).Select(file =>
            file.Path.StartsWith(Templates, StringComparison.Ordinal) ? file with { Path = file.Path[Templates.Length..] } : file);

        Assert.That(documents.SelectMany(file => TidyRules.BrokenLinks(file, Exists)), Is.Empty);
        Assert.That(TidyRules.BrokenLinks(new("README.md", "[a](nowhere.md)"), Exists), Has.Exactly(1).Items);
        Assert.That(TidyRules.BrokenLinks(new("labs/README.md", "[a](../LICENSE) [b](#part) [c](https://example.org)"), Exists), Is.Empty);
    }

    private static bool Exists(string path) => Path.Exists(WorkingTree.FullPath(path));

    private static RepositoryFile Sample(string text) => new("framework/Labs.Sample/Sample.cs", text);
}
