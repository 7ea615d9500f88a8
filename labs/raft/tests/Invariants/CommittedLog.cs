namespace Labs.RaftLab.Tests;

/// <summary>Checks Raft's safety from the outside, by comparing everything that servers apply with what was proposed and what was applied
/// before.</summary>
/// <remarks>
/// <para>The first entry that any server applies at an index defines the group's log at that index. This log is never reset, so it reveals
/// entries that are lost or changed after any number of restarts.</para>
/// <para>For example, this is the life of the command "x":
/// 1. <see cref="Offer"/> registers "x" before the server's <c>Propose</c> is called, because the server may apply it inside that call.
/// 2. <see cref="Answer"/> gets the result of <c>Propose</c>, say index 3 of term 2. This position is a <i>promise</i>.
/// 3. <see cref="Apply"/> hears that server 0 has applied "x" at index 3, checks that against the promise, and appends the entry.
/// 4. <see cref="StampCommitTerm"/> then notes that server 0 is in term 2. So leaders of later terms must propose after index 3.
/// 5. <see cref="Apply"/> hears of index 3 from each other server, and fails the trial unless the entry is the same.</para>
/// <para>Step 3 may precede step 2, and a crash may prevent step 2 altogether. So while any proposal of a command has no known result, any
/// position is accepted. A command that is proposed several times may be applied as often.</para>
/// <para>A rule's <c>Check</c> fails the trial unless its condition holds. It formats its message only on failure, so a message may use an
/// index that is otherwise out of range.</para>
/// </remarks>
internal sealed class CommittedLog
{
    private readonly List<Entry> _entries = [];
    private readonly Dictionary<string, CommandHistory> _histories = new(StringComparer.Ordinal);
    // The command to which each position was promised.
    private readonly Dictionary<(int Index, int Term), string> _promised = [];
    // The last index that each leader has promised in a term, recorded separately for each incarnation (start of its node).
    private readonly Dictionary<(RaftServer Server, int Incarnation, int Term), int> _lastPromised = [];
    // The check that DeferAnswerCheck has postponed; null if there is none.
    private (RaftServer Server, int Incarnation, Action Check)? _deferredAnswer;

    // When each position was promised. Only a traced run fills this.
    private Dictionary<Proposal, TimeSpan> PromiseTimes => field ??= [];

    /// <summary>The last index that any server has applied.</summary>
    public int Count => _entries.Count;

    /// <summary>The last index whose <see cref="Entry.CommitTermMax"/> has been set; the entries after it were first applied in the current
    /// event.</summary>
    public int StampedCount { get; private set; }

    /// <summary>The number of proposals so far. No log can be longer.</summary>
    public int ProposalCount { get; private set; }

    /// <summary>Fails the trial if a command is applied before a majority can have a copy of it; null if the scenario changes the members,
    /// because the majority is then unknown.</summary>
    public CopyWatch? CopyWatch { get; set; }

    /// <summary>The entry at a log index, counted from 1.</summary>
    public Entry this[int index] => _entries[index - 1];

    // ---- Proposals -----------------------------------------------------------------------------------------------------------

    /// <summary>Records a command that is about to be proposed, for the first time or again.</summary>
    public void Offer(string command)
    {
        ProposalCount++;
        CopyWatch?.Offer(command);
        _histories.TryAdd(command, new CommandHistory());
        _histories[command].Proposals++;
    }

    /// <summary>Records that a server has refused one proposal of a command. Other proposals of an equal command still count.</summary>
    /// <remarks>Call it instead of <see cref="Answer"/> if even a leader is free to refuse, as with a membership change.</remarks>
    public void RecordRefusal(string command)
    {
        _histories[command].Refusals++;
        CheckAppliedPositions(command);
    }

