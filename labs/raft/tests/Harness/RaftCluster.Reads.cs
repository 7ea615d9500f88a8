namespace Labs.RaftLab.Tests;

/// <content>
/// <para>Lets scenarios test that a leader answers reads without stale data, and hands its leadership over on request (the lab's optional
/// parts E and F).</para>
/// <para>A <i>read</i> is a call of <see cref="IRaftReads.ReadIndexAsync"/>. It returns a log index that covers all earlier commits, or
/// null if the server can't confirm that it leads. With a <i>lease</i>, a leader relies on its clock instead of asking a majority.</para>
/// <para><see cref="ReadWatch"/> checks every returned index, so a scenario only sets up the situation. A typical one takes three steps:
/// 1. It cuts off the leader, which has committed up to index 4.
/// 2. <see cref="OvertakeAsync"/> lets a successor commit index 5, and reads at the old leader. The answer 4 would fail the trial.
/// 3. <see cref="ResumeReadsAsync"/> ends the faults, and demands that reads work again.</para>
/// <para>Demand no more than a correct server can deliver. During faults, use <see cref="ReadAsync"/>, which accepts null and any delay.
/// Without faults, <see cref="ReadSoonAsync"/> adds a time limit. For an established leader, <see cref="ReadsAsync"/> also rejects
/// null.</para>
/// </content>
public sealed partial class RaftCluster
{
    // Null until the first read.
    private ReadWatch? _readWatch;

    /// <summary>Whether the solution has part E.</summary>
    public bool HasReads => Subject.Implements(typeof(IRaftReads));

    /// <summary>Whether the solution has part F.</summary>
    public bool HasTransfers => Subject.Implements(typeof(IRaftTransfer));

    /// <summary>The servers that believe that they lead, ordered by term, so that the newest leader is last.</summary>
    public IReadOnlyList<RaftServer> Leaders => [.. Servers.Where(server => server.Leads).OrderBy(server => server.Term)];

    /// <summary>Whether the servers may use leases.</summary>
    internal bool UsesLeases { get; private set; }

    /// <summary>The number of reads that are under way.</summary>
    internal int PendingReads => _readWatch?.Pending ?? 0;

    /// <summary>Allows all servers to use leases. Call it before the first wait, because the servers are told when they boot.</summary>
    public void UseLeases() => UsesLeases = true;

    /// <summary>Makes a leader's clock 10 % slow and all other clocks 10 % fast, which is the worst drift that leases must
    /// tolerate.</summary>
    /// <remarks>The leader's lease then ends as late as possible, and the followers' promises not to vote end as early as possible.
    /// <c>ClockDrift</c> is in parts per million.</remarks>
    public void DriftAgainst(RaftServer leader)
    {
        foreach (var server in Servers)
            server.ClockDrift = server == leader ? -100_000 : 100_000;
    }

    /// <summary>Asks a server for a read index, and checks the answer. A paused server is asked when it resumes.</summary>
    /// <param name="server">The server.</param>
    /// <param name="isNeeded">Whether the scenario depends on the read. If not, shrinking a failed trial may leave it out.</param>
    /// <returns>The index; <see langword="null"/> if the server has none, is down, or crashes before it answers.</returns>
    public Task<int?> ReadAsync(RaftServer server, bool isNeeded = true)
    {
        if (_readWatch is null)
        {
            _readWatch = new ReadWatch(this, _committedLog);
            // Runs after every event. Whether a returned index was really committed can be checked only once some server has applied it.
            World.AddInvariant(_ => _readWatch.CheckApplied());
        }

        return _readWatch.ReadAsync(server, isNeeded);
    }

    /// <summary>Begins a read, and doesn't wait for it.</summary>
    public void BeginRead(RaftServer server) => World.Tester.Start(() => ReadAsync(server, isNeeded: false));

    /// <summary>Reads, and fails the trial if the server takes too long to return an index or <see langword="null"/>. Use it only while no
    /// message is lost or late.</summary>
    public async Task<int?> ReadSoonAsync(RaftServer server)
    {
        var read = ReadAsync(server);
        // The rule sets the time limit. The strings describe the wait in the report of a timeout.
        await WithinAsync(Rules.Read, "the answer to a read", $"{server}", read);
        return await read;
    }

    /// <summary>Reads once, and fails the trial unless the leader returns an index in time.</summary>
    /// <remarks>The leader must have committed a command of its term, and be able to reach a majority.</remarks>
    public async Task ReadsAsync(RaftServer leader)
    {
        if (await ReadSoonAsync(leader) is null)
            throw CreateFailure(Rules.Read, $"{leader} has committed a command of its term and could reach a majority, but returned no read index");
    }

