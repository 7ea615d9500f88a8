namespace Labs.RaftLab.Tests;

/// <content>Methods for reads, leases and transfers, which are parts E and F.</content>
public sealed partial class RaftCluster
{
    private ReadWatch? _reads;

    /// <summary>Whether the solution has part E.</summary>
    public bool HasReads => Subject.Implements(typeof(IRaftReads));

    /// <summary>Whether the solution has part F.</summary>
    public bool HasTransfers => Subject.Implements(typeof(IRaftTransfer));

    /// <summary>The servers that believe that they lead, the newest one last.</summary>
    public IReadOnlyList<RaftServer> Leaders => [.. Servers.Where(server => server.Leads).OrderBy(server => server.Term)];

    /// <summary>Whether the servers may use leases.</summary>
    internal bool UsesLeases { get; private set; }

    /// <summary>The number of reads that are under way.</summary>
    internal int PendingReads => _reads?.Pending ?? 0;

    /// <summary>Allows all servers to use leases. Call it before the first wait.</summary>
    public void UseLeases() => UsesLeases = true;

    /// <summary>Gives a server the slowest clock that is allowed, and all others the fastest.</summary>
    public void DriftAgainst(RaftServer leader)
    {
        foreach (var server in Servers)
            server.ClockDrift = server == leader ? -100_000 : 100_000;
    }

    /// <summary>Asks a server for a read index, and checks the answer. A paused server is asked when it resumes.</summary>
    /// <param name="server">The server.</param>
    /// <param name="isNeeded">Whether the scenario depends on the read. If not, a shrunk run may leave it out.</param>
    /// <returns>The index; <see langword="null"/> if the server has none, is down, or crashes before it answers.</returns>
    public Task<int?> ReadAsync(RaftServer server, bool isNeeded = true)
    {
        if (_reads is null)
        {
            _reads = new ReadWatch(this, _committedLog);
            World.AddInvariant(_ => _reads.CheckApplied());
        }

        return _reads.ReadAsync(server, isNeeded);
    }

    /// <summary>Begins a read, and doesn't wait for it.</summary>
    public void BeginRead(RaftServer server) => World.Tester.Start(() => ReadAsync(server, isNeeded: false));

    /// <summary>Waits for a read while no message is lost or late. The answer may be <see langword="null"/>.</summary>
    public async Task<int?> ReadSoonAsync(RaftServer server)
    {
        var read = ReadAsync(server);
        await WithinAsync(Rules.Read, "the answer to a read", $"{server}", read);
        return await read;
    }

    /// <summary>Waits for a read of a leader that has committed a command and can reach a majority, and so must have an index.</summary>
    public async Task ReadsAsync(RaftServer leader)
    {
        if (await ReadSoonAsync(leader) is null)
            throw Unexpected(Rules.Read, $"{leader} has committed a command of its term and could reach a majority, but returned no read index");
    }

    /// <summary>Ends all faults, and waits until all reads have returned, and a leader has a read index again.</summary>
    public async Task ResumeReadsAsync()
    {
        using var story = World.Announce("all faults have ended, and a leader must return a read index", line: 0);
        EndFaults();
        await ReadsReturnAsync();
        await UntilAsync(
            Rules.ReadAfterFaults,
            "a read index after the end of all faults",
            TryAsync,
            index => index is not null,
            _ => "the leader returns null");

        async Task<int?> TryAsync()
        {
            await AgreeAsync();
            var read = Leaders is [.., var leader] ? ReadAsync(leader) : Task.FromResult<int?>(null);
            await ReadsReturnAsync();
            return await read;
        }
    }

    /// <summary>Waits until all reads have returned. Call it after the end of all faults.</summary>
    public async Task ReadsReturnAsync()
    {
        // Reads that were begun in this instant count, too.
        await PassAsync(1.Milliseconds());
        await UntilAsync(Rules.ReadAfterFaults, "the answers to all reads", "after the end of all faults", () =>
        {
            if (_reads?.Oldest is { } read)
                World.NoteLate(read);
            return PendingReads == 0;
        });
    }

    /// <summary>Lets the successor of a leader commit a command as early as possible, and then begins a read at the old leader.</summary>
    /// <param name="old">The old leader.</param>
    /// <param name="term">Its term.</param>
    /// <param name="atMost">The time to wait for a successor. If there is none by then, the read begins anyway.</param>
    public async Task OvertakeAsync(RaftServer old, int term, TimeSpan atMost)
    {
        await PassUntilAsync(atMost, () => LastLedTerm > term);
        if (Leaders is [.., var leader] && leader != old && await leader.ProposeAsync(NextCommand()) is { } proposal)
            await PassUntilAsync(Rules.Commit.Limit, () => LastCommitted >= proposal.Index);
        if (HasReads)
            BeginRead(old);
        await PassAsync(1.Milliseconds());
    }

    /// <summary>Transfers the leadership without faults, and waits until the target leads. No other server may lead in between.</summary>
    public async Task TransferAsync(RaftServer leader, RaftServer target)
    {
        var term = leader.Term;
        if (!await leader.TransferAsync(target.Id))
            throw Unexpected(Rules.Transfer, $"{leader} was the leader, but began no transfer");
        await TakesOverAsync(target, term);
    }

    /// <summary>Waits for the first leader after a term, which must be the target of a transfer.</summary>
    public async Task TakesOverAsync(RaftServer target, int term)
    {
        await UntilAsync(Rules.Transfer, "the target of a transfer to lead", $"{target}", () => LastLedTerm > term);
        if (target.Leads)
            return;
        string outcome = _elections.LastTermOf(target) > term ? "which was elected, but no longer leads" : "but another server leads next";
        throw Unexpected(Rules.Transfer, $"the leader of term {term} began a transfer to {target}, {outcome}");
    }

    /// <summary>Ends the trial as inconclusive if there are too few servers, which happens only while a failure is shrunk.</summary>
    public void RequireServers(int count)
    {
        if (Servers.Count < count)
            throw new InconclusiveException($"the scenario needs {count} servers, but there are only {Servers.Count}");
    }

    // The service tells its server these things right after the constructor.
    private void Configure(IRaft raft)
    {
        if (_members is not null && _members.First.Count < Servers.Count)
            ((IRaftMembership)raft).SetFirstMembers(_members.First.ToHashSet());
        if (UsesLeases)
            ((IRaftReads)raft).UseLeases();
    }
}