    /// <summary>Checks and records what a server's <c>Propose</c> has returned. Call it at most once for each call of
    /// <see cref="Offer"/>.</summary>
    /// <param name="server">The server.</param>
    /// <param name="command">The command.</param>
    /// <param name="answer">The promised position, or null for a refusal.</param>
    /// <param name="status">The server's status after the call.</param>
    /// <param name="mayRefuse">Whether even a leader may refuse, as during a leadership transfer.</param>
    public void Answer(RaftServer server, string command, Proposal? answer, RaftStatus status, bool mayRefuse = false)
    {
        if (answer is not { } promise)
        {
            Rules.Proposals.Check(!status.IsLeader || mayRefuse, $"{server} leads in term {status.Term}, but its Propose returned null");
            RecordRefusal(command);
            return;
        }

        var (index, term) = promise;
        Rules.Proposals.Check(index >= 1, $"Propose of {server} returned index {index}, but the first index is 1");
        Rules.Proposals.Check(
            status == new RaftStatus(term, IsLeader: true),
            $"Propose of {server} returned index {index} of term {term}, but its status was {status}");
        if (!_promised.TryAdd((index, term), command))
        {
            string earlier = _promised[(index, term)];
            throw Rules.Proposals.Broken(
                $"{ShowPromise(promise)} promised index {index} of term {term} to {Commands.ShowDifference(earlier, command)}, but {server} then promised it to {Commands.ShowDifference(command, earlier)}");
        }

        if (server.Node.CurrentEvent != 0)
            PromiseTimes[promise] = server.Node.World.Now;
        _histories[command].Promises.Add(promise);
        CheckConsecutive(server, promise);
        CheckLeaderCompleteness(server, promise);
        CheckAppliedPositions(command);
    }

    /// <summary>Like <see cref="Answer"/>, but for a proposal that the server's state machine makes from inside its Apply method.</summary>
    /// <remarks>Apply may itself run inside an outer <c>Propose</c>, which gets the lower index but returns later. The outer result must be
    /// checked first, or the indexes would seem to be out of order. So this inner result waits for <see cref="CheckDeferredAnswer"/>, which
    /// runs when the event ends. Call this at most once in an event: a second call would replace the first, whose result would go
    /// unchecked. The hook that makes such a proposal ensures this by removing itself.</remarks>
    public void DeferAnswerCheck(RaftServer server, string command, Proposal? answer, RaftStatus status, bool mayRefuse) =>
        _deferredAnswer = (server, server.Node.Incarnation, () => Answer(server, command, answer, status, mayRefuse));

    /// <summary>Whether the leader of a term has accepted a proposal.</summary>
    public bool HasAccepted(int term) => _lastPromised.Keys.Any(leadership => leadership.Term == term);

    /// <summary>Returns the last index that a server has promised in a term since its last start; 0 if there is none.</summary>
    public int LastPromised(RaftServer server, int term) => _lastPromised.GetValueOrDefault((server, server.Node.Incarnation, term));

    /// <summary>Runs the check that <see cref="DeferAnswerCheck"/> has postponed, unless its server has crashed since. Call it after each
    /// event.</summary>
    public void CheckDeferredAnswer()
    {
        if (_deferredAnswer is not var (server, incarnation, check))
            return;
        _deferredAnswer = null;
        if (server.Node.IsRunning && server.Node.Incarnation == incarnation)
            check();
    }

    // Adds an earlier promise to the failure report, and returns the server that made it.
    private RaftServer ShowPromise(Proposal promise)
    {
        // A buggy group may have several leaders in one term. Take the first that has got as far as this index.
        var leader = _lastPromised.Where(last => last.Key.Term == promise.Term).MinBy(last => last.Value < promise.Index).Key.Server;
        string command = Commands.Show(_promised[(promise.Index, promise.Term)]);
        if (PromiseTimes.TryGetValue(promise, out var at))
            leader.Node.Remark(at, $"promises index {promise.Index} of term {promise.Term} to {command}");
        return leader;
    }

    private void CheckConsecutive(RaftServer server, Proposal promise)
    {
        var key = (server, server.Node.Incarnation, promise.Term);
        Rules.Proposals.Check(
            !_lastPromised.TryGetValue(key, out var last) || promise.Index == last + 1,
            $"Propose of {server} returned index {last} of term {promise.Term}, but then index {promise.Index}");
        _lastPromised[key] = promise.Index;
    }

