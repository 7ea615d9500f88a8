namespace Labs.Runtime;

/// <summary>A queue of messages that wait because the other end is slow, or not connected yet.</summary>
/// <remarks>Its size in bytes is limited.</remarks>
internal sealed class Backlog
{
    private const long SizeMax = 16 << 20;

    private readonly Queue<Frame> _frames = new();
    private long _size;

    /// <summary>Adds a message, unless the queue is full.</summary>
    /// <remarks>Then the message is lost, as in any network.</remarks>
    public bool TryAdd(Frame frame)
    {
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
