namespace Labs.RaftLab.Tests;

/// <summary>The log that the group has agreed on, as seen by the services: the first entry that any server applied at each index. It is
/// never reset, so it reveals entries that are lost or changed after any number of restarts.</summary>
/// <remarks>A command can be proposed several times, and may be applied as often, but only at the places that were promised. While
/// the answer to one of its proposals is unknown, for example because the server has crashed, any place is accepted.</remarks>
internal sealed class CommittedLog
{
    private readonly List<Entry> _entries = [];
    private readonly Dictionary<string, CommandHistory> _proposed = new(StringComparer.Ordinal);
    private readonly Dictionary<(int Index, int Term), string> _promised = [];
    private readonly Dictionary<(RaftServer Server, int Incarnation, int Term), int> _lastPromised = [];
    private (RaftServer Server, int Incarnation, Action Check)? _inner;

    /// <summary>The last index that any server has applied.</summary>
    public int Count => _entries.Count;

    /// <summary>The number of entries whose <see cref="Entry.CommittedBy"/> is final.</summary>
    public int Dated { get; private set; }

    /// <summary>The number of proposals so far. No log can be longer.</summary>
    public int Offers { get; private set; }

    /// <summary>The check that enough servers can have each applied command; null if the members change.</summary>
    public CopyWatch? Copies { get; set; }

    public Entry this[int index] => _entries[index - 1];

    // ---- Proposals -----------------------------------------------------------------------------------------------------------

    /// <summary>Records a command that is about to be proposed, for the first time or again.</summary>
    public void Offer(string command)
    {
        Offers++;
        Copies?.Offer(command);
        _proposed.TryAdd(command, new CommandHistory());
        _proposed[command].Proposals++;
    }

    /// <summary>Records that a server has refused one proposal of a command. Other proposals of an equal command still count.</summary>
    public void Refuse(string command)
    {
        _proposed[command].Refusals++;
        CheckPlaces(command);
    }

    /// <summary>Checks a server's answer to a proposal. Call it at most once for each call of <see cref="Offer"/>.</summary>
    /// <param name="server">The server.</param>
    /// <param name="command">The command.</param>
    /// <param name="answer">The server's answer.</param>
    /// <param name="status">The server's status after the answer.</param>
    /// <param name="mayRefuse">Whether an optional part allows even a leader to refuse.</param>
    public void Answer(RaftServer server, string command, Proposal? answer, RaftStatus status, bool mayRefuse = false)
    {
        if (answer is not { } promise)
        {
            Rules.Proposals.Check(!status.IsLeader || mayRefuse, $"{server} leads in term {status.Term}, but its Propose returned null");
            Refuse(command);
            return;
        }

        var (index, term) = promise;
        Rules.Proposals.Check(index >= 1, $"Propose of {server} returned index {index}, but the first index is 1");
        Rules.Proposals.Check(
            status == new RaftStatus(term, IsLeader: true),
            $"Propose of {server} returned index {index} of term {term}, but its status was {status}");
        Rules.Proposals.Check(
            _promised.TryAdd((index, term), command),
            $"index {index} of term {term} was promised to {Commands.Contrast(_promised[(index, term)], command)}, but {server} also promised it to {Commands.Contrast(command, _promised[(index, term)])}");
        _proposed[command].Promises.Add(promise);
        CheckNext(server, promise);
        CheckComplete(server, promise);
        CheckPlaces(command);
    }

    /// <summary>Notes the answer to a proposal from inside Apply. That may run inside an earlier proposal, whose answer is checked
    /// first.</summary>
    public void AnswerLater(RaftServer server, string command, Proposal? answer, RaftStatus status, bool mayRefuse) =>
        _inner = (server, server.Node.Incarnation, () => Answer(server, command, answer, status, mayRefuse));

    /// <summary>Whether the leader of a term has accepted a proposal.</summary>
    public bool HasAccepted(int term) => _lastPromised.Keys.Any(leadership => leadership.Term == term);

    /// <summary>Returns the last index that a server has promised in a term since its last start; 0 if there is none.</summary>
    public int LastPromised(RaftServer server, int term) => _lastPromised.GetValueOrDefault((server, server.Node.Incarnation, term));

    /// <summary>Checks the answer that <see cref="AnswerLater"/> has noted, unless its server has crashed since.</summary>
    public void CheckInnerAnswer()
    {
        if (_inner is not var (server, life, check))
            return;
        _inner = null;
        if (server.Node.IsRunning && server.Node.Incarnation == life)
            check();
    }

    private void CheckNext(RaftServer server, Proposal promise)
    {
        var key = (server, server.Node.Incarnation, promise.Term);
        Rules.Proposals.Check(
            !_lastPromised.TryGetValue(key, out var last) || promise.Index == last + 1,
            $"Propose of {server} returned index {last} of term {promise.Term}, but then index {promise.Index}");
        _lastPromised[key] = promise.Index;
    }

