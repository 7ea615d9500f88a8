using System.Reflection;
using Labs.Framework;
using Labs.Simulation;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>Applies the advice of a ban to the usual idiom, runs the result, and checks that it does what the idiom does in .NET.</summary>
[TestFixture]
internal sealed class AdviceMeaningTests
{
    // In the code, «old|new» is the change that the advice asks for. Times are in milliseconds.
    private static readonly Idiom[] Idioms =
    [
        new("use node.Delay(100.Milliseconds())", "done at 100", """
            await «Task.Delay(100)|node.Delay(100.Milliseconds())»;
            """),
        new("use await node.Delay(100.Milliseconds());", "done at 100", """
            «Thread.Sleep(100)|await node.Delay(100.Milliseconds())»;
            """),
        new("TimeSpan.MaxValue for an infinite time", "cancelled at 70, done at 70", """
            At(70, stop.Cancel);
            try { await «Task.Delay(Timeout.Infinite|node.Delay(TimeSpan.MaxValue», stop.Token); }
            catch (OperationCanceledException) { see("cancelled"); }
            """),
        new("When it is cancelled", "done at 70", """
            At(70, stop.Cancel);
            await Task.WhenAny(Work(200), «Task.Delay(Ms(100), node.Clock|node.Delay(Ms(100)», stop.Token));
            """),
        new("use task.WaitAsync(time, node.Clock)", "late at 100, done at 100", """
            try { await Work(200).WaitAsync(Ms(100)«|, node.Clock»); } catch (TimeoutException) { see("late"); }
            """),
        new("use task.WaitAsync(time, node.Clock, token)", "done at 70", """
            At(70, stop.Cancel);
            try { await Work(200).WaitAsync(Ms(100)«|, node.Clock», stop.Token); } catch (OperationCanceledException) { }
            """),
        new("create the source with new CancellationTokenSource(time, node.Clock)", "done at 20", """
            using var limit = new CancellationTokenSource(«); limit.CancelAfter(100|Ms(100), node.Clock»);
            await Work(20).WaitAsync(limit.Token);
            """),
        new("from a timer of node.Clock.CreateTimer, and dispose both", "done at 120", """
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
            «limit.CancelAfter(100)|using var timer = node.Clock.CreateTimer(_ => limit.Cancel(), null, Ms(100), Never)»;
            await Work(20);
            «limit.CancelAfter(100)|timer.Change(Ms(100), Never)»;
            try { await Work(500).WaitAsync(limit.Token); } catch (OperationCanceledException) { }
            """),
        new("use new CancellationTokenSource(time, node.Clock)", "done at 100", """
            using var limit = new CancellationTokenSource(Ms(100)«|, node.Clock»);
            try { await Work(500).WaitAsync(limit.Token); } catch (OperationCanceledException) { }
            """),
        new("use Cancel()", "cancelled at 0, done at 0", """
            stop.Token.Register(() => see("cancelled"));
            «await stop.CancelAsync|stop.Cancel»();
            """),
        new("use await node.Delay(time, token), and catch", "done at 70", """
            At(70, stop.Cancel);
            «stop.Token.WaitHandle.WaitOne(100);|try { await node.Delay(Ms(100), stop.Token); } catch (OperationCanceledException) { }»
            """),
        new("use new PeriodicTimer(period, node.Clock)", "tick at 100, tick at 200, done at 250", """
            using var timer = new PeriodicTimer(Ms(100)«|, node.Clock»);
            At(250, timer.Dispose);
            while (await timer.WaitForNextTickAsync()) { see("tick"); await Work(30); }
            """),
        new("Change(dueTime, period) to reset it", "done at 70, fired at 170", """
            «var timer = new System.Timers.Timer(100) { AutoReset = false, Enabled = true }; timer.Elapsed += (_, _) => see("fired");
            |var timer = node.Clock.CreateTimer(_ => see("fired"), null, Ms(100), Never);»
            await Work(70);
            «timer.Stop(); timer.Start()|timer.Change(Ms(100), Never)»;
            """),
        new("use node.Clock.CreateTimer", "tick at 10, tick at 110, done at 150", """
            var timer = «new Timer|node.Clock.CreateTimer»(_ => see("tick"), null, Ms(10), Ms(100));
            await Work(150);
            timer.Change(Never, Never);
            """),
        new("check node.Clock.GetElapsedTime(start)", "done at 100", """
            var start = «DateTime.UtcNow|node.Clock.GetTimestamp()»;
            while («DateTime.UtcNow - start|node.Clock.GetElapsedTime(start)» < Ms(100)) await Work(10);
            """),
        new("use node.Clock.GetTimestamp() and GetElapsedTime", "done at 100", """
            var start = «System.Diagnostics.Stopwatch.StartNew|node.Clock.GetTimestamp»();
            while («start.Elapsed|node.Clock.GetElapsedTime(start)» < Ms(100)) await Work(10);
            """),
        new("if you cancel that code, catch OperationCanceledException", "done at 0, round at 100", """
            async Task Loop() { while (true) { await node.Delay(Ms(100), stop.Token); see("round"); } }
            «_ = Task.Run(Loop, stop.Token)|node.Start(async () => { try { await Loop(); } catch (OperationCanceledException) { } })»;
            At(150, stop.Cancel);
            """),
        new("call the method directly", "done at 100", """
            await Task.WhenAll(«Task.Run(() => Work(100))|Work(100)», Work(70));
            """),
        new("use node.Start(() => ...). A node", "done at 0, ran at 0", """
            «ThreadPool.QueueUserWorkItem(_|node.Start(async ()» => see("ran"));
            """),
        new("run that method with node.Start", "done at 0, then at 100", """
            «_ = Work(100).ContinueWith(_ => see("then"))|node.Start(async () => { await Work(100); see("then"); })»;
            """),
        new("remove it. A node has only one thread", "done at 100", """
            await Work(100)«.ConfigureAwait(false)|»;
            """),
        new("remove each finished task", "10 at 10, 30 at 30, done at 30", """
            List<Task<int>> all = [Work(30), Work(10)];
            «await foreach (var one in Task.WhenEach(all)) {|while (all.Count > 0) { var one = await Task.WhenAny(all); all.Remove(one);»
            see($"{await one}"); }
            """),
        new("as in await await task", "done at 10", """
            await «|await »Task.WhenAny(Work(10), Work(30))«.Unwrap()|»;
            """),
        new("await Task.WhenAll(items.Select(...))", "done at 30", """
            int[] times = [10, 30];
            await «Parallel.ForEachAsync(times, async (time, _) => await Work(time))|Task.WhenAll(times.Select(Work))»;
            """),
        new("use await.", "10 at 10, done at 10", """
            see($"{«Work(10).Result|await Work(10)»}");
            """),
        new("and catch TimeoutException", "late at 10, done at 10", """
            «if (!Work(30).Wait(10))|try { await Work(30).WaitAsync(Ms(10), node.Clock); } catch (TimeoutException)» { see("late"); }
            """),
        new("use await Task.WhenAll(tasks)", "done at 30", """
            «Task.WaitAll|await Task.WhenAll»(Work(10), Work(30));
            """),
        new("use await Task.WhenAny(tasks)", "done at 10", """
            «Task.WaitAny|await Task.WhenAny»(Work(10), Work(30));
            """),
        new("remove it. With WhenAll", "set at 10, done at 10", """
            var ready = new TaskCompletionSource(«TaskCreationOptions.RunContinuationsAsynchronously|»);
            At(10, () => { ready.SetResult(); see("set"); });
            await ready.Task;
            """),
        new("await it in an async method of your own", "done at 10", """
            «|async Task<int> Read() => await items.Reader.ReadAsync();»
            At(10, () => items.Writer.TryWrite(1));
            await Task.WhenAny(«items.Reader.ReadAsync().AsTask|Read»(), Work(30));
            """),
        new("while (reader.TryRead(out var item))", "1 at 10, 2 at 10, done at 30", """
            At(10, () => { items.Writer.TryWrite(1); items.Writer.TryWrite(2); });
            At(30, () => items.Writer.Complete());
            «await foreach (int item in items.Reader.ReadAllAsync())
            |while (await items.Reader.WaitToReadAsync()) while (items.Reader.TryRead(out var item))» see($"{item}");
            """),
        new("the reading loop completes at its end", "done at 30", """
            «|var ended = new TaskCompletionSource();»
            node.Start(async () => { while (await items.Reader.WaitToReadAsync()) items.Reader.TryRead(out _); «|ended.SetResult();» });
            At(10, () => items.Writer.TryWrite(1));
            At(30, () => items.Writer.Complete());
            await «items.Reader.Completion|ended.Task»;
            """),
        new("Writer.TryWrite(item) adds", "7 at 10, done at 10", """
            var queue = «new System.Collections.Concurrent.BlockingCollection|Channel.CreateUnbounded»<int>();
            At(10, () => queue.«Add|Writer.TryWrite»(7));
            see($"{«queue.Take|await queue.Reader.ReadAsync»()}");
            """),
        new("for a lock, use AsyncLock", "done at 20", """
            var gate = new «SemaphoreSlim(1)|AsyncLock()»;
            async Task Alone() { «await gate.WaitAsync();|using (await gate.EnterAsync())» await Work(10); «gate.Release();|» }
            await Task.WhenAll(Alone(), Alone());
            """),
        new("for a signal or a count, use a Channel<bool>", "woken at 10, woken at 10", """
            var signal = «new SemaphoreSlim(0)|Channel.CreateUnbounded<bool>()»;
            At(10, () => { for (int i = 0; i < 2; i++) signal.«Release()|Writer.TryWrite(true)»; });
            while (true) { await signal.«WaitAsync|Reader.ReadAsync»(); see("woken"); }
            """),
        new("use a Channel.CreateBounded<bool>(1)", "woken at 0, woken at 10", """
            var signal = «new AutoResetEvent(false)|Channel.CreateBounded<bool>(1)»;
            void Set() => signal.«Set()|Writer.TryWrite(true)»;
            Set(); Set(); At(10, Set);
            while (true) { «signal.WaitOne|await signal.Reader.ReadAsync»(); see("woken"); }
            """),
        new("replace it if its Task is completed", "done at 30", """
            var open = new «ManualResetEventSlim|TaskCompletionSource»();
            At(10, () => { «open.Reset()|if (open.Task.IsCompleted) open = new()»; });
            At(30, () => open.«Set|TrySetResult»());
            «open.Wait()|await open.Task»;
            """),
        new("that you complete at zero", "done at 30", """
            «var left = new CountdownEvent(2)|int left = 2; var zero = new TaskCompletionSource()»;
            void Signal() { «left.Signal()|if (--left == 0) zero.SetResult()»; }
            At(10, Signal); At(30, Signal);
            «left.Wait()|await zero.Task»;
            """),
        new("and then complete the old one", "done at 30", """
            int count = 0;
            var gate = new «object|TaskCompletionSource»();
            void Add() { count++; «lock (gate) Monitor.PulseAll(gate)|var old = gate; gate = new(); old.SetResult()»; }
            At(10, Add); At(30, Add);
            «lock (gate) |»while (count < 2) «Monitor.Wait(gate)|await gate.Task»;
            """),
        new("in a loop that checks the condition", "done at 30", """
            var work = Work(25);
            «SpinWait.SpinUntil(() => work.IsCompleted)|while (!work.IsCompleted) await node.Delay(Ms(10))»;
            """),
        new("ReadAsync then throws a ChannelClosedException", "done at 70", """
            At(70, «stop.Cancel|() => items.Writer.TryComplete()»);
            try { await items.Reader.ReadAsync(«stop.Token|»); } catch («OperationCanceled|ChannelClosed»Exception) { }
            """),
        new("WriteAsync then throws a ChannelClosedException", "done at 70", """
            var full = Channel.CreateBounded<int>(1);
            full.Writer.TryWrite(1);
            At(70, «stop.Cancel|() => full.Writer.TryComplete()»);
            try { await full.Writer.WriteAsync(2«, stop.Token|»); } catch («OperationCanceled|ChannelClosed»Exception) { }
            """),
    ];

