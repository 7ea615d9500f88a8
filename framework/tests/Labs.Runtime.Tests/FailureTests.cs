using Labs.Framework;

namespace Labs.Runtime.Tests;

/// <summary>Checks that a student's faulty code ends only its own process, with an explanation.</summary>
[TestFixture]
internal sealed class FailureTests
{
    private static IEnumerable<TestCaseData> ThrowingPrograms()
    {
        yield return Case("its constructor", _ => Fail());
        yield return Case("an activity", node => node.Start(async () =>
        {
            await node.Delay(1.Milliseconds());
            Fail();
        }));
        yield return Case("a callback", node => node.Clock.CreateTimer(_ => Fail(), null, TimeSpan.Zero, TimeSpan.Zero));
        yield return Case("its handler of Ping", node =>
        {
            node.Handle((Ping ping) =>
            {
                Fail();
                return new Pong(ping.Text);
            });
            node.Start(() => node.Connect("server/0").CallAsync(new Ping("")));
        });
        yield return Case("its handler of Ping", node =>
        {
            node.Handle(async (Ping _) =>
            {
                await node.Delay(1.Milliseconds());
                Fail();
                return new Pong("");
            });
            node.Start(() => node.Connect("server/0").CallAsync(new Ping("")));
        });

        static TestCaseData Case(string from, Action<INode> program) => new TestCaseData(from, program).SetArgDisplayNames(from);
    }

    private static void Fail() => throw new InvalidTimeZoneException("my fault");

    private static async Task SpinAsync(INode node)
    {
        await node.Delay(1.Milliseconds());
        for (long count = 0; ; count++)
        {
            // A student might do this to ignore all errors.
            try
            {
                GC.KeepAlive(count);
            }
            catch (Exception)
            {
                GC.KeepAlive(node);
            }
        }
    }

    [TestCaseSource(nameof(ThrowingPrograms))]
    public async Task An_unhandled_exception_is_reported_with_its_stack(string from, Action<INode> program)
    {
        await using var run = new TestRun("server/0", "server/1", "client/0");
        var faulty = run.Start("server/0", program);
        run.StartEcho("server/1");

        var failure = await faulty.Host.Failure;

        Assert.That(failure.Message, Is.EqualTo($"server/0 threw InvalidTimeZoneException from {from}: my fault"));
        Assert.That(failure.Details, Does.Contain(nameof(FailureTests)));
        var client = run.Start("client/0");
        Assert.That(await client.Ping("server/0"), Is.Null);
        Assert.That(await client.Ping("server/1"), Is.EqualTo("hello"));
    }

    [Test]
    public async Task An_endless_loop_is_reported_with_its_stack()
    {
        await using var run = new TestRun("server/0");
        var faulty = run.Start("server/0", node => node.Start(() => SpinAsync(node)), 1.Seconds());

        var failure = await faulty.Host.Failure;

        Assert.That(failure.Message, Does.StartWith("server/0 hangs: its code ran for 1 s without an await."));
        Assert.That(failure.Details, Does.Contain(nameof(SpinAsync)));
    }

    [Test]
    public async Task Code_that_blocks_its_thread_is_reported_with_its_stack()
    {
        await using var run = new TestRun("server/0");
        var faulty = run.Start("server/0", node => node.Delay(1.Milliseconds()).Wait(), 1.Seconds());

        var failure = await faulty.Host.Failure;

        Assert.That(failure.Message, Does.Contain("The code blocked its thread. Use await"));
        Assert.That(failure.Details, Does.Contain(nameof(Code_that_blocks_its_thread_is_reported_with_its_stack)));
    }

    [Test]
    public async Task Code_that_sleeps_is_reported()
    {
        await using var run = new TestRun("server/0");
        var faulty = run.Start("server/0", _ => Thread.Sleep(5000), 1.Seconds());

        Assert.That((await faulty.Host.Failure).Message, Does.StartWith("server/0 hangs"));
    }

    [Test]
    public async Task The_log_is_complete_when_a_failure_is_reported()
    {
        var lines = new List<string>();
        await using var run = new TestRun("server/0");
        var faulty = run.Start(
            "server/0",
            node =>
            {
                node.Log("about to fail");
                Fail();
            },
            log: (address, line) => lines.Add($"{address}: {line}"));

        await faulty.Host.Failure;

        Assert.That(lines, Is.EqualTo(["server/0: about to fail"]));
    }

    [Test]
    public async Task A_node_cannot_be_used_outside_its_thread()
    {
        await using var run = new TestRun("server/0");
        var faulty = run.Start("server/0", node => _ = Task.Run(() => node.Delay(1.Milliseconds())));

        Assert.That((await faulty.Host.Failure).Message, Does.Contain("The INode of server/0 was used outside its own code."));
    }

    [Test]
    public async Task A_handler_that_never_completes_does_not_block_later_requests()
    {
        await using var run = new TestRun("server/0", "client/0");
        run.Start("server/0", node => node.Handle((Ping ping) =>
            ping.Text == "wait" ? new TaskCompletionSource<Pong>().Task : Task.FromResult(new Pong(ping.Text))));
        var client = run.Start("client/0");

        var waiting = client.Ping("server/0", "wait", 2.Seconds());
        for (int call = 0; call < 100; call++)
            Assert.That(await client.Ping("server/0"), Is.EqualTo("hello"));
        Assert.That(await waiting, Is.Null);
    }

    [Test]
    public async Task Missing_handlers_and_missing_replies_are_errors_as_in_the_simulation()
    {
        await using var run = new TestRun("server/0", "server/1");
        var mute = run.Start("server/0", node => node.Handle((Ping _) => (Pong)null!));
        var empty = run.Start("server/1");

        _ = mute.Ping("server/0");
        _ = empty.Ping("server/1");

        Assert.That((await mute.Host.Failure).Message, Does.Contain("The handler of Ping returned null; return a reply"));
        Assert.That((await empty.Host.Failure).Message, Does.Contain("server/1 has no handler for").And.Contain("Ping; register one"));
    }
}
