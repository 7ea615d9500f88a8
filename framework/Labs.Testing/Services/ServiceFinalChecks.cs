using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks at the end of a trial that the service still answers: pending calls must return, the stored data must be readable, and a
/// new write must work.</summary>
/// <remarks>
/// <para>To <i>demand</i> an answer is to wait for it, and to fail the trial if it doesn't come within the time limit of a
/// <see cref="TimeRule"/>. The difficulty is that a correct service may leave a call unanswered. Say that a client still waits for
/// <c>take()</c> on a queue. While it waits, this class asks the linearizability checker whether the queue could be empty after the calls
/// so far. The wait ends in one of four ways:</para>
/// <list type="number">
/// <item>The call returns, or its client crashes. Go on to the next pending call.</item>
/// <item>The checker says that the queue could be empty. The call may block, so stop waiting.</item>
/// <item>The time runs out, and the queue must hold an item. The trial fails.</item>
/// <item>The time runs out, and the checker has given up. The trial is inconclusive, because a correct service must never fail.</item>
/// </list>
/// <para>Whether the answers are correct is checked later, by <see cref="ServiceHistory"/>. Changing which calls are made alters the trials
/// of stored seeds, so raise <see cref="Release.SameFinalReadsSince"/> and <see cref="Release.SameDeclaredPlansSince"/>. Check with
/// <c>ServiceTests</c> and <c>ServiceRuleTests</c>.</para>
/// </remarks>
/// <param name="mayBlock">Whether calls are expected to block. If so, the checker is asked early and repeatedly, and otherwise only just
/// before the time limit.</param>
/// <param name="isReady">The caller's own condition for letting a client begin an operation.</param>
internal sealed class ServiceFinalChecks(ServiceDeclaration service, bool mayBlock, Func<NodeHandle, bool> isReady)
{
    private readonly ServiceHistory _history = service.History;

    // The latest call for which the checker couldn't decide whether it may block. If this call times out, that proves no bug.
    private ServiceCall? _undecidedCall;

    /// <summary>The handle of the scenario's current phase, such as "all faults end", which a failure report quotes; or null.</summary>
    /// <remarks>The phase must last as long as <see cref="CheckServiceWorksAsync"/>, so that method disposes the handle. The caller can
    /// then return the method's task without awaiting it.</remarks>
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
        // Prefer an operation that stores something, such as push(x), to one that reveals the state (IsObserver), such as pop(). MinBy does
        // that because false is less than true. The arguments are fixed examples.
        var change = service.Operations.Where(operation => operation.Role != OperationRole.Read).MinBy(operation => operation.IsObserver)!;
        return await CallAsync(rule, change, ExampleInput.For(change.Words));
    }

    /// <summary>Waits until all pending calls have ended, or until the checker finds that all remaining ones may block.</summary>
    /// <remarks>The calls are awaited one after the other, and each gets the rule's full time limit.</remarks>
    public async Task AwaitPendingCallsAsync(TimeRule rule)
    {
        while (_history.WaitingCalls.FirstOrDefault() is { } call)
        {
            // If calls are expected to block, ask once per service.Timeout, the time after which a typical solution gives up on another
            // node. Otherwise a call might still be allowed to block, so ask once, just before the time limit would fail the trial.
            var period = mayBlock ? service.Timeout : rule.Limit - 1.Milliseconds();
            var allMayBlock = UntilAllMayBlockAsync(call, period);
            try
            {
                // Cases 1 and 2 of the class comment complete this wait. In cases 3 and 4, it throws a FailureException.
                await WithinAsync(rule, call, Task.WhenAny(call.Ended, allMayBlock));
            }
            catch (FailureException) when (_undecidedCall == call)
            {
                // Case 4. IsAtLimit says that a limit of ours prevented the verdict. A randomized test tolerates a few such trials.
                string reason = $"{call}, and gets no answer; the checker could not decide whether the contract lets it wait";
                throw new InconclusiveException(reason) { IsAtLimit = true };
            }

            if (!call.Ended.IsCompleted)
            {
                // Case 2, unless asking the checker has thrown. The await passes such an exception on.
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

    // Asks the checker once per period whether all pending calls may block. Completes when they may, or when the given call has ended.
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
            // Stop asking, but keep this task running, because its end would count as "all may block". The call may still return in time.
            // If it doesn't, the catch in AwaitPendingCallsAsync sees this mark and makes the trial inconclusive.
            _undecidedCall = call;
            await call.Ended;
        }
    }
}
