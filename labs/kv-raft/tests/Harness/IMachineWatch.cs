namespace Labs.KvRaftLab.Tests;

/// <summary>Observes a server's machine. Each call is an effect of the server's node, so a crash can happen just before or just after
/// it.</summary>
public interface IMachineWatch
{
    /// <summary>Called when the machine has executed a command.</summary>
    /// <param name="position">The command's position, from 1.</param>
    /// <param name="command">The command.</param>
    void Applied(int position, string command);

    /// <summary>Called before the machine restores a snapshot.</summary>
    /// <param name="snapshot">The snapshot.</param>
    void Restored(string snapshot);
}
