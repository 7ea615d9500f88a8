using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>Wraps a MessagePack writer, and adds up the size of the value that is being written.</summary>
/// <remarks>The labs limit the sizes of messages and saved state, and those limits must not depend on the encoding. So each part declares a
/// nominal size as it is written: <c>writer.AddSize(8).Write(3)</c> counts 8 bytes, although it writes only one. This is a mutable struct,
/// so always pass it by <c>ref</c>.</remarks>
internal ref struct ContentWriter(IBufferWriter<byte> buffer)
{
    /// <summary>The largest depth of nested records. A deeper value is assumed to contain itself.</summary>
    /// <remarks>The limit keeps recursive writing and reading from overflowing the stack. <c>FORMAT.md</c> documents it.</remarks>
    public const int DepthMax = 200;

    private MessagePackWriter _pack = new(buffer);

    /// <summary>The nominal size so far, in bytes. <see cref="IPersister.Size"/> gives the rules for counting.</summary>
    public long Size { get; private set; }

    /// <summary>The number of records that enclose the next part. Whoever writes a record must update it and check the limit.</summary>
    public int Depth { get; set; }

    /// <summary>Adds a part's nominal size to the total, and returns the writer with which to write that part.</summary>
    [UnscopedRef]
    public ref MessagePackWriter AddSize(long size)
    {
        Size += size;
        return ref _pack;
    }

    /// <summary>Commits the written bytes to the buffer. Call it before reading the buffer.</summary>
    public void Flush() => _pack.Flush();
}