    // A leader has every entry that was committed in an earlier term (section 5.4 of the Raft paper), so its proposals must come after
    // those entries. A deposed leader may rightly lack entries that were committed in a later term.
    private void CheckLeaderCompleteness(RaftServer leader, Proposal promise)
    {
        // Skip the entries at the end that may have been committed only in this term or a later one.
        var lastRequired = Count;
        while (lastRequired > 0 && this[lastRequired].CommitTermMax >= promise.Term)
            lastRequired--;
        var isComplete = promise.Index > lastRequired;
        if (!isComplete)
        {
            // Make the failure report show where the missing entry was applied, and the leader's election.
            this[promise.Index].Cite();
            leader.Node.Cite(leader.ElectionEvent);
        }

        Rules.LeaderComplete.Check(
            isComplete,
            $"{leader} leads in term {promise.Term}, but lacks an entry: it proposes at index {promise.Index}, where {this[promise.Index].By} had already applied {Commands.Show(this[promise.Index].Command)}");
    }

    // ---- What is applied -----------------------------------------------------------------------------------------------------

    /// <summary>Appends an entry that a server is the first to apply, or compares it with the entry that is already at its index.</summary>
    /// <remarks>The caller has checked that the server applies in order, so the index is at most <see cref="Count"/> + 1.</remarks>
    public void Apply(RaftServer server, int index, int term, string command)
    {
        if (index <= Count)
        {
            var first = this[index];
            var isSame = first.Term == term && string.Equals(first.Command, command, StringComparison.Ordinal);
            if (!isSame)
            {
                first.Cite();
                CiteRunningCall(server, command);
            }

            Rules.SameCommands.Check(
                isSame,
                $"index {index}: {first.By} applied {Commands.ShowDifference(first.Command, command)} (term {first.Term}), {server} applied {Commands.ShowDifference(command, first.Command)} (term {term})");
            return;
        }

        // Tell only adds a milestone to the account of the run.
        server.Node.World.Tell($"{server} is the first to apply index {index}: {Commands.Show(command)} (term {term})");
        CheckWasProposed(server, command, index, term);
        CopyWatch?.Check(server, command, index);
        var stateBefore = Count == 0 ? 0 : this[Count].State;
        // Record the index only together with its entry. Even after a failed check, the server's Propose may return, and Answer then runs.
        _entries.Add(new Entry(term, command, server, ServiceState.After(stateBefore, term, command)));
        _histories[command].AppliedAt.Add(index);
    }

    /// <summary>Checks that a snapshot ends with an applied entry.</summary>
    public void CheckSnapshotEnd(RaftServer server, int index, int term)
    {
        bool isApplied = index >= 1 && index <= Count;
        if (!isApplied)
            server.Node.Cite(server.SnapshotEvent);
        Rules.Snapshots.Check(
            isApplied,
            $"{server} applied a snapshot up to index {index}, but the last index that any server has applied is {Count}");
        var entry = this[index];
        if (term != entry.Term)
        {
            entry.Cite(withCommand: false);
            CiteRunningCall(server, command: null);
        }

        Rules.Snapshots.Check(
            term == entry.Term,
            $"{server} applied a snapshot up to index {index} with term {term}, but {entry.By} applied that index with term {entry.Term}");
    }

    /// <summary>Sets <see cref="Entry.CommitTermMax"/> of the entries that were first applied in the event that has just ended.</summary>
    /// <remarks>The tests can't see the term in which an entry was committed. But it is no later than the current term of the server that
    /// applies the entry.</remarks>
    /// <param name="term">That server's term; <see langword="null"/> if it has crashed since.</param>
    public void StampCommitTerm(int? term)
    {
        for (; StampedCount < Count; StampedCount++)
            this[StampedCount + 1].CommitTermMax = term ?? int.MaxValue;
    }