    private static readonly Lazy<ILookup<string, Diagnostic>> Before = new(() => StudentCompiler.Findings(Files(MarkedChange.Before)));
    private static readonly Lazy<ILookup<string, Diagnostic>> After = new(() => StudentCompiler.Findings(Files(MarkedChange.After)));
    private static readonly Lazy<Assembly> Changed = new(Load);

    private static IEnumerable<TestCaseData> Cases =>
        Idioms.Select((idiom, index) => new TestCaseData(index).SetArgDisplayNames($"{index}: {idiom.Advice}"));

    [TestCaseSource(nameof(Cases))]
    public void The_idiom_gets_advice_that_compiles(int index)
    {
        var before = Before.Value[$"{index}.cs"].ToList();

        Assert.That(before.Select(found => found.Id), Has.None.StartsWith("CS"), "The idiom itself has an error.");
        Assert.That(before.Select(found => found.GetMessage(null)), Has.Some.Contains(Idioms[index].Advice));
        Assert.That(After.Value[$"{index}.cs"], Is.Empty);
    }

    [TestCaseSource(nameof(Cases))]
    public void The_advice_keeps_the_meaning_while_the_time_of_day_jumps(int index)
    {
        var type = Changed.Value.GetType($"Idiom{index}")!;
        var world = new World(new WorldOptions { Seed = 1 });
        var seen = new List<string>();
        Action<string> see = text => seen.Add($"{text} at {world.Now.TotalMilliseconds}");
        var server = world.AddGroup("n", 1, (node, _) => Activator.CreateInstance(type, node, see)!)[0];

        var result = world.Run(async () =>
        {
            await world.Tester.Delay(5.Milliseconds());
            server.JumpClock(-60.Seconds());
            await world.Tester.Delay(1.Seconds());
        });

        Assert.That(result.Failure, Is.Null);
        Assert.That(string.Join(", ", seen), Is.EqualTo(Idioms[index].Meaning));
    }