    /// <summary>Ends all faults, and waits until all reads have returned, and a leader has a read index again.</summary>
    public async Task ResumeReadsAsync()
    {
        // Names this phase in a failure report. With line 0, the report doesn't point to this file.
        using var phase = World.Announce("all faults have ended, and a leader must return a read index", line: 0);
        EndFaults();
        await WaitForPendingReadsAsync();
        // Repeats CommitAndReadAsync until it returns an index. The last argument describes a wrong result for the report.
        await UntilAsync(
            Rules.ReadAfterFaults,
            "a read index after the end of all faults",
            CommitAndReadAsync,
            index => index is not null,
            _ => "the leader returns null");

        // A new leader returns null until it has committed a command of its own term, so AgreeAsync first gets a command committed.
        async Task<int?> CommitAndReadAsync()
        {
            await AgreeAsync();
            var read = Leaders is [.., var leader] ? ReadAsync(leader) : Task.FromResult<int?>(null);
            await WaitForPendingReadsAsync();
            return await read;
        }
    }

    /// <summary>Waits until all reads have returned. Call it after the end of all faults.</summary>
    public async Task WaitForPendingReadsAsync()
    {
        // BeginRead starts its read in a later event. Let such reads start, so that they count as pending.
        await PassAsync(1.Milliseconds());
        await UntilAsync(Rules.ReadAfterFaults, "the answers to all reads", "after the end of all faults", () =>
        {
            // If the wait times out, the report explains the oldest pending read.
            if (_readWatch?.Oldest is { } read)
                World.NoteLate(read);
            return PendingReads == 0;
        });
    }

    /// <summary>Tries to provoke a stale read: lets a leader's successor commit a command as early as possible, and then begins a read at
    /// the old leader.</summary>
    /// <remarks>Once that command is committed, any read index that doesn't cover it is stale. A solution without part E gets no
    /// read.</remarks>
    /// <param name="old">The old leader.</param>
    /// <param name="term">Its term.</param>
    /// <param name="atMost">The time to wait for a successor. If there is none by then, the read begins anyway.</param>
    public async Task OvertakeAsync(RaftServer old, int term, TimeSpan atMost)
    {
        // Wait until any server has led in a later term. Neither of these two waits fails the trial if its time runs out.
        await PassUntilAsync(atMost, () => LastLedTerm > term);
        if (Leaders is [.., var leader] && leader != old && await leader.ProposeAsync(NextCommand()) is { } proposal)
            await PassUntilAsync(Rules.Commit.Limit, () => LastCommitted >= proposal.Index);
        if (HasReads)
            BeginRead(old);
        // Let the read start before the caller's next step.
        await PassAsync(1.Milliseconds());
    }

    /// <summary>Transfers the leadership without faults, and waits until the target leads. No other server may lead in between.</summary>
    public async Task TransferAsync(RaftServer leader, RaftServer target)
    {
        var term = leader.Term;
        if (!await leader.TransferAsync(target.Id))
            throw CreateFailure(Rules.Transfer, $"{leader} was the leader, but began no transfer");
        await TakesOverAsync(target, term);
    }

    /// <summary>Waits until a server has led in a term after <paramref name="term"/>, and fails the trial unless the target of the transfer
    /// then leads.</summary>
    public async Task TakesOverAsync(RaftServer target, int term)
    {
        await UntilAsync(Rules.Transfer, "the target of a transfer to lead", $"{target}", () => LastLedTerm > term);
        if (target.Leads)
            return;
        string outcome = _elections.LastTermOf(target) > term ? "which was elected, but no longer leads" : "but another server leads next";
        throw CreateFailure(Rules.Transfer, $"the leader of term {term} began a transfer to {target}, {outcome}");
    }

    /// <summary>Ends the trial as inconclusive if there are too few servers, as in a replay that was edited to have fewer.</summary>
    public void RequireServers(int count)
    {
        if (Servers.Count < count)
            throw new InconclusiveException($"the scenario needs {count} servers, but there are only {Servers.Count}");
    }

    // Gives a newly constructed server the scenario's settings for the optional parts. Their interfaces promise these calls right after
    // each constructor, including those of restarts.
    private void Configure(IRaft raft)
    {
        // Part G (RaftCluster.Members.cs): by default all servers are members, so only a smaller initial set has to be named.
        if (_memberWatch is not null && _memberWatch.First.Count < Servers.Count)
            ((IRaftMembership)raft).SetFirstMembers(_memberWatch.First.ToHashSet());
        if (UsesLeases)
            ((IRaftReads)raft).UseLeases();
    }
}
