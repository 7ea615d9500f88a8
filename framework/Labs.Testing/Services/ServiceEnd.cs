using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Demands progress of a declared service at the end of a trial.</summary>
/// <param name="mayBlock">Whether the model is known to let calls wait.</param>
/// <param name="isReady">Whether a client can begin an operation, as far as the caller knows.</param>
internal sealed class ServiceEnd(ServiceDeclaration service, bool mayBlock, Func<NodeHandle, bool> isReady)
{
    private readonly ServiceHistory _history = service.History;

    // The last call for which the checker couldn't decide whether it may wait. Its timeout proves nothing.
    private ServiceCall? _undecidedCall;

    /// <summary>The announcement that ends with <see cref="DemandServiceAsync"/>; null if there is none.</summary>
    public IDisposable? Story { get; init; }

    /// <summary>A client that can begin an operation; null if all of them rightly wait.</summary>
    public NodeHandle? Client =>
        service.ClientHandles.FirstOrDefault(client => isReady(client) && !_history.Waiting.Any(call => call.Client == client));

    /// <summary>Demands the pending answers, reads all that is stored, and then demands that a change can be made and seen.</summary>
    public async Task DemandServiceAsync(TimeRule rule)
    {
        using var story = Story;
        await DemandAnswersAsync(rule);
        await ReadAsync(rule, [.. _history.Calls]);
        if (await DemandChangeAsync(rule) is { } change)
            await ReadAsync(rule, [change]);
    }

    /// <summary>Demands the pending answers, and then one change.</summary>
    public async Task<ServiceCall?> DemandChangeAsync(TimeRule rule)
    {
        await DemandAnswersAsync(rule);
        var change = service.Operations.Where(operation => operation.Role != OperationRole.Read).MinBy(operation => operation.IsObserver)!;
        return await CallAsync(rule, change, ExampleInput.For(change.Words));
    }

    /// <summary>Demands an answer to each pending call, unless the model may let them wait.</summary>
    /// <remarks>For example, <c>take()</c> rightly waits if a queue is empty. So each call has the rule's time either to return, or to be
    /// found in a state in which all waiting calls may wait.</remarks>
    public async Task DemandAnswersAsync(TimeRule rule)
    {
        while (_history.Waiting.FirstOrDefault() is { } call)
        {
            // If no call is known to wait, the model is first asked just before the limit would fail the trial.
            var period = mayBlock ? service.Timeout : rule.Limit - 1.Milliseconds();
            var blocked = UntilBlockedAsync(call, period);
            try
            {
                await WithinAsync(rule, call, Task.WhenAny(call.Ended, blocked));
            }
            catch (FailureException) when (_undecidedCall == call)
            {
                string reason = $"{call}, and gets no answer; the checker could not decide whether the contract lets it wait";
                throw new InconclusiveException(reason) { IsAtLimit = true };
            }

            if (!call.Ended.IsCompleted)
            {
                // All waiting calls may wait, unless the task has failed; then this throws.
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
        await (operation.Role == OperationRole.Read ? WithinAsync(rule, call, call.Ended) : DemandAnswersAsync(rule));
        return call;
    }

    private Task WithinAsync(TimeRule rule, ServiceCall call, Task done) =>
        service.Cluster.WithinAsync(rule, "an operation to return", $"{call}", done);

    // Asks the model after each period whether all waiting calls may wait. It ends once they may, or once this call has ended.
    private async Task UntilBlockedAsync(ServiceCall call, TimeSpan period)
    {
        var verdict = BlockVerdict.OneMustReturn;
        while (verdict == BlockVerdict.OneMustReturn)
        {
            await service.Cluster.PassAsync(period);
            if (call.Ended.IsCompleted)
                return;
            verdict = _history.JudgeBlocking();
        }

        if (verdict == BlockVerdict.Undecided)
        {
            // An answer in time would still settle the question.
            _undecidedCall = call;
            await call.Ended;
        }
    }
}
