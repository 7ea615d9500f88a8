using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks that the report of a wrong answer shows each fault that the code can have felt, and no other.</summary>
public sealed class FaultRowTests
{
    private const string Source = """
        public sealed record Note : IRequest<Noted>;
        public sealed record Noted;

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private long _time;

            public Toy(INode node)
            {
                _node = node;
                node.Handle((Note note) => new Noted());
            }

            public string Ask(string command)
            {
                if (command == "look")
                    _time = _node.Clock.GetUtcNow().Ticks;
                if (command == "call")
                    _ = _node.Others[0].CallAsync(new Note());
                for (int i = 0; i < 2 && command == "save"; i++)
                {
                    _time++;
                    _node.Persister.Save(new Noted());
                }

                return $"{_time}";
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    [Test]
    public void A_jump_is_shown_on_any_node_that_reads_the_time_of_day([Values(0, 1)] int jumping, [Values] bool isRead)
    {
        string report = Report(async servers =>
        {
            servers[jumping].JumpClock(-60.Seconds());
            await AskAsync(servers[jumping], isRead ? "look" : "wait");
        });

        Assert.That(report, isRead ? Does.Contain($"server {jumping}  its time of day jumps by -60000 ms") : Does.Not.Contain("jumps"));
    }

    [Test]
    public void Later_jumps_forward_do_not_hide_a_jump_back()
    {
        string report = Report(async servers =>
        {
            servers[2].JumpClock(-60.Seconds());
            foreach (var server in servers)
            {
                server.JumpClock(1.Seconds());
                await AskAsync(server, "look");
            }
        });

        Assert.That(report, Does.Contain("server 2  its time of day jumps by -60000 ms"));
    }

    [Test]
    public void A_drift_is_shown_with_those_of_the_other_servers()
    {
        string report = Report(servers =>
        {
            foreach (var server in servers)
                server.SetClockDrift(server.Id == 0 ? -100_000 : 100_000);
            return AskAsync(servers[0], "wait");
        });

        Assert.That(report, Does.Match("server 0  its clock runs 10 % slow\n +other clocks: 10 % fast on servers 1 and 2\n"));
    }

    [Test]
    public void A_pause_is_shown_unless_it_ended_long_ago([Values] bool isRecent)
    {
        string report = Report(async servers =>
        {
            await AskAsync(servers[0], "wait");
            servers[0].Pause();
            await servers[0].World.Tester.Delay(2.Seconds());
            servers[0].Resume();
            await servers[0].World.Tester.Delay(isRecent ? 1.Milliseconds() : 5.Seconds());
        });

        Assert.That(report, isRecent ? Does.Contain("1.000 s  server 0  is paused, until 3.000 s") : Does.Not.Contain("paused"));
    }

    [Test]
    public void A_cut_is_shown_if_it_has_cost_a_message([Values] bool calls)
    {
        string report = Report(servers =>
        {
            servers[0].World.Network.Isolate(servers[0]);
            return AskAsync(servers[0], calls ? "call" : "wait");
        });

        Assert.That(report, calls ? Does.Contain("server 0  is cut off from servers 1 and 2\n") : Does.Not.Contain("cut off"));
    }

    [Test]
    public void A_cut_that_a_request_crosses_is_not_called_whole()
    {
        string report = Report(async servers =>
        {
            servers[0].World.Network.Cut(servers[0], servers[1]);
            await AskAsync(servers[1], "call");
        });

        Assert.That(report, Does.Contain("server 0  is cut off from server 1 in at least one direction"));
    }

    [TestCase("call")]
    [TestCase("wait")]
    public void An_empty_disk_is_shown_on_a_server_that_was_never_called(string command)
    {
        string report = Report(async servers =>
        {
            await AskAsync(servers[0], command);
            servers[0].Crash();
            servers[0].Start();
            await AskAsync(servers[0], "wait");
        });

        Assert.That(report, Does.Contain("server 0  restarts with an empty disk"));
    }

    [Test]
    public void A_restart_at_time_zero_is_shown_instead_of_its_crash()
    {
        string report = Report(servers =>
        {
            servers[0].Crash();
            servers[0].Start();
            return AskAsync(servers[0], "wait");
        });

        Assert.That(report, Does.Contain("0.000 s  server 0  restarts with an empty disk").And.Not.Contain("crashes"));
    }

    [TestCase(1, Boundary.Before, "server 0 crashed before a save, so that save never happened")]
    [TestCase(1, Boundary.After, "server 0 crashed between two saves, so the second never happened")]
    [TestCase(2, Boundary.Before, "server 0 crashed between two saves, so the second never happened")]
    [TestCase(2, Boundary.After, null)]
    public void A_restart_says_if_its_crash_has_prevented_a_save(int save, Boundary boundary, string? remark)
    {
        string report = Report(async servers =>
        {
            var crashed = servers[0].CrashAtEffect(EffectKind.Save, save, boundary);
            _ = AskAsync(servers[0], "save");
            await crashed;
            await servers[0].World.Tester.Delay(1.Seconds());
            servers[0].Start();
            await AskAsync(servers[0], "wait");
        });

        Assert.That(report, Does.Contain("server 0  restarts"));
        Assert.That(report, remark is null ? Does.Not.Contain("crashed") : Does.Match($"restarts.*\n +{remark}\n"));
    }

    private static async Task AskAsync(SimulatedNode server, string command)
    {
        await server.InvokeAsync((IToy toy) => toy.Ask(command));
        await server.World.Tester.Delay(1.Seconds());
    }

    private static string Report(Func<IReadOnlyList<SimulatedNode>, Task> steps)
    {
        var result = FieldLab.Run(Toy, async trial =>
        {
            var servers = trial.World.AddGroup("toy", 3, (node, _) => trial.Subject.Create<IToy>(node));
            await steps(servers);
            await servers[0].InvokeAsync((IToy toy) => trial.World.Fail(FailureKind.Safety, $"it says {toy.Ask("wait")}"));
        });
        return $"{FailureReport.Of(FieldLab.Scenario, result)}\n";
    }
}
