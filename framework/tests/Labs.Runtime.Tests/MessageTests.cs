using Labs.Framework;
using Nested = System.Collections.Generic.Dictionary<
    string, System.Collections.Generic.Dictionary<string, System.Collections.Generic.List<System.Collections.Generic.List<string[]>>>>;

namespace Labs.Runtime.Tests;

/// <summary>Tests requests and replies between processes.</summary>
[TestFixture]
internal sealed class MessageTests
{
    [Test]
    public async Task A_request_gets_its_reply_over_a_connection()
    {
        await using var run = new TestRun("server/0", "client/0");
        run.StartEcho("server/0");

        Assert.That(await run.Start("client/0").Ping("server/0", "hello"), Is.EqualTo("hello"));
    }

    [Test]
    public async Task A_node_can_call_itself()
    {
        await using var run = new TestRun("server/0");
        var node = run.StartEcho("server/0");

        Assert.That(await node.Ping("server/0", "hello"), Is.EqualTo("hello"));
    }

    [Test]
    public async Task A_message_of_many_megabytes_arrives()
    {
        await using var run = new TestRun("server/0", "client/0");
        run.StartEcho("server/0");
        string text = string.Concat(Enumerable.Range(0, 20_000_000).Select(number => (char)('a' + (number % 26))));

        Assert.That(await run.Start("client/0").Ping("server/0", text, 60.Seconds()) == text, Is.True);
    }

    [Test]
    public async Task A_request_whose_type_has_long_arguments_arrives()
    {
        await using var run = new TestRun("server/0", "client/0");
        run.Start("server/0", node => node.Handle((Lookup<Dictionary<string, List<string>>> asked) => new Pong($"{asked.Words.Count}")));
        var client = run.Start("client/0");
        var lookup = new Lookup<Dictionary<string, List<string>>>(new() { ["a"] = [] });

        var pong = await client.InvokeAsync(() => client.Connect("server/0").CallAsync(lookup));

        Assert.That(pong?.Text, Is.EqualTo("1"));
    }

    [Test]
    public async Task A_request_whose_type_has_a_name_of_hundreds_of_bytes_arrives()
    {
        await using var run = new TestRun("server/0", "client/0");
        run.Start("server/0", node => node.Handle((Lookup<Lookup<Nested>> asked) => new Pong($"{asked.Words.Words.Count}")));
        var client = run.Start("client/0");
        var lookup = new Lookup<Lookup<Nested>>(new(new() { ["a"] = [] }));

        var pong = await client.InvokeAsync(() => client.Connect("server/0").CallAsync(lookup));

        Assert.That(lookup.GetType().ToString(), Has.Length.GreaterThan(byte.MaxValue));
        Assert.That(pong?.Text, Is.EqualTo("1"));
    }

    [Test]
    public async Task A_call_of_a_client_is_refused_as_in_the_simulation()
    {
        await using var run = new TestRun("server/0", "client/0");
        var server = run.StartEcho("server/0");
        run.StartEcho("client/0");

        var refusal = await server.InvokeAsync(() => Task.FromResult(CallClient()));

        Assert.That(refusal, Does.StartWith("client/0 can't be called, because it is not a server; "));

        string CallClient()
        {
            try
            {
                _ = server.Connect("client/0").CallAsync(new Ping("hello"));
                return "The call was sent.";
            }
            catch (InvalidOperationException error)
            {
                return error.Message;
            }
        }
    }

    [Test]
    public async Task The_longest_possible_delay_and_timeout_are_accepted()
    {
        await using var run = new TestRun("server/0", "client/0");
        run.StartEcho("server/0");
        var client = run.Start("client/0");

        var delay = client.InvokeAsync(async () =>
        {
            await client.Delay(TimeSpan.MaxValue);
            return 0;
        });

        Assert.That(await client.Ping("server/0", timeout: TimeSpan.MaxValue), Is.EqualTo("hello"));
        Assert.That(delay.IsCompleted, Is.False);
    }

    [Test]
    public async Task A_timer_that_is_disposed_when_it_is_due_does_not_fire()
    {
        await using var run = new TestRun("server/0");
        var server = run.Start("server/0");

        bool hasFired = await server.InvokeAsync(async () =>
        {
            bool isCalled = false;
            ITimer? second = null;
            using var first = server.Clock.CreateTimer(_ => second?.Dispose(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            second = server.Clock.CreateTimer(_ => isCalled = true, null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
            await server.Delay(TimeSpan.FromMilliseconds(1));
            return isCalled;
        });

        Assert.That(hasFired, Is.False);
    }

    [Test]
    public async Task The_error_for_a_message_over_the_limit_has_its_size()
    {
        await using var run = new TestRun("server/0", "client/0");
        var client = run.Start("client/0");

        _ = client.Ping("server/0", new string('a', 65 << 20));

        Assert.That((await client.Host.Failure).Message, Does.Match("client/0: This Ping has .* bytes, over the limit of .*"));
    }

    [Test]
    public async Task A_call_to_a_node_that_is_down_ends_without_a_reply()
    {
        await using var run = new TestRun("server/0", "client/0");

        Assert.That(await run.Start("client/0").Ping("server/0"), Is.Null);
    }

    [Test]
    public async Task A_call_ends_without_a_reply_if_it_times_out_or_the_node_dies()
    {
        await using var run = new TestRun("server/0", "client/0");
        var arrived = new TaskCompletionSource();
        var server = run.Start("server/0", node => node.Handle(async (Ping _) =>
        {
            arrived.TrySetResult();
            await new TaskCompletionSource().Task;
            return new Pong("never");
        }));
        var client = run.Start("client/0");

        Assert.That(await client.Ping("server/0", timeout: 50.Milliseconds()), Is.Null);
        var call = client.Ping("server/0", timeout: 1000.Seconds());
        await arrived.Task;
        await server.Host.DisposeAsync();
        Assert.That(await call, Is.Null);
    }

    [Test]
    public async Task A_client_reconnects_to_a_restarted_node()
    {
        await using var run = new TestRun("server/0", "client/0");
        var client = run.Start("client/0");
        for (int life = 0; life < 5; life++)
        {
            var server = run.StartEcho("server/0");
            await client.PingUntilAnswered("server/0");
            await server.Host.DisposeAsync();
        }
    }

    [Test]
    public async Task No_message_passes_a_cut_link_until_it_is_restored()
    {
        await using var run = new TestRun("server/0", "server/1", "client/0");
        var server = run.StartEcho("server/0");
        run.StartEcho("server/1");
        var client = run.Start("client/0");
        await client.PingUntilAnswered("server/0");

        // Either end can cut the connection.
        foreach (var (host, other) in new[] { (client.Host, "server/0"), (server.Host, "client/0") })
        {
            host.Cut(other);
            Assert.That(await client.Ping("server/0", timeout: 200.Milliseconds()), Is.Null);
            Assert.That(await client.Ping("server/1"), Is.EqualTo("hello"));
            host.Restore(other);
            await client.PingUntilAnswered("server/0");
        }
    }

    private sealed record Lookup<T>(T Words) : IRequest<Pong>;
}
