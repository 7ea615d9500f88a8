using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using MessagePack;

namespace Labs.Wire;

/// <summary>Writes MessagePack whose lengths are known only at the end of each collection, as they are in JSON.</summary>
internal ref struct PackTarget(ArrayBufferWriter<byte> buffer)
{
    private ContentWriter _content = new(buffer);

    [UnscopedRef]
    public ref ContentWriter Content => ref _content;

    [UnscopedRef]
    public ref MessagePackWriter Writer => ref _content.Add(0);

    /// <summary>Begins an array, and returns the place for <see cref="SetCount"/>.</summary>
    public int BeginArray()
    {
        Writer.WriteArrayHeader(int.MaxValue);
        return PlaceOfCount();
    }

    /// <summary>Begins a map, and returns the place for <see cref="SetCount"/>.</summary>
    public int BeginMap()
    {
        Writer.WriteMapHeader(int.MaxValue);
        return PlaceOfCount();
    }

    public readonly void SetCount(int place, int count) =>
        BinaryPrimitives.WriteInt32BigEndian(MemoryMarshal.AsMemory(buffer.WrittenMemory).Span[place..], count);

    private int PlaceOfCount()
    {
        _content.Flush();
        return buffer.WrittenCount - sizeof(int);
    }
}
