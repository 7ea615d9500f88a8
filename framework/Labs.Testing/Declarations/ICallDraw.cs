using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Draws the work between the faults: the operations of a service, or the requests of a protocol.</summary>
internal interface ICallDraw
{
    /// <summary>The nodes at which calls begin. In a protocol, these are the servers.</summary>
    IReadOnlyList<NodeHandle> Clients { get; }

    /// <summary>The clients that get only the calls that are drawn for them by name.</summary>
    List<NodeHandle> Reserved { get; }

    /// <summary>The step that lets time pass until a client is ready, or the time is over.</summary>
    Action<NodeHandle, TimeSpan> Await { get; }

    /// <summary>A client whose call has not returned; null if there is none.</summary>
    NodeHandle? Waiting { get; }

    /// <summary>Whether the declaration has any operation or request.</summary>
    bool HasCalls { get; }

    bool HasTexts { get; }

    /// <summary>The number of calls that have been drawn. It stays 0 in a protocol without requests.</summary>
    int Drawn { get; }

    bool IsWaiting(NodeHandle client);

    /// <summary>Lets the calls in a scope use a key of the last change, so that they show its effect.</summary>
    Scope FollowKey();

    /// <summary>Draws the kinds of call of the next steps.</summary>
    void DrawStyle();

    /// <summary>Draws a client that is ready and not reserved; returns null if there is none.</summary>
    NodeHandle? AnyReady();

    /// <summary>Draws a call of a client, if it is ready.</summary>
    /// <param name="isWrite">Whether the call changes the state or observes it; by default, any.</param>
    /// <param name="within">The time for which the plan waits for the call's effect.</param>
    void Draw(NodeHandle? client, bool? isWrite = null, TimeSpan within = default);

    /// <summary>Returns the server that seems most important now, such as a leader; null if none does.</summary>
    SimulatedNode? Busiest();
}
