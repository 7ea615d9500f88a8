namespace Labs.KvRaftLab.Tests;

/// <summary>Lets the tests observe what a server's <see cref="Machine"/> executes and restores, in order to compare the servers.</summary>
/// <remarks>The simulator treats each call as an <i>effect</i> of the server's node, like sending a message: it appears in the trace, and a
/// crash can be injected just before or after it. This requires that the methods return nothing.</remarks>
public interface IMachineWatch
{
    /// <summary>Called when the machine has executed a command.</summary>
    /// <param name="position">The number of commands that the machine's state contains, including this one. It is not a Raft index.</param>
    /// <param name="command">The command's bytes, as one character per byte.</param>
    void Applied(int position, string command);

    /// <summary>Called before the machine restores a snapshot, with the snapshot's text without its padding.</summary>
    void Restored(string snapshot);
}
