using System.Buffers.Binary;

namespace Labs.RaftLab.Tests;

/// <summary>The state and the snapshot format of the minimal state machine that the tests run on top of Raft.</summary>
/// <remarks>The state is a hash of all executed commands and their terms, in order, so a single number shows whether a service has the
/// right history. The state 0 means that the service has no data. A snapshot consists of the index (4 bytes), the state (8 bytes), and
/// padding up to the size that the scenario wants.</remarks>
internal static class ServiceState
{
    /// <summary>The length of a snapshot without padding. Only the snapshot of a service without data is shorter: it is empty.</summary>
    public const int BytesMin = 12;

    /// <summary>The command that removes all data, so that scenarios can test empty snapshots.</summary>
    public const string Clear = "clear";

    private const ulong FnvPrime = 0x0000_0100_0000_01B3;

    /// <summary>Returns the state after executing one more command.</summary>
    public static ulong After(ulong state, int term, string command)
    {
        if (string.Equals(command, Clear, StringComparison.Ordinal))
            return 0;

        // This is 64-bit FNV-1a, with the previous state and the term mixed into its offset basis.
        var hash = (state ^ (uint)term ^ 0xCBF2_9CE4_8422_2325) * FnvPrime;
        foreach (var character in command)
            hash = (hash ^ character) * FnvPrime;
        return hash;
    }

    /// <summary>Returns a snapshot of a state with the given length, or an empty one if there is no data.</summary>
    public static ReadOnlyMemory<byte> Snapshot(int index, ulong state, int bytes)
    {
        if (state == 0)
            return ReadOnlyMemory<byte>.Empty;

        var snapshot = new byte[Math.Max(bytes, BytesMin)];
        BinaryPrimitives.WriteInt32LittleEndian(snapshot, index);
        BinaryPrimitives.WriteUInt64LittleEndian(snapshot.AsSpan(sizeof(int)), state);
        // Any padding will do if it depends only on the arguments: SnapshotWatch checks a snapshot by building it again and comparing all
        // bytes. Here, each byte is derived from an earlier one, so the padding differs from state to state.
        for (var i = BytesMin; i < snapshot.Length; i++)
            snapshot[i] = (byte)(snapshot[i - sizeof(ulong)] + i);
        return snapshot;
    }

    /// <summary>Returns the index in a snapshot, or 0 if the snapshot is too short.</summary>
    public static int IndexOf(ReadOnlyMemory<byte> snapshot) =>
        snapshot.Length < BytesMin ? 0 : BinaryPrimitives.ReadInt32LittleEndian(snapshot.Span);

    /// <summary>Returns the state in a snapshot, or 0 if the snapshot is too short.</summary>
    public static ulong Restore(ReadOnlyMemory<byte> snapshot) =>
        snapshot.Length < BytesMin ? 0 : BinaryPrimitives.ReadUInt64LittleEndian(snapshot.Span[sizeof(int)..]);
}
