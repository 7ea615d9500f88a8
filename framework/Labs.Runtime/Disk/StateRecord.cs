using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;

namespace Labs.Runtime;

/// <summary>An entry of a <see cref="StateFile"/>: its length, its checksum, and a patch for each of the arrays.</summary>
internal static class StateRecord
{
    private const int ChecksumPlace = sizeof(int);
    private const int HeaderSize = ChecksumPlace + sizeof(long);

    /// <summary>Makes a record.</summary>
    /// <param name="before">The arrays after the previous record.</param>
    /// <param name="checksum">The checksum of the previous record, which is replaced by that of the new record.</param>
    public static ReadOnlySpan<byte> Make(byte[][] before, byte[][] after, ref long checksum)
    {
        var output = new ArrayBufferWriter<byte>();
        output.Write(stackalloc byte[HeaderSize]);
        foreach (var (old, current) in before.Zip(after))
            Patch.Write(old, current, output);
        byte[] record = output.WrittenSpan.ToArray();
        checksum = Checksum(record.AsSpan(HeaderSize), checksum);
        BinaryPrimitives.WriteInt32LittleEndian(record, record.Length - HeaderSize);
        BinaryPrimitives.WriteInt64LittleEndian(record.AsSpan(ChecksumPlace), checksum);
        return record;
    }

    /// <summary>Reads a record and applies it, if it is complete.</summary>
    /// <returns>The record's size; 0 if there is no complete record.</returns>
    public static int Read(ReadOnlySpan<byte> input, byte[][] parts, ref long checksum)
    {
        if (input.Length < HeaderSize)
            return 0;
        int length = BinaryPrimitives.ReadInt32LittleEndian(input);
        if (length <= 0 || length > input.Length - HeaderSize)
            return 0;
        var patches = input.Slice(HeaderSize, length);
        long expected = Checksum(patches, checksum);
        if (BinaryPrimitives.ReadInt64LittleEndian(input[ChecksumPlace..]) != expected)
            return 0;

        checksum = expected;
        for (int i = 0; i < parts.Length; i++)
            parts[i] = Patch.Apply(parts[i], ref patches);
        return HeaderSize + length;
    }

    private static long Checksum(ReadOnlySpan<byte> patches, long before) => (long)XxHash3.HashToUInt64(patches, before);
}
