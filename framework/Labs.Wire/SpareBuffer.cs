using System.Buffers;

namespace Labs.Wire;

/// <summary>A pool of one buffer per thread, which saves allocating a new buffer for every value that is encoded.</summary>
/// <remarks>Encoding is reentrant: a student's getter or constructor may encode another value while the buffer is in use. So
/// <see cref="Take"/> removes the buffer from the pool, and a nested call gets a new buffer. A buffer that is never returned does no
/// harm.</remarks>
internal static class SpareBuffer
{
    private const int KeptBytesMax = 1 << 20;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _spare;

    public static ArrayBufferWriter<byte> Take()
    {
        var buffer = _spare ?? new ArrayBufferWriter<byte>(1024);
        _spare = null;
        buffer.ResetWrittenCount();
        return buffer;
    }

    /// <summary>Returns a buffer to the pool, unless it has grown very large. The caller must not use the buffer afterwards.</summary>
    public static void Keep(ArrayBufferWriter<byte> buffer)
    {
        if (buffer.Capacity <= KeptBytesMax)
            _spare = buffer;
    }
}
