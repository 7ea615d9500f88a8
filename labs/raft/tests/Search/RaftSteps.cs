namespace Labs.RaftLab.Tests;

/// <summary>The steps that the searches share while all clocks stand still.</summary>
/// <remarks>The steps see only each server's status, what it has applied, and the types of its messages.</remarks>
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
        (HasCommands, HasCrashes, HasSnapshots) = (part != 'A', part != 'B', part >= 'D');
        cluster.HandOverOldSnapshots();
        cluster.DemandRestore();
        var (server, size) = (StepWord.OneOf(cluster.Servers), StepWord.Number(0, 100_000));
        Group = StepWord.ListOf(server, "no other server");
        Elect = steps.Define("{} runs for election, and reaches {}", server, Group, DoElect);
        TimeOut = steps.Define("{} times out, and reaches {}", server, Group, DoTimeOut);
        Stand = steps.Define("{} times out, and until its term rises, it reaches {}", server, Group, DoStand);
        Propose = steps.Define("{} is proposed to {}, which reaches {}", StepWord.Text, server, Group, DoPropose);
        ProposeInApply = steps.Define("{} will be proposed inside the next Apply of {}", StepWord.Text, server, DoProposeInApply);
        Snapshot = steps.Define("{} takes a snapshot without the last {} commands", server, StepWord.Number(0, 100), DoSnapshot);
        _snapshotEvery = steps.Define(
            "services take a snapshot of {} bytes every {} commands", size, StepWord.Number(0, 100), DoSnapshotEvery);
        _snapshotByStep = steps.Define("services take a snapshot of {} bytes only when told to", size, bytes => DoSnapshotEvery(bytes, 0));
    }

    public bool HasCommands { get; }

    public bool HasCrashes { get; }

    public bool HasSnapshots { get; }

    /// <summary>The word for the servers that a step reaches.</summary>
    public StepWord<IReadOnlyList<RaftServer>> Group { get; }

    /// <summary>The step in which a server runs for election, several times if the voters need that.</summary>
    public Action<RaftServer, IReadOnlyList<RaftServer>> Elect { get; }

    /// <summary>The step in which a leader sends its next heartbeats, or another server begins an election.</summary>
    public Action<RaftServer, IReadOnlyList<RaftServer>> TimeOut { get; }

    /// <summary>The step in which a server becomes a candidate. Its requests for votes are held.</summary>
    public Action<RaftServer, IReadOnlyList<RaftServer>> Stand { get; }

    public Action<string, RaftServer, IReadOnlyList<RaftServer>> Propose { get; }

    public Action<string, RaftServer> ProposeInApply { get; }

    public Action<RaftServer, int> Snapshot { get; }

    public static SimulatedNode[] Nodes(RaftServer one, IReadOnlyList<RaftServer> others) =>
        [one.Node, .. others.Select(other => other.Node)];

    /// <summary>The step that sets the size of snapshots, and the number of commands between two; 0 if only steps take them.</summary>
    public void SnapshotEvery(int bytes, int commands)
    {
        if (commands > 0)
            _snapshotEvery(bytes, commands);
        else
            _snapshotByStep(bytes);
    }

    // The election ends as soon as the candidate has won, so no other server has heard of the new leader yet.
    private void DoElect(RaftServer candidate, IReadOnlyList<RaftServer> voters)
    {
        for (int round = 0; round < 3 && !candidate.Leads; round++)
        {
            var (term, highest) = (candidate.Term, voters.Select(voter => voter.Term).DefaultIfEmpty().Max());
            _messages.Exchange(Nodes(candidate, voters), () => _time.TimeOut(candidate.Node, Rules.Election.Limit), () => candidate.Leads);
            // In some designs, a server ignores candidates until it has not heard its leader for a while.
            var loyal = voters.Where(voter => !voter.Leads && (candidate.Term == term || voter.Term < candidate.Term)).ToList();
            if (candidate.Leads || _messages.WasCutShort || (loyal.Count == 0 && term >= highest))
                return;
            loyal.ForEach(round == 0 ? voter => _time.Age(voter.Node) : voter => DoTimeOut(voter, []));
        }
    }

    private void DoTimeOut(RaftServer server, IReadOnlyList<RaftServer> others)
    {
        if (server.Leads)
            Replicate(server, others, null);
        else
            _messages.Exchange(Nodes(server, others), () => _time.TimeOut(server.Node, Rules.Election.Limit), () => server.Leads);
    }

    // In some designs, a server asks the others before it begins an election.
    private void DoStand(RaftServer server, IReadOnlyList<RaftServer> others)
    {
        int term = server.Term;
        _messages.Exchange(Nodes(server, others), () => _time.TimeOut(server.Node, Rules.Election.Limit), () => server.Term != term);
    }

    // The step ends as soon as a command is committed, so no other server knows that yet.
    private void DoPropose(string command, RaftServer server, IReadOnlyList<RaftServer> followers)
    {
        if (!HasCommands)
            return;
        int committed = _cluster.LastCommitted;
        _cluster.World.Tester.Start(() => server.ProposeAsync(Commands.OfText(command)));
        Replicate(server, followers, () => _cluster.LastCommitted > committed);
    }

    private void DoProposeInApply(string command, RaftServer server)
    {
        if (HasCommands)
            _cluster.ProposeInNextApply(server, Commands.OfText(command));
    }

    /// <summary>Lets a leader's requests reach these followers, until a condition holds. Call it inside a step.</summary>
    /// <remarks>A leader may send at once or at its next heartbeat. It may also have a timer for each follower, or only one call at a
    /// time.</remarks>
    public void Replicate(RaftServer leader, IReadOnlyList<RaftServer> followers, Func<bool>? until)
    {
        int first = _messages.All.Count;
        _messages.Exchange(Nodes(leader, followers), Beat, until);

        void Beat()
        {
            if (until is not null)
                _time.Settle();
            for (int beat = 0; beat <= _cluster.Servers.Count && leader.Leads && until?.Invoke() != true; beat++)
            {
                var left = followers.Where(follower => follower != leader && !WasSentTo(follower)).ToList();
                if (left.Count == 0 && (beat > 0 || until is not null))
                    return;
                if (beat == 1)
                    left.ForEach(follower => _messages.FailCalls(leader.Node, follower.Node));
                _time.TimeOut(leader.Node, Rules.Commit.Limit);
                _time.Settle();
            }
        }

        bool WasSentTo(RaftServer follower) => _messages.All.Skip(first).Any(message => message.To == follower.Node);
    }

    private void DoSnapshot(RaftServer server, int without)
    {
        if (!HasSnapshots || server.LastApplied <= without)
            return;
        _cluster.TakeSnapshot(server, server.LastApplied - without);
        _time.Settle();
    }

    private void DoSnapshotEvery(int bytes, int commands) => _cluster.SnapshotEvery(HasSnapshots ? commands : 0, bytes);
}
