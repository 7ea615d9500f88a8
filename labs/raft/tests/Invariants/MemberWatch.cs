namespace Labs.RaftLab.Tests;

/// <summary>Checks that Raft adds and removes voting servers safely, and that each server knows who the current voters, the <i>members</i>,
/// are (section 4.1 of Ongaro's dissertation).</summary>
/// <remarks>
/// <para>A change takes effect on a server as soon as it is in that server's log, committed or not, but this class can't see the logs. So
/// <see cref="Change"/> records every change that may be in some log, and <see cref="Check"/> accepts any member set that could
/// result.</para>
/// <para>For example, the members are {0, 1, 2}, and the leader accepts a change to {0, 1, 2, 3} at index 5. A server that has applied up
/// to index 4 may report either set. Once it has applied that change, it must report the new set.</para>
/// <para>A change takes a log index like a command. So it is encoded as a command, and <see cref="CommittedLog"/> checks it like any other
/// proposal.</para>
/// </remarks>
/// <param name="firstMembers">The ids of the initial members, in ascending order like all member lists that this class stores.</param>
/// <param name="serverCount">The number of servers, members or not.</param>
/// <param name="committedLog">The record of all proposals, and of the entries that any server has applied, by 1-based index.</param>
internal sealed class MemberWatch(IReadOnlyList<int> firstMembers, int serverCount, CommittedLog committedLog)
{
    // The changes that may be in some server's log. Index is null until the leader answers, and stays null if it crashes first.
    private readonly List<(IReadOnlyList<int> Members, int Term, int? Index)> _changes = [];

    // The members in effect at each committed index, where index 0 stands for the empty log. It is filled on demand.
    private readonly List<IReadOnlyList<int>> _membersAtIndex = [firstMembers];

    /// <summary>The members before the first change.</summary>
    public IReadOnlyList<int> First => _membersAtIndex[0];

    /// <summary>The members according to the last change that any server has applied.</summary>
    public IReadOnlyList<int> Committed => At(committedLog.Count);

    /// <summary>The failure message for the first change that a leader accepted as the first entry of its term; null if there is
    /// none.</summary>
    public string? EarlyChange { get; private set; }

    public static string Show(IEnumerable<int> members) => $"{{{string.Join(", ", members.Order())}}}";

    /// <summary>Asks a server to change the members, and checks its answer. Call it on the server's node.</summary>
    /// <remarks>The call may crash the server halfway. <paramref name="isAlive"/> returns false in that case, and the answer is then
    /// ignored.</remarks>
    /// <returns>The change's position in the log; null if the server has refused it or has crashed.</returns>
    public Proposal? Change(RaftServer server, IRaftMembership raft, IReadOnlyList<int> members, Func<bool> isAlive)
    {
        var (oldMembers, term, command) = (raft.Members.ToList(), raft.Status.Term, Commands.EncodeChange(members));
        // A leader may accept a change only after committing an entry of its own term. Commits are invisible here, so only the certain
        // violation is detected: the term has no earlier entry at all. HasAccepted knows only the entries whose index a leader has
        // returned. A leader may also save an entry, crash before it returns, and restart as leader of the same term. So the last applied
        // entry counts too.
        var hasEntryInTerm = committedLog.HasAccepted(term)
            || (committedLog.Count > 0 && committedLog[committedLog.Count].Term == term);
        // Record the change before the call, during which the server may already apply it, or save it and crash.
        committedLog.Offer(command);
        _changes.Add(([.. members.Order()], term, null));
        var answer = raft.ChangeMembers(members.ToHashSet());
        if (!isAlive())
            return null;

        // The last record is still this call's, because the tests never request a change from inside another one.
        if (answer is null)
        {
            _changes.RemoveAt(_changes.Count - 1);
            committedLog.RecordRefusal(command);
            return null;
        }

        _changes[^1] = _changes[^1] with { Index = answer.Index };
        committedLog.Answer(server, command, answer, raft.Status);
        var differences = oldMembers.Except(members).Count() + members.Except(oldMembers).Count();
        Rules.SafeChange.Check(
            differences == 1 && members.Count > 0 && members.All(id => id >= 0 && id < serverCount),
            $"{server} accepted a change of the members from {Show(oldMembers)} to {Show(members)}, but a change adds or removes exactly one of the {serverCount} nodes, and leaves at least one");
        Rules.Members.Check(
            raft.Members.Order().SequenceEqual(members.Order()),
            $"{server} accepted a change to {Show(members)}, but its Members are {Show(raft.Members)}; a change counts as soon as it is in the log");
        if (!hasEntryInTerm)
            EarlyChange ??= $"{server} accepted a change to {Show(members)} as its first entry in term {term}, so it had not committed an entry of its term";
        return answer;
    }

    /// <summary>Checks that a server reports the members of the last change that it has applied, or of a change that may come later in its
    /// log. Call it after every event in which the server's code ran.</summary>
    public void Check(RaftServer server)
    {
        // A server that is down has no status.
        if (server.Status is null)
            return;

        // RaftServer.Members is sorted like the lists here, so SequenceEqual compares them as sets.
        var (members, applied) = (server.Members, server.LastApplied);
        // The server may also have a later change in its log. Such a change has a term no lower than the last applied entry's, and an index
        // that is higher or unknown. "!(Index <= applied)" is true for a null index, whereas "Index > applied" would be false.
        var term = applied == 0 ? 0 : committedLog[applied].Term;
        Rules.Members.Check(
            members.SequenceEqual(At(applied))
                || _changes.Exists(change => !(change.Index <= applied) && change.Term >= term && change.Members.SequenceEqual(members)),
            $"the Members of {server} are {Show(members)}, but they were {Show(At(applied))} at index {applied}, and no later entry makes that change");
    }

    /// <summary>Fails the trial if there is an <see cref="EarlyChange"/>.</summary>
    /// <remarks>This check is deferred to the end of the run, because the damage that such a change can do teaches the student more than
    /// the broken rule does.</remarks>
    public void CheckAtEnd()
    {
        if (EarlyChange is not null)
            throw Rules.SafeChange.Broken(EarlyChange);
    }

    // Returns the members in effect at an applied index. DecodeChange returns null for an ordinary command, which changes nothing.
    private IReadOnlyList<int> At(int index)
    {
        while (_membersAtIndex.Count <= index)
            _membersAtIndex.Add(Commands.DecodeChange(committedLog[_membersAtIndex.Count].Command) ?? _membersAtIndex[^1]);
        return _membersAtIndex[index];
    }
}
