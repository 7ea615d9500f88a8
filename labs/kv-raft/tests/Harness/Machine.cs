using System.Text;

namespace Labs.KvRaftLab.Tests;

/// <summary>The state machine that the tests give to the student's <c>ReplicatedStateMachine</c>, designed to expose mistakes in
/// replication.</summary>
/// <remarks>
/// <para>Its state is the number of executed commands and a hash of their sequence, so a missing, repeated or reordered command changes all
/// later states. Its answer identifies the execution: if "c7" is the third command, the answer is "3 c7".</para>
/// <para><see cref="ExecutionLog"/> uses the static methods to compute the answers and snapshots that it expects.</para>
/// </remarks>
/// <param name="watch">The tests' observer, which checks each executed command and restored snapshot against the other servers.</param>
/// <param name="snapshotSize">The minimum size of a snapshot in bytes. Shorter snapshots are padded.</param>
/// <param name="onSnapshot">Called when the machine creates a snapshot.</param>
internal sealed class Machine(IMachineWatch watch, int snapshotSize, Action onSnapshot) : IStateMachine
{
    // Restore trims this character from the end of a snapshot, so it must not be a hex digit.
    private const char Padding = '.';

    private int _count;
    private ulong _hash;

    // Latin-1 maps each byte to one character and back, so that even binary commands can be handled as strings.
    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.Latin1.GetString(bytes.Span);

    public static ReadOnlyMemory<byte> Bytes(string text) => Encoding.Latin1.GetBytes(text);

    /// <summary>Returns the machine's answer to the command at a position. The answer to an empty command is empty.</summary>
    public static string Answer(int position, string command) => command.Length == 0 ? "" : $"{position} {command}";

    /// <summary>Returns the hash of the command sequence after one more command.</summary>
    public static ulong HashAfter(ulong hash, string command)
    {
        // FNV-1a over the characters. The last step, with an arbitrary odd multiplier, marks the end of the command, so that an empty
        // command changes the hash too.
        foreach (var character in command)
            hash = unchecked((hash ^ character) * 0x100000001B3UL);
        return unchecked((hash + 1) * 0x9E3779B97F4A7C15UL);
    }

    /// <summary>Returns the text of the snapshot of a state, without padding.</summary>
    public static string Snapshot(int count, ulong hash) => $"{count} {hash:x16}";

    public ReadOnlyMemory<byte> Apply(ReadOnlyMemory<byte> command)
    {
        var text = Text(command);
        _hash = HashAfter(_hash, text);
        watch.Applied(++_count, text);
        return Bytes(Answer(_count, text));
    }

    public ReadOnlyMemory<byte> Snapshot()
    {
        onSnapshot();
        return Bytes(Snapshot(_count, _hash).PadRight(snapshotSize, Padding));
    }

    public void Restore(ReadOnlyMemory<byte> snapshot)
    {
        var text = Text(snapshot).TrimEnd(Padding);
        watch.Restored(text);
        _count = int.Parse(text.Split(' ')[0]);
        _hash = Convert.ToUInt64(text.Split(' ')[1], 16);
    }
}
