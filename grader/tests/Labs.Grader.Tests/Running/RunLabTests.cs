using System.Text.Json;

namespace Labs.Grader.Tests;

/// <summary>Tests the commands and options that labs add to <c>run</c>, on the real labs.</summary>
[Category("Thorough")]
public sealed class RunLabTests
{
    private static readonly string[] Reference = ["--submission", Path.Combine(Releases.Root, "solutions-private")];

    [Test]
    public void Servers_that_are_cut_off_are_seen_to_disagree()
    {
        // The first calls of a process can be too slow on a busy machine.
        var prompt = LabsProcess.RunScript(
            Releases.Root,
            ["eventual", "--servers", "2", .. Reference],
            "show", "get x", "session 1", "at 1 get x", "cut all", "at 0 add red apple", "at 1 count -3", "at 1 put x 1",
            "at 0", "get x", "show", "count x", "at 2 total", "total 3");

        Assert.That(prompt.Output, Does.Match("""
            \nserver 1, session 1: x = 1 \(stamp (?<stamp>[0-9]+)\), in [0-9.]+ ms
            server 0, session 1: behind; .*
            server 0: elements \{red apple\}; total 0; x has no value
            server 1: elements \{\}; total -3; x = 1 \(stamp \k<stamp>\)
            'x' is not a whole number; .*
            there is no server '2'; .*
            write total, without arguments
            """));
        Assert.That(prompt.Status, Is.EqualTo(2), "a script with a wrong command");
    }

    [Test]
    public void A_protocol_takes_requests_and_its_stopped_servers_stay_down()
    {
        var prompt = LabsProcess.RunScript(
            Releases.Root,
            ["broadcast", "--servers", "1", .. Reference],
            "broadcast 0 7", "broadcast 0 x", "wait 0.5", "kill 0", "start 0");

        Assert.That(prompt.Output, Does.Contain("server 0 prints: deliver(7)").And.Contain("'x' doesn't fit into broadcast"));
        Assert.That(prompt.Output, Does.Contain("a server that has stopped never starts again"));
    }

    [Test]
    [Category("Long")]
    public void All_servers_can_be_replaced_and_the_next_run_has_the_new_ones()
    {
        using var folder = new ScratchFolder();
        string[] arguments = ["kv-raft", "--servers", "1", "--data", folder.Path, .. Reference];

        var first = LabsProcess.RunScript(
            Releases.Root, arguments, "put x 1", "add 1", "transfer 1", "remove 0", "kill 0", "put x 2", "remove 1");
        var second = LabsProcess.RunScript(Releases.Root, [.. arguments, "--reads", "index"], "get x", "wait 0.5", "status");

        Assert.That(first.Output, Does.Contain("done: the members are 0, 1 (").And.Contain("done: server 1 is the leader ("));
        Assert.That(first.Output, Does.Contain("done: the members are 1 (").And.Contain("server 1 is the last member"));
        Assert.That((first.Status, second.Error), Is.EqualTo((2, "")), "a script with a wrong command");
        Assert.That(second.Output, Does.Contain("\nx = 2 (version 2, ").And.Contain("; it is not a member\n"));
        Assert.That(second.Output, Does.EndWith("the members are 1\n"));
    }

    [Test]
    [Category("Long")]
    public void A_load_with_changes_of_the_members_is_linearizable()
    {
        using var folder = new ScratchFolder();
        string json = Path.Combine(folder.Path, "run.json");

        var outcome = Releases.Run(
            [.. "run kv-raft --servers 1 --clients 2 --faults members --gets 90 --reads lease --json".Split(' '), json, .. Reference]);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
        using var figures = JsonDocument.Parse(folder.Read("run.json"));
        var first = figures.RootElement.GetProperty("changes")[0];
        Assert.That((first.GetProperty("kind").GetString(), first.GetProperty("confirmed").GetBoolean()), Is.EqualTo(("add", true)));
    }

    [Test]
    public void A_missing_part_is_named()
    {
        var prompt = LabsProcess.RunScript(Releases.Root, ["eventual", "--servers", "1"], "show", "add a");
        using var folder = new ScratchFolder();
        foreach (string sources in (string[])["raft/src", "kv-raft/src"])
        {
            Directory.CreateDirectory(Path.Combine(folder.Path, sources));
            foreach (string file in Directory.GetFiles(Path.Combine(Reference[1], sources), "*.cs"))
            {
                string text = File.ReadAllText(file).Replace(" : IRaftMembership", "").Replace(" : IRaftTransfer", "");
                folder.Write($"{sources}/{Path.GetFileName(file)}", text);
            }
        }

        var outcome = Releases.Run("run", "kv-raft", "--servers", "1", "--faults", "members", "--submission", folder.Path);

        Assert.That(prompt.Output + prompt.Error, Does.EndWith("server 0: EventualServer.Add: part A is not written yet\n"));
        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.Contain("part G of raft, and your class Raft doesn't implement IRaftMembership"));
    }

    [TestCase("kv-server --reads index", "kv-server has only one way to answer gets")]
    [TestCase("kv-server --faults members", "kv-server can't change its members")]
    [TestCase("kv-raft --reads log,fast", "unknown read mode 'fast'; kv-raft has log, index, lease")]
    [TestCase("kv-raft --reads log,index --data disks", "--data is for a single load test")]
    public void Options_that_do_not_fit_are_refused(string arguments, string message)
    {
        var outcome = Releases.Run(["run", .. arguments.Split(' ')]);

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.Contain(message));
    }
}
