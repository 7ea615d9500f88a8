namespace Labs.EventualLab.Tests;

/// <summary>A client's session, as a scenario uses it. It does one operation at a time, and never exposes the student's object.</summary>
public sealed class SessionClient : NodeHandle
{
    private readonly EventualCluster _cluster;

    // The server that has all that this session has seen; null if that is unknown.
    private Server? _home;
    private bool _isNew = true;

    internal SessionClient(SimulatedNode node, EventualCluster cluster)
        : base(node, $"client {node.Id}")
    {
        _cluster = cluster;
    }

    // The sessions of servers have negative numbers.
    private long Session => Id;

    // A server that asks the others once a second may lose several exchanges in a row.
    private TimeRule CatchUp => _cluster.Profile.RequestLossPerMille > 0 ? Rules.CatchUp.Plus(5 * Rules.CatchUp.Limit) : Rules.CatchUp;

    /// <summary>Gets a key from a server, with a single attempt.</summary>
    public Task<Answer> GetAsync(Server server, string key) => OneAtATimeAsync(() => GetNowAsync(server, key));

    /// <summary>Puts a key on a server, with a single attempt.</summary>
    public Task<Answer> PutAsync(Server server, string key, string? value) => OneAtATimeAsync(() => PutNowAsync(server, key, value));

    /// <summary>Asks a server repeatedly until it has everything that this session has seen.</summary>
    public Task<Answer> GetsAsync(Server server, string key, Func<Answer, bool>? isExpected = null) => _cluster.UntilAsync(
        CatchUp,
        "a server to answer a session",
        () => GetAsync(server, key),
        answer => answer.Status == AnswerStatus.Ok && isExpected?.Invoke(answer) != false,
        answer => $"{this} gets \"{key}\" from {server}, and the last answer is {Describe(answer)}");

    /// <summary>Puts a key on a server repeatedly until the server has accepted the put.</summary>
    public async Task PutsAsync(Server server, string key, string value)
    {
        // A put without an answer may still be executed later, so the next attempt has another value.
        var lost = 0;
        await _cluster.UntilAsync(
            CatchUp,
            "a server to accept a put",
            () => PutAsync(server, key, lost == 0 ? value : $"{value}, again {lost}"),
            answer => IsDone(answer.Status),
            answer => $"{this} puts \"{key}\" on {server}, and the last answer is {Describe(answer)}");

        bool IsDone(AnswerStatus status)
        {
            lost += status == AnswerStatus.NoAnswer ? 1 : 0;
            return status == AnswerStatus.Ok;
        }
    }

    private async Task<Answer> GetNowAsync(Server server, string key)
    {
        var what = $"{this} gets \"{key}\" from {server}";
        var call = _cluster.History.Begin(this, Session, key, what);
        var answer = await AskAsync(server, key, what, session => session.GetAsync(server.Node.Address, key));
        if (answer.Status == AnswerStatus.Ok)
            _cluster.History.AddGet(call, answer.Value, answer.Stamp);
        CheckBehind(server, answer.Status);
        return answer;
    }

    private async Task<Answer> PutNowAsync(Server server, string key, string? value)
    {
        var what = $"{this} {EventualCluster.DescribePut(key, value)} on {server}";
        var call = _cluster.History.BeginPut(this, Session, key, value, what);
        var answer = await AskAsync(server, key, what, session => session.PutAsync(server.Node.Address, key, value));
        if (answer.Status == AnswerStatus.Behind)
            _cluster.History.Refuse(call);
        else
            _cluster.History.AddPut(call, value, answer.Status == AnswerStatus.Ok ? answer.Stamp : null);
        CheckBehind(server, answer.Status);
        return answer;
    }

    private void CheckBehind(Server server, AnswerStatus status)
    {
        if (status == AnswerStatus.Behind)
        {
            Rules.Behind.Check(!_isNew && _home != server, $"{server} answered Behind, although it has everything that {this} has seen");
            return;
        }

        _isNew = false;
        _home = status == AnswerStatus.Ok ? server : null;
    }

    private static string Describe(Answer answer) =>
        $"{answer.Status}, with {(answer.Value is null ? "no value" : TraceText.Excerpt(answer.Value, 0))} and stamp {answer.Stamp}";

    private async Task<Answer> AskAsync(Server server, string key, string what, Func<ISession, Task<Answer>> ask)
    {
        var life = server.Node.Incarnation;
        var coming = Node.InvokeAsync(ask);
        await _cluster.WithinAsync(EventualCluster.With(Rules.Answer, Limits.Answer), "an operation to return", what, coming);
        var answer = await coming
            ?? throw Rules.Stamps.WithHints("no-answer").Fail(_cluster.World, $"{what} and is told null instead of an answer");

        // A session that always used the same server would keep its guarantees without any work.
        var isFromThisLife = answer.Status == AnswerStatus.Ok && server.Node.Incarnation == life;
        if (isFromThisLife && server.Find(key) is { } own && own.Stamp < answer.Stamp)
            throw Rules.Alone.Fail(_cluster.World, $"{what} and is told stamp {answer.Stamp}, but that server has only stamp {own.Stamp}");
        return answer;
    }
}
