using Labs.Checking.Replicas;

namespace Labs.EventualLab.Tests;

/// <summary>Runs the student's servers for the tests of parts A to C, changes their data, and checks that they converge on the right
/// result.</summary>
/// <remarks>
/// <para>Agreement alone is not enough, since all servers could have lost the same change. So the cluster records every change, and
/// compares the servers with that record. For example:</para>
/// <list type="number">
/// <item>The scenario adds 5 to the total, and the call returns. This change is <i>confirmed</i>, and must reach every server.</item>
/// <item>It adds 3, but the server is down or crashes during the call. This change is <i>uncertain</i>, and may be lost.</item>
/// <item>It ends the faults and calls <c>AgreeOnTotalAsync</c>, which polls until all servers show 5, or all show 8.</item>
/// </list>
/// <para>The set and the key/value store are checked in the same way. Restart all servers before an <c>AgreeOn...</c> call, because a
/// server that is down counts as having no data. The time limit comes from <see cref="Rules"/>, unless <c>within</c> overrides it.</para>
/// <para>A failed trial is <i>shrunk</i> by repeating it with faults and changes left out. So each method that makes a change must first
/// ask <see cref="ShouldInclude"/>, and must record nothing if the change is left out.</para>
/// </remarks>
public sealed class EventualCluster : Cluster<Server>
{
    private readonly HashSet<string> _attemptedElements = [];
    private readonly HashSet<string> _confirmedElements = [];
    private readonly List<long> _confirmedCounts = [];
    private readonly List<long> _uncertainCounts = [];

    // Why the servers did not agree at the latest poll (null if they did), and a suffix that says what was expected instead. Both belong to
    // the current wait, so two AgreeOn... calls must not overlap.
    private string? _problem;
    private Func<string>? _describeExpected;

    private bool _usesTotal;

    // The first link that was open for the time that Rules.Link allows, but failed to carry an element across.
    private MissedLink? _missedLink;

    /// <summary>Starts the servers.</summary>
    public EventualCluster(Trial trial)
        : base(trial)
    {
        // The callback creates the student's server each time a node starts or restarts.
        var nodes = World.AddGroup("server", trial.Servers, (node, _) => Subject.Create<IEventualServer>(node));
        Servers = [.. nodes.Select(node => new Server(node))];
        History = new StoreHistory(World);
        // Tell the failure report how to display a server's data. Clients have nothing to show.
        World.ShowState(node => nodes.Contains(node) ? ShownState.Of(Servers[node.Id], History.Keys, _usesTotal, History.Setbacks) : null);
    }

    /// <summary>A network that loses one message in five. Just as often, it duplicates a message, or delays it by up to a few
    /// seconds.</summary>
    public NetworkProfile Awful { get; } = NetworkProfile.LabrpcUnreliable.WithDuplicatesAndLateMessages(perMille: 200) with
    {
        RequestLossPerMille = 200,
        ReplyLossPerMille = 200,
    };

    /// <summary>The record of all gets and puts, which checks their stamps and the session guarantees.</summary>
    internal StoreHistory History { get; }

    /// <summary>Starts clients, each with the student's session of part C, through which a scenario gets and puts keys.</summary>
    public IReadOnlyList<SessionClient> StartClients(int count)
    {
        var nodes = World.AddClients("client", count, (node, _) => Subject.Create<ISession>(node));
        return [.. nodes.Select(node => new SessionClient(node, this))];
    }

    // ---- Changes -------------------------------------------------------------------------------------------------------------

    /// <summary>Adds an element to the set on one server.</summary>
    /// <remarks>Set <paramref name="isNeeded"/> if the scenario's own checks rely on this change. If shrinking leaves the change out, a
    /// failure of those checks then doesn't count.</remarks>
    public async Task AddAsync(Server server, string element, bool isNeeded = false)
    {
        if (!ShouldInclude(server, $"adds \"{element}\"", isNeeded))
            return;
        _attemptedElements.Add(element);
        if (await TryAsync(server.Node.InvokeAsync<IEventualServer>(target => target.Add(element))))
            _confirmedElements.Add(element);
    }

