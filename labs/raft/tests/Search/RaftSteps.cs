namespace Labs.RaftLab.Tests;

/// <summary>Defines the steps with which a search (a randomized test) drives Raft servers while all clocks are stopped and all messages are
/// held back.</summary>
/// <remarks>
/// <para>A step makes one server act, and lists the servers that it <i>reaches</i>. Messages among these servers arrive, and all others
/// stay held until a later step delivers them. For example, <c>TimeOut(a, [b])</c> fires a's timer and lets b answer, while a's request to
/// c waits. Calling one of the delegates here records the step in the trial's <i>plan</i>, and then runs the matching <c>Do</c>
/// method.</para>
/// <para>The steps must work with every correct design. So they see only each server's status, what it has applied, and the types of its
/// messages. Any step can be removed from a plan to minimize a failure, so each step must be harmless in any state. Saved plans contain the
/// steps' sentences: don't reword them, or narrow the range of a number.</para>
/// <para>The steps are built from three calls. <c>_messages.Exchange(nodes, begin, until)</c> runs <c>begin</c>, and then delivers the
/// messages among the nodes until none is left or <c>until</c> holds. <c>_time.TimeOut(node, atMost)</c> advances one node's clock until
/// the node sends a request, or the time is over. <c>_time.Settle()</c> lets the nodes finish the work that they have begun.</para>
/// </remarks>
internal sealed class RaftSteps
{
    private readonly RaftCluster _cluster;
    private readonly SearchMessages _messages;
    private readonly SearchTime _time;
    private readonly Action<int, int> _snapshotEvery;
    private readonly Action<int> _snapshotByStep;

    public RaftSteps(RaftCluster cluster, char part, StepKinds steps, SearchMessages messages, SearchTime time)
    {
        (_cluster, _messages, _time) = (cluster, messages, time);
        // Part A tests elections, with crashes. Part B adds commands, but has no crashes, because logs need not be saved before part C.
        // Snapshots begin with part D.
        (HasCommands, HasCrashes, HasSnapshots) = (part != 'A', part != 'B', part >= 'D');
        // Services (the state machines on top of Raft) pass on even outdated snapshots, and expect their snapshot back after a restart.
        cluster.HandOverOldSnapshots();
        cluster.DemandRestore();
        // A StepWord prints and parses the value of one {} in a step's sentence.
        var (server, size) = (StepWord.OneOf(cluster.Servers), StepWord.Number(0, 100_000));
        ReachedServersWord = StepWord.ListOf(server, "no other server");
        Elect = steps.Define("{} runs for election, and reaches {}", server, ReachedServersWord, DoElect);
        TimeOut = steps.Define("{} times out, and reaches {}", server, ReachedServersWord, DoTimeOut);
        BecomeCandidate = steps.Define(
            "{} times out, and until its term rises, it reaches {}", server, ReachedServersWord, DoBecomeCandidate);
        Propose = steps.Define("{} is proposed to {}, which reaches {}", StepWord.Text, server, ReachedServersWord, DoPropose);
        ProposeInApply = steps.Define("{} will be proposed inside the next Apply of {}", StepWord.Text, server, DoProposeInApply);
        Snapshot = steps.Define("{} takes a snapshot without the last {} commands", server, StepWord.Number(0, 100), DoSnapshot);
        _snapshotEvery = steps.Define(
            "services take a snapshot of {} bytes every {} commands", size, StepWord.Number(0, 100), DoSnapshotEvery);
        _snapshotByStep = steps.Define("services take a snapshot of {} bytes only when told to", size, bytes => DoSnapshotEvery(bytes, 0));
    }

    public bool HasCommands { get; }

    public bool HasCrashes { get; }

    public bool HasSnapshots { get; }

    /// <summary>Prints and parses the list of servers that a step reaches, for use in the definitions of further steps.</summary>
    public StepWord<IReadOnlyList<RaftServer>> ReachedServersWord { get; }

    /// <summary>The step in which a server runs for election among the given voters, several times if necessary.</summary>
    /// <remarks>Messages stop arriving as soon as the candidate has won, so no other server has heard of the new leader yet.</remarks>
    public Action<RaftServer, IReadOnlyList<RaftServer>> Elect { get; }

    /// <summary>The step that fires a server's timer: a leader sends its next heartbeats, and any other server begins an
    /// election.</summary>
    public Action<RaftServer, IReadOnlyList<RaftServer>> TimeOut { get; }

    /// <summary>The step in which a server becomes a candidate in a new term, but its vote requests are held.</summary>
    /// <remarks>The listed servers get only its pre-vote requests, if it sends any.</remarks>
    public Action<RaftServer, IReadOnlyList<RaftServer>> BecomeCandidate { get; }

    /// <summary>The step that proposes a command to a server, which replicates it to the given followers.</summary>
    /// <remarks>Messages stop arriving as soon as any command is committed, so no other server knows of the commit yet.</remarks>
    public Action<string, RaftServer, IReadOnlyList<RaftServer>> Propose { get; }

    /// <summary>The step that makes a server's service propose a command from inside its next <c>Apply</c>, to test reentrancy.</summary>
    public Action<string, RaftServer> ProposeInApply { get; }

    /// <summary>The step in which a server's service takes a snapshot of what it has applied, except for the given number of commands at
    /// the end.</summary>
    public Action<RaftServer, int> Snapshot { get; }

