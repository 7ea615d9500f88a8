using Labs.Checking.Replicas;

namespace Labs.EventualLab.Tests;

/// <summary>Servers that share a set, a total and a key/value store, with the faults that a scenario can inject and the conditions that it
/// can wait for.</summary>
/// <remarks>The cluster records every change that a scenario makes. If the server crashed before the change returned, it may have happened
/// or not.</remarks>
public sealed class EventualCluster : Cluster<Server>
{
    private readonly HashSet<string> _attempted = [];
    private readonly HashSet<string> _confirmed = [];
    private readonly List<long> _certain = [];
    private readonly List<long> _uncertain = [];
    private string? _problem;
    private Func<string>? _expected;
    private bool _isCounting;

    // The first link that has had its time, and has not carried an element.
    private MissedLink? _missedLink;

    /// <summary>Starts the servers.</summary>
    public EventualCluster(Trial trial)
        : base(trial)
    {
        var nodes = World.AddGroup("server", trial.Servers, (node, _) => Subject.Create<IEventualServer>(node));
        Servers = [.. nodes.Select(node => new Server(node))];
        History = new StoreHistory(World);
        World.ShowState(node => nodes.Contains(node) ? ShownState.Of(Servers[node.Id], History.Keys, _isCounting) : null);
    }

    /// <summary>A network that loses one message in five, delivers some twice, and others seconds later.</summary>
    public NetworkProfile Awful { get; } = NetworkProfile.LabrpcUnreliable.WithDuplicatesAndLateMessages(200) with
    {
        RequestLossPerMille = 200,
        ReplyLossPerMille = 200,
    };

    internal StoreHistory History { get; }

    /// <summary>Starts clients, each with its own session.</summary>
    public IReadOnlyList<SessionClient> StartClients(int count)
    {
        var nodes = World.AddClients("client", count, (node, _) => Subject.Create<ISession>(node));
        return [.. nodes.Select(node => new SessionClient(node, this))];
    }

    // ---- Changes -------------------------------------------------------------------------------------------------------------

    /// <summary>Adds an element on a server. A shrunk run may leave that out unless it is needed.</summary>
    public async Task AddAsync(Server server, string element, bool isNeeded = false)
    {
        if (!ShouldInclude(server, $"adds \"{element}\"", isNeeded))
            return;
        _attempted.Add(element);
        if (await TryAsync(server.Node.InvokeAsync<IEventualServer>(target => target.Add(element))))
            _confirmed.Add(element);
    }

    /// <summary>Adds a number to the total on a server. A shrunk run may leave that out unless it is needed.</summary>
    public async Task CountAsync(Server server, long change, bool isNeeded = false)
    {
        if (!ShouldInclude(server, $"counts {change}", isNeeded))
            return;
        _isCounting = true;
        var isDone = await TryAsync(server.Node.InvokeAsync<IEventualServer>(target => target.Count(change)));
        (isDone ? _certain : _uncertain).Add(change);
    }

    /// <summary>Puts a key on a server.</summary>
    /// <param name="server">The server.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value; <see langword="null"/> deletes the key. If the server may crash, this key must never have had
    /// it.</param>
    /// <returns>The put's stamp; <see langword="null"/> if the server was down or crashed, or if a shrunk run leaves the put out.</returns>
    public async Task<long?> PutAsync(Server server, string key, string? value)
    {
        var what = DescribePut(key, value);
        if (!ShouldInclude(server, what))
            return null;
        var call = History.BeginPut(server, StoreHistory.SessionOf(server), key, value, $"{server} {what}");
        var put = server.Node.InvokeAsync((IEventualServer target) => new PutOnServer(target.Find(key), target.Put(key, value)));
        if (!await TryAsync(put))
        {
            History.AddPut(call, value, null);
            return null;
        }

        var told = await put;
        History.AddGet(call, told.Before.Value, told.Before.Stamp);
        History.AddPut(call, value, told.Stamp);
        return told.Stamp;
    }

    /// <summary>Creates a fault injector that mixes faults of all kinds.</summary>
    /// <param name="hasDuplicates">Whether requests may arrive twice, so that a server may execute a session's put twice.</param>
    public FaultInjector Faults(bool hasDuplicates = true)
    {
        var faults = new ServerFaults<Server>(this);
        return new FaultInjector(this, RandomFor(0), [faults.Heal, faults.RestartAll],
        [
            faults.CutOffSome, faults.CutOneWay, faults.PauseSome, faults.DriftClocks, faults.CrashSome, faults.CrashAtEffect,
            random => Profile = random.Next(2) == 0 ? Reliable : hasDuplicates ? Awful : Unreliable,
        ]);
    }

    // ---- What must hold ------------------------------------------------------------------------------------------------------

    /// <summary>Waits until all servers have the same set, with all confirmed elements and without any that were never added.</summary>
    public Task AgreeOnSetAsync(TimeSpan? within = null) => AgreeOnSetAsync(With(Rules.SameSet, within));

    /// <summary>Waits until all servers show the same total, and the total is possible.</summary>
    public Task AgreeOnTotalAsync(TimeSpan? within = null) => AgreeOnTotalAsync(With(Rules.SameTotal, within));

