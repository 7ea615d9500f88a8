using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using Microsoft.CodeAnalysis;

namespace Labs.Testing.Tests.Stalls;

/// <summary>A small lab with many bugs. A client puts a number on server 0, which should bring two other servers up to it.</summary>
internal static class StalledToy
{
    public const string Source = """
        using System;
        using System.Collections.Generic;
        using System.Linq;
        using System.Threading.Channels;
        using System.Threading.Tasks;
        using Labs.Framework;

        namespace Labs.Toy;

        public sealed record Put(int Number) : IRequest<PutReply>;
        public sealed record PutReply(bool Done);
        public sealed record Push(int Number, int Round) : IRequest<Pushed>;
        public sealed record Pushed(bool Success);

        public sealed class Toy : IToy
        {
            private readonly AsyncLock _lock = new();
            private readonly INode _node;
            private readonly string _bug;
            private int _number;

            public Toy(INode node, string bug)
            {
                (_node, _bug) = (node, bug);
                node.Handle((Put put) => OnPutAsync(put));
                node.Handle((Push push) => OnPushAsync(push));
                foreach (var peer in node.Id == 0 && bug is not ("tells-once" or "asks-follower") ? node.Others : [])
                    _ = PushAsync(peer);
                if (bug is "holds-lock" or "keeps-lock" && node.Id == 0)
                    node.Start(HoldAsync);
            }

            public string Ask(string question) => $"{_number}";

            public Task PutAsync() => _bug == "drops" ? new TaskCompletionSource().Task : Begin(); // drops

            private async Task RetryAsync()
            {
                if (_bug == "sleeps")
                    await _node.Delay(1000.Seconds()); // sleeps
                while (_bug == "polls")
                    await _node.Delay(10.Milliseconds()); // polls
                if (_bug == "has-timer")
                    _node.Start(async () => await _node.Delay(60.Seconds()));
                var server = _node.Connect(_bug == "asks-dead" ? "toy/2" : "toy/0");
                var patience = _bug == "hurries" ? 1.Milliseconds() : 300.Milliseconds();
                while (await server.CallAsync(new Put(7), patience) is not { Done: true }) // calls
                    await _node.Delay(50.Milliseconds()); // pauses
            }

            private async Task HoldAsync()
            {
                await _lock.EnterAsync(); // takes
                if (_bug == "holds-lock")
                    await _node.Delay(60.Seconds()); // holds
            }

            private async Task<PutReply> OnPutAsync(Put put)
            {
                if (_bug is "holds-lock" or "keeps-lock")
                    await _lock.EnterAsync(); // enters
                if (_bug == "reads-channel")
                    await Channel.CreateUnbounded<int>().Reader.ReadAsync(); // reads
                if (_bug is "awaits-any" or "asks-cut-off")
                    await Task.WhenAny(new TaskCompletionSource().Task, _node.Delay(60.Seconds())); // any
                if (_bug == "awaits-all")
                    await Task.WhenAll(_node.Others.Select(peer => peer.CallAsync(new Push(7, 0)))); // all
                if (_bug is "declines" or "asks-follower" or "has-timer")
                    return new PutReply(false); // declines
                _number = put.Number;
                if (_bug == "tells-once")
                    await _node.Others[0].CallAsync(new Push(7, 0)); // once
                return new PutReply(true);
            }

            private async Task PushAsync(IPeer peer)
            {
                for (int round = 0; _bug != "forgets" || peer.Id == 1 || round < 2; round++)
                {
                    await _node.Delay(50.Milliseconds());
                    await peer.CallAsync(new Push(_number, _bug == "refuses" ? round : 0), 100.Milliseconds()); // pushes
                    if (_bug == "throws" && peer.Id == 2)
                        _ = new Dictionary<int, int>()[round]; // throws
                }
            }

            private async Task<Pushed> OnPushAsync(Push push)
            {
                if (_node.Id == 2 && _bug is "refuses" or "declines" && push.Number > 0)
                    return new Pushed(false); // refuses
                if (_node.Id == 2 && _bug == "blocks")
                    await new TaskCompletionSource().Task; // blocks
                if (_node.Id != 2 || _bug != "ignores")
                    _number = push.Number;
                return new Pushed(true); // accepts
            }

            private Task Begin() => _bug is "selects" or "fills" or "overflows" ? LoseAsync() : RetryAsync();

            private async Task LoseAsync()
            {
                var box = Channel.CreateBounded<string>(1);
                while (_bug == "selects")
                    await Task.WhenAny(TakeAsync(), _node.Delay(10.Milliseconds()));
                while (_bug == "fills")
                    await box.Writer.WriteAsync("item"); // fills
                if (_bug == "overflows" && box.Writer.TryWrite("first") && !box.Writer.TryWrite("second")) // overflows
                    await new TaskCompletionSource().Task;

                async Task TakeAsync() => await box.Reader.ReadAsync();
            }
        }
        """;

