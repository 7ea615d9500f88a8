using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

/// <summary>Checks that a report has the values that the failing turn has read, and the turns that had set them.</summary>
public sealed class SliceTests
{
    // A command is a word and a number. Server 0 can tell server 1 a level.
    private const string Source = """
        public sealed record Tell(int Level) : IRequest<Told>;
        public sealed record Told;
        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly List<int> _log = [];
            private readonly int[] _marks = new int[3];
            private readonly int _limit;
            private readonly int _id;
            private int _level;
            private int _other;
            private int _beats;
            private int _ready;

            public Toy(INode node)
            {
                (_node, _limit, _id) = (node, 2, node.Random.Next(1000));
                node.Start(async () => { await Task.Yield(); _ready = 7; });
                node.Handle((Tell tell) =>
                {
                    _level = tell.Level; // sets the level
                    return new Told();
                });
            }

            public string Ask(string command)
            {
                int number = int.Parse(command.Split(' ')[1]);
                switch (command.Split(' ')[0])
                {
                    case "add": _log.Add(number); break;
                    case "cut": _log.RemoveAt(number); break; // cuts
                    case "peek": _log.Add(number); number = _log.Sum() + _limit; _log.Clear(); return $"{number}";
                    case "ready": _ready += number; return $"{_ready}";
                    case "at": return $"{_log[number]}";
                    case "mark": _marks[number]++; break;
                    case "marks": return $"{_marks[0] + _marks[number] > _limit}";
                    case "other": _other = number; break;
                    case "raise": _level += number; break;
                    case "level": return $"{_level} {_id} {_beats}";
                    case "tell": _node.Others[0].CallAsync(new Tell(number)); break;
                    case "pass": _node.Others[0].CallAsync(new Tell(_level)); break;
                    case "beat": _node.Every(50.Milliseconds(), () => { _beats++; _node.Others[0].CallAsync(new Tell(_level)); }); break;
                }

                return "";
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    [Test]
    public void The_failing_turn_has_what_it_has_read_and_only_the_turns_that_had_set_that()
    {
        string report = Report(async group =>
        {
            await group.AskAsync(0, "mark 2", "mark 1", "other 7");
            await group.FailAsync(0, "marks 2");
        });

        Assert.That(report, Does.Match(@"runs Ask\(.*marks 2.*\n +reads _marks\[0\] = 0; _marks\[2\] = 1; _limit = 2\n"));
        Assert.That(report, Does.Match(@"mark 2.*\n +_marks\[2\]: 0 -> 1\n"));
        Assert.That(report, Does.Not.Contain("mark 1").And.Not.Contain("other 7"));
    }

    [Test]
    public void An_exception_has_the_line_that_had_shortened_the_collection()
    {
        string report = Report(group => group.AskAsync(0, "add 5", "add 6", "cut 1", "other 7", "at 1"));

        Assert.That(report, Does.Contain("reads _log[1] = absent"));
        Assert.That(report, Does.Match($@"cut 1.*\n +removes _log\[1\] = 6\n +Subject.cs:{LineOf("cuts")}\n").And.Not.Contain("other 7"));
    }

    [Test]
    public void A_late_message_that_has_set_back_a_value_leads_even_if_the_value_has_grown_since()
    {
        string report = Report(async group =>
        {
            await group.TellLateAsync(late: 1, early: 9);
            await group.AskAsync(1, "raise 1");
            await group.FailAsync(1, "level 0");
        });

        Assert.That(report, Does.Match(@"> .*gets Tell\(Level=1\).*late"));
        Assert.That(report, Does.Match($@"_level: 9 -> 1\n +Subject.cs:{LineOf("sets the level")}\n"));
    }

    [Test]
    public void A_value_is_followed_to_the_sender_of_the_message_that_has_brought_it()
    {
        string report = Report(async group =>
        {
            await group.TellLateAsync(late: 1, early: 9);
            await group.AskAsync(1, "pass 0");
            await group.FailAsync(0, "level 0");
        });

        Assert.That(report, Does.Match(@"server 1  gets Tell\(Level=1\).*late").And.Contain("_level: 9 -> 1"));
    }

    [Test]
    public void A_restart_is_named_only_with_the_lost_values_that_were_read()
    {
        string report = Report(async group =>
        {
            await group.AskAsync(0, "raise 4", "other 7");
            await group.RestartAsync(0);
            await group.AskAsync(0, "raise 1");
            await group.FailAsync(0, "level 0");
        });

        Assert.That(report, Does.Match(@"restarts.*\n +_level: 4 -> 0\n").And.Not.Contain("_other").And.Not.Contain("_id:"));
    }

    [Test]
    public void What_a_task_changes_after_a_restart_is_not_in_the_row_of_the_restart()
    {
        string report = Report(async group =>
        {
            await group.AskAsync(0, "ready 1");
            await group.RestartAsync(0);
            await group.FailAsync(0, "ready 0");
        });

        Assert.That(report, Does.Match(@"restarts.*\n +_ready: 8 -> 0\n"));
        Assert.That(report, Does.Match(@"runs just after its start\n +_ready: 0 -> 7\n"));
    }

    [Test]
    public void A_collection_that_a_turn_has_filled_and_emptied_is_not_read_as_empty()
    {
        string report = Report(group => group.FailAsync(0, "peek 5"));

        Assert.That(report, Does.Contain("reads _limit = 2").And.Not.Contain("_log"));
    }

    [Test]
    public void A_counter_of_heartbeats_is_not_followed()
    {
        string report = Report(async group =>
        {
            await group.AskAsync(0, "raise 4", "beat 0");
            await group.PassAsync(1.Seconds());
            await group.FailAsync(0, "level 0");
        });

        Assert.That(report, Does.Contain("_level: 0 -> 4").And.Not.Contain("_beats"));
    }

    [Test]
    public void A_stall_has_the_restart_that_has_lost_what_its_messages_carry()
    {
        string report = Report(async group =>
        {
            await group.AskAsync(0, "raise 4", "other 7");
            await group.RestartAsync(0);
            await group.AskAsync(0, "beat 0");
            await group.StallAsync(1);
        });

        Assert.That(report, Does.Contain("timed out").And.Match(@"restarts.*\n +_level: 4 -> 0\n").And.Not.Contain("_other: 7"));
    }

    [Test]
    public void A_stall_has_the_late_message_that_has_set_back_what_its_messages_carry()
    {
        string report = Report(async group =>
        {
            await group.TellLateAsync(late: 1, early: 9);
            await group.AskAsync(1, "beat 0");
            await group.StallAsync(0);
        });

        Assert.That(report, Does.Contain("timed out").And.Contain("late: it was").And.Contain("_level: 9 -> 1"));
    }

    private static int LineOf(string mark) =>
        FieldLab.FirstLine + Array.FindIndex(Source.Split('\n'), text => text.EndsWith($"// {mark}", StringComparison.Ordinal));

    private static string Report(Func<ToyGroup, Task> steps) =>
        FailureReport.Of(FieldLab.Scenario, FieldLab.Run(Toy, trial => steps(new ToyGroup(trial)))).ToString();

    private sealed class Handle(SimulatedNode node) : NodeHandle(node, node.Address);

    private sealed class ToyGroup : Cluster
    {
        private readonly IReadOnlyList<SimulatedNode> _servers;

        public ToyGroup(Trial trial)
            : base(trial)
        {
            _servers = World.AddGroup("toy", 2, (node, _) => Subject.Create<IToy>(node));
            SetDelay(1.Milliseconds());
        }

        public async Task AskAsync(int server, params string[] commands)
        {
            foreach (string command in commands)
            {
                await PassAsync(10.Milliseconds());
                await _servers[server].InvokeAsync((IToy toy) => toy.Ask(command));
            }

            await PassAsync(10.Milliseconds());
        }

        public async Task RestartAsync(int server)
        {
            _servers[server].Crash();
            _servers[server].Start();
            await PassAsync(10.Milliseconds());
        }

        public async Task TellLateAsync(int late, int early)
        {
            SetDelay(300.Milliseconds());
            await AskAsync(0, $"tell {late}");
            SetDelay(1.Milliseconds());
            await AskAsync(0, $"tell {early}");
            await PassAsync(400.Milliseconds());
        }

        public Task FailAsync(int server, string question) =>
            _servers[server].InvokeAsync((IToy toy) => World.Fail(FailureKind.Safety, $"it has answered {toy.Ask(question)}"));

        public Task StallAsync(int late) =>
            UntilAsync(2.Seconds(), "the level", "all", () => AllHave([new Handle(_servers[late])], _ => false), "see the handout");

        private void SetDelay(TimeSpan time)
        {
            var delay = new NetworkProfile.Range(time, time);
            Profile = new NetworkProfile { RequestDelay = delay, ReplyDelay = delay };
        }
    }
}
