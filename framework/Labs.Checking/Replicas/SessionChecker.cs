namespace Labs.Checking.Replicas;

/// <summary>Checks whether a replicated store, which may return old values, has kept the four session guarantees (see
/// <see cref="SessionGuarantee"/>) for each of its clients.</summary>
/// <remarks>
/// <para>An operation is a get or a put, and a <i>session</i> consists of the operations with the same <see cref="Operation.Client"/>.
/// <see cref="Operation.Version"/> holds the <i>stamp</i>, a number with which the store orders the puts of a key. A get has the stamp of
/// the put whose value it returned, or 0 if the key was never put. A <see langword="null"/> value means a deleted key.</para>
/// <para>The stamps reveal the order of the puts, so no search is needed: the history is replayed once, with a vector clock for each
/// session. The time per operation is proportional to the number of sessions.</para>
/// <para>A put that got no reply may take effect at any later time or never, so it counts only after a get has returned its value.
/// Operations that the store refused must be left out of the history.</para>
/// </remarks>
public static class SessionChecker
{
    /// <summary>Checks a history, and stops at the first violation.</summary>
    /// <param name="operations">The operations, in any order. Puts of the same key must have different values.</param>
    /// <returns>The violation, if any, and the number of gets that could have revealed one.</returns>
    public static SessionResult Check(IReadOnlyList<Operation> operations)
    {
        ArgumentNullException.ThrowIfNull(operations);
        var replay = new SessionReplay(operations);
        return new SessionResult(replay.Run(), replay.Tested);
    }
}
