using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Labs.Grader.Tests;

/// <summary>Checks that each route to a trial gives the same reason, story, timeline, rule, links, line of code and advice.</summary>
/// <remarks>The facts are taken from <c>grade</c>. Each case names a part of them, which shows that its situation has happened.</remarks>
[Category("Thorough")]
public sealed partial class SameWordsTests
{
    private const string Seed = "0x5f65360fc5f14384";
    private const string Put = "A_put_needs_the_right_version";
    private const string Store = "_entries[request.Key] = (request.Value, version + 1);";

    [TestCase("raft", "mutants/commits-old-terms-by-counting", "An_entry_of_an_old_term_is_not_committed_by_counting_its_copies",
        "^safety: .* only for entries of its own term. After that: ", "#old-terms")]
    [TestCase("raft", "mutants/truncates-on-every-append", "Immediate_duplicates_append_nothing_twice",
        @"^server \d removed index .*\. After that, liveness: timed out", "FAILURES.md#")]
    [TestCase("kv-server", "mutants/lock-is-watched-forever", "Waiting_clients_send_few_requests", "^budget: ", "FAILURES.md#",
        "^one client .* a lock", @"^labs/kv-server/tests/\w+\.cs:\d+$")]
    [TestCase("kv-raft", "mutants/released-but-not-removed", "A_deposed_leader_answers_its_waiting_callers",
        @"^exception: server \d threw", @"Waiter\.cs:\d+ in ")]
    public void A_mutants_failure_reads_the_same(string lab, string mutant, string scenario, params string[] expected)
    {
        using var folder = WithMutant(lab, mutant);

        AssertSameFailure(new Routes(folder, lab, scenario, Seed), expected);
        Assert.That(TimelineIn(folder.Read("summary.md")), Is.Not.Empty);
    }

    [TestCase("ArgumentOutOfRangeException.ThrowIfZero(version, \"server/0\");", "",
        @"^exception: server 0 threw .*: server/0 .*\\nActual value", "#what-failures-mean")]
    [TestCase("while (version >= 0) _entries.Remove(request.Key);", "",
        "^busy-loop: server 0 is stuck", @"\.cs:30 in KeyValueServer.OnPut")]
    [TestCase("version = Newest;", "private long Newest => Above(0); private long Above(long floor) => Math.Max(floor, Newest);",
        "KeyValueServer.Newest calls itself without end, through KeyValueServer.Above;")]
    [TestCase("if (version == 0) throw new NotImplementedException();", "", "^not written yet: ", @"KeyValueServer\.cs:30")]
    public void A_failure_in_the_students_code_reads_the_same(string statement, string members, params string[] expected)
    {
        using var folder = new ScratchFolder();
        foreach (string file in Directory.GetFiles(Path.Combine(BuiltLab.RootFolder, "solutions-private/kv-server/src"), "*.cs"))
        {
            string source = File.ReadAllText(file).Replace(Store, statement, StringComparison.Ordinal);
            source = source.Replace("private PutReply OnPut", $"{members} private PutReply OnPut", StringComparison.Ordinal);
            folder.Write($"labs/kv-server/src/{Path.GetFileName(file)}", source);
        }

        AssertSameFailure(new Routes(folder, "kv-server", Put, Seed), expected);
    }

    [TestCase("kv-server", "advice/lock-waits-a-second-for-a-get", "Search_in_locks", "0x06f1fae8baf8bbbb", "^bad-links: ")]
    [TestCase("paxos", "mutants/a-promise-clears-the-vote", "Clients_that_never_pause_are_all_served", Seed,
        @"^Advice .* your probe shows that the accepted ballot of server \d")]
    public void Advice_in_a_run_that_passes_reads_the_same(string lab, string mutant, string scenario, string seed, string expected)
    {
        using var folder = WithMutant(lab, mutant);
        var routes = new Routes(folder, lab, scenario, seed);

        string grade = routes.Grade();

        string[] facts = FactsIn(grade, Advice());
        Assert.That(facts, Has.Some.Match(expected).And.Some.Contains("FAILURES.md#"), grade);
        AssertAllHave(routes.Others(grade), facts);
    }

    private static void AssertSameFailure(Routes routes, string[] expected)
    {
        string grade = routes.Grade();

        string[] facts = FactsIn(grade, Reason());
        foreach (string pattern in expected) Assert.That(facts, Has.Some.Match(pattern), grade);
        var outputs = routes.Others(grade);
        outputs["Gradescope's test"] = routes.TestOnGradescope();
        AssertAllHave(outputs, facts);
        AssertAllHave(new() { ["Classroom"] = routes.MessageOnClassroom() }, [facts[0]]);
        foreach (var (route, output) in outputs) Assert.That(TimelineIn(output), Is.EqualTo(TimelineIn(grade)), $"{route}:\n{output}");
    }

    private static string[] TimelineIn(string output) => [.. TimelineRow().Matches(output).Select(row => Spaces().Replace(row.Value, " "))];

