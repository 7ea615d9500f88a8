using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>Writes a value as MessagePack, and counts its size.</summary>
internal ref struct ContentWriter(IBufferWriter<byte> buffer)
{
    /// <summary>The largest depth of nested records. A deeper value is assumed to contain itself.</summary>
    public const int DepthMax = 200;

    private MessagePackWriter _pack = new(buffer);

    /// <summary>The size so far in bytes, which doesn't depend on the encoding (see <see cref="IPersister.Size"/>).</summary>
    public long Size { get; private set; }

    /// <summary>The number of records around the next part.</summary>
    public int Depth { get; set; }

    /// <summary>Adds to the size, and returns the writer for the part that has this size.</summary>
    [UnscopedRef]
    public ref MessagePackWriter Add(long size)
    {
        Size += size;
        return ref _pack;
    }

    /// <summary>Passes everything that was written to the buffer.</summary>
    public void Flush() => _pack.Flush();
}
