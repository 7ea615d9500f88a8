namespace Labs.EventualLab.Tests;

/// <summary>The store as real processes. A client stays at one server as long as that server answers.</summary>
public sealed class EventualDeployment : Deployment
{
    private static readonly TimeSpan Pause = 10.Milliseconds();

    private readonly SortedSet<string> _keys = new(StringComparer.Ordinal);
    private readonly Dictionary<int, ISession> _sessions = [];

    public override IReadOnlyList<ServiceCommand> Commands => PromptClient.Commands;

    public override bool HasSessions => true;

    public override ServiceModel Model => ServiceModel.Sessions;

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

    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        PromptServer.Serve(node, subject.Create<IEventualServer>(node));
        return () => new ServerStatus("serves");
    }

    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var server = node.Id % servers.Count;
        return async operation =>
        {
            var session = SessionOf(subject, node);
            while (true)
            {
                var answer = operation.IsRead
                    ? await session.GetAsync(servers[server], operation.Key)
                    : await session.PutAsync(servers[server], operation.Key, operation.Value);
                if (answer.Status == AnswerStatus.Ok)
                    return operation with { Value = operation.IsRead ? answer.Value : operation.Value, Version = answer.Stamp };
                server = (server + 1) % servers.Count;
                if (answer.Status == AnswerStatus.NoAnswer && !operation.IsRead)
                    return operation with { Result = OperationResult.Maybe };
                await node.Delay(Pause);
            }
        };
    }

    public override Func<CommandCall, Task<CommandReply>> StartCommands(
        Subject subject, INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform) =>
        new PromptClient(node, servers, () => SessionOf(subject, node), _keys).DoAsync;

    // A session is created when it is first needed, so that parts A and B run without part C.
    private ISession SessionOf(Subject subject, INode node) =>
        _sessions.GetValueOrDefault(node.Id) ?? (_sessions[node.Id] = subject.Create<ISession>(node));
}