    private static void AssertAllHave(Dictionary<string, string> outputs, string[] facts)
    {
        using var scope = Assert.EnterMultipleScope();
        foreach (var (route, output) in outputs)
        {
            // A terminal needs the line of a heading, and a link on the web must not have it.
            bool isTerminal = route is "dotnet test" or "replay";
            Assert.That(output, Does.Not.Contain(isTerminal ? ".md#" : ".md:"), route);
            string unwrapped = Spaces().Replace(HeadingLine().Replace(output, ""), " ");
            foreach (string fact in facts) Assert.That(unwrapped, Does.Contain(Spaces().Replace(fact, " ")), $"{route}:\n{output}");
        }
    }

    private static string[] FactsIn(string grade, Regex headline)
    {
        var first = headline.Match(grade);
        Assert.That(first.Success, Is.True, grade);
        Assert.That(grade, Does.Not.Contain(".md#"));
        var rows = Row().Matches(grade, first.Index);
        return [.. rows.Prepend(first).Select(match => HeadingLine().Replace(match.Groups["fact"].Value, ""))];
    }

    private static ScratchFolder WithMutant(string lab, string mutant)
    {
        var folder = new ScratchFolder();
        string file = Path.Combine(BuiltLab.RootFolder, "solutions-private", lab, $"{mutant}.mutant");
        Run(folder, "mutants", lab, "--mutant", file, "--write", "mutants");
        Directory.Move(Path.Combine(folder.Path, "mutants", Path.GetFileName(mutant)), Path.Combine(folder.Path, "labs"));
        return folder;
    }

    private static string Run(ScratchFolder folder, params string[] arguments)
    {
        var outcome = LabsProcess.RunWith([("LABS_ROOT", BuiltLab.RootFolder)], folder.Path, arguments);
        Assert.That(outcome.Status, Is.LessThan(2), outcome.Error);
        return outcome.Output;
    }

    [GeneratedRegex(@"^Start here: .*\n  (?<fact>.*)", RegexOptions.Multiline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Reason();

    [GeneratedRegex(@"^(?<fact>Advice \(no points lost\): .*)", RegexOptions.Multiline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Advice();

    // A path begins at the working directory, so only its end is compared.
    [GeneratedRegex(
        @"^  (?:(?:rule|during) +(?<fact>.*)|(?:read|code|test) .*?(?<fact>labs/[\w-]+/(?:src/|tests/[\w/]*)?\w+\.(?:md|cs).*))",
        RegexOptions.Multiline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Row();

    // Routes wrap a row at different places, so only its mark, time and first words are compared.
    [GeneratedRegex(@"(?<=^ *)(?:> +)?\d+\.\d{3} s (?:\s+\S+){3}|\d+ facts? \w+ left out",
        RegexOptions.Multiline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimelineRow();

    [GeneratedRegex(@"(?<=\.md):\d+ (?=#)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex HeadingLine();

    [GeneratedRegex(@"--seed (?<seed>0x\w+)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SeedOption();

    [GeneratedRegex(@"\s+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Spaces();

    /// <summary>The ways in which a student gets to the first trial of a scenario.</summary>
    private sealed class Routes(ScratchFolder folder, string lab, string scenario, string seed)
    {
        private readonly Testing.Lab _lab = BuiltLab.All.Single(one => one.Name == lab).Lab;

        private string? Model => _lab.Models.SingleOrDefault();

        private string[] Trial =>
            [lab, "--scenario", scenario, "--submission", "labs", .. Model is null ? [] : (string[])["--with-model", Model]];

        public string Grade()
        {
            string[] files = ["--markdown", "summary.md", "--gradescope", "gradescope.json", "--classroom", "classroom.txt"];
            return Run(folder, ["grade", .. Trial, "--seed", seed, "--trials", "1", "--jobs", "1", .. files]);
        }

        /// <summary>Returns the outputs that show all facts. <see cref="Grade"/> has written their files.</summary>
        public Dictionary<string, string> Others(string grade)
        {
            // Unwritten code gets no command with a seed in a terminal.
            string trialSeed = SeedOption().Match(grade + folder.Read("summary.md")).Groups["seed"].Value;
            return new()
            {
                ["dotnet test"] = new StudentsTestRun(_lab, folder.Path, Model).Run(scenario, seed, trials: 1),
                ["replay"] = Run(folder, ["replay", .. Trial, "--seed", trialSeed, "--last", "1"]),
                ["Markdown"] = folder.Read("summary.md"),
                ["Gradescope"] = $"{JsonNode.Parse(folder.Read("gradescope.json"))!["output"]}",
            };
        }

        public string TestOnGradescope() => $"{JsonNode.Parse(folder.Read("gradescope.json"))!["tests"]![0]!["output"]}";

        public string MessageOnClassroom()
        {
            string json = Encoding.UTF8.GetString(Convert.FromBase64String(folder.Read("classroom.txt")));
            return $"{JsonNode.Parse(json)!["tests"]![0]!["message"]}";
        }
    }
}
