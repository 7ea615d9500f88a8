using System.Buffers;
using System.Buffers.Binary;

namespace Labs.Runtime;

/// <summary>Encodes the difference between two byte arrays, so that saving a large state writes only the bytes that have changed.</summary>
/// <remarks>
/// <para>When a log grows, only its length and its end change, so the patch is about as small as the new entry. Bytes are compared only at
/// equal positions, so an insertion in the middle can make everything after it count as changed.</para>
/// <para>A patch consists of the new length, then the position, length and bytes of each changed range, and finally -1. All numbers are
/// 32-bit little-endian integers. This is part of the format on disk.</para>
/// </remarks>
internal static class Patch
{
    // A changed range ends only at this many equal bytes in a row. Each range costs an 8-byte header, so splitting at a shorter gap would
    // save little or nothing. The value is not part of the format.
    private const int GapMin = 16;

    /// <summary>Writes the patch that turns <paramref name="before"/> into <paramref name="after"/>.</summary>
    public static void Write(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, IBufferWriter<byte> output)
    {
        Write(after.Length, output);
        int position = CountEqualBytes(before, after, 0);
        while (position < after.Length)
        {
            int end = EndOfChange(before, after, position);
            Write(position, output);
            Write(end - position, output);
            output.Write(after[position..end]);
            position = end + CountEqualBytes(before, after, end);
        }

        Write(-1, output);
    }

    /// <summary>Returns a patched copy of <paramref name="before"/>, and advances <paramref name="patch"/> past the bytes
    /// consumed.</summary>
    /// <remarks>The patch is not validated, so the caller must have verified its checksum.</remarks>
    public static byte[] Apply(byte[] before, ref ReadOnlySpan<byte> patch)
    {
        byte[] after = new byte[ReadNumber(ref patch)];
        before.AsSpan(0, Math.Min(before.Length, after.Length)).CopyTo(after);
        while (ReadNumber(ref patch) is >= 0 and var position)
        {
            int length = ReadNumber(ref patch);
            patch[..length].CopyTo(after.AsSpan(position));
            patch = patch[length..];
        }

        return after;
    }

    /// <summary>Finds the exclusive end of the changed range that begins at a position.</summary>
    private static int EndOfChange(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, int position)
    {
        while (position < Math.Min(before.Length, after.Length))
        {
            int equalCount = CountEqualBytes(before, after, position);
            if (equalCount >= GapMin)
                return position;
            position += equalCount + 1;
        }

        return after.Length;
    }

    /// <summary>Counts the bytes that both arrays have in common from a position up to their next difference.</summary>
    private static int CountEqualBytes(ReadOnlySpan<byte> before, ReadOnlySpan<byte> after, int position) =>
        position < before.Length ? before[position..].CommonPrefixLength(after[position..]) : 0;

    private static void Write(int number, IBufferWriter<byte> output)
    {
        BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(sizeof(int)), number);
        output.Advance(sizeof(int));
    }

    private static int ReadNumber(ref ReadOnlySpan<byte> input)
    {
        int number = BinaryPrimitives.ReadInt32LittleEndian(input);
        input = input[sizeof(int)..];
        return number;
    }
}
