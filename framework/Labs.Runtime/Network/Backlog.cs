namespace Labs.Runtime;

/// <summary>Buffers outgoing messages while the receiving process is slow or not yet connected.</summary>
/// <remarks>The total size in bytes is limited, so that a receiver that never reads can't exhaust the sender's memory.</remarks>
internal sealed class Backlog
{
    private const long SizeMax = 16 << 20;

    private readonly Queue<Frame> _frames = new();
    private long _size;

    /// <summary>Adds a message, or returns false if the backlog is full. The message is then lost, as it could be in any network.</summary>
    public bool TryAdd(Frame frame)
    {
        // An empty backlog accepts any message, because a single message may be larger than the limit.
        if (_size > 0 && _size + frame.Size > SizeMax)
            return false;
        _frames.Enqueue(frame);
        _size += frame.Size;
        return true;
    }

    public Frame[] TakeAll()
    {
        var frames = _frames.ToArray();
        _frames.Clear();
        _size = 0;
        return frames;
    }
}
