using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation.Tests.Leaving;

/// <summary>Checks that a trial may wait for a lock that another trial in the same process holds, in the base library or in a static
/// field.</summary>
public sealed class ContentionTests
{
    private static readonly object Gate = new();
    private static readonly Lock NewGate = new();
    private static readonly ReaderWriterLockSlim SharedGate = new();

    private static IEnumerable<TestCaseData> Locks =>
    [
        Case("lock on an object", hold =>
        {
            lock (Gate)
                hold();
        }),
        Case("lock on a Lock", hold =>
        {
            lock (NewGate)
                hold();
        }),
        Case("Monitor.TryEnter", hold =>
        {
            Assert.That(Monitor.TryEnter(Gate, 10_000), Is.True);
            hold();
            Monitor.Exit(Gate);
        }),
        // Process.Start takes such a lock, and so does the thread that notices the end of a child process.
        Case("ReaderWriterLockSlim", hold =>
        {
            SharedGate.EnterWriteLock();
            hold();
            SharedGate.ExitWriteLock();
        }),
        Case("synchronized method", Synchronized),
        Case("type initializer", hold =>
        {
            Shared.Hold ??= hold;
            RuntimeHelpers.RunClassConstructor(typeof(Slow).TypeHandle);
        }),
        Case("Lazy", hold =>
        {
            Lazily.Hold ??= hold;
            _ = Lazily.Value.Value;
        }),
        Case("synchronized writer", hold => Shared.Writer.Write(new Held(hold))),
    ];

    [TestCaseSource(nameof(Locks))]
    public void A_node_may_wait_for_a_lock_that_another_thread_holds(Action<Action> enter)
    {
        using var isHeld = new ManualResetEventSlim();
        var other = new Thread(() => enter(() =>
        {
            isHeld.Set();
            // This is long enough for the node to wait instead of only spinning.
            Thread.Sleep(100);
        }));
        other.Start();
        isHeld.Wait();
        var hasEntered = false;
        var result = Worlds.RunOne(async node =>
        {
            await node.Delay(1.Milliseconds());
            enter(() => { });
            hasEntered = true;
        });
        other.Join();
        using (Assert.EnterMultipleScope())
        {
            Assert.That(result.Failure, Is.Null);
            Assert.That(hasEntered, Is.True);
        }
    }

    private static TestCaseData Case(string name, Action<Action> enter) => new TestCaseData(enter).SetArgDisplayNames(name);

    [MethodImpl(MethodImplOptions.Synchronized)]
    private static void Synchronized(Action hold) => hold();

    private static class Slow
    {
        static Slow() => Shared.Hold!();
    }

    private static class Shared
    {
        public static Action? Hold { get; set; }

        public static TextWriter Writer { get; } = TextWriter.Synchronized(new StringWriter());
    }

    private static class Lazily
    {
        public static Action? Hold { get; set; }

        public static Lazy<int> Value { get; } = new(() =>
        {
            Hold!();
            return 1;
        });
    }

    private sealed class Held(Action hold)
    {
        public override string ToString()
        {
            hold();
            return "";
        }
    }
}
