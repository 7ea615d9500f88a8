using System.Text;

namespace Labs.Runtime;

/// <summary>The first line of a <see cref="StateFile"/> (a node's saved state), which gives the format version of all files on the node's
/// disk.</summary>
/// <remarks>It lets a file from a later release of Labs be reported as such, and not as damaged.</remarks>
internal static class StateHeader
{
    private const int VersionDigitsMax = 4;

    public static ReadOnlySpan<byte> Current => "labs-state/1\n"u8;

    private static ReadOnlySpan<byte> Prefix => "labs-state/"u8;

    /// <summary>Returns the length of a file's header; 0 for a file of release 1.1.0, which has none but is otherwise the same.</summary>
    /// <exception cref="NotSupportedException">The file has the format of a later release.</exception>
    public static int LengthIn(ReadOnlySpan<byte> file)
    {
        if (file.StartsWith(Current))
            return Current.Length;
        // A well-formed header with another version: the prefix, a few digits, and a line break.
        if (file.StartsWith(Prefix)
            && file[Prefix.Length..].IndexOfAnyExceptInRange((byte)'0', (byte)'9') is > 0 and <= VersionDigitsMax and var digits
            && file[Prefix.Length + digits] == '\n')
        {
            throw new NotSupportedException(
                $"It has the format {Encoding.ASCII.GetString(file[..(Prefix.Length + digits)])}, which this release can't read. "
                + "Use the release that wrote it, or a later one.");
        }

        // A damaged header also ends up here. It is then read as part of the data, so the first record fails its checks.
        return 0;
    }
}
