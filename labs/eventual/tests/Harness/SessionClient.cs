namespace Labs.EventualLab.Tests;

/// <summary>Runs a client's gets and puts through the student's <see cref="ISession"/> (part C), and checks the answers.</summary>
/// <remarks>
/// <para>A client may ask a different server each time, but must never go back to older data. Suppose that it puts a key on server 0, and
/// then gets the key from server 1. Until the put has reached server 1, that server must answer <c>Behind</c>. <see cref="GetAsync"/> asks
/// once, and returns that answer. <see cref="GetsAsync"/>, as in "the client gets it in the end", retries until there is a result. Puts
/// have the same pair of methods.</para>
/// <para>Each attempt goes through these stages:</para>
/// <list type="number">
/// <item>It waits for the client's earlier attempts, because the lab promises a session one operation at a time.</item>
/// <item><see cref="AskAsync"/> calls the student's code, and rejects an answer that is late or can't be from the chosen server.</item>
/// <item><see cref="StoreHistory"/> records the outcome, to check later the guarantees that span several operations.</item>
/// <item><see cref="CheckBehind"/> rejects a <c>Behind</c> from a server that is known to be up to date.</item>
/// </list>
/// </remarks>
public sealed class SessionClient : NodeHandle
{
    private readonly EventualCluster _cluster;

    // The server that is known to have everything this session has seen, because it gave the last Ok; null if none is known.
    private Server? _upToDateServer;

    // True until the first answer other than Behind. Until then, no server can be behind this session.
    private bool _hasSeenNothing = true;

    internal SessionClient(SimulatedNode node, EventualCluster cluster)
        : base(node, $"client {node.Id}")
    {
        _cluster = cluster;
    }

    // This session's number in the history. It can't collide with the sessions of servers, whose numbers are negative.
    private long Session => Id;

    // The time that a server has to catch up with this session. A lossy network adds five times the limit, for 30 s instead of 5 s, because
    // a server that asks the others only once a second may lose several exchanges in a row. Keep the rule's text in step.
    private TimeRule CatchUp => _cluster.Profile.RequestLossPerMille > 0 ? Rules.CatchUp.Plus(5 * Rules.CatchUp.Limit) : Rules.CatchUp;

    /// <summary>Gets a key from a server, with a single attempt.</summary>
    public Task<Answer> GetAsync(Server server, string key) => OneAtATimeAsync(() => GetNowAsync(server, key));

    /// <summary>Puts a key on a server, with a single attempt. A <see langword="null"/> value deletes the key.</summary>
    public Task<Answer> PutAsync(Server server, string key, string? value) => OneAtATimeAsync(() => PutNowAsync(server, key, value));

    /// <summary>Repeats a get until the server returns a result that <paramref name="isExpected"/> accepts (by default, any result). The
    /// trial fails if the server doesn't catch up in time.</summary>
    public Task<Answer> GetsAsync(Server server, string key, Func<Answer, bool>? isExpected = null) => _cluster.UntilAsync(
        CatchUp,
        "a server to answer a session",
        () => GetAsync(server, key),
        answer => answer.Status == AnswerStatus.Ok && isExpected?.Invoke(answer) != false,
        answer => $"{this} gets \"{key}\" from {server}, and the last answer is {Describe(answer)}");

    /// <summary>Repeats a put until the server accepts it. The trial fails if the server doesn't catch up in time.</summary>
    /// <remarks>A put that got no answer may still be executed later, and the history can identify such a put only by its value. So each
    /// attempt after a missing answer has a new value, such as <c>v, again 1</c>.</remarks>
    public async Task PutsAsync(Server server, string key, string value)
    {
        var unanswered = 0;
        await _cluster.UntilAsync(
            CatchUp,
            "a server to accept a put",
            () => PutAsync(server, key, unanswered == 0 ? value : $"{value}, again {unanswered}"),
            answer => IsDone(answer.Status),
            answer => $"{this} puts \"{key}\" on {server}, and the last answer is {Describe(answer)}");

        // UntilAsync calls this once after each attempt, so it also counts the missing answers.
        bool IsDone(AnswerStatus status)
        {
            unanswered += status == AnswerStatus.NoAnswer ? 1 : 0;
            return status == AnswerStatus.Ok;
        }
    }

