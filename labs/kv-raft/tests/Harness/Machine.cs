using System.Text;

namespace Labs.KvRaftLab.Tests;

/// <summary>The state machine of part A, which numbers the commands that it executes. It runs on the server's node.</summary>
/// <remarks>Its state is the number of executed commands and a hash of them in their order. So a missing, repeated or misplaced command
/// changes all later states.</remarks>
/// <param name="watch">The tester's observer, which sees each executed command.</param>
/// <param name="snapshotSize">The minimum size of a snapshot in bytes.</param>
/// <param name="serialized">Called when the machine creates a snapshot.</param>
internal sealed class Machine(IMachineWatch watch, int snapshotSize, Action serialized) : IStateMachine
{
    private const char Filler = '.';

    private int _count;
    private ulong _hash;

    public static string Text(ReadOnlyMemory<byte> bytes) => Encoding.Latin1.GetString(bytes.Span);

    public static ReadOnlyMemory<byte> Bytes(string text) => Encoding.Latin1.GetBytes(text);

    /// <summary>Returns the machine's answer to the command at a position. The answer to an empty command is empty.</summary>
    public static string Answer(int position, string command) => command.Length == 0 ? "" : $"{position} {command}";

    /// <summary>Returns the hash after one more command.</summary>
    public static ulong HashAfter(ulong hash, string command)
    {
        foreach (var letter in command)
            hash = unchecked((hash ^ letter) * 0x100000001B3UL);
        return unchecked((hash + 1) * 0x9E3779B97F4A7C15UL);
    }

    /// <summary>Returns a snapshot of the state.</summary>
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
        serialized();
        return Bytes(Snapshot(_count, _hash).PadRight(snapshotSize, Filler));
    }

    public void Restore(ReadOnlyMemory<byte> snapshot)
    {
        var text = Text(snapshot).TrimEnd(Filler);
        watch.Restored(text);
        _count = int.Parse(text.Split(' ')[0]);
        _hash = Convert.ToUInt64(text.Split(' ')[1], 16);
    }
}
