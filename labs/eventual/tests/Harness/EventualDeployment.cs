namespace Labs.EventualLab.Tests;

/// <summary>Tells <c>labs run</c> how to run the student's servers and sessions as real processes, outside the simulator.</summary>
/// <remarks>
/// <para>A <i>session</i> is the student's client, which may move between servers but never goes back to older data. A server that lacks
/// something the session has seen answers <c>Behind</c>. A load test calls the function from <see cref="StartClient"/>, and commands typed
/// at the prompt go to a <see cref="PromptClient"/>. Both use the same session for a given client node.</para>
/// <para>Each process has its own instance of this class. All clients run in one process and on one thread, so they share the fields
/// without locks.</para>
/// </remarks>
public sealed class EventualDeployment : Deployment
{
    private static readonly TimeSpan RetryDelay = 10.Milliseconds();

    // The keys that any client has used at the prompt. A server can't list its keys, so the command "show" asks for these.
    private readonly SortedSet<string> _usedKeys = new(StringComparer.Ordinal);
    private readonly Dictionary<int, ISession> _sessionsByNode = [];

    public override IReadOnlyList<ServiceCommand> Commands => PromptClient.Commands;

    /// <summary>Lets the user choose the client (<c>session N</c>) and the server (<c>at N</c>) at the prompt.</summary>
    public override bool HasSessions => true;

    /// <summary>The clients' results may be stale, but must keep the session guarantees, such as read your writes.</summary>
    public override ServiceModel Model => ServiceModel.Sessions;

    /// <summary>The faults that <c>labs run</c> may inject.</summary>
    /// <remarks>Each fault maps to the scenarios that simulate it. The student is pointed to those scenarios for debugging.</remarks>
    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; } =
        new Dictionary<FaultKind, IReadOnlyList<string>>
        {
            [FaultKind.Kill] =
            [
                nameof(StoreScenarios.A_restarted_server_reuses_no_stamp),
                nameof(SessionScenarios.Sessions_keep_their_guarantees_in_a_storm),
            ],
            [FaultKind.Pause] = [nameof(SessionScenarios.Sessions_keep_their_guarantees_in_a_storm)],
            [FaultKind.Cut] = [nameof(SessionScenarios.A_session_that_moves_sees_nothing_older)],
        };

    /// <summary>Creates the student's server, and adds the handler through which the prompt calls its methods.</summary>
    /// <returns>A function that gives the server's text for the command <c>status</c>. No server has a special role.</returns>
    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        PromptServer.RegisterHandler(node, subject.Create<IEventualServer>(node));
        return () => new ServerStatus("serves");
    }

    /// <summary>Returns a function that performs a get or put through the client's session. It retries until a server accepts the
    /// operation, unless a put gets no reply.</summary>
    /// <remarks>The clients start on different servers, round-robin. A client stays with its server until that server is behind or fails to
    /// reply, and then moves on to the next.</remarks>
    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var serverIndex = node.Id % servers.Count;
        return async operation =>
        {
            var session = SessionOf(subject, node);
            while (true)
            {
                var answer = operation.IsRead
                    ? await session.GetAsync(servers[serverIndex], operation.Key)
                    : await session.PutAsync(servers[serverIndex], operation.Key, operation.Value);
                // The stamp is the number by which the servers order the puts of a key. The check of the results reads it from Version.
                if (answer.Status == AnswerStatus.Ok)
                    return operation with { Value = operation.IsRead ? answer.Value : operation.Value, Version = answer.Stamp };
                serverIndex = (serverIndex + 1) % servers.Count;
                // A put without a reply may have been executed. Retrying could execute it twice, so report its outcome as unknown.
                if (answer.Status == AnswerStatus.NoAnswer && !operation.IsRead)
                    return operation with { Result = OperationResult.Maybe };
                await node.Delay(RetryDelay);
            }
        };
    }

    /// <summary>Returns the function that carries out a client's commands from the prompt.</summary>
    /// <remarks><paramref name="perform"/>, the result of <see cref="StartClient"/>, is unused: it can't ask a chosen server.</remarks>
    public override Func<CommandCall, Task<CommandReply>> StartCommands(
        Subject subject, INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform) =>
        new PromptClient(node, servers, () => SessionOf(subject, node), _usedKeys).RunCommandAsync;

    // Sessions are created on first use, so that a student can run parts A and B before writing the session of part C.
    private ISession SessionOf(Subject subject, INode node) =>
        _sessionsByNode.GetValueOrDefault(node.Id) ?? (_sessionsByNode[node.Id] = subject.Create<ISession>(node));
}
