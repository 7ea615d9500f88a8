using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using MessagePack;

namespace Labs.Wire;

/// <summary>Collects the MessagePack that <c>LabCodec</c> makes from JSON, and then deserializes, when it decodes a value.</summary>
/// <remarks>MessagePack puts a collection's count before its items, but JSON reveals the count only at the end. So a collection begins with
/// the placeholder <c>int.MaxValue</c>, which forces a header that ends in a four-byte count. <see cref="SetCount"/> later overwrites those
/// four bytes.</remarks>
internal ref struct PackTarget(ArrayBufferWriter<byte> buffer)
{
    private ContentWriter _content = new(buffer);

    /// <summary>The wrapper around <see cref="Writer"/> that a type's serializer, its <see cref="Shape{T}"/>, writes to.</summary>
    /// <remarks>It also tracks how deeply records are nested. Flush it before reading the buffer.</remarks>
    [UnscopedRef]
    public ref ContentWriter Content => ref _content;

    /// <summary>The plain MessagePack writer.</summary>
    /// <remarks><see cref="ContentWriter"/> exposes it only through <c>AddSize</c>, which also adds up a message's size for the labs'
    /// limits. Decoding needs no size, so it adds 0.</remarks>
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
