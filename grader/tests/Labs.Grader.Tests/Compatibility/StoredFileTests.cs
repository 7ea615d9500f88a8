using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Labs.Checking;
using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the files that earlier releases wrote still open.</summary>
public sealed class StoredFileTests
{
    private static readonly string[] All = ["1.0.0", "1.1.0", "1.2.0"];

    private interface IOffer
    {
        int Amount { get; }
    }

    [Test]
    public void A_result_with_the_parts_of_its_failures_is_written_again_with_the_same_bytes() =>
        A_result_is_written_again_with_the_same_bytes("1.3.0", "result.json");

    [Test]
    public void A_result_with_early_ends_hidden_scenarios_or_models_is_written_again_with_the_same_bytes(
        [Values("early", "hidden", "handout", "model")] string kind) =>
        A_result_is_written_again_with_the_same_bytes("1.4.0", $"{kind}-result.json");

    [Test]
    public void A_result_is_written_again_with_the_same_bytes(
        [ValueSource(nameof(All))] string release, [Values("result.json", "secret-result.json", "share-2.json")] string name)
    {
        byte[] stored = File.ReadAllBytes(Releases.PathOf(release, name));
        using var again = new MemoryStream();

        ResultFile.Write(again, ResultReader.Read(stored));

        // An elapsed time that was rounded to 5.320 is read as 5.32.
        string expected = Regex.Replace(
            Encoding.UTF8.GetString(stored), @"(?<=wallSeconds"": [0-9.]+)0(?=,)", "", RegexOptions.None, TimeSpan.FromMinutes(1));
        Assert.That(Encoding.UTF8.GetString(again.ToArray()), Is.EqualTo(expected));
    }

    [Test]
    public void The_shares_of_one_release_are_merged([ValueSource(nameof(All))] string release)
    {
        using var folder = new ScratchFolder();
        string merged = Path.Combine(folder.Path, "merged.json");

        var outcome = Releases.Run("merge", $"{release}/share-1.json", $"{release}/share-2.json", "--json", merged);

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(WithoutTime(merged), Is.EqualTo(WithoutTime(Releases.PathOf(release, "result.json"))));

        static IEnumerable<string> WithoutTime(string file) =>
            File.ReadLines(file).Where(line => !line.Contains("wallSeconds", StringComparison.Ordinal));
    }

