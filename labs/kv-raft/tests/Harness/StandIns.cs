using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>Lets scenarios that were written for the simulator run unchanged against real processes (<c>lab run</c>).</summary>
/// <remarks>The scenario still builds its simulated cluster, but the student's code runs in other processes. So wherever the cluster would
/// create a student's object, it gets a stand-in: a proxy that uses <see cref="RealRun"/> to reach the real clients and servers.</remarks>
internal static class StandIns
{
    /// <summary>Creates the stand-in for an <see cref="IClerk"/>, an <see cref="IRaft"/> or an <see cref="IKeyValueServer"/>.</summary>
    /// <remarks><paramref name="arguments"/> are those meant for the student's constructor: <c>(node, host)</c> for Raft, and <c>(node,
    /// startRaft, logLimit)</c> for the server.</remarks>
    public static object Create(Type contract, IReadOnlyList<object> arguments, RealRun run)
    {
        if (contract == typeof(IClerk))
            return new RealClerk(run);
        return contract == typeof(IRaft)
            ? new RealRaft(run, ((INode)arguments[0]).Id)
            : new RealServer((Func<IRaftHost, IRaft>)arguments[1]);
    }

    /// <summary>Has a real client process carry out each operation, and translates the result back into the lab's types.</summary>
    /// <remarks><see cref="Operation"/> serves as both request and result. Its client number and its times of call and return are
    /// placeholders here (0, 0 and null).</remarks>
    private sealed class RealClerk(RealRun run) : IClerk
    {
        public async Task<GetReply> GetAsync(string key)
        {
            var completed = await run.AskAsync(new Operation(0, OperationKind.Get, key, 0, null));
            var status = completed.Result == OperationResult.Ok ? GetStatus.Ok : GetStatus.NoKey;
            return new GetReply(status, completed.Value ?? "", completed.Version);
        }

        public async Task<PutResult> PutAsync(string key, string value, long version)
        {
            var put = new Operation(0, OperationKind.Put, key, 0, null) { Value = value, Version = version };
            return (await run.AskAsync(put)).Result switch
            {
                OperationResult.Ok => PutResult.Ok,
                OperationResult.NoKey => PutResult.NoKey,
                OperationResult.Version => PutResult.VersionMismatch,
                _ => PutResult.Maybe,
            };
        }
    }

    /// <summary>Reports the last known term and role of a real server, so that the scenario can find the leader. It replicates
    /// nothing.</summary>
    /// <remarks>A server that is down or still starting appears as a follower in term 0.</remarks>
    private sealed class RealRaft(RealRun run, int id) : IRaft
    {
        public RaftStatus Status =>
            run.StatusOf(id) is { } status ? new RaftStatus(status.Term, status.IsLeader) : new RaftStatus(0, false);

        public Proposal? Propose(ReadOnlyMemory<byte> command) => null;

        public void Snapshot(int index, ReadOnlyMemory<byte> snapshot)
        {
        }
    }

    /// <summary>A server that does nothing except start the Raft whose status the scenario reads.</summary>
    private sealed class RealServer : IKeyValueServer, IRaftHost
    {
        public RealServer(Func<IRaftHost, IRaft> startRaft) => startRaft(this);

        public void Apply(ApplyMessage message)
        {
        }

        public void ApplySnapshot(SnapshotMessage message)
        {
        }
    }
}
