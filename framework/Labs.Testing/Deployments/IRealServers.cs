using Labs.Checking;

namespace Labs.Testing;

/// <summary>Lets a <see cref="RealRun"/> control the real processes on which it runs a scenario.</summary>
/// <remarks>Servers are numbered from 0. The methods that inject or end faults, and <see cref="AskAsync"/>, are called one at a time on a
/// background thread, and may block. <see cref="Failure"/> and <see cref="StatusOf"/> are read meanwhile from the simulation's
/// thread.</remarks>
public interface IRealServers
{
    /// <summary>Why a process has exited unexpectedly; null if none has.</summary>
    string? Failure { get; }

    /// <summary>The last known state of a server; null while it starts or is down.</summary>
    ServerStatus? StatusOf(int server);

    /// <summary>Kills servers. Their disks are kept.</summary>
    void Kill(params IReadOnlyList<int> servers);

    /// <summary>Restarts servers from their disks.</summary>
    void Start(params IReadOnlyList<int> servers);

    /// <summary>Pauses servers; they don't notice it.</summary>
    void Pause(params IReadOnlyList<int> servers);

    /// <summary>Resumes paused servers.</summary>
    void Unpause(params IReadOnlyList<int> servers);

    /// <summary>Drops all messages between the given pairs of servers, and restores all other links. An empty list heals the
    /// network.</summary>
    void CutOnly(IReadOnlyCollection<(int One, int Other)> pairs);

    /// <summary>Performs an operation with any idle client, and waits for the service's answer.</summary>
    Task<Operation> AskAsync(Operation operation);
}