    [Test]
    public void Shares_of_two_releases_are_refused_with_both_versions()
    {
        using var folder = new ScratchFolder();

        var outcome = Releases.Run("merge", "1.1.0/share-1.json", "1.0.0/share-2.json", "--json", Path.Combine(folder.Path, "merged.json"));

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.Contain("share 2/2 was graded by release 1.0.0, but share 1/2 by release 1.1.0"));
    }

    [Test]
    public void A_schedule_is_written_again_with_the_same_bytes([ValueSource(nameof(All))] string release)
    {
        string path = Releases.PathOf(release, "schedule.json");
        using var again = new MemoryStream();

        ScheduleFile.Read(File.ReadAllText(path)).Write(again);

        Assert.That(again.ToArray(), Is.EqualTo(File.ReadAllBytes(path)));
    }

    [Test]
    public void A_lab_file_is_read([ValueSource(nameof(All))] string release)
    {
        var lab = Lab.Load(Releases.PathOf(release, "echo.lab.json"));

        Assert.That((lab.Name, lab.Owns.Single(), lab.Parts.Count), Is.EqualTo(("echo", "src/**/*.cs", 2)));
        Assert.That(lab.Scenarios[1], Is.EqualTo(new LabScenario("It_comes_back_within_a_second", 2, 40, new Tolerance(1, 10))));
    }

    [Test]
    public void A_lab_file_says_since_when_its_searches_are_the_same() =>
        Assert.That(Lab.Load(Releases.PathOf("1.3.0", "kv-server.lab.json")).SearchesSince, Is.EqualTo("1.3.0"));

    [Test]
    public void A_lab_file_has_its_hidden_scenarios_and_the_copy_for_students_has_their_points()
    {
        var own = Lab.Load(Releases.PathOf("1.4.0", "vault.lab.json"));
        var handedOut = Lab.Load(Releases.PathOf("1.4.0", "handout.lab.json"));

        Assert.That(own.Scenarios.Select(scenario => scenario.IsHidden), Is.EqualTo([true, false, true]));
        Assert.That(handedOut.Parts.Single().HiddenPoints, Is.EqualTo(20));
    }

    [Test]
    public void A_lab_file_has_its_models_and_what_its_parts_need()
    {
        var lab = Lab.Load(Releases.PathOf("1.4.0", "kv-raft.lab.json"));

        Assert.That(lab.Models, Is.EqualTo(["raft"]));
        Assert.That(lab.Parts[2].Needs, Is.EqualTo(["B", "raft/D"]));
    }

    [Test]
    public void A_shown_trial_names_the_model_on_which_it_ran()
    {
        using var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.4.0", "student.zip"), folder.Path);

        Assert.That(new ShownTrialStore(folder.Path).Last()?.Models, Is.EqualTo(["echo"]));
    }

    [Test]
    public void A_result_with_statements_and_callers_is_written_again_with_the_same_bytes() =>
        A_result_is_written_again_with_the_same_bytes("1.5.0", "place-result.json");

    [Test]
    public void A_last_grade_and_a_finding_of_watch_name_their_model()
    {
        using var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf("1.5.0", "student.zip"), folder.Path);
        var catalog = new LabCatalog(folder.Path);

        Assert.That(new LastGrades(catalog).Find("relay", "A")?.Models, Is.EqualTo(["echo"]));
        Assert.That(new WatchRecords(catalog, "relay").Find("B")?.Models, Is.EqualTo(["echo"]));
    }

    [Test]
    public void A_course_has_its_settings_and_its_optional_lab()
    {
        var settings = CourseSettings.Load(Releases.PathOf("1.5.0", "course"));

        Assert.That(settings.Labs, Is.EqualTo(["detector"]));
        Assert.That((settings.Hints, settings.TrialsOnPush, settings.WithholdHidden), Is.EqualTo((false, 5, true)));
        Assert.That(Lab.Load(Releases.PathOf("1.5.0", "course/labs/detector/lab.json")).IsOptIn, Is.True);
    }

    [Test]
    public void The_next_handout_is_compared_with_the_last_one()
    {
        using var folder = new ScratchFolder();
        Directory.CreateDirectory($"{folder.Path}/solutions-private");
        Directory.CreateDirectory($"{folder.Path}/.labs");
        File.Copy(Releases.PathOf("1.5.0", "last-handout.txt"), $"{folder.Path}/.labs/last-handout.txt");

        var news = new HandoutReport(new LabCatalog(folder.Path), new CourseSettings()).RecordDisclosures(["kv-server", "raft"], []);

        Assert.That(news, Is.EqualTo(["the lab raft"]));
    }

    [Test]
    public void An_interface_and_a_descending_set_keep_their_texts_in_a_history()
    {
        var stored = File.ReadLines(Releases.PathOf("1.5.0", "history.jsonl"))
            .Select(line => HistoryLine.Parse(Encoding.UTF8.GetBytes(line)).Text("value"));
        var ranking = new SortedSet<int>([0, 1000], Comparer<int>.Create((one, other) => other - one));

        Assert.That(stored, Has.Member(TextOf<IOffer>(new Offer(6))).And.Member(TextOf(ranking)));

        static string? TextOf<T>(T result) =>
            new Model<int>("model", 0).DefineRead<int, T>("read", (_, _) => result).Returned(0, 0, result, 1, 2).Value;
    }

    [Test]
    public void Failed_seeds_are_remembered([ValueSource(nameof(All))] string release)
    {
        using var folder = new ScratchFolder();
        Directory.CreateDirectory($"{folder.Path}/.labs");
        File.Copy(Releases.PathOf(release, "failures.txt"), $"{folder.Path}/.labs/failures");

        var seeds = new RememberedSeeds(folder.Path).Of("kv-server", "Many_clients_share_a_key_on_an_unreliable_network").ToList();

        Assert.That(seeds, Has.Member(1UL).And.Count.EqualTo(File.ReadAllLines(Releases.PathOf(release, "failures.txt")).Length));
    }

    [TestCase("1.0.0", 1, "ILLEGAL: 5 operations on 1 key")]
    [TestCase("1.1.0", 0, "OK: 20 operations on 1 key")]
    [TestCase("1.2.0", 0, "OK: 20 operations on 1 key")]
    public void A_history_has_the_same_verdict(string release, int status, string verdict)
    {
        var outcome = Releases.Run("history", $"{release}/history.jsonl", "--model", "kv");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((status, "")));
        Assert.That(outcome.Output, Does.StartWith(verdict));
    }

    [Test]
    public void A_history_that_names_its_format_is_checked()
    {
        var outcome = Releases.Run("history", "1.6.0/history.jsonl");

        Assert.That(outcome.Output, Does.StartWith("OK: 276 operations on 2 keys, linearizable as versioned-kv"), outcome.Error);
    }

    [Test]
    public void A_mutant_file_is_applied([ValueSource(nameof(All))] string release)
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.Run("mutants", "echo", "--mutant", Releases.PathOf(release, "says-no.mutant"), "--write", folder.Path);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(folder.Read("says-no/echo/src/EchoServer.cs"), Does.Contain("\"no\""));
    }

    // Only other programs read this format and the next, so a new file must have each member that they may use.
    [Test]
    [Category("Thorough")]
    public void A_kill_matrix_has_all_members_that_it_has_ever_had()
    {
        using var folder = new ScratchFolder();

        LabsProcess.RunIn(folder.Path, "mutants", "echo", "--mutant", "says-no", "--trials", "1", "--json", "kills.json");

        foreach (string release in All) AssertAllMembers(folder.Read("kills.json"), Releases.PathOf(release, "kills.json"));
    }

    [Test]
    [Category("Thorough")]
    public void The_figures_of_a_load_test_have_all_members_that_they_have_ever_had()
    {
        using var folder = new ScratchFolder();

        LabsProcess.RunIn(folder.Path, "run", "echo", "--servers", "1", "--clients", "1", "--duration", "1", "--json", "load.json");

        foreach (string release in All.Skip(1)) AssertAllMembers(folder.Read("load.json"), Releases.PathOf(release, "load.json"));
    }

    [Test]
    [Category("Thorough")]
    public void A_disk_opens_and_has_a_header_after_the_next_save([Values("1.1.0", "1.2.0")] string release)
    {
        using var folder = new ScratchFolder();
        ZipFile.ExtractToDirectory(Releases.PathOf(release, "disks.zip"), folder.Path);
        string[] arguments = ["echo", "--servers", "1", "--data", folder.Path];

        var first = LabsProcess.RunScript(LabsProcess.Root, arguments, "get x", "put y new");
        var second = LabsProcess.RunScript(LabsProcess.Root, arguments, "get x", "get y");

        Assert.That(first.Output, Does.Contain("\nx = kept ("));
        Assert.That(second.Output, Does.Contain("\nx = kept (").And.Contain("\ny = new ("));
        Assert.That(folder.Read("server-0/state"), Does.StartWith("labs-state/1\n"));
    }

    private static void AssertAllMembers(string current, string sample) =>
        Assert.That(Members(JsonNode.Parse(File.ReadAllText(sample)), "").Except(Members(JsonNode.Parse(current), "")), Is.Empty, sample);

    private static IEnumerable<string> Members(JsonNode? node, string path) => node switch
    {
        // The members of this object are the names of scenarios.
        JsonObject members when path != ".trialsNeeded" => members.SelectMany(member => Members(member.Value, $"{path}.{member.Key}")),
        JsonArray items => items.SelectMany(item => Members(item, $"{path}[]")),
        _ => [path == ".schema" ? $"{node}" : path],
    };

    private sealed record Offer(int Amount) : IOffer;
}
