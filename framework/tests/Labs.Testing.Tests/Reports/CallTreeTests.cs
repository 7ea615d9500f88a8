using Labs.Framework;
using Labs.Simulation;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks which operation a report follows, and how it lists that operation's calls.</summary>
public sealed class CallTreeTests
{
    private static readonly TimeSpan Patience = 100.Milliseconds();
    private static readonly Subject NoCode = Submissions.Load(Submissions.Compile("Labs.Toy", OptimizationLevel.Release, [""]));

    [Test]
    public void A_wait_follows_the_operation_that_its_task_awaits([Values("itself", "all", "method", "activity", "promise")] string way)
    {
        var rows = Rows(async toy =>
        {
            _ = toy.Begin(0, node => RepeatAsync(node, "other"));
            await toy.PassAsync(10.Milliseconds());
            var late = toy.Begin(1, node => RepeatAsync(node, "late"));
            await toy.LateAsync(way switch
            {
                "all" => Task.WhenAll(late, toy.PassAsync(Patience)),
                "method" => ThenAsync(late),
                "activity" => toy.RunAsync(() => ThenAsync(late)),
                "promise" => PromiseOf(toy.World, late),
                _ => late,
            });
        });

        Assert.That(rows, Has.Some.StartsWith("client/1 sends Ask(Key=\"late\"").And.None.Contains("other"));

        static async Task ThenAsync(Task first) => await first;

        static Task PromiseOf(World world, Task operation)
        {
            var promised = new TaskCompletionSource().Task;
            world.NotePromise(promised, operation);
            return promised;
        }
    }

    [Test]
    public void An_open_call_that_is_not_known_to_be_late_is_not_blamed([Values("task", "condition", "check", "other check")] string way)
    {
        var run = Run(async toy =>
        {
            var open = toy.Begin(0, node => RepeatAsync(node, "other"));
            await (way switch
            {
                "task" => toy.LateAsync(new TaskCompletionSource().Task),
                "condition" => toy.UntilAsync(1.Seconds(), "a leader", "all", () => false, "see the handout"),
                "check" => CheckAsync(toy),
                _ => toy.LateAsync(Task.WhenAll(open, toy.RunAsync(() => CheckAsync(toy)))),
            });
        });

        Assert.That(run.Failure?.Kind, Is.EqualTo(FailureKind.Liveness));
        Assert.That(Diagnosis.Of(run)!.Scene.FollowedOperation, Is.Null);

        static async Task CheckAsync(ToyCluster toy)
        {
            await toy.PassAsync(1.Seconds());
            throw new FailureException(FailureKind.Liveness, "the leader has changed") { DependsOnEarlierFaults = true };
        }
    }

    [Test]
    public void The_end_of_a_run_follows_the_call_that_the_scenario_awaits([Values] bool isDeadlock)
    {
        var run = Run(async toy =>
        {
            _ = toy.Begin(0, _ => new TaskCompletionSource().Task);
            await toy.PassAsync(10.Milliseconds());
            await toy.Begin(1, node => isDeadlock ? new TaskCompletionSource().Task : node.Delay(100_000.Seconds()));
        });

        Assert.That(Diagnosis.Of(run)!.Scene.FollowedOperation?.Begin.Node, Is.EqualTo("client/1"));
    }

    [TestCase(50, "no reply after 3.05 s (client 0 is paused for 3 s of that time): the target is down; pauses 200 ms")]
    [TestCase(150, "no reply after 100 ms: the target is down; pauses 3.05 s (client 0 is paused for 3 s of that time)")]
    public void A_time_in_which_the_caller_was_paused_says_so(int pausedAtMilliseconds, string fate)
    {
        var rows = Rows(async toy =>
        {
            toy.Servers[0].Crash();
            var wrong = toy.WrongAsync(async node =>
            {
                await node.Connect("server/0").CallAsync(new Ask("k", 0), Patience);
                await node.Delay(200.Milliseconds());
                await node.Connect("server/1").CallAsync(new Read(), Patience);
            });
            await toy.PassAsync(pausedAtMilliseconds.Milliseconds());
            toy.Clients[0].Pause();
            await toy.PassAsync(3.Seconds());
            toy.Clients[0].Resume();
            await wrong;
        });

        Assert.That(rows, Has.Some.EndsWith(fate));
    }

