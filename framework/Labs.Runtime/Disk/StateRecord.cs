using System.Buffers;
using System.Buffers.Binary;
using System.IO.Hashing;

namespace Labs.Runtime;

/// <summary>Encodes and decodes one entry in the append-only log of a <see cref="StateFile"/>, which stores a node's saved state.</summary>
/// <remarks>
/// <para>The state is a fixed number of byte arrays, and a record holds the changes that one write made to them. It consists of the length
/// of its body (32 bits), a checksum of the body (64 bits), and the body: one <see cref="Patch"/>, a binary diff, for each array. Existing
/// files depend on this layout and on the hash function.</para>
/// <para>The checksum is seeded with that of the previous record, so a stale or misplaced record is rejected like a torn one.</para>
/// </remarks>
internal static class StateRecord
{
    private const int ChecksumOffset = sizeof(int);
    private const int HeaderSize = ChecksumOffset + sizeof(long);

    /// <summary>Encodes the record that turns one version of the arrays into the next.</summary>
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
        BinaryPrimitives.WriteInt64LittleEndian(record.AsSpan(ChecksumOffset), checksum);
        return record;
    }

    /// <summary>Applies the record at the start of the input to <paramref name="parts"/>, and updates <paramref name="checksum"/> as
    /// <see cref="Make"/> does.</summary>
    /// <returns>The record's size in bytes; 0 if there is no intact record, in which case nothing is changed.</returns>
    public static int Read(ReadOnlySpan<byte> input, byte[][] parts, ref long checksum)
    {
        if (input.Length < HeaderSize)
            return 0;
        int length = BinaryPrimitives.ReadInt32LittleEndian(input);
        // A length of 0 is the normal end of the log, because the file is padded with zeros.
        if (length <= 0 || length > input.Length - HeaderSize)
            return 0;
        var patches = input.Slice(HeaderSize, length);
        long expected = Checksum(patches, checksum);
        if (BinaryPrimitives.ReadInt64LittleEndian(input[ChecksumOffset..]) != expected)
            return 0;

        checksum = expected;
        // Apply consumes one patch from the start of patches. It validates nothing, so the checksum must be verified first.
        for (int i = 0; i < parts.Length; i++)
            parts[i] = Patch.Apply(parts[i], ref patches);
        return HeaderSize + length;
    }

    private static long Checksum(ReadOnlySpan<byte> patches, long previousChecksum) =>
        (long)XxHash3.HashToUInt64(patches, previousChecksum);
}
