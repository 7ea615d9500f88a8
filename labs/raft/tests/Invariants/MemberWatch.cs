namespace Labs.RaftLab.Tests;

/// <summary>Checks the changes that leaders accept, and the members that each server names (the dissertation's section 4.1).</summary>
internal sealed class MemberWatch(IReadOnlyList<int> firstMembers, int machines, CommittedLog committedLog)
{
    // The changes that may be in a log. The index is unknown if the leader crashed before it answered.
    private readonly List<(IReadOnlyList<int> Members, int Term, int? Index)> _changes = [];

    // The members at each index, as far as they were asked for.
    private readonly List<IReadOnlyList<int>> _membersAt = [firstMembers];

    /// <summary>The members before the first change.</summary>
    public IReadOnlyList<int> First => _membersAt[0];

    /// <summary>The members by the last change that any server has applied.</summary>
    public IReadOnlyList<int> Committed => At(committedLog.Count);

    /// <summary>The first change that a leader accepted too early, as the message of a failure; null if there is none.</summary>
    public string? EarlyChange { get; private set; }

    public static string Show(IEnumerable<int> members) => $"{{{string.Join(", ", members.Order())}}}";

    /// <summary>Asks a server for a change, and checks its answer. This runs on the server's node.</summary>
    public Proposal? Change(RaftServer server, IRaftMembership raft, IReadOnlyList<int> members, Func<bool> isAlive)
    {
        var (before, term, command) = (raft.Members.ToList(), raft.Status.Term, Commands.OfChange(members));
        // A leader that goes on after a restart may have committed an entry for which it never returned an index.
        var hasAccepted = committedLog.HasAccepted(term) || (committedLog.Count > 0 && committedLog[committedLog.Count].Term == term);
        committedLog.Offer(command);
        _changes.Add(([.. members.Order()], term, null));
        var answer = raft.ChangeMembers(members.ToHashSet());
        if (!isAlive())
            return null;

        if (answer is null)
        {
            _changes.RemoveAt(_changes.Count - 1);
            committedLog.Refuse(command);
            return null;
        }

        _changes[^1] = _changes[^1] with { Index = answer.Index };
        committedLog.Answer(server, command, answer, raft.Status);
        var differences = before.Except(members).Count() + members.Except(before).Count();
        Rules.SafeChange.Check(
            differences == 1 && members.Count > 0 && members.All(id => id >= 0 && id < machines),
            $"{server} accepted a change of the members from {Show(before)} to {Show(members)}, but a change adds or removes exactly one of the {machines} nodes, and leaves at least one");
        Rules.Members.Check(
            raft.Members.Order().SequenceEqual(members.Order()),
            $"{server} accepted a change to {Show(members)}, but its Members are {Show(raft.Members)}; a change counts as soon as it is in the log");
        if (!hasAccepted)
            EarlyChange ??= $"{server} accepted a change to {Show(members)} as its first entry in term {term}, so it had not committed an entry of its term";
        return answer;
    }

    /// <summary>Checks that a server's members are those of the last change that it has applied, or of one that can follow it in the
    /// log.</summary>
    public void Check(RaftServer server)
    {
        if (server.Status is null)
            return;

        var (members, applied) = (server.Members, server.LastApplied);
        var term = applied == 0 ? 0 : committedLog[applied].Term;
        Rules.Members.Check(
            members.SequenceEqual(At(applied))
                || _changes.Exists(change => !(change.Index <= applied) && change.Term >= term && change.Members.SequenceEqual(members)),
            $"the Members of {server} are {Show(members)}, but they were {Show(At(applied))} at index {applied}, and no later entry makes that change");
    }

    /// <summary>Checks that no leader has accepted a change too early. This waits for the end of the run, because the damage that such a
    /// change can do teaches more.</summary>
    public void CheckAtEnd()
    {
        if (EarlyChange is not null)
            throw Rules.SafeChange.Broken(EarlyChange);
    }

    private IReadOnlyList<int> At(int index)
    {
        while (_membersAt.Count <= index)
            _membersAt.Add(Commands.MembersIn(committedLog[_membersAt.Count].Command) ?? _membersAt[^1]);
        return _membersAt[index];
    }
}