    [Test]
    public void A_check_follows_one_of_several_open_operations_only_if_it_names_it([Values] bool isNamed)
    {
        var rows = Rows(async toy =>
        {
            _ = toy.Begin(0, node => RepeatAsync(node, "other"));
            var late = toy.Begin(1, node => RepeatAsync(node, "late"));
            await toy.PassAsync(1.Seconds());
            if (isNamed)
                toy.World.NoteLate(late);
            throw new FailureException(FailureKind.Liveness, "too slow");
        });

        using var scope = Assert.EnterMultipleScope();
        Assert.That(rows, Has.None.Contains("other"));
        Assert.That(rows.Exists(row => row.Contains("\"late\"", StringComparison.Ordinal)), Is.EqualTo(isNamed));
    }

    [TestCase("down", "no reply after 100 ms: the target is down")]
    [TestCase("cut", "no reply after 100 ms: the link is cut")]
    [TestCase("cut back", "no reply after 100 ms: Told(IsDone=false) is lost, because the link back is cut")]
    [TestCase("slow", "no reply after 100 ms: Told(IsDone=false) arrives after 151 ms")]
    [TestCase("none", "gets Told(IsDone=false)")]
    public void A_call_has_its_reply_or_the_reason_why_none_came(string fault, string fate)
    {
        var rows = Rows(async toy =>
        {
            var (client, server) = (toy.Clients[0], toy.Servers[0]);
            if (fault == "down")
                server.Crash();
            if (fault == "cut")
                toy.Network.Cut(client, server);
            if (fault == "cut back")
                toy.Network.Cut(server, client);
            if (fault == "slow")
                toy.Network.SetLatency(server, client, 150.Milliseconds(), 150.Milliseconds());
            await toy.WrongAsync(async node =>
            {
                await node.Connect("server/0").CallAsync(new Ask("k", 0), Patience);
                await node.Delay(200.Milliseconds());
                await node.Connect("server/1").CallAsync(new Ask("k", 0), Patience);
            });
        });

        Assert.That(rows, Has.Member($"client/0 sends Ask(Key=\"k\", Round=0) to server 0; {fate}; pauses 200 ms")
            .And.Member("client/0 sends the same Ask to server 1").And.Member("server/1 answers Ask with Told(IsDone=false)"));
    }

    [Test]
    public void One_request_to_each_server_does_not_read_as_a_resend()
    {
        var run = Run(toy =>
        {
            toy.Servers[1].Crash();
            toy.Servers[3].Crash();
            return toy.LateAsync(toy.Begin(0, async node =>
            {
                await Task.WhenAll(Enumerable.Range(0, 4).Select(id => node.Connect($"server/{id}").CallAsync(new Read(), Patience)));
                await node.Delay(60.Seconds());
            }));
        });
        var scene = Diagnosis.Of(run)!.Scene;
        var folding = new ActionFolder();
        var broadcast = folding.FoldByRequestType(new ActionExtractor(scene.Index).OfOperation(scene.FollowedOperation!)).Single();

        var row = new ActionRowBuilder(scene.Formatter, folding).RowOf(broadcast);

        Assert.That(row.Details, Has.Some.Contains("- to servers 0 and 2: gets Told").And.None.Contains("twice"));
    }

    [Test]
    public void A_call_that_still_waits_for_a_busy_client_is_blamed_on_the_scenario([Values] bool stillWaits)
    {
        var run = Run(toy =>
        {
            var client = new Client(toy.Clients[0]);
            _ = client.CallAsync(node => stillWaits ? RepeatAsync(node, "first") : node.Delay(Patience));
            return toy.LateAsync(client.CallAsync(node => RepeatAsync(node, "second")));
        });
        var report = new FailureReport("A", "Gets", "liveness", new("")) { ModelAdvice = new(["raft"], "./lab grade") };

        string text = $"{report.WithEventsOf(new TrialResult(1, Verdict.Failed, run))}";

        Assert.That(text, stillWaits
            ? Does.Match("client 0 .*busy.*should use a second client").And.Not.Contain("in your raft")
            : Does.Contain("in your raft").And.Not.Contain("busy"));
    }

