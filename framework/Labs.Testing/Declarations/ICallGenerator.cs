using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Generates the workload of a random scenario, so that the code which injects faults need not know whether it is testing a
/// service (whose clients call operations) or a protocol (whose servers get requests directly).</summary>
/// <remarks>Both are <i>calls</i> here. To <i>draw</i> a call is to choose it at random and begin it at once, as a replayable step of the
/// trial. A client is <i>ready</i> if it is up, not paused, and free to begin another call.</remarks>
internal interface ICallGenerator
{
    /// <summary>The nodes at which calls begin. In a protocol, these are the servers.</summary>
    IReadOnlyList<NodeHandle> Clients { get; }

    /// <summary>The clients that <see cref="PickReadyClient"/> skips, so that they stay idle unless they are passed to
    /// <see cref="DrawCall"/>.</summary>
    List<NodeHandle> ReservedClients { get; }

    /// <summary>The step that waits until a client is ready, for at most the given time.</summary>
    Action<NodeHandle, TimeSpan> Await { get; }

    /// <summary>A client whose call has not returned; null if there is none.</summary>
    NodeHandle? WaitingClient { get; }

    /// <summary>Whether the declaration has any operation or request.</summary>
    bool HasCalls { get; }

    /// <summary>Whether any call takes a text, such as a key or a value, that a test could make long.</summary>
    bool HasTexts { get; }

    /// <summary>The number of calls drawn so far. It stays 0 in a protocol without requests.</summary>
    int DrawnCount { get; }

    /// <summary>Whether the client has a call that has not returned.</summary>
    bool IsWaiting(NodeHandle client);

    /// <summary>Until the scope is disposed, makes new calls use a key of the latest write, so that they show its effect.</summary>
    Scope UseLastWrittenKey();

    /// <summary>Chooses a new random mix of calls for the next steps, such as which writes occur and how often clients read.</summary>
    void DrawStyle();

    /// <summary>Picks a random client that is ready and not reserved; returns null if there is none.</summary>
    NodeHandle? PickReadyClient();

    /// <summary>Lets a client begin a random call. No call begins if the client is null or not ready, or if the trial has reached its limit
    /// of calls.</summary>
    /// <param name="isWrite">True for a call that changes the state, false for one that inspects it, and null for either. A protocol
    /// ignores it.</param>
    /// <param name="within">How long to wait for the call to return; by default, it goes on in the background. A protocol takes this only
    /// as a hint to wait for a random time.</param>
    void DrawCall(NodeHandle? client, bool? isWrite = null, TimeSpan within = default);

    /// <summary>Guesses which server is the most important now, such as the leader; returns null if there is no guess.</summary>
    SimulatedNode? GuessLeader();
}
