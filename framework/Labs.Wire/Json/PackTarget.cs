using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using MessagePack;

namespace Labs.Wire;

/// <summary>Writes the MessagePack into which JSON is translated during decoding.</summary>
/// <remarks>MessagePack puts a collection's count before its items, but JSON reveals the count only at the end. So a collection begins with
/// the placeholder <c>int.MaxValue</c>, which forces a header that ends in a four-byte count. <see cref="SetCount"/> later overwrites those
/// four bytes.</remarks>
internal ref struct PackTarget(ArrayBufferWriter<byte> buffer)
{
    private ContentWriter _content = new(buffer);

    /// <summary>The writer that a <see cref="Shape{T}"/> needs. It also tracks the nesting of records, and must be flushed at the
    /// end.</summary>
    [UnscopedRef]
    public ref ContentWriter Content => ref _content;

    /// <summary>
    /// The raw writer. <c>AddSize(0)</c> returns it without counting toward a message's size, which decoding doesn't need.
    /// </summary>
    [UnscopedRef]
    public ref MessagePackWriter Writer => ref _content.AddSize(0);

    /// <summary>Begins an array, and returns the offset to pass to <see cref="SetCount"/>.</summary>
    public int BeginArray()
    {
        Writer.WriteArrayHeader(int.MaxValue);
        return OffsetOfCount();
    }

    /// <summary>Begins a map, and returns the offset to pass to <see cref="SetCount"/>. A key and its value count as one entry.</summary>
    public int BeginMap()
    {
        Writer.WriteMapHeader(int.MaxValue);
        return OffsetOfCount();
    }

    public readonly void SetCount(int offset, int count) =>
        BinaryPrimitives.WriteInt32BigEndian(MemoryMarshal.AsMemory(buffer.WrittenMemory).Span[offset..], count);

    private int OffsetOfCount()
    {
        // The buffer's WrittenCount includes the header only after a flush.
        _content.Flush();
        return buffer.WrittenCount - sizeof(int);
    }
}
