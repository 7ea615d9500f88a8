using System.IO.Pipelines;

namespace Labs.Runtime;

/// <summary>The sending end of one channel of a <see cref="Connection"/>, which batches messages and never blocks on a slow
/// receiver.</summary>
/// <remarks>
/// <para>Messages are normally buffered, and flushed together at the end of the event loop's current <i>round</i> (one batch of ready
/// work). If a flush doesn't complete at once, the receiver has fallen behind. Further messages then go into a bounded
/// <see cref="Backlog"/> until the flush completes, and are dropped if the backlog is full.</para>
/// <para>Only the event loop's thread can use this class.</para>
/// </remarks>
/// <param name="host">The process at this end.</param>
/// <param name="broken">Runs when the channel can no longer be written, possibly on another thread.</param>
internal sealed class ChannelSender(NodeHost host, PipeWriter output, Action broken)
{
    // A round may send any number of messages, and only a flush reveals a slow receiver. So flush early after this many bytes, to keep the
    // buffer from growing without bound.
    private const int UnflushedBytesMax = 1 << 20;

    private readonly Backlog _backlog = new();
    private bool _isFlushPending;
    private int _unflushedBytes;

    /// <summary>Sends a message at the end of the round, or later if the other end is slow.</summary>
    /// <returns>False if the message was dropped because the backlog is full. True doesn't guarantee delivery.</returns>
    public bool Send(Frame frame)
    {
        if (_isFlushPending)
            return _backlog.TryAdd(frame);
        frame.Write(output);
        // For the first buffered message, ask the network to call Flush at the end of the round.
        if (_unflushedBytes == 0)
            host.Network.FlushLater(this);
        _unflushedBytes += frame.Size;
        if (_unflushedBytes > UnflushedBytesMax)
            Flush();
        return true;
    }

    /// <summary>Starts writing the buffered messages to the connection, and returns without waiting.</summary>
    public async void Flush()
    {
        if (_unflushedBytes == 0)
            return;
        _unflushedBytes = 0;
        try
        {
            var flush = output.FlushAsync();
            if (flush.IsCompleted)
                return;
            _isFlushPending = true;
            await flush.ConfigureAwait(false);
            // The await may have resumed on another thread, so go back to the event loop before touching any field.
            host.Loop.Post(new Work(Owner: null, _ => SendBacklog(), null));
        }
        catch (Exception error) when (Connection.IsBroken(error))
        {
            broken();
        }
    }

    // Sends the backlog after a slow flush has completed. If the receiver falls behind again, Send puts the rest back into the backlog.
    private void SendBacklog()
    {
        _isFlushPending = false;
        foreach (var frame in _backlog.TakeAll())
            Send(frame);
    }
}
