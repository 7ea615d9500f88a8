namespace Labs.Checking.Replicas;

/// <summary>One event for <see cref="SessionReplay"/>: a client calls a put, or an operation returns to the client.</summary>
/// <remarks>
/// <para>The replay needs each client's events in order, but a history has only timestamps, which may be equal. <see cref="StepPhase"/>
/// breaks such ties as far as possible. A step usually has one operation. It has several if their order remains unknown, as when coarse
/// timestamps give them all the same time for both call and return.</para>
/// <para>The call of a get changes nothing, so it has no step. An operation whose outcome the client never learned has no step for its
/// return.</para>
/// </remarks>
/// <param name="Moment">The sort key: the timestamp, and then the phase among the steps with that timestamp.</param>
internal sealed record SessionStep(long Client, (long Time, StepPhase Phase) Moment, IReadOnlyList<Operation> Operations)
{
    /// <summary>Whether the step consists of calls of puts. Otherwise, it consists of returns of gets and puts.</summary>
    public bool IsCall => Moment.Phase is StepPhase.EarlyCall or StepPhase.LateCall;

    /// <summary>Splits a history into steps, sorted by moment and then by client, whatever the order of the given operations.</summary>
    public static List<SessionStep> AllOf(IReadOnlyList<Operation> operations)
    {
        var calls = operations.Where(operation => !operation.IsRead).Select(put => (Moment: CallOf(put), Operation: put));
        var returns = operations.Where(operation => !operation.IsUncertain)
            .Select(returned => (Moment: ReturnOf(returned), Operation: returned));
        var steps = calls.Concat(returns).GroupBy(
            entry => (entry.Operation.Client, entry.Moment),
            entry => entry.Operation,
            (key, together) => new SessionStep(key.Client, key.Moment, [.. together]));
        return [.. steps.OrderBy(step => step.Moment).ThenBy(step => step.Client)];
    }

    /// <summary>Returns the moment at which a put is called.</summary>
    public static (long Time, StepPhase Phase) CallOf(Operation put) =>
        (put.Call, put.Return > put.Call ? StepPhase.LateCall : StepPhase.EarlyCall);

    private static (long Time, StepPhase Phase) ReturnOf(Operation returned) =>
        (returned.Return!.Value, returned.Return > returned.Call ? StepPhase.EarlyReturn : StepPhase.LateReturn);
}

/// <summary>Orders the steps of a client that have the same timestamp.</summary>
/// <remarks>A client does one operation at a time. So at time 5, an operation that runs from 3 to 5 must return first. Then come the
/// operations from 5 to 5, in an unknown order, and last the call of an operation from 5 to 8. The members must stay in this order, because
/// steps are sorted by them.</remarks>
internal enum StepPhase
{
    /// <summary>The return of an operation that was called at an earlier time.</summary>
    EarlyReturn,

    /// <summary>The calls of puts that return at this same time, or never. Each may have come before the operations of
    /// <see cref="LateReturn"/>, so it is not assumed to have seen them.</summary>
    EarlyCall,

    /// <summary>The returns of operations that were called at this same time.</summary>
    LateReturn,

    /// <summary>The call of a put that returns at a later time.</summary>
    LateCall,
}