    public static SimulatedNode[] Nodes(RaftServer one, IReadOnlyList<RaftServer> others) =>
        [one.Node, .. others.Select(other => other.Node)];

    /// <summary>The step that sets the size of snapshots, and how often the services take them by themselves.</summary>
    /// <param name="commands">The number of commands between two snapshots, or 0 if only the step <see cref="Snapshot"/> takes
    /// them.</param>
    public void SnapshotEvery(int bytes, int commands)
    {
        if (commands > 0)
            _snapshotEvery(bytes, commands);
        else
            _snapshotByStep(bytes);
    }

    private void DoElect(RaftServer candidate, IReadOnlyList<RaftServer> voters)
    {
        for (int attempt = 0; attempt < 3 && !candidate.Leads; attempt++)
        {
            var (termBefore, highestVoterTerm) = (candidate.Term, voters.Select(voter => voter.Term).DefaultIfEmpty().Max());
            _messages.Exchange(Nodes(candidate, voters), () => _time.TimeOut(candidate.Node, Rules.Election.Limit), () => candidate.Leads);

            // In some designs, a server ignores candidates until it has not heard from its leader for a while. That shows as a voter that
            // has not adopted the candidate's term or, with pre-votes, as a candidate whose term has not risen.
            var ignoringVoters =
                voters.Where(voter => !voter.Leads && (candidate.Term == termBefore || voter.Term < candidate.Term)).ToList();
            // Stop if the candidate has won, if an injected fault has lost or held a message (WasCutShort), or if the candidate has lost
            // fairly: no voter ignored it, and it didn't begin in an outdated term.
            if (candidate.Leads || _messages.WasCutShort || (ignoringVoters.Count == 0 && termBefore >= highestVoterTerm))
                return;
            // Make these voters forget their leader. At first, Age only moves their clocks to just before their next timer. If that isn't
            // enough, let them time out.
            ignoringVoters.ForEach(attempt == 0 ? voter => _time.Age(voter.Node) : voter => DoTimeOut(voter, []));
        }
    }

    private void DoTimeOut(RaftServer server, IReadOnlyList<RaftServer> others)
    {
        if (server.Leads)
            Replicate(server, others, null);
        else
            _messages.Exchange(Nodes(server, others), () => _time.TimeOut(server.Node, Rules.Election.Limit), () => server.Leads);
    }

    // In designs with a pre-vote, a server raises its term only after the others have agreed. So messages must arrive until the term
    // changes.
    private void DoBecomeCandidate(RaftServer server, IReadOnlyList<RaftServer> others)
    {
        int term = server.Term;
        _messages.Exchange(Nodes(server, others), () => _time.TimeOut(server.Node, Rules.Election.Limit), () => server.Term != term);
    }

    private void DoPropose(string command, RaftServer server, IReadOnlyList<RaftServer> followers)
    {
        if (!HasCommands)
            return;
        int committed = _cluster.LastCommitted;
        // This only queues the call, which runs when Replicate lets the simulation go on.
        _cluster.World.Tester.Start(() => server.ProposeAsync(Commands.Escape(command)));
        Replicate(server, followers, () => _cluster.LastCommitted > committed);
    }

    private void DoProposeInApply(string command, RaftServer server)
    {
        if (HasCommands)
            _cluster.ProposeInNextApply(server, Commands.Escape(command));
    }

    /// <summary>Fires a leader's timers until it has sent something to each of the followers, and lets those messages and their replies
    /// arrive. Call it inside a step.</summary>
    /// <param name="until">Null for a plain heartbeat, which always fires a timer. Otherwise, the caller has just given the leader work,
    /// such as a command, and this tells when that work is done. Further messages are then held. If the leader sends its requests for the
    /// work at once, no timer fires.</param>
    public void Replicate(RaftServer leader, IReadOnlyList<RaftServer> followers, Func<bool>? until)
    {
        int messagesBefore = _messages.All.Count;
        _messages.Exchange(Nodes(leader, followers), SendToFollowers, until);

        void SendToFollowers()
        {
            if (until is not null)
                _time.Settle();
            // A leader may have a separate timer for each follower, so a single timeout may not be enough.
            for (int beat = 0; beat <= _cluster.Servers.Count && leader.Leads && until?.Invoke() != true; beat++)
            {
                var unreached = followers.Where(follower => follower != leader && !WasSentTo(follower)).ToList();
                if (unreached.Count == 0 && (beat > 0 || until is not null))
                    return;
                // If the first timeout has sent nothing to a follower, the leader may allow only one call at a time, and be waiting for a
                // held call. Fail such calls.
                if (beat == 1)
                    unreached.ForEach(follower => _messages.FailCalls(leader.Node, follower.Node));
                _time.TimeOut(leader.Node, Rules.Commit.Limit);
                _time.Settle();
            }
        }

        bool WasSentTo(RaftServer follower) => _messages.All.Skip(messagesBefore).Any(message => message.To == follower.Node);
    }

    private void DoSnapshot(RaftServer server, int commandsLeftOut)
    {
        if (!HasSnapshots || server.LastApplied <= commandsLeftOut)
            return;
        _cluster.TakeSnapshot(server, server.LastApplied - commandsLeftOut);
        _time.Settle();
    }

    private void DoSnapshotEvery(int bytes, int commands) => _cluster.SnapshotEvery(HasSnapshots ? commands : 0, bytes);
}
