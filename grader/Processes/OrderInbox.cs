using System.Collections.Concurrent;
using System.Diagnostics;

namespace Labs.Grader.Processes;

/// <summary>The queue of orders for a child process.</summary>
/// <remarks>When the pipe closes, the process ends at once, so no child outlives the grader.</remarks>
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