    private void CheckWasProposed(RaftServer server, string command, int index, int term)
    {
        Rules.OnlyProposed.Check(
            _histories.ContainsKey(command),
            $"{server} applied {Commands.Show(command)} at index {index} (term {term}), which no client proposed, perhaps an entry that Raft itself added");
        var history = _histories[command];
        if (history.AppliedAt.Count >= history.Proposals)
        {
            var last = this[history.AppliedAt[^1]];
            last.Cite(withCommand: false);
            CiteRunningCall(server, command);
            throw Rules.OnlyProposed.Broken(
                $"{Commands.Show(command)} was applied more often than it was proposed: by {last.By} at index {history.AppliedAt[^1]}, and by {server} at index {index}");
        }

        if (_promised.TryGetValue((index, term), out var promised) && !string.Equals(promised, command, StringComparison.Ordinal))
        {
            CiteRunningCall(server, command);
            throw Rules.OnlyProposed.Broken(
                $"{ShowPromise(new(index, term))} promised index {index} of term {term} to {Commands.ShowDifference(promised, command)}, but {server} applied {Commands.ShowDifference(command, promised)} there");
        }

        CheckPosition(server, command, index, term);
    }

    // Makes the failure report show what a server is passing to its service, and the snapshot that the service has got just before, if any.
    private static void CiteRunningCall(RaftServer server, string? command)
    {
        server.Node.Cite(server.Node.CurrentEvent, command);
        server.Node.Cite(server.SnapshotEvent);
    }

    // A command may be applied before the result of its proposal is known. So each new result checks the command's positions again.
    private void CheckAppliedPositions(string command)
    {
        foreach (int index in _histories[command].AppliedAt)
            CheckPosition(this[index].By, command, index, this[index].Term);
    }

    // Fails the trial if a command was applied at a position that was not promised to it, and all its proposals have a known result.
    private void CheckPosition(RaftServer server, string command, int index, int term)
    {
        var history = _histories[command];
        if (history.HasUnknownAnswer || history.Promises.Contains(new Proposal(index, term)))
            return;
        if (history.Promises is not [.., var last])
            throw Rules.OnlyProposed.Broken($"{server} applied {Commands.Show(command)} at index {index} (term {term}), but each proposal of that command was refused with null");
        throw Rules.OnlyProposed.Broken($"{ShowPromise(last)} promised index {last.Index} of term {last.Term} to {Commands.Show(command)}, but {server} applied it at index {index} (term {term})");
    }

    /// <summary>The entry that was applied first at an index.</summary>
    /// <param name="Term">The entry's term.</param>
    /// <param name="Command">The entry's command.</param>
    /// <param name="By">The server that applied it first.</param>
    /// <param name="State">The hash of all entries up to this one, which is the whole state of the tests' state machine.</param>
    public sealed record Entry(int Term, string Command, RaftServer By, ulong State)
    {
        /// <summary>An upper bound on the term in which the entry was committed, so the leaders of all later terms must have the entry;
        /// <see cref="int.MaxValue"/> if unknown.</summary>
        public int CommitTermMax { get; set; } = int.MaxValue;

        // The number of the trace event in which the entry was first applied.
        private int Event { get; } = By.Node.CurrentEvent;

        private int SnapshotEvent { get; } = By.SnapshotEvent;

        /// <summary>Lets the report of a failure show how the entry was applied, and the snapshot that it directly followed, if
        /// any.</summary>
        /// <param name="withCommand">Whether the report also shows what became of the entry's command.</param>
        public void Cite(bool withCommand = true)
        {
            By.Node.Cite(Event, withCommand ? Command : null);
            By.Node.Cite(SnapshotEvent);
        }
    }

    /// <summary>What became of all proposals of one command. Equal commands can't be told apart, so their proposals are counted.</summary>
    private sealed class CommandHistory
    {
        public int Proposals { get; set; }

        public int Refusals { get; set; }

        public List<Proposal> Promises { get; } = [];

        /// <summary>The indexes at which the command was applied.</summary>
        public List<int> AppliedAt { get; } = [];

        /// <summary>Whether a proposal is still under way, or its server has crashed before it answered.</summary>
        public bool HasUnknownAnswer => Proposals > Refusals + Promises.Count;
    }
}
