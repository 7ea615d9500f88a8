using Labs.RaftLab;

namespace Labs.KvRaftLab.Tests;

/// <summary>The objects that scenarios use in place of the student's objects while servers and clients are real processes.</summary>
internal static class StandIns
{
    /// <summary>Creates the stand-in for an object of the submission.</summary>
    public static object Create(Type contract, IReadOnlyList<object> arguments, RealRun run)
    {
        if (contract == typeof(IClerk))
            return new RealClerk(run);
        return contract == typeof(IRaft)
            ? new RealRaft(run, ((INode)arguments[0]).Id)
            : new RealServer((Func<IRaftHost, IRaft>)arguments[1]);
    }

    /// <summary>Passes operations on to a real client.</summary>
    private sealed class RealClerk(RealRun run) : IClerk
    {
        public async Task<GetReply> GetAsync(string key)
        {
            var told = await run.AskAsync(new Operation(0, OperationKind.Get, key, 0, null));
            var status = told.Result == OperationResult.Ok ? GetStatus.Ok : GetStatus.NoKey;
            return new GetReply(status, told.Value ?? "", told.Version);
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

    /// <summary>Shows the status of a real server.</summary>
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
