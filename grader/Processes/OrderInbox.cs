using System.Collections.Concurrent;
using System.Diagnostics;

namespace Labs.Grader.Processes;

/// <summary>Runs inside a child process: queues the grader's messages (<i>orders</i>), and kills the process when the grader is
/// gone.</summary>
/// <remarks>A background thread keeps reading the pipe, so it notices that the pipe has closed even while the main thread is stuck in a
/// submission's code. It then kills the process at once, dropping any queued orders, so that the child doesn't outlive the
/// grader.</remarks>
internal sealed class OrderInbox<TOrder>
    where TOrder : class
{
    private readonly BlockingCollection<TOrder> _waiting = [];

    /// <summary>Starts a thread that reads orders.</summary>
    public OrderInbox(FrameStream incoming) =>
        new Thread(() => Receive(incoming)) { IsBackground = true, Name = "orders" }.Start();

    /// <summary>Waits for the next order.</summary>
    public TOrder Take() => _waiting.Take();

    private void Receive(FrameStream incoming)
    {
        try
        {
            // Read blocks, and returns null once the pipe has closed. It throws on an invalid message, which also ends the process.
            while (incoming.Read<TOrder>() is { } order)
                _waiting.Add(order);
        }
        finally
        {
            // Environment.Exit would wait for other threads.
            Process.GetCurrentProcess().Kill();
        }
    }
}