    private static Assembly Load()
    {
        using var image = new MemoryStream();
        var trees = Files(MarkedChange.After).Select(file => StudentCompiler.Parse(file.Text, file.Name));
        var emitted = StudentCompiler.Library.AddSyntaxTrees(trees).Emit(image);
        Assert.That(emitted.Diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error), Is.Empty);
        return Assembly.Load(image.ToArray());
    }

    private static IEnumerable<(string Name, string Text)> Files(Func<string, string> side) =>
        Idioms.Select((idiom, index) => ($"{index}.cs", InClass(side(idiom.Code), index)));

    private static string InClass(string code, int index) => $$"""
        using System.Threading.Channels;
        using Labs.Framework;

        public sealed class Idiom{{index}}
        {
            static readonly TimeSpan Never = Timeout.InfiniteTimeSpan;
            readonly CancellationTokenSource stop = new();
            readonly Channel<int> items = Channel.CreateUnbounded<int>();

            public Idiom{{index}}(INode node, Action<string> see) => node.Start(async () =>
            {
                TimeSpan Ms(int time) => time.Milliseconds();
                async Task<int> Work(int time) { await node.Delay(Ms(time)); return time; }
                void At(int time, Action act) => node.Start(async () => { await Work(time); act(); });
                {{code}}
                see("done");
            });
        }
        """;

    private sealed record Idiom(string Advice, string Meaning, string Code);
}
