namespace Labs.Checking.Replicas;

/// <summary>The calls or returns of one session that happen together, so that the history doesn't show their order.</summary>
/// <remarks>A step usually has one operation. It has several if a coarse clock gives them all the same time for call and return.</remarks>
/// <param name="Client">The session.</param>
/// <param name="Moment">The time, and the place among the session's steps of that time.</param>
internal sealed record SessionStep(long Client, (long Time, StepPhase Phase) Moment, IReadOnlyList<Operation> Operations)
{
    /// <summary>Whether the step has the calls of puts. Otherwise it has the returns of gets and puts.</summary>
    public bool IsCall => Moment.Phase is StepPhase.EarlyCall or StepPhase.LateCall;

    /// <summary>Returns the steps of a history. Their order doesn't depend on the order of the given operations.</summary>
    public static List<SessionStep> AllOf(IReadOnlyList<Operation> operations)
    {
        var calls = operations.Where(operation => !operation.IsRead).Select(put => (Moment: CallOf(put), Operation: put));
        var returns = operations.Where(operation => !operation.IsUncertain).Select(ended => (Moment: ReturnOf(ended), Operation: ended));
        var steps = calls.Concat(returns).GroupBy(
            one => (one.Operation.Client, one.Moment),
            one => one.Operation,
            (key, together) => new SessionStep(key.Client, key.Moment, [.. together]));
        return [.. steps.OrderBy(step => step.Moment).ThenBy(step => step.Client)];
    }

    /// <summary>Returns the moment at which a put is called.</summary>
    public static (long Time, StepPhase Phase) CallOf(Operation put) =>
        (put.Call, put.Return > put.Call ? StepPhase.LateCall : StepPhase.EarlyCall);

    private static (long Time, StepPhase Phase) ReturnOf(Operation ended) =>
        (ended.Return!.Value, ended.Return > ended.Call ? StepPhase.EarlyReturn : StepPhase.LateReturn);
}

/// <summary>The order of a session's steps that have the same time. It holds because a client does one operation at a time.</summary>
internal enum StepPhase
{
    /// <summary>An operation returns that was called at an earlier time.</summary>
    EarlyReturn,

    /// <summary>Puts are called that return at the same time, or never. Each may have been the first operation of this time.</summary>
    EarlyCall,

    /// <summary>Operations return that were called at the same time.</summary>
    LateReturn,

    /// <summary>A put is called that returns at a later time.</summary>
    LateCall,
}
