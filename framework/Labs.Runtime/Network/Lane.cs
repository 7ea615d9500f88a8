using System.IO.Pipelines;

namespace Labs.Runtime;

/// <summary>The sending end of one channel of a connection.</summary>
/// <remarks>Only the event loop's thread can use it.</remarks>
/// <param name="host">The process at this end.</param>
/// <param name="broken">Runs when the channel can no longer be written.</param>
internal sealed class Lane(NodeHost host, PipeWriter output, Action broken)
{
    // A round may send any number of messages. After this many bytes, a flush shows whether the other end keeps up.
    private const int UnflushedMax = 1 << 20;

    private readonly Backlog _backlog = new();
    private bool _isBusy;
    private int _unflushed;

    /// <summary>Sends a message at the end of the round, or later if the other end is slow.</summary>
    /// <returns>Whether the message may arrive; false if too many are already waiting.</returns>
    public bool Send(Frame frame)
    {
        if (_isBusy)
            return _backlog.TryAdd(frame);
        frame.Write(output);
        if (_unflushed == 0)
            host.Network.FlushLater(this);
        _unflushed += frame.Size;
        if (_unflushed > UnflushedMax)
            Flush();
        return true;
    }

    /// <summary>Writes the messages of this round to the connection.</summary>
    public async void Flush()
    {
        if (_unflushed == 0)
            return;
        _unflushed = 0;
        try
        {
            var flush = output.FlushAsync();
            if (flush.IsCompleted)
                return;
            _isBusy = true;
            await flush.ConfigureAwait(false);
            host.Loop.Post(new Work(null, _ => Resume(), null));
        }
        catch (Exception error) when (Connection.IsBroken(error))
        {
            broken();
        }
    }

    private void Resume()
    {
        _isBusy = false;
        foreach (var frame in _backlog.TakeAll())
            Send(frame);
    }
}