    private async Task<Answer> GetNowAsync(Server server, string key)
    {
        var what = $"{this} gets \"{key}\" from {server}";
        var call = _cluster.History.Begin(this, Session, key, what);
        var answer = await AskAsync(server, key, what, session => session.GetAsync(server.Node.Address, key));
        // A get without a result changes nothing and proves nothing. The history keeps no pending gets, so there is nothing to end.
        if (answer.Status == AnswerStatus.Ok)
            _cluster.History.EndGet(call, answer.Value, answer.Stamp);
        CheckBehind(server, answer.Status);
        return answer;
    }

    private async Task<Answer> PutNowAsync(Server server, string key, string? value)
    {
        var what = $"{this} {EventualCluster.DescribePut(key, value)} on {server}";
        var call = _cluster.History.BeginPut(this, Session, key, value, what);
        var answer = await AskAsync(server, key, what, session => session.PutAsync(server.Node.Address, key, value));
        // Behind means that the put did not happen. Without an answer, it may have happened, which a null stamp records.
        if (answer.Status == AnswerStatus.Behind)
            _cluster.History.DiscardRefusedPut(call);
        else
            _cluster.History.EndPut(call, value, answer.Status == AnswerStatus.Ok ? answer.Stamp : null);
        CheckBehind(server, answer.Status);
        return answer;
    }

    // Fails the trial if a server answers Behind although it must be up to date, and keeps track of which server that is.
    private void CheckBehind(Server server, AnswerStatus status)
    {
        if (status == AnswerStatus.Behind)
        {
            Rules.Behind.Check(
                !_hasSeenNothing && _upToDateServer != server,
                $"{server} answered Behind, although it has everything that {this} has seen");
            return;
        }

        _hasSeenNothing = false;
        // After NoAnswer, assume nothing: a put may have happened on this server alone, so that any other server is behind. An unanswered
        // get is treated alike, which only makes the check more lenient.
        _upToDateServer = status == AnswerStatus.Ok ? server : null;
    }

    private static string Describe(Answer answer) =>
        $"{answer.Status}, with {(answer.Value is null ? "no value" : TraceText.Excerpt(answer.Value, 0))} and stamp {answer.Stamp}";

    // Runs an operation on the client's node, and checks that it returns in time and that its answer can have come from the given server.
    private async Task<Answer> AskAsync(Server server, string key, string what, Func<ISession, Task<Answer>> ask)
    {
        var incarnationAtCall = server.Node.Incarnation; // Grows with each restart.
        var pendingAnswer = Node.InvokeAsync(ask);
        // Fail the trial if the answer is late. The failure quotes Rules.Answer, but the wait uses the slightly longer Limits.Answer,
        // because a session may use the rule's full limit as its timeout.
        await _cluster.WithinAsync(EventualCluster.With(Rules.Answer, Limits.Answer), "an operation to return", what, pendingAnswer);
        var answer = await pendingAnswer
            ?? throw Rules.Stamps.WithHints("no-answer").Fail(_cluster.World, $"{what} and is told null instead of an answer");

        // A session could keep its guarantees trivially by always using the same server, whichever one the scenario names. That breaks
        // Rules.Alone: a server answers from its own data. So the named server must have the answer's stamp (the version number of a put),
        // or a higher one.
        // The check is skipped if the server has restarted meanwhile, or is down (Find returns null).
        var isOkWithoutRestart = answer.Status == AnswerStatus.Ok && server.Node.Incarnation == incarnationAtCall;
        if (isOkWithoutRestart && server.Find(key) is { } onServer && onServer.Stamp < answer.Stamp)
            throw Rules.Alone.Fail(
                _cluster.World, $"{what} and is told stamp {answer.Stamp}, but that server has only stamp {onServer.Stamp}");
        return answer;
    }
}
