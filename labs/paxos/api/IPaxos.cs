namespace Labs.PaxosLab;

/// <summary>One server of a group that agrees on a sequence of values, as the service above it sees it.</summary>
/// <remarks>
/// <para>
/// Your class is <c>public sealed class Paxos : IPaxos</c>, with one constructor, <c>Paxos(INode node)</c>. The constructor runs again at
/// each restart, with a new node. Only what was saved to <c>node.Persister</c> survives a crash.
/// </para>
/// <para>
/// An instance is one agreement on one value. Instances are numbered from 0 and independent: they can be started in any order, and with
/// gaps. Every server is proposer, acceptor and learner in each. The service can call these members at any time between two of your
/// <c>await</c>s. They must return without waiting.
/// </para>
/// </remarks>
public interface IPaxos
{
    /// <summary>The highest instance that this server has heard of, from its service or another server; -1 if there is none. Part
    /// B.</summary>
    /// <remarks>After a restart, it can be lower than before, until the server hears of these instances again.</remarks>
    int Max { get; }

    /// <summary>The lowest instance that a service may still need: one more than the lowest <see cref="Done"/> of all servers. Part
    /// B.</summary>
    /// <remarks>
    /// It is 0 until this server has learned the Done of every server. It never goes back, not even after a restart. All instances below
    /// it are forgotten: remove them from memory and from the persister.
    /// </remarks>
    int Min { get; }

    /// <summary>Starts agreement on an instance. This server proposes until the instance is decided or forgotten. Part A for instance 0,
    /// part B for all others.</summary>
    /// <remarks>Returns immediately. Does nothing if the instance is decided, forgotten, or already started here. A crash ends the
    /// attempt, and the service starts it again if it still needs the decision.</remarks>
    /// <param name="sequence">The instance, from 0.</param>
    /// <param name="value">The value to propose. Another server's value may be chosen instead. Paxos doesn't interpret it.</param>
    void Start(int sequence, string value);

    /// <summary>Returns what this server knows about an instance. Part A.</summary>
    /// <remarks>The tests call it after every event, so it must not change anything: no message, no save, no log line. A decided instance
    /// stays decided until it is forgotten. After a restart, it can be pending until the server has learned the decision again.</remarks>
    /// <param name="sequence">The instance, from 0.</param>
    PaxosStatus Status(int sequence);

    /// <summary>Tells Paxos that this server's service no longer needs any instance up to the given one. Part B.</summary>
    /// <remarks>
    /// The other servers learn it from the requests and replies that are sent anyway. It still holds after a restart. A call with a lower
    /// instance than an earlier one changes nothing.
    /// </remarks>
    /// <param name="sequence">The last instance that this service doesn't need anymore.</param>
    /// <param name="snapshot">The state that the service will read from <c>node.Persister.Snapshot</c> after a restart. It replaces the
    /// instances, so save it together with your record, in one Save. Paxos doesn't interpret it. The tests of part B pass an empty
    /// snapshot, but the service of part C relies on it.</param>
    void Done(int sequence, ReadOnlyMemory<byte> snapshot = default);
}
