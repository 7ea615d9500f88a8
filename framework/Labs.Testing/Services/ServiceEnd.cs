using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Demands progress of a declared service at the end of a trial.</summary>
/// <param name="service">The service.</param>
/// <param name="mayBlock">Whether the model is known to let calls wait.</param>
/// <param name="isReady">Whether a client can begin an operation, as far as the caller knows.</param>
internal sealed class ServiceEnd(Declaration service, bool mayBlock, Func<NodeHandle, bool> isReady)
{
    private readonly ServiceHistory _history = service.History;
    private ServiceCall? _undecided;

    /// <summary>The announcement that ends with <see cref="ServeAsync"/>; null if there is none.</summary>
    public IDisposable? Story { get; init; }

    /// <summary>A client that can begin an operation; null if all of them rightly wait.</summary>
    public NodeHandle? Client =>
        service.ClientHandles.FirstOrDefault(client => isReady(client) && !_history.Waiting.Any(call => call.Client == client));

    /// <summary>Demands the pending answers, reads all that is stored, and then demands that a change can be made and seen.</summary>
    public async Task ServeAsync(TimeRule rule)
    {
        using var story = Story;
        await AnswerAsync(rule);
        await ReadAsync(rule, [.. _history.Calls]);
        if (await ChangeAsync(rule) is { } change)
            await ReadAsync(rule, [change]);
    }

    /// <summary>Demands the pending answers, and then one change.</summary>
    public async Task<ServiceCall?> ChangeAsync(TimeRule rule)
    {
        await AnswerAsync(rule);
        var change = service.Operations.Where(operation => operation.Role != OperationRole.Read).MinBy(operation => operation.IsObserver)!;
        return await CallAsync(rule, change, FinalReads.ExampleOf(change.Words));
    }

    /// <summary>Demands an answer to each pending call, unless the model may let them wait.</summary>
    public async Task AnswerAsync(TimeRule rule)
    {
        while (_history.Waiting.FirstOrDefault() is { } call)
        {
            var blocked = UntilBlockedAsync(call, mayBlock ? service.Timeout : rule.Limit - 1.Milliseconds());
            try
            {
                await WithinAsync(rule, call, Task.WhenAny(call.Ended, blocked));
            }
            catch (FailureException) when (_undecided == call)
            {
                string reason = $"{call}, and gets no answer; the checker could not decide whether the contract lets it wait";
                throw new InconclusiveException(reason) { IsAtLimit = true };
            }

            if (!call.Ended.IsCompleted)
            {
                await blocked;
                return;
            }
        }
    }

    private Task ReadAsync(TimeRule rule, IEnumerable<ServiceCall> after) => new FinalReads(
        service,
        [.. after.Select(call => new PastCall(call.Operation, call.Input, call.Answer?.Value))],
        new Dice(service.Cluster.World.RandomFor("final reads", _history.Calls.Count)),
        async (operation, input) => (await CallAsync(rule, operation, input))?.Answer?.Text).RunAsync();

    private async Task<ServiceCall?> CallAsync(TimeRule rule, ServiceOperation operation, object?[] input)
    {
        if (Client is not { } client)
            return null;
        var call = _history.Begin(client, operation, input);
        // A read never has to wait, and lets no other call go on.
        await (operation.Role == OperationRole.Read ? WithinAsync(rule, call, call.Ended) : AnswerAsync(rule));
        return call;
    }

    private Task WithinAsync(TimeRule rule, ServiceCall call, Task done) =>
        service.Cluster.WithinAsync(rule, "an operation to return", $"{call}", done);

    private async Task UntilBlockedAsync(ServiceCall call, TimeSpan period)
    {
        bool? mayWait = false;
        while (mayWait == false)
        {
            await service.Cluster.PassAsync(period);
            mayWait = call.Ended.IsCompleted ? true : _history.MayAllBeBlocked();
        }

        if (mayWait is null)
        {
            // An answer in time would still settle the question.
            _undecided = call;
            await call.Ended;
        }
    }
}
