using System.Buffers.Binary;

namespace Labs.RaftLab.Tests;

/// <summary>The state of a minimal service: a hash of all executed commands in their order.</summary>
internal static class ServiceState
{
    /// <summary>The length of the shortest snapshot of a service with data, which contains an index and a state.</summary>
    public const int BytesMin = 12;

    /// <summary>The command that removes all data. A snapshot of the service is then empty.</summary>
    public const string Clear = "clear";

    private const ulong Prime = 0x0000_0100_0000_01B3;

    /// <summary>Returns the state after another command; 0 if there is no data.</summary>
    public static ulong After(ulong state, int term, string command)
    {
        if (string.Equals(command, Clear, StringComparison.Ordinal))
            return 0;

        var rolled = (state ^ (uint)term ^ 0xCBF2_9CE4_8422_2325) * Prime;
        foreach (var letter in command)
            rolled = (rolled ^ letter) * Prime;
        return rolled;
    }

    /// <summary>Returns a snapshot of a state with the given length, or an empty one if there is no data.</summary>
    public static ReadOnlyMemory<byte> Snapshot(int index, ulong state, int bytes)
    {
        if (state == 0)
            return ReadOnlyMemory<byte>.Empty;

        var snapshot = new byte[Math.Max(bytes, BytesMin)];
        BinaryPrimitives.WriteInt32LittleEndian(snapshot, index);
        BinaryPrimitives.WriteUInt64LittleEndian(snapshot.AsSpan(sizeof(int)), state);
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
