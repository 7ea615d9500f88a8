using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

public sealed class StateFactTests
{
    // A command is "put KEY VALUE", "drop KEY", "restore KEY VALUE" or "vote".
    private const string Source = """
        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly bool _isSlow;
            private readonly int _me;
            private readonly Queue<string> _queue = new();
            private readonly Dictionary<string, string> _table = [];
            private readonly bool[] _used = new bool[4];
            private int? _vote;

            public Toy(INode node, bool isSlow)
            {
                (_node, _isSlow, _me) = (node, isSlow, node.Id);
                node.Every((15 + (40 * _me)).Milliseconds(), () => { if (_queue.Count > 0) Ask("now " + _queue.Dequeue()); });
            }

            public string Ask(string command)
            {
                if (_isSlow && !command.StartsWith("now "))
                    _queue.Enqueue(command);
                else
                    Execute(command.Replace("now ", "").Split(' '));
                return "";
            }

            private void Execute(string[] words)
            {
                if (words[0] == "vote") _vote = 2;
                if (words[0] == "put") _used[3] = true;
                if (words[0] is "put" or "restore") _table[words[1]] = words[2];
                if (words[0] == "drop") _table.Remove(words[1]);
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    [Test]
    public void A_field_that_a_snapshot_lacks_is_the_first_difference_between_replicas()
    {
        string report = Report(async servers =>
        {
            await ApplyAsync(servers[0], 1, "put k a");
            await ApplyAsync(servers[1], 1, "restore k a");
        });

        Assert.That(report, Does.Contain("_used[3] is false, but at the same index it was true on server 0"));
        Assert.That(report, Does.Contain("server 1  restores a snapshot of index 1"));
        Assert.That(report, Does.Not.Contain("_me").And.Not.Contain("also different"));
    }

    [Test]
    public void A_machine_is_compared_with_itself_before_its_restart()
    {
        string report = Report(async servers =>
        {
            await ApplyAsync(servers[0], 1, "put k a");
            servers[0].Crash();
            servers[0].Start();
            await ApplyAsync(servers[0], 1, "nothing");
        });

        Assert.That(report, Does.Contain("_table[\"k\"] is absent, but at the same index it was \"a\" before its restart"));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void Machines_that_execute_the_same_commands_do_not_differ_even_if_they_lag(bool isSlow)
    {
        string report = Report(
            async servers =>
            {
                for (int index = 1; index <= 20; index++)
                {
                    await ApplyAsync(servers[0], index, $"put k {index}");
                    await ApplyAsync(servers[1], index, $"put k {index}");
                }
            },
            isSlow);

        Assert.That(report, Does.Contain("it went wrong").And.Not.Contain("at the same index"));
    }

    [Test]
    public void Only_the_last_restart_is_named_even_if_the_failing_turn_sets_the_lost_field_again()
    {
        string report = Report(async servers =>
        {
            foreach (string command in new[] { "put harmless a", "vote" })
            {
                await servers[0].InvokeAsync((IToy toy) => toy.Ask(command));
                servers[0].Crash();
                servers[0].Start();
                await servers[0].World.Tester.Delay(1.Seconds());
            }

            await servers[0].InvokeAsync((IToy toy) => servers[0].World.Fail(FailureKind.Safety, $"it votes again{toy.Ask("vote")}"));
        });

        Assert.That(
            report, Does.Match(@"1.000 s  server 0  restarts.*\n +_vote: 2 -> null").And.Not.Contain("0.000 s  server 0  restarts"));
    }

    [Test]
    public void A_lost_key_has_its_holders_its_removal_and_its_shard()
    {
        string report = Report(async servers =>
        {
            servers[0].World.ShowShards(4, _ => 3);
            await ApplyAsync(servers[0], 1, "put k a");
            await ApplyAsync(servers[1], 1, "put k a");
            await ApplyAsync(servers[0], 2, "drop k");
            await AnswerWronglyAsync(servers[0]);
        });

        Assert.That(report, Does.Contain("_table[\"k\"] is absent on server 0; \"a\" on server 1"));
        Assert.That(report, Does.Match("""server 0  runs Ask\("drop k"\) at index 2\n +removes _table\["k"\] = "a"\n"""));
        Assert.That(report, Does.Match("the key \"k\" is in shard 3\n +server 0 has _used.3. = true"));
    }

    [Test]
    public void Long_values_that_differ_only_in_the_middle_have_different_holders()
    {
        string side = new('.', 45);

        string report = Report(async servers =>
        {
            await ApplyAsync(servers[0], 1, $"put k {side}a{side}");
            await ApplyAsync(servers[1], 1, $"put k {side}b{side}");
            await AnswerWronglyAsync(servers[0]);
        });

        Assert.That(report, Does.Match(@"\.b\..*\) on server 1; .*\.a\..*\) on server 0"));
        Assert.That(report, Does.Match(@"is .*\.b\..*, but at the same index it was .*\.a\."));
    }

    [TestCase("k", true)]
    [TestCase("other", false)]
    public void A_difference_is_marked_only_in_the_key_of_the_failure(string key, bool isMarked)
    {
        string report = Report(async servers =>
        {
            servers[1].World.NoteOperation(servers[1], "invoke", "puts other", "other");
            await ApplyAsync(servers[1], 1, $"put {key} a");
            await ApplyAsync(servers[0], 1, $"put {key} b");
            await AnswerWronglyAsync(servers[0]);
        });

        Assert.That(report, Does.Contain("but at the same index"));
        Assert.That(report, isMarked ? Does.Match("\n> .*runs Ask") : Does.Not.Match("\n> .*runs Ask"));
    }

    private static async Task ApplyAsync(SimulatedNode server, int index, string command)
    {
        await server.InvokeAsync((IToy toy) =>
        {
            server.ShowApplying<IToy>(index, isSnapshot: command.StartsWith("restore", StringComparison.Ordinal));
            return toy.Ask(command);
        });
        await server.World.Tester.Delay(10.Milliseconds());
    }

    private static async Task AnswerWronglyAsync(SimulatedNode server)
    {
        var world = server.World;
        await world.Tester.Delay(10.Milliseconds());
        int began = world.NoteOperation(server, "invoke", "gets k", "k");
        int ended = world.NoteOperation(server, "return", "finds nothing", "k", began);
        world.NoteOperation(server, "conflict", "it was put", "k", began, ended);
    }

    private static string Report(Func<IReadOnlyList<SimulatedNode>, Task> steps, bool isSlow = false)
    {
        var result = FieldLab.Run(Toy, async trial =>
        {
            await steps(trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node, isSlow)));
            trial.World.Fail(FailureKind.Safety, "it went wrong");
        });
        return FailureReport.Of(FieldLab.Scenario, result).ToString();
    }
}