    // A leader has every entry that was committed in an earlier term (5.4), so its proposals come after them.
    private void CheckComplete(RaftServer leader, Proposal promise)
    {
        var last = Count;
        while (last > 0 && this[last].CommittedBy >= promise.Term)
            last--;
        var isComplete = promise.Index > last;
        if (!isComplete)
        {
            this[promise.Index].Cite();
            leader.Node.Cite(leader.ElectionEvent);
        }

        Rules.LeaderComplete.Check(
            isComplete,
            $"{leader} leads in term {promise.Term}, but lacks an entry: it proposes at index {promise.Index}, where {this[promise.Index].By} had already applied {Commands.Show(this[promise.Index].Command)}");
    }

    // ---- What is applied -----------------------------------------------------------------------------------------------------

    /// <summary>Checks an entry that a service has applied. The service has applied all earlier entries, so the index is at most <see
    /// cref="Count"/> + 1.</summary>
    public void Apply(RaftServer server, int index, int term, string command)
    {
        if (index <= Count)
        {
            var first = this[index];
            var isSame = first.Term == term && string.Equals(first.Command, command, StringComparison.Ordinal);
            if (!isSame)
            {
                first.Cite();
                server.Node.Cite(server.Node.CurrentEvent, command);
            }

            Rules.SameCommands.Check(
                isSame,
                $"index {index}: {first.By} applied {Commands.Contrast(first.Command, command)} (term {first.Term}), {server} applied {Commands.Contrast(command, first.Command)} (term {term})");
            return;
        }

        server.Node.World.Tell($"{server} is the first to apply index {index}: {Commands.Show(command)} (term {term})");
        CheckOrigin(server, command, index, term);
        Copies?.Check(server, command, index);
        var before = Count == 0 ? 0 : this[Count].State;
        _entries.Add(new Entry(term, command, server, ServiceState.After(before, term, command)));
    }

    /// <summary>Checks that a snapshot ends with an applied entry.</summary>
    public void CheckSnapshotEnd(RaftServer server, int index, int term)
    {
        Rules.Snapshots.Check(
            index >= 1 && index <= Count,
            $"{server} applied a snapshot up to index {index}, but the last index that any server has applied is {Count}");
        var entry = this[index];
        Rules.Snapshots.Check(
            term == entry.Term,
            $"{server} applied a snapshot up to index {index} with term {term}, but {entry.By} applied that index with term {entry.Term}");
    }

    /// <summary>Sets the term in which the newest entries were known to be committed: the current term of the server that has just applied
    /// them.</summary>
    /// <param name="term">The term; <see langword="null"/> if the server has crashed since.</param>
    public void Date(int? term)
    {
        for (; Dated < Count; Dated++)
            this[Dated + 1].CommittedBy = term ?? int.MaxValue;
    }

    private void CheckOrigin(RaftServer server, string command, int index, int term)
    {
        Rules.OnlyProposed.Check(
            _proposed.ContainsKey(command),
            $"{server} applied {Commands.Show(command)} at index {index} (term {term}), which no client proposed, perhaps an entry that Raft itself added");
        var history = _proposed[command];
        Rules.OnlyProposed.Check(
            history.AppliedAt.Count < history.Proposals,
            $"{Commands.Show(command)} was applied more often than it was proposed: at index {string.Join(", ", history.AppliedAt)}, and by {server} at index {index}");
        history.AppliedAt.Add(index);
        Rules.OnlyProposed.Check(
            !_promised.TryGetValue((index, term), out var promised) || string.Equals(promised, command, StringComparison.Ordinal),
            $"index {index} of term {term} was promised to {Commands.Contrast(promised!, command)}, but {server} applied {Commands.Contrast(command, promised!)} there");
        CheckPlace(server, command, index, term);
    }

    // A command may be applied before the answer to its proposal is known.
    private void CheckPlaces(string command)
    {
        foreach (int index in _proposed[command].AppliedAt)
            CheckPlace(this[index].By, command, index, this[index].Term);
    }

    private void CheckPlace(RaftServer server, string command, int index, int term)
    {
        var history = _proposed[command];
        if (history.HasUnknownAnswer || history.Promises.Contains(new Proposal(index, term)))
            return;
        if (history.Promises is not [.., var last])
            throw Rules.OnlyProposed.Broken($"{server} applied {Commands.Show(command)} at index {index} (term {term}), but each proposal of that command was refused with null");
        throw Rules.OnlyProposed.Broken($"Propose promised index {last.Index} of term {last.Term} to {Commands.Show(command)}, but {server} applied it at index {index} (term {term})");
    }

    /// <summary>The entry that was applied first at an index.</summary>
    /// <param name="Term">The entry's term.</param>
    /// <param name="Command">The entry's command.</param>
    /// <param name="By">The server that applied it first.</param>
    /// <param name="State">The service's state after the command.</param>
    public sealed record Entry(int Term, string Command, RaftServer By, ulong State)
    {
        /// <summary>A term in which the entry was known to be committed. The leaders of all later terms have it.</summary>
        public int CommittedBy { get; set; } = int.MaxValue;

        private int Event { get; } = By.Node.CurrentEvent;

        /// <summary>Lets the report of a failure show how the entry was applied, and what became of its command.</summary>
        public void Cite() => By.Node.Cite(Event, Command);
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
