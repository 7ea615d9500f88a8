using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Labs.Grader.Tests;

/// <summary>Crosses each kind of evidence with each output, on bugs in the real labs.</summary>
[Category("Thorough")]
public sealed class EvidenceRouteTests
{
    private const string Put = "A_put_needs_the_right_version";
    private const string Store = "_entries[request.Key] = (request.Value, version + 1);";
    private const string Swallows = "try { _entries.Add(request.Key, (request.Value, version + 1)); } catch (ArgumentException) { }";

    private static readonly string Root = Path.GetFullPath(Path.Combine(LabsProcess.Root, "..", ".."));

    [TestCase("raft", "vote-cleared-by-the-leader-of-the-term", @"_votedFor: \d -> null", "becomes leader")]
    [TestCase("raft", "log-not-saved", "restarts[^>]* loses \"c1\"", "servers hold|is held by", Category = "Long")]
    [TestCase("raft", "truncates-on-every-append-with-entries", "late: it was sent", Category = "Long")]
    [TestCase("raft", "one-server-at-a-time-gets-a-snapshot", "times in all", Category = "Long")]
    [TestCase("primary-backup", "state-taken-twice", @"loses ""\[\d+\.\d+\]"": _store", Category = "Long")]
    [TestCase("kv-server", "lock-is-watched-forever", @"sends GetRequest.* [\d,]+ times", Category = "Long")]
    [TestCase("kv-raft", "request-numbers-restart-after-a-crash", @"restarts with an empty disk _number: \d+ -> 0", "answers",
        Category = "Long")]
    [TestCase("broadcast", "does-not-count-itself", "gets Relay", "ends with _waiting", Category = "Long")]
    public void Each_output_has_the_evidence_of_a_mutant(string lab, string mutant, params string[] facts)
    {
        using var folder = new ScratchFolder();
        Run(folder, "mutants", lab, "--mutant", mutant, "--write", "class");
        Directory.Move(Path.Combine(folder.Path, "class", mutant), Path.Combine(folder.Path, "class", "one"));
        foreach (string probe in Directory.GetFiles(folder.Path, "*.Probe.cs", SearchOption.AllDirectories)) File.Delete(probe);
        var header = File.ReadLines(Path.Combine(Root, "solutions-private", lab, "mutants", $"{mutant}.mutant"));
        string scenario = header.Single(line => line.StartsWith("shows: ", StringComparison.Ordinal)).Split(':', ' ', ',')[2];
        string[] model = lab == "kv-raft" ? ["--with-model", "raft"] : [];

        var outputs = Outputs(folder, [lab, "--scenario", scenario, .. model]);

        AssertAllHave(outputs, facts);
    }

    [Test]
    public void Each_output_has_a_caught_exception_and_the_key()
    {
        using var folder = ServerWith(Swallows);

        var outputs = Outputs(folder, ["kv-server", "--scenario", Put]);
        outputs["shrink"] = Run(folder, "shrink", "kv-server", "--submission", "class/one", "--scenario", Put, "--seed", "0x1");
        Run(folder, "batch", "kv-server", "class", "--out", "results", "--part", "A", "--trials", "1", "--feedback", "feedback");
        outputs["batch"] = Read(folder, "feedback/one/report.md");

        AssertAllHave(outputs, ["throws ArgumentException", @"adds _entries\["]);
        Assert.That(outputs["annotation"], Does.Contain("kv-server/src/KeyValueServer.cs:").And.Contain("%0A  rule  "));
        var test = PictureIn(folder)["test"]!;
        Assert.That(File.ReadAllLines($"{test["path"]}")[(int)test["line"]!], Does.Contain(Put));
        outputs.Remove("picture");
        AssertAllHave(outputs, [$" test .*{test["file"]}:{test["line"]} "]);
    }

    [Test]
    [Category("Long")]
    public void A_turn_that_several_finders_name_has_one_row_and_leads_to_its_new_state()
    {
        using var folder = new ScratchFolder();
        Run(folder, "mutants", "raft", "--mutant", "vote-not-saved", "--write", "class");
        string[] trial = ["--scenario", "A_server_that_crashes_around_its_vote_votes_once", "--seed", "0x7875a7e878890c4b"];

        string report = Run(folder, ["shrink", "raft", .. trial, "--submission", "class/vote-not-saved", "--html", "run.html"]);

        Assert.That(report.Split("_votedFor: 0 -> null"), Has.Length.EqualTo(2), report);
        Assert.That(report.Split("_votedFor: null -> 2"), Has.Length.EqualTo(2), report);
        var picture = PictureIn(folder);
        int restart = (int)picture["evidence"]!.AsArray().Single(row => (bool)row!["isLead"]!)!["event"]!;
        Assert.That($"{picture["texts"]![(int)picture["kind"]![restart]!]}", Is.EqualTo("state"));
    }

    [Test]
    public void A_value_stays_text_and_a_secret_seed_stays_secret()
    {
        using var folder = ServerWith("""_entries[request.Key] = ("##[error]\u202e\n::error::x", version + 1);""");
        folder.Write("secret", "the secret of a course that is long enough");

        string log = Grade(folder, "kv-server", "--scenario", Put, "--seed-secret", "secret");

        string summary = Read(folder, "summary.md");
        Assert.That(summary, Does.Contain("adds _entries[").And.Not.Contain(FirstSeed(folder)[2..]));
        Assert.That(log + summary, Does.Not.Match(@"##\[|\u202e|\n\s*::error::x"));
    }

