namespace Labs.PaxosLab.Tests;

/// <summary>Sits between the student's key/value service and the student's Paxos, and records the calls of <c>Start</c> and
/// <c>Done</c>.</summary>
/// <remarks>In part C, the service makes these calls instead of the scenario. The safety checks still have to know them, to verify that a
/// decided value was proposed, and that no instance is forgotten too early. Each call is recorded before it is passed on, because a group
/// of one server can decide or forget an instance during that very call.</remarks>
internal sealed class PaxosSpy(PaxosServer server, IPaxos paxos, DecisionLog decisions) : IPaxos
{
    public int Max => paxos.Max;

    public int Min => paxos.Min;

    public void Start(int sequence, string value)
    {
        decisions.Propose(server, sequence, value);
        paxos.Start(sequence, value);
    }

    public PaxosStatus Status(int sequence) => paxos.Status(sequence);

    public void Done(int sequence, ReadOnlyMemory<byte> snapshot = default)
    {
        decisions.RecordDone(server, sequence);
        paxos.Done(sequence, snapshot);
    }
}
