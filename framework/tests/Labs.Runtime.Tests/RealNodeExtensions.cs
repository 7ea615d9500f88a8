using System.Diagnostics;
using Labs.Framework;

namespace Labs.Runtime.Tests;

/// <summary>Operations on nodes that most tests need.</summary>
internal static class RealNodeExtensions
{
    /// <summary>Sends a <see cref="Ping"/> and returns the text of the answer.</summary>
    public static async Task<string?> Ping(this RealNode node, string address, string text = "hello", TimeSpan? timeout = null)
    {
        var pong = await node.InvokeAsync(() => node.Connect(address).CallAsync(new Ping(text), timeout));
        return pong?.Text;
    }

    /// <summary>Pings until an answer comes, and fails the test if none comes within a minute.</summary>
    public static async Task PingUntilAnswered(this RealNode node, string address, string text = "hello")
    {
        var watch = Stopwatch.StartNew();
        while (await node.Ping(address, text, 1.Seconds()) is null)
        {
            if (watch.Elapsed > 60.Seconds()) throw new TimeoutException($"{address} has answered no ping for a minute");
            await Task.Delay(10);
        }
    }
}
