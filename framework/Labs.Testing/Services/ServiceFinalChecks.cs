using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks liveness at the end of a trial: pending calls must return, the stored data must be readable, and a new write must
/// work.</summary>
/// <remarks>
/// <para>To <i>demand</i> an answer is to wait for it, and to fail the trial if it doesn't come within the time limit of a
/// <see cref="TimeRule"/>. Whether the answers are correct is checked later, by <see cref="ServiceHistory"/>.</para>
/// <para>The difficulty is that some calls are allowed to block, such as <c>take()</c> on an empty queue. So a call that doesn't return
/// fails the trial only if the service's <i>model</i> (its sequential specification) says that one of the pending calls must return. The
/// linearizability checker works that out from the history. If the checker reaches its limit first, the trial is inconclusive.</para>
/// </remarks>
/// <param name="mayBlock">Whether calls are expected to block. If so, the model is consulted early and repeatedly, and otherwise only just
/// before the time limit.</param>
/// <param name="isReady">The caller's own condition for letting a client begin an operation.</param>
internal sealed class ServiceFinalChecks(ServiceDeclaration service, bool mayBlock, Func<NodeHandle, bool> isReady)
{
    private readonly ServiceHistory _history = service.History;

    // The latest call for which the checker couldn't decide whether it may block. If this call times out, that proves no bug.
    private ServiceCall? _undecidedCall;

    /// <summary>The result of <c>World.Announce</c>, which makes a failure report quote what the scenario is doing; or null.</summary>
    /// <remarks><see cref="CheckServiceWorksAsync"/> disposes it, which ends the announced phase.</remarks>
    public IDisposable? Announcement { get; init; }

    /// <summary>A client that is free to begin an operation, or null if there is none, as when all clients are legitimately
    /// blocked.</summary>
    public NodeHandle? FreeClient =>
        service.ClientHandles.FirstOrDefault(client => isReady(client) && !_history.WaitingCalls.Any(call => call.Client == client));

    /// <summary>Demands answers to the pending calls, reads back all stored data, and then makes one more change and reads that back
    /// too.</summary>
    public async Task CheckServiceWorksAsync(TimeRule rule)
    {
        using var announcement = Announcement;
        await AwaitPendingCallsAsync(rule);
        await ReadAsync(rule, [.. _history.Calls]);
        if (await CheckNewWriteAsync(rule) is { } change)
            await ReadAsync(rule, [change]);
    }

    /// <summary>Demands answers to the pending calls, and then to one new write or update.</summary>
    /// <returns>The new call, which may be legitimately blocked, or null if no client was free.</returns>
    public async Task<ServiceCall?> CheckNewWriteAsync(TimeRule rule)
    {
        await AwaitPendingCallsAsync(rule);
        // False sorts first, so this prefers an operation such as push(x) to one that mainly observes the state, such as pop().
        // ExampleInput supplies fixed, valid arguments for its parameters (Words).
        var change = service.Operations.Where(operation => operation.Role != OperationRole.Read).MinBy(operation => operation.IsObserver)!;
        return await CallAsync(rule, change, ExampleInput.For(change.Words));
    }

    /// <summary>Waits until all pending calls have ended, or until the model allows all remaining ones to block.</summary>
    /// <remarks>The calls are awaited one after the other, and each gets the rule's full time limit.</remarks>
    public async Task AwaitPendingCallsAsync(TimeRule rule)
    {
        while (_history.WaitingCalls.FirstOrDefault() is { } call)
        {
            // Even a call that isn't expected to block might be allowed to. So consult the model in that case too, just before the time
            // limit would fail the trial. service.Timeout is the time after which a typical solution gives up on another node.
            var period = mayBlock ? service.Timeout : rule.Limit - 1.Milliseconds();
            var allMayBlock = UntilAllMayBlockAsync(call, period);
            try
            {
                await WithinAsync(rule, call, Task.WhenAny(call.Ended, allMayBlock));
            }
            catch (FailureException) when (_undecidedCall == call)
            {
                string reason = $"{call}, and gets no answer; the checker could not decide whether the contract lets it wait";
                throw new InconclusiveException(reason) { IsAtLimit = true };
            }

            if (!call.Ended.IsCompleted)
            {
                // allMayBlock has finished, so normally all pending calls may block. Await it in case it has thrown instead.
                await allMayBlock;
                return;
            }
        }
    }

    // Reads back what the given calls may have stored. FinalReads chooses the operations and inputs, and makes each call through the
    // lambda.
    private Task ReadAsync(TimeRule rule, IEnumerable<ServiceCall> calls) => new FinalReads(
        service,
        [.. calls.Select(call => new PastCall(call.Operation, call.Input, call.Answer?.Value))],
        new Dice(service.Cluster.World.RandomFor("final reads", _history.Calls.Count)),
        async (operation, input) => (await CallAsync(rule, operation, input))?.Answer?.Text).RunAsync();

    // Makes a call from a free client and demands its answer. Returns null if no client is free. If the call is legitimately blocked, it is
    // returned with a null Answer.
    private async Task<ServiceCall?> CallAsync(TimeRule rule, ServiceOperation operation, object?[] input)
    {
        if (FreeClient is not { } client)
            return null;
        var call = _history.Begin(client, operation, input);
        // A read never blocks, and can't unblock another call, so only the read itself is awaited. An update can do both.
        await (operation.Role == OperationRole.Read ? WithinAsync(rule, call, call.Ended) : AwaitPendingCallsAsync(rule));
        return call;
    }

    // Throws a FailureException unless the task completes within the rule's time limit.
    private Task WithinAsync(TimeRule rule, ServiceCall call, Task done) =>
        service.Cluster.WithinAsync(rule, "an operation to return", $"{call}", done);

    // Asks the model once per period whether all pending calls may block. Completes when they may, or when the given call has ended, which
    // means that it has returned or its client has crashed.
    private async Task UntilAllMayBlockAsync(ServiceCall call, TimeSpan period)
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
            // The call may still return in time, and then the verdict does not matter.
            _undecidedCall = call;
            await call.Ended;
        }
    }
}