    /// <summary>The bugs that keep the put from returning, and then those that keep the number from server 2.</summary>
    public static readonly string[] Bugs =
    [
        "declines", "hurries", "asks-dead", "sleeps", "polls", "drops", "awaits-all", "awaits-any", "reads-channel", "holds-lock",
        "keeps-lock", "asks-follower", "asks-cut-off", "selects", "fills", "overflows", "has-timer",
        "refuses", "ignores", "blocks", "forgets", "throws", "tells-once",
    ];

    private static readonly Subject Toy = Submissions.Load(Submissions.Compile("Labs.Toy", OptimizationLevel.Release, [Source]));

    /// <summary>Runs the lab's only scenario; untraced if the limit of events is 0.</summary>
    public static RunResult Run(string bug, int traceLimit = 200_000, int seconds = 2, bool hasJump = false)
    {
        var world = new World(new WorldOptions { Seed = 1, KeepTrace = traceLimit > 0, TraceLimit = traceLimit });
        return world.Run(() => new NumberCluster(new Trial(world, Toy, 3), bug).RunAsync(seconds.Seconds(), hasJump));
    }

    private sealed class Server(SimulatedNode node) : NodeHandle(node, $"server {node.Id}")
    {
        public string Number => Node.Inspect((IToy toy) => toy.Ask("")) ?? "";
    }

    private sealed class NumberCluster(Trial trial, string bug) : Cluster(trial)
    {
        public async Task RunAsync(TimeSpan limit, bool hasJump)
        {
            var delay = new NetworkProfile.Range(1.Milliseconds(), 1.Milliseconds());
            Profile = new NetworkProfile { RequestDelay = delay, ReplyDelay = delay, IsLossSilent = true };
            Server[] servers = [.. World.AddGroup("toy", 3, (node, _) => Subject.Create<IToy>(node, bug)).Select(node => new Server(node))];
            var client = World.AddClients("client", 1, (node, _) => Subject.Create<IToy>(node, bug))[0];
            World.ShowState(node => [new("number", new Server(node).Number), new("unrelated", node.Address)]);
            if (bug is "asks-follower" or "asks-cut-off")
                World.ShowState(node => node.Id == 1 ? [new("role", "leader", StateRole.Leads)] : null);
            await PassAsync(520.Milliseconds());
            if (hasJump)
                client.JumpClock(-60.Seconds());
            if (bug is "asks-dead" or "awaits-all")
                servers[2].Crash();
            foreach (var other in bug == "asks-cut-off" ? servers[1..] : [])
                Network.Cut(servers[0].Node, other.Node);

            World.NoteOperation(client, "invoke", "client 0 puts 7", "k");
            var put = client.InvokeAsync((IToy toy) => (Task)toy.GetType().GetMethod("PutAsync")!.Invoke(toy, null)!);
            await WithinAsync(limit, "the put", "client 0", put, "see the handout");
            await UntilAsync(limit, "the number", "all", () => AllHave(servers, one => one.Number == "7", "number"), "see the handout");
        }
    }
}
