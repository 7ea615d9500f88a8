namespace Labs.RaftLab.Tests;

/// <summary>Defines the steps with which a search (a randomized test) drives Raft servers while all clocks are stopped and all messages are
/// held back.</summary>
/// <remarks>
/// <para>A <i>step</i> makes one server act, and lists the servers that it <i>reaches</i>. Messages among these servers arrive, and all
/// others stay held until a later step delivers them. For example, with a follower a, <c>TimeOut(a, [b])</c> does this:</para>
/// <list type="number">
/// <item>The delegate records "a times out, and reaches b" in the trial's <i>plan</i>, and calls <see cref="DoTimeOut"/>.</item>
/// <item><c>_time.TimeOut</c> advances only a's clock, until a sends its vote requests.</item>
/// <item><c>_messages.Exchange</c> delivers the request to b, and b's reply. It stops when no message between them is left, or when its
/// last argument holds: here, when a leads. So the request to c stays held, and so do a's first heartbeats.</item>
/// </list>
/// <para>The steps must work with every correct design. So they see only each server's status, what it has applied, and the types of its
/// messages. Any step can be removed from a plan to minimize a failure, so each step must be harmless in any state. Saved plans contain the
/// steps' sentences: don't reword them, or narrow the range of a number.</para>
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

    // A correct design may need several attempts, because its voters may ignore candidates for a while after they have heard from a leader.
    // So the attempts escalate:
    // 1. The candidate just asks.
    // 2. It asks again, after the clocks of the voters that ignored it have moved to just before their next timer (Age).
    // 3. It asks once more, after the voters that still ignored it have timed out themselves.
    private void DoElect(RaftServer candidate, IReadOnlyList<RaftServer> voters)
    {
        for (int attempt = 0; attempt < 3 && !candidate.Leads; attempt++)
        {
            var (termBefore, highestVoterTerm) = (candidate.Term, voters.Select(voter => voter.Term).DefaultIfEmpty().Max());
            _messages.Exchange(Nodes(candidate, voters), () => _time.TimeOut(candidate.Node, Rules.Election.Limit), () => candidate.Leads);

            // A voter that ignored the candidate has not adopted its term. With pre-votes, the candidate's own term has not risen.
            var ignoringVoters =
                voters.Where(voter => !voter.Leads && (candidate.Term == termBefore || voter.Term < candidate.Term)).ToList();
            // Stop if the candidate has won, if an injected fault has lost or held a message (WasCutShort), or if the candidate has lost
            // fairly: no voter ignored it, and it didn't begin in an outdated term.
            if (candidate.Leads || _messages.WasCutShort || (ignoringVoters.Count == 0 && termBefore >= highestVoterTerm))
                return;
            // Make these voters forget their leader: gently after the first attempt, and by a timeout after a later one.
            ignoringVoters.ForEach(attempt == 0 ? voter => _time.Age(voter.Node) : voter => DoTimeOut(voter, []));
        }
    }

    private void DoTimeOut(RaftServer server, IReadOnlyList<RaftServer> others)
    {
        if (server.Leads)
            Replicate(server, others, until: null);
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
        // Start only queues the call, which runs when Replicate lets the simulation go on. An edited plan may contain any text, so Escape
        // turns it into a valid command, with one byte for each character.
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
    /// <remarks>There are two uses. For a heartbeat, at least one timer fires. For work that the leader has just been given, such as a
    /// command, the leader first gets the chance to send its requests at once. Timers then fire only if it doesn't.</remarks>
    /// <param name="until">Null for a heartbeat. Otherwise, tells when the work is done, after which further messages are held.</param>
    public void Replicate(RaftServer leader, IReadOnlyList<RaftServer> followers, Func<bool>? until)
    {
        int messagesBefore = _messages.All.Count;
        _messages.Exchange(Nodes(leader, followers), SendToFollowers, until);

        void SendToFollowers()
        {
            // Let the leader finish what it has begun, which may already send the requests.
            if (until is not null)
                _time.Settle();
            // A leader may have a separate timer for each follower, so a single timeout may not be enough.
            for (int timeouts = 0; timeouts <= _cluster.Servers.Count && leader.Leads && until?.Invoke() != true; timeouts++)
            {
                var unreached = followers.Where(follower => follower != leader && !WasSentTo(follower)).ToList();
                if (unreached.Count == 0 && (timeouts > 0 || until is not null))
                    return;
                // One timeout has passed, and some followers have still been sent nothing. The leader may allow only one call at a time to
                // each follower, and be waiting for a held call. Fail those calls, so that the next timeout can send new ones.
                if (timeouts == 1)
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