    [Test]
    public void Rounds_are_folded_in_their_order_and_a_waiting_client_names_the_servers_out_of_its_reach()
    {
        var rows = Rows(toy =>
        {
            toy.Servers[2].Crash();
            toy.Network.Cut(toy.Clients[0], toy.Servers[3]);
            return toy.LateAsync(toy.Begin(0, node => RepeatAsync(node, "k", 1, 0, 2)));
        });

        Assert.That(rows, Has.Some.StartsWith("client/0 repeats this round until")
            .And.Some.Match(@"\nsends Ask\(Key=""k"", Round=<0 to \d+>\) to servers 1 and 0, \d+ times in all; gets Told\(IsDone=false\)"
                + @"\nsends Ask.* to server 2, \d+ times in all; no reply after 100 ms: the target is down; pauses 50 ms$")
            .And.Some.EqualTo("client/0 can't reach server 2 (down), or server 3 (cut off)"));
    }

    [Test]
    public void A_server_that_gets_the_requests_is_within_reach_even_if_its_replies_are_cut()
    {
        var rows = Rows(toy =>
        {
            toy.Network.Cut(toy.Servers[0], toy.Clients[0]);
            toy.Network.Cut(toy.Clients[0], toy.Servers[1]);
            return toy.LateAsync(toy.Begin(0, node => RepeatAsync(node, "k", 0, 1)));
        });

        Assert.That(rows, Has.Some.EqualTo("client/0 can't reach server 1 (cut off)"));
    }

    [Test]
    public void Unequal_series_are_no_round_and_a_long_list_loses_only_its_middle()
    {
        var run = Run(toy => toy.WrongAsync(async node =>
        {
            for (int round = 1; round <= 30; round++)
            {
                await node.Connect("server/0").CallAsync(new Read());
                for (int i = 0; i < round; i++)
                    await node.Connect("server/0").CallAsync(new Ask("k", round));
            }
        }));

        string report = $"{new FailureReport("A", "Asks", "safety", new("")).WithEventsOf(new TrialResult(1, Verdict.Failed, run))}";

        using var scope = Assert.EnterMultipleScope();
        Assert.That(report, Does.Not.Contain("this round").And.Not.Contain("Round=15").And.Contain("facts are left out"));
        Assert.That(report, Does.Match(@"(?s)sends Read\(\) to .*sends Ask \d+ times, Read \d+ times in all.*Round=30"));
    }

    [Test]
    public void A_verbose_report_has_each_call_that_a_short_one_folds()
    {
        var diagnosis = Diagnosis.Of(Run(toy => toy.LateAsync(toy.Begin(0, node => RepeatAsync(node, "k")))))!;

        using var scope = Assert.EnterMultipleScope();
        Assert.That(diagnosis.ShownRows.Select(row => row.Text), Has.Exactly(1).StartsWith("sends Ask"));
        Assert.That(diagnosis.VerboseRows.Select(row => row.Text), Has.Exactly(diagnosis.Scene.Index.Calls.Count).StartsWith("sends Ask"));
    }

    [Test]
    public void A_delay_beside_the_calls_is_not_blamed_even_if_the_trace_has_dropped_them([Values(200_000, 3000)] int traceLimit)
    {
        var run = Run(toy => toy.LateAsync(toy.Begin(0, node => AskAsync(toy, node))), isTraced: true, traceLimit);
        // Only woven code records its waits, so a note marks the place of this one.
        var note = run.Trace.Single(happened => happened.Text == "a delay begins");
        var wait = new WaitDetail { What = "a delay", Lasted = 600.Milliseconds() };
        var delay = note with { Kind = "waits", Node = "client/0", Incarnation = 1, Variant = EventVariant.ForDelay, Wait = wait };

        var diagnosis = Diagnosis.Of(run with { Trace = [.. run.Trace.Select(happened => happened == note ? delay : happened)] })!;

        Assert.That(diagnosis.ShownRows.Select(row => row.Text), Has.Some.StartsWith("sends Ask").And.None.Contains("a delay"));

        static async Task AskAsync(ToyCluster toy, INode node)
        {
            for (int round = 0; ; round++)
            {
                if (round == 100)
                    toy.World.Tell("a delay begins");
                await node.Connect("server/0").CallAsync(new Ask("k", 0));
            }
        }
    }