    /// <summary>Waits until all servers show the same value of each key, and no confirmed put has a higher stamp.</summary>
    public async Task AgreeOnKeysAsync(TimeSpan? within = null)
    {
        await AgreeAsync(With(Rules.SameValues, within), "all servers to show the same values", ProblemOfKeys);
        History.CheckKeys();
    }

    public override string Describe() => _problem is null ? "" : $"{_problem}{_expected?.Invoke()}";

    internal static string DescribePut(string key, string? value) =>
        value is null ? $"deletes \"{key}\"" : $"puts \"{value}\" in \"{key}\"";

    internal static TimeRule With(TimeRule rule, TimeSpan? within) => within is { } time ? rule.Plus(time - rule.Limit) : rule;

    /// <summary>Connects only two servers.</summary>
    internal OpenLink Link(Server one, Server other)
    {
        ConnectOnly(one, other);
        return new OpenLink(one, other, World.Now, [.. one.Elements ?? [], .. other.Elements ?? []]);
    }

    /// <summary>Notes that a link has had its time. If an element has not got across, a later failure says so.</summary>
    internal void NoteEnd(OpenLink link)
    {
        foreach (var server in new[] { link.One, link.Other })
        {
            if (link.Held.Except(server.Elements ?? link.Held).FirstOrDefault() is { } element)
                _missedLink ??= new MissedLink(link, World.Now, server, element);
        }
    }

    internal Task AgreeOnSetAsync(TimeRule rule) =>
        AgreeAsync(rule, "all servers to hold the same set", () => (ProblemOfSet(), "set"), findLate: LackingElements);

    internal Task AgreeOnTotalAsync(TimeRule rule) =>
        AgreeAsync(rule, "all servers to show the same total", () => (ProblemOfTotal(), "total"), ExpectedTotal);

    /// <summary>Waits until all servers have the same elements, total and values. It asks only for what the trial has used, because later
    /// parts may not be written yet.</summary>
    internal async Task AgreeOnAllAsync()
    {
        await AgreeOnSetAsync();
        if (_isCounting)
            await AgreeOnTotalAsync();
        await AgreeOnKeysAsync();
    }

    // It is enough if one link works after the other.
    protected override bool NeedsMajority => false;

    protected override Exception TimedOut(TimeRule rule, string what)
    {
        if (rule.Id != Rules.Link.Id || _missedLink is not var (link, end, server, element))
            return base.TimedOut(rule, what);
        var partner = server == link.One ? link.Other : link.One;
        server.Node.Remark(link.Start, $"is connected with {partner} until {TraceText.Seconds(end)}, but doesn't get \"{element}\"");
        string when = $"from {TraceText.Seconds(link.Start)} to {TraceText.Seconds(end)}";
        return rule.Broken(
            $"{link.One} and {link.Other} were connected {when}, but {server} did not get \"{element}\". At the end, {Describe()}");
    }

    private Task AgreeAsync(
        TimeRule rule,
        string what,
        Func<(string? Problem, string State)> look,
        Func<string>? expected = null,
        Func<Server[]>? findLate = null)
    {
        _expected = expected;
        return UntilAsync(rule, what, Name(Servers), () =>
        {
            (_problem, string state) = look();
            // Only a report needs to know which servers are late.
            var late = _problem is not null && World.Tester.IsLogging ? findLate?.Invoke() : null;
            return AllHave(Servers, server => _problem is null || (late is [_, ..] && !late.Contains(server)), state);
        });
    }

    private Server[] LackingElements()
    {
        var sets = Servers.ToDictionary(server => server, server => (server.Elements ?? []).ToHashSet());
        int all = Servers.SelectMany(server => sets[server]).Union(_confirmed).Count();
        return [.. Servers.Where(server => sets[server].Count < all)];
    }

    private string? ProblemOfSet()
    {
        var invented = Servers.SelectMany(server => server.Elements ?? []).FirstOrDefault(element => !_attempted.Contains(element));
        Rules.NothingInvented.Check(invented is null, $"a server has \"{invented}\", which no client added");
        return Convergence.ProblemOfSet([.. Servers.Select(server => server.Elements ?? [])], _confirmed, _attempted);
    }

    private string? ProblemOfTotal()
    {
        var totals = Servers.Select(server => server.Total).ToList();
        if (totals.Distinct().Count() > 1)
            return $"the totals are {string.Join(", ", totals)}";
        return totals[0] is { } total && Possible().Contains(total) ? null : $"all show {totals[0]}";
    }

    private PossibleTotals Possible() => new(_certain, _uncertain);

    private string ExpectedTotal() => $", but the changes add up to {Possible()}";

    private (string? Problem, string State) ProblemOfKeys() => History.Keys
        .Select(key => (Problem: History.ProblemOf(key, Servers), State: ShownState.NameOf(key)))
        .FirstOrDefault(key => key.Problem is not null);

    private bool ShouldInclude(Server server, string what, bool isNeeded = false) =>
        World.ShouldInclude(server.Node.Address, () => $"{server} {what}", isNeeded);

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

/// <summary>A link between two servers, with the elements that they held when it was connected.</summary>
internal sealed record OpenLink(Server One, Server Other, TimeSpan Start, string[] Held);

/// <summary>A link that has ended before one of its servers got an element.</summary>
internal sealed record MissedLink(OpenLink Link, TimeSpan End, Server Lacking, string Element);