    /// <summary>Adds a number to the total on one server. For <paramref name="isNeeded"/>, see <see cref="AddAsync"/>.</summary>
    public async Task CountAsync(Server server, long change, bool isNeeded = false)
    {
        if (!ShouldInclude(server, $"counts {change}", isNeeded))
            return;
        _usesTotal = true;
        var isDone = await TryAsync(server.Node.InvokeAsync<IEventualServer>(target => target.Count(change)));
        (isDone ? _confirmedCounts : _uncertainCounts).Add(change);
    }

    /// <summary>Puts a key directly on one server, without a session.</summary>
    /// <remarks>A <see langword="null"/> value deletes the key. If the server may crash, use a value that this key has never had: an
    /// interrupted put has no known stamp, so the checks can recognize it only by its value.</remarks>
    /// <returns>The put's stamp, which orders it among the puts of the key; <see langword="null"/> if the server was down or crashed, or if
    /// shrinking leaves the put out.</returns>
    public async Task<long?> PutAsync(Server server, string key, string? value)
    {
        var what = DescribePut(key, value);
        if (!ShouldInclude(server, what))
            return null;
        // The history groups operations by session, so the direct calls of a server count as a session of that server.
        var call = History.BeginPut(server, StoreHistory.DirectSessionOf(server), key, value, $"{server} {what}");
        // Read the key in the same call as the put, so that the history can check that the new stamp is higher than the old stamp.
        var put = server.Node.InvokeAsync((IEventualServer target) => new PutOnServer(target.Find(key), target.Put(key, value)));
        if (!await TryAsync(put))
        {
            // A null stamp records the put as uncertain.
            History.EndPut(call, value, null);
            return null;
        }

        var result = await put;
        History.EndGet(call, result.Before.Value, result.Before.Stamp);
        History.EndPut(call, value, result.Stamp);
        return result.Stamp;
    }

    /// <summary>Creates an injector of random cuts, pauses, clock drift, crashes and changes of the network's quality.</summary>
    /// <param name="hasDuplicates">Whether requests may arrive twice. Pass false if sessions are running, because the lab promises that
    /// their messages are never duplicated.</param>
    public FaultInjector Faults(bool hasDuplicates = true)
    {
        var faults = new ServerFaults<Server>(this);
        // Every trial uses the two repairs in the first list, and a random selection of the faults in the second.
        return new FaultInjector(this, RandomFor(0), [faults.Heal, faults.RestartAll],
        [
            faults.CutOffSome, faults.CutOneWay, faults.PauseSome, faults.DriftClocks, faults.CrashSome, faults.CrashAtEffect,
            random => Profile = random.Next(2) == 0 ? Reliable : hasDuplicates ? Awful : Unreliable,
        ]);
    }

    // ---- What must hold ------------------------------------------------------------------------------------------------------

    /// <summary>Waits until all servers have the same set, with all confirmed elements and without any that were never added.</summary>
    public Task AgreeOnSetAsync(TimeSpan? within = null) => AgreeOnSetAsync(With(Rules.SameSet, within));

    /// <summary>Waits until all servers show the same total, which must be the sum of all confirmed changes and any of the uncertain
    /// changes.</summary>
    public Task AgreeOnTotalAsync(TimeSpan? within = null) => AgreeOnTotalAsync(With(Rules.SameTotal, within));

    /// <summary>Waits until all servers show the same put for each key, and no confirmed put has a higher stamp. Then checks the stamps of
    /// all recorded gets and puts.</summary>
    public async Task AgreeOnKeysAsync(TimeSpan? within = null)
    {
        await AgreeAsync(With(Rules.SameValues, within), "all servers to show the same values", ProblemOfKeys);
        History.CheckEachKey();
    }

    /// <summary>Says why the servers don't agree, which the base class appends to the message of a timeout.</summary>
    public override string Describe() => _problem is null ? "" : $"{_problem}{_describeExpected?.Invoke()}";