    [Test]
    public void A_flood_keeps_a_short_trace_and_its_gaps_are_no_pauses()
    {
        var run = Run(toy => toy.WrongAsync(async node =>
        {
            for (int round = 0; round < 21_000; round++)
                await node.Connect("server/0").CallAsync(new Ask("k", 0));
        }));

        using var scope = Assert.EnterMultipleScope();
        Assert.That(run.Trace, Has.Count.LessThan(40_000));
        Assert.That(Diagnosis.Of(run)!.ShownRows.Select(row => row.Text),
            Has.Some.Match("^sends Ask.*at least").And.None.Contains("pauses"));
        Assert.That(new PhraseFormatter(RunIndex.Of(run)) { HasTotals = true }.FormatCount(500), Is.EqualTo("again and again"));
    }

    [Test]
    public void A_handler_has_its_own_calls_below_the_request()
    {
        var run = Run(toy => toy.WrongAsync(node => node.Connect("server/0").CallAsync(new Relay())));

        Assert.That(Diagnosis.Of(run)!.ShownRows.Where(row => row.Depth == 1).Select(row => row.Text), Is.EqualTo(new[]
        {
            "in its handler, sends Ask(Key=\"relayed\", Round=0) to server 1; gets Told(IsDone=false)",
        }));
    }

    [Test]
    public void A_server_that_refuses_shows_the_exchange_that_it_repeats_meanwhile()
    {
        var rows = Rows(toy =>
        {
            _ = toy.Servers[0].InvokeAsync((INode node) => node.Start(() => RepeatAsync(node, "transfer", 1)));
            return toy.LateAsync(toy.Begin(0, node => RepeatAsync(node, "k")));
        });

        Assert.That(rows, Has.Some.Match(@"^server/0 meanwhile sends Ask\(Key=""transfer"".* to server 1, \d+ times in all.*IsDone=false"));
    }

    [Test]
    public void A_task_shows_the_write_of_a_file_of_which_it_has_read_a_part([Values] bool isRenamed)
    {
        var rows = Rows(async toy =>
        {
            var folder = new SharedFolder(toy.World) { Latency = 10.Milliseconds() };
            var (writer, reader) = (folder.Open(toy.Clients[0]), folder.Open(toy.Clients[1]));
            _ = toy.Clients[0].InvokeAsync(async (INode node) =>
            {
                await node.Delay(5.Milliseconds());
                _ = writer.WriteAsync("half", "a\nb\nc\n");
                toy.Clients[0].Pause();
            });
            await toy.Clients[1].InvokeAsync(async (INode node) =>
            {
                await node.Connect("server/0").CallAsync(new Ask("task", 0));
                await (isRenamed ? reader.RenameAsync("half", "whole") : Task.CompletedTask);
                await reader.ReadAsync(isRenamed ? "whole" : "half");
                toy.Clients[1].CiteTask();
                toy.World.Fail(FailureKind.Safety, "a line is missing");
            });
        });

        Assert.That(rows, Has.Some.StartsWith("client/1 sends Ask(Key=\"task\"")
            .And.Some.EqualTo($"client/1 reads {(isRenamed ? "whole" : "half")}, with only a part of the text")
            .And.Some.EqualTo("client/0 writes a part of half; client 1 uses the file before the rest is written"));
    }

    [Test]
    public void Listings_and_missing_files_are_not_counted_as_files()
    {
        var run = Run(toy => toy.WrongAsync(async node =>
        {
            var folder = new SharedFolder(toy.World).Open(toy.Clients[0]);
            string[] names = ["a", "b", "c", "d"];
            foreach (string name in names)
            {
                await folder.ListAsync(name);
                await folder.ReadAsync(name);
                await folder.WriteAsync(name, "text");
                await folder.ReadAsync(name);
            }
        }));
        var reads = run.Trace.Where(read => read.Event == EventKind.Read).Select(read => new OperationAction(read)).ToList();
        var listings = reads.FindAll(read => read.Event.Variant == EventVariant.Listing);
        var text = new ActionRowBuilder(new PhraseFormatter(RunIndex.Of(run)), new ActionFolder());

        using var scope = Assert.EnterMultipleScope();
        Assert.That(text.SummaryRow(reads).Text, Does.StartWith("reads 4 lists of names, 4 missing files, 4 files"));
        Assert.That(text.RowOf(new ActionFold([listings])).Text, Does.StartWith("reads 4 lists of names: "));
    }

