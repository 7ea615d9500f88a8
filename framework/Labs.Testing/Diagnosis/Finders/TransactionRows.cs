namespace Labs.Testing;

/// <summary>Tells, in a failure report, what became of the value that a transaction (an operation on several keys) wrote to the key on
/// which the check failed.</summary>
/// <remarks>If a transaction's write is missing or wrong, the check marks the transaction with a <see cref="TracedOperation.Conflict"/>
/// event that carries the written value. No other mark has a value without an operation kind, which is how <see cref="Of"/> recognizes
/// these transactions. The <see cref="KeyTrail"/> supplies the changes that the servers made to the key.</remarks>
internal static class TransactionRows
{
    public static IEnumerable<Evidence> Of(FailureScene scene, KeyTrail key) => scene.Index.Operations.SelectMany(operation =>
        operation.Conflict?.Operation is { Kind: null, Value: { } value } ? FateOfWrite(scene, key, operation, value) : []);

    // Shows, as far as they exist: a loss of the key after the transaction returned, the change that dropped the transaction's value, and
    // the change that had stored it.
    private static IEnumerable<Evidence> FateOfWrite(FailureScene scene, KeyTrail key, TracedOperation transaction, string value)
    {
        string server = key.ReplierOrLastWriter;
        if (key.LastLoss() is { } loss && TracedEvents.AreInSameGroup(loss.Node, server) && loss.Step.Event > transaction.End?.Id)
            yield return key.RowOf(loss) with { Kind = FactKind.Loss };

        // Search two views of the changes. The first has each command once, but omits the restarts of state machines, which can drop the
        // value, too. The second has all changes of one server, including its restarts.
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