    internal static string DescribePut(string key, string? value) =>
        value is null ? $"deletes \"{key}\"" : $"puts \"{value}\" in \"{key}\"";

    /// <summary>Returns the rule with <paramref name="within"/> as its time limit, or unchanged if that is null.</summary>
    internal static TimeRule With(TimeRule rule, TimeSpan? within) => within is { } time ? rule.Plus(time - rule.Limit) : rule;

    /// <summary>Connects two servers, and cuts all other links between servers. Pass the result to <see cref="NoteEnd"/> later.</summary>
    internal OpenLink Link(Server one, Server other)
    {
        ConnectOnly(one, other);
        return new OpenLink(one, other, World.Now, [.. one.Elements ?? [], .. other.Elements ?? []]);
    }

    /// <summary>Notes that a link's time is over, and remembers the link if it has failed to carry an element across.</summary>
    /// <remarks>This never fails the trial. But if a later wait under <see cref="Rules.Link"/> times out, <see cref="TimedOut"/> blames the
    /// first such link.</remarks>
    internal void NoteEnd(OpenLink link)
    {
        foreach (var server in new[] { link.One, link.Other })
        {
            // Look for an element that the server still lacks. A server that is down (Elements is null) is treated as having them all, so
            // that it is not blamed.
            if (link.Held.Except(server.Elements ?? link.Held).FirstOrDefault() is { } element)
                _missedLink ??= new MissedLink(link, World.Now, server, element);
        }
    }

    internal Task AgreeOnSetAsync(TimeRule rule) =>
        AgreeAsync(rule, "all servers to hold the same set", () => (ProblemOfSet(), "set"), findLate: ServersLackingElements);

    internal Task AgreeOnTotalAsync(TimeRule rule) =>
        AgreeAsync(rule, "all servers to show the same total", () => (ProblemOfTotal(), "total"), DescribeExpectedTotal);

    /// <summary>Waits until none of these servers lacks anything, even if the servers don't agree on everything else.</summary>
    /// <param name="what">Completes "waiting for ...".</param>
    /// <param name="stateName">The name under which <see cref="ShownState"/> displays the data in question.</param>
    /// <param name="findLack">Says what a server lacks, as in <c>lacks "pear"</c>; null if it lacks nothing.</param>
    internal Task UntilNoneLacksAsync(
        TimeRule rule, string what, IReadOnlyList<Server> servers, string stateName, Func<Server, string?> findLack)
    {
        _describeExpected = null;
        return UntilAsync(rule, what, Name(servers), () =>
        {
            _problem = null;
            return AllHave(servers, HasAll, stateName);
        });

        bool HasAll(Server server)
        {
            if (findLack(server) is not { } lack)
                return true;
            _problem ??= $"{server} {lack}";
            return false;
        }
    }

    /// <summary>Waits until all servers have the same elements, total and values.</summary>
    /// <remarks>It reads the total and the keys only if the trial has used them, because the student may not have written those methods
    /// yet.</remarks>
    internal async Task AgreeOnAllAsync()
    {
        await AgreeOnSetAsync();
        if (_usesTotal)
            await AgreeOnTotalAsync();
        await AgreeOnKeysAsync();
    }

    // By default, a timeout without a connected majority makes the trial inconclusive instead of failed. But these servers must converge
    // even if no majority is ever connected, as when the links work one after the other.
    protected override bool NeedsMajority => false;

    // Creates the exception when a wait reaches its limit. If NoteEnd has found a link that missed an element, report that link, which says
    // more than the final disagreement.
    protected override Exception TimedOut(TimeRule rule, string what)
    {
        if (rule.Id != Rules.Link.Id || _missedLink is not var (link, end, server, element))
            return base.TimedOut(rule, what);
        var partner = server == link.One ? link.Other : link.One;
        // Add a row to the failure's timeline, at the time when the link was connected.
        server.Node.Remark(link.Start, $"is connected with {partner} until {TraceText.Seconds(end)}, but doesn't get \"{element}\"");
        string when = $"from {TraceText.Seconds(link.Start)} to {TraceText.Seconds(end)}";
        return rule.Broken(
            $"{link.One} and {link.Other} were connected {when}, but {server} did not get \"{element}\". At the end, {Describe()}");
    }

