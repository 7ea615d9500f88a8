using System.Buffers;

namespace Labs.Wire;

/// <summary>The buffer that a thread keeps from one encoding to the next.</summary>
/// <remarks>A student's getter or constructor may encode something while the buffer is in use, so it is taken, not shared.</remarks>
internal static class SpareBuffer
{
    private const int KeptMax = 1 << 20;

    [ThreadStatic]
    private static ArrayBufferWriter<byte>? _spare;

    public static ArrayBufferWriter<byte> Take()
    {
        var buffer = _spare ?? new ArrayBufferWriter<byte>(1024);
        _spare = null;
        buffer.ResetWrittenCount();
        return buffer;
    }

    /// <summary>Keeps a buffer for the next call of <see cref="Take"/>, unless it has grown very large.</summary>
    public static void Keep(ArrayBufferWriter<byte> buffer)
    {
        if (buffer.Capacity <= KeptMax)
            _spare = buffer;
    }
}
