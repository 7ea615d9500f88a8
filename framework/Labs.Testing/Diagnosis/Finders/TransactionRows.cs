namespace Labs.Testing;

/// <summary>Tells, in a failure report, what became of the value that a transaction (an operation on several keys) wrote to the key on
/// which the check failed.</summary>
/// <remarks>
/// <para>If a transaction's write is missing or wrong, the check marks the transaction with a <see cref="TracedOperation.Conflict"/> event
/// that carries the written value. No other mark has a value without an operation kind (get, put or append), which is how <see cref="Of"/>
/// recognizes these transactions.</para>
/// <para>The <see cref="KeyTrail"/> supplies the changes that the servers made to the key, and must have at least one. A
/// <see cref="WriteTrail"/> searches those changes for the written value.</para>
/// </remarks>
internal static class TransactionRows
{
    public static IEnumerable<Evidence> Of(FailureScene scene, KeyTrail key) => scene.Index.Operations.SelectMany(operation =>
        operation.Conflict?.Operation is { Kind: null, Value: { } value } ? FateOfWrite(scene, key, operation, value) : []);

    // Returns these rows, as far as they exist:
    // - A loss of the key (its removal, or its return to an older value) after the transaction returned. It may be marked as the bug.
    // - The change that dropped the transaction's value.
    // - The change that had stored that value.
    private static IEnumerable<Evidence> FateOfWrite(FailureScene scene, KeyTrail key, TracedOperation transaction, string value)
    {
        // The server that gave the wrong answer or, if that is unknown, the last one to change the key.
        string server = key.ReplierOrLastWriter;
        if (key.LastLoss() is { } loss && TracedEvents.AreInSameGroup(loss.Node, server) && loss.Step.Event > transaction.End?.Id)
            yield return key.RowOf(loss) with { Kind = FactKind.Loss };

        // Every replica executes each command, so first search a list that has each command only once. That list omits the restarts of
        // state machines, which can drop the value, too. So fall back on all the changes of one server.
        var inCommands = new WriteTrail(scene, key.OncePerCommand(), transaction.Begin, value);
        var onServer = new WriteTrail(scene, key.Changes.FindAll(change => change.Node == server), transaction.Begin, value);
        // The server may merely be obeying a wrong decision made elsewhere. So use LastWrite, which the report never marks as the bug.
        if ((inCommands.FindDrop() ?? onServer.FindDrop()) is { } drop)
            yield return key.RowOf(drop) with { Kind = FactKind.LastWrite };

        // A pending value may be kept under the transaction's id and not under the key, where it can't be followed. If no change is seen to
        // store it, show the key's first and last changes instead.
        foreach (var change in inCommands.FindStore() is { } store ? [store] : inCommands.FirstAndLastChanges())
            yield return key.RowOf(change);
    }
}