    // Polls until findProblem returns a null Problem, and fails the trial at the rule's time limit. The rest is only for the report:
    // - what: completes "waiting for ...".
    // - StateName: the name under which ShownState displays the data in question, so that the report can compare it between servers.
    // - findLate: lists the servers that lag behind, so that the report can start with them.
    private Task AgreeAsync(
        TimeRule rule,
        string what,
        Func<(string? Problem, string StateName)> findProblem,
        Func<string>? describeExpected = null,
        Func<Server[]>? findLate = null)
    {
        _describeExpected = describeExpected;
        return UntilAsync(rule, what, Name(Servers), () =>
        {
            (_problem, string stateName) = findProblem();
            // Finding the late servers is costly, so do it only when a trial is rerun with logging to make its report.
            var late = _problem is not null && World.Tester.IsLogging ? findLate?.Invoke() : null;
            // AllHave works like All, and also tells the report which servers fail the condition. There are three cases:
            // - No problem: every server passes, which ends the wait.
            // - A problem, and some servers are known to be late: only those fail.
            // - A problem, but no server is known to be late: all fail.
            return AllHave(Servers, server => _problem is null || (late is [_, ..] && !late.Contains(server)), stateName);
        });
    }

    private Server[] ServersLackingElements()
    {
        var sets = Servers.ToDictionary(server => server, server => (server.Elements ?? []).ToHashSet());
        int unionSize = Servers.SelectMany(server => sets[server]).Union(_confirmedElements).Count();
        return [.. Servers.Where(server => sets[server].Count < unionSize)];
    }

    // The ProblemOf... methods describe why the servers have not converged yet, and give null once they have. An invented element fails the
    // trial at once, because waiting can't make it right.
    private string? ProblemOfSet()
    {
        var invented = Servers.SelectMany(server => server.Elements ?? [])
            .FirstOrDefault(element => !_attemptedElements.Contains(element));
        Rules.NothingInvented.Check(invented is null, $"a server has \"{invented}\", which no client added");
        return Convergence.ProblemOfSet([.. Servers.Select(server => server.Elements ?? [])], _confirmedElements, _attemptedElements);
    }

    private string? ProblemOfTotal()
    {
        var totals = Servers.Select(server => server.Total).ToList();
        if (totals.Distinct().Count() > 1)
            return $"the totals are {string.Join(", ", totals)}";
        return totals[0] is { } total && AllowedTotals().Contains(total) ? null : $"all show {totals[0]}";
    }

    // Each allowed total is the sum of all confirmed changes and any subset of the uncertain ones.
    private PossibleTotals AllowedTotals() => new(_confirmedCounts, _uncertainCounts);

    private string DescribeExpectedTotal() => $", but the changes add up to {AllowedTotals()}";

    private (string? Problem, string State) ProblemOfKeys() => History.Keys
        .Select(key => (Problem: History.FindConvergenceProblem(key, Servers), State: ShownState.NameOfKey(key)))
        .FirstOrDefault(key => key.Problem is not null);

    private bool ShouldInclude(Server server, string what, bool isNeeded = false) =>
        World.ShouldInclude(server.Node.Address, () => $"{server} {what}", isNeeded);

    // Returns false if the server was down or crashed before the call returned.
    private static async Task<bool> TryAsync(Task change)
    {
        try
        {
            await change;
            return true;
        }
        catch (NodeDownException)
        {
            return false;
        }
    }
}

/// <summary>A link between two servers. <c>Held</c> has the elements that either server held when the link was connected.</summary>
internal sealed record OpenLink(Server One, Server Other, TimeSpan Start, string[] Held);

/// <summary>A link whose time ran out before the server <c>Lacking</c> had received <c>Element</c>.</summary>
internal sealed record MissedLink(OpenLink Link, TimeSpan End, Server Lacking, string Element);
