namespace Labs.Testing;

/// <summary>Tells what became of the value that a transaction has written to the failure's key.</summary>
/// <remarks>A <i>transaction</i> is an operation on several keys. If its write is missing or wrong, the check marks it with a
/// <see cref="TracedOperation.Conflict"/>, which has the written value. Only such a mark has a value but no kind.</remarks>
internal static class TransactionRows
{
    public static IEnumerable<Evidence> Of(FailureScene scene, KeyTrail key) => scene.Index.Operations.SelectMany(operation =>
        operation.Conflict?.Operation is { Kind: null, Value: { } value } ? FateOfWrite(scene, key, operation, value) : []);

    // A loss of the key after the transaction has returned, the change that has dropped the value, and the one that has stored it.
    private static IEnumerable<Evidence> FateOfWrite(FailureScene scene, KeyTrail key, TracedOperation transaction, string value)
    {
        string server = key.AnswererOrLastWriter;
        if (key.LastLoss() is { } loss && TracedEvents.AreInSameGroup(loss.Node, server) && loss.Step.Event > transaction.End?.Id)
            yield return key.RowOf(loss) with { Kind = FactKind.Loss };

        // The commands leave out the restarts of state machines, which can drop the value, too. One server's changes include them.
        var inCommands = new WriteTrail(scene, key.OncePerCommand(), transaction.Begin, value);
        var onServer = new WriteTrail(scene, key.Changes.FindAll(change => change.Node == server), transaction.Begin, value);
        // A server that drops a value may merely be obeying a wrong decision, so this is not known to be the bug.
        if ((inCommands.FindDrop() ?? onServer.FindDrop()) is { } drop)
            yield return key.RowOf(drop) with { Kind = FactKind.LastWrite };

        // A pending value may be kept under the name of its transaction, where it can't be followed.
        foreach (var change in inCommands.FindStore() is { } store ? [store] : inCommands.FirstAndLastChanges())
            yield return key.RowOf(change);
    }
}