    [Test]
    public void A_read_of_the_store_names_the_request_that_wrote_the_value_and_not_an_equal_one()
    {
        var rows = Rows(async toy =>
        {
            await toy.Begin(1, node => node.Connect("server/0").CallAsync(new Write(IsDone: true)));
            await toy.Begin(0, node => node.Connect("server/0").CallAsync(new Write(IsDone: false)));
            await toy.WrongAsync(node => node.Connect("server/0").CallAsync(new Read()));
        });

        Assert.That(rows, Has.Some.Match(@"^client/1 sends Write\(IsDone=true\).*\nclient 0 finds this value")
            .And.None.Contains("Write(IsDone=false"));
    }

    private static async Task RepeatAsync(INode node, string key, params int[] servers)
    {
        for (int round = 0; ; round++)
        {
            foreach (int server in servers.DefaultIfEmpty())
                await node.Connect($"server/{server}").CallAsync(new Ask(key, round), Patience);
            await node.Delay(50.Milliseconds());
        }
    }

    private static List<string> Rows(Func<ToyCluster, Task> scenario) =>
        [.. Diagnosis.Of(Run(scenario))!.ShownRows.Select(row =>
            string.Join('\n', row.DetailLines.Prepend($"{row.Node} {row.Text}{row.TextSuffix}")))];

    private static RunResult Run(Func<ToyCluster, Task> scenario)
    {
        var traced = Run(scenario, isTraced: true);
        Assert.That(traced.TraceHash, Is.EqualTo(Run(scenario, isTraced: false).TraceHash));
        return traced;
    }

    private static RunResult Run(Func<ToyCluster, Task> scenario, bool isTraced, int traceLimit = 200_000)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = isTraced, TraceLimit = traceLimit });
        var trial = new Trial(world, NoCode, 4);
        return world.Run(async () =>
        {
            var toy = new ToyCluster(trial);
            await toy.PassAsync(1.Milliseconds());
            await scenario(toy);
        });
    }

    private sealed record Ask(string Key, int Round) : IRequest<Told>;

    private sealed record Relay : IRequest<Told>;

    private sealed record Write(bool IsDone) : IRequest<Told>;

    private sealed record Read : IRequest<Told>;

    private sealed record Told(bool IsDone);

    private sealed class Client(SimulatedNode node) : NodeHandle(node, "client 0")
    {
        public Task CallAsync(Func<INode, Task> operation) => OneAtATimeAsync(() => Node.InvokeAsync(operation));
    }

    private sealed class ToyCluster : Cluster
    {
        private int _written;

        public ToyCluster(Trial trial)
            : base(trial)
        {
            var delay = new NetworkProfile.Range(1.Milliseconds(), 1.Milliseconds());
            Profile = new NetworkProfile { RequestDelay = delay, ReplyDelay = delay, IsLossSilent = true };
            Servers = World.AddGroup("server", trial.Servers, Serve);
            Clients = World.AddClients("client", 2, (node, _) => node);
        }

        public IReadOnlyList<SimulatedNode> Servers { get; }

        public IReadOnlyList<SimulatedNode> Clients { get; }

        public Task Begin(int client, Func<INode, Task> operation)
        {
            World.NoteOperation(Clients[client], "invoke", "an operation", "");
            return Clients[client].InvokeAsync(operation);
        }

        public Task LateAsync(Task task) => WithinAsync(2.Seconds(), "an operation", "a client", task, "see the handout");

        public async Task WrongAsync(Func<INode, Task> operation)
        {
            await Clients[0].InvokeAsync(operation);
            throw new FailureException(FailureKind.Safety, "the answer is wrong");
        }

        private INode Serve(INode node, SimulatedNode self)
        {
            node.Handle((Ask _) => new Told(IsDone: false));
            node.Handle(async (Relay _) => await node.Others[0].CallAsync(new Ask("relayed", 0)) ?? new Told(IsDone: true));
            node.Handle((Write write) =>
            {
                _written = write.IsDone ? self.CurrentEvent : _written;
                return new Told(write.IsDone);
            });
            node.Handle((Read _) =>
            {
                self.NoteRead(_written);
                return new Told(IsDone: true);
            });
            return node;
        }
    }
}