    [Test]
    public void A_field_that_is_too_costly_to_read_is_left_out_and_the_report_says_so()
    {
        const string Notes =
            "readonly object _notes = Enumerable.Repeat(new System.Text.StringBuilder { Length = 500_000 }, 200).ToList();";
        using var folder = ServerWith(Swallows, Notes);

        string log = Grade(folder, "kv-server", "--scenario", Put);

        Assert.That(log, Does.Contain("your fields are left out").And.Contain("  picture  "));
    }

    [Test]
    public void Neither_a_summary_nor_a_picture_quotes_a_reference()
    {
        using var folder = new ScratchFolder();
        Run(folder, "mutants", "kv-raft", "--mutant", "released-but-not-removed", "--write", "class");
        Directory.Move(Path.Combine(folder.Path, "class", "released-but-not-removed"), Path.Combine(folder.Path, "class", "one"));

        var outputs =
            Outputs(folder, ["kv-raft", "--scenario", "A_deposed_leader_answers_its_waiting_callers", "--with-reference", "raft"]);

        Assert.That(outputs["summary"], Does.Not.Contain("/raft/src").And.Not.Contain("AppendEntries"));
        Assert.That(PictureIn(folder)["code"]!.ToString(), Does.Contain("SetResult").And.Not.Contain("_currentTerm"));
    }

    [Test]
    [Category("Long")]
    public void A_summary_keeps_the_own_fields_that_a_reference_has_made_the_student_change()
    {
        using var folder = new ScratchFolder();
        Run(folder, "mutants", "kv-raft", "--mutant", "snapshot-without-versions", "--write", "class");
        Directory.Move(Path.Combine(folder.Path, "class", "snapshot-without-versions"), Path.Combine(folder.Path, "class", "one"));

        Grade(folder, "kv-raft", "--scenario", "A_server_that_lagged_behind_serves_from_a_snapshot", "--with-reference", "raft");

        Assert.That(
            Read(folder, "summary.md"),
            Does.Contain("restores a snapshot").And.Not.Contain("/raft/src").And.Not.Contain("InstallSnapshot"));
    }

    private static void AssertAllHave(Dictionary<string, string> outputs, string[] facts)
    {
        using var scope = Assert.EnterMultipleScope();
        foreach (var (name, output) in outputs)
        {
            string unwrapped = Regex.Replace(output, @"(?:\s|%0A)+", " ", RegexOptions.None, TimeSpan.FromMinutes(1));
            foreach (string fact in facts) Assert.That(unwrapped, Does.Match(fact), name);
        }
    }

    private static Dictionary<string, string> Outputs(ScratchFolder folder, string[] trial)
    {
        string[] log = Grade(folder, trial).Split("::error ", 2);
        string replay = Run(
            folder, ["replay", .. trial, "--submission", "class/one", "--seed", FirstSeed(folder), "--last", "1", "--html", "run.html"]);
        var rows = PictureIn(folder)["evidence"]!.AsArray().Select(row => $"{row!["text"]} {string.Join(' ', row["details"]!.AsArray())}");
        return new()
        {
            ["grade"] = log[0],
            ["annotation"] = $"::error {log[1]}",
            ["summary"] = Read(folder, "summary.md"),
            ["Gradescope"] = $"{JsonNode.Parse(Read(folder, "gradescope.json"))!["tests"]![0]!["output"]}",
            ["replay"] = replay,
            ["picture"] = string.Join('\n', rows),
        };
    }

    private static string Grade(ScratchFolder folder, params string[] options)
    {
        string[] files = ["--json", "result.json", "--markdown", "summary.md", "--gradescope", "gradescope.json"];
        return Run(folder, ["grade", .. options, "--submission", "class/one", "--trials", "12", "--jobs", "1", .. files]);
    }

    private static string FirstSeed(ScratchFolder folder) =>
        $"{JsonNode.Parse(Read(folder, "result.json"))!["tests"]![0]!["failures"]![0]!["seed"]}";

    private static JsonObject PictureIn(ScratchFolder folder) => CheckedPicture.DataIn(Read(folder, "run.html"));

    private static ScratchFolder ServerWith(string statement, string member = "")
    {
        var folder = new ScratchFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "class/one/kv-server/src"));
        foreach (string file in Directory.GetFiles(Path.Combine(Root, "solutions-private/kv-server/src"), "*.cs"))
        {
            string source = File.ReadAllText(file).Replace(Store, statement, StringComparison.Ordinal);
            source = source.Replace("private PutReply OnPut", $"{member} private PutReply OnPut", StringComparison.Ordinal);
            folder.Write($"class/one/kv-server/src/{Path.GetFileName(file)}", source);
        }

        return folder;
    }

    private static string Read(ScratchFolder folder, string file) => File.ReadAllText(Path.Combine(folder.Path, file));

    private static string Run(ScratchFolder folder, params string[] arguments)
    {
        (string, string)[] job = [("LABS_ROOT", Root), ("GITHUB_ACTIONS", "true"), ("GITHUB_WORKSPACE", folder.Path)];
        var outcome = LabsProcess.RunWith(job, folder.Path, arguments);
        Assert.That(outcome.Status, Is.LessThan(2), outcome.Error);
        return outcome.Output;
    }
}
