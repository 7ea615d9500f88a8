namespace Labs.Checking.Tests;

/// <summary>A history in which one read was changed so that no order can explain it.</summary>
/// <param name="Kind">The kind of the change.</param>
/// <param name="Operations">The history.</param>
/// <param name="Altered">The changed read.</param>
internal sealed record Alteration(string Kind, List<Operation> Operations, Operation Altered)
{
    /// <summary>Changes a history, if it has a suitable read.</summary>
    public static Alteration? Of(SequentialModel model, List<Operation> operations, Random random)
    {
        int[] reads = [.. Enumerable.Range(0, operations.Count).Where(i => operations[i] is { IsRead: true, Return: not null })];
        random.Shuffle(reads);
        int kind = random.Next(3);
        foreach (int i in reads)
        {
            var altered = kind switch
            {
                0 => WithValueOf(model, operations[i], operations[i] with { Value = "never written" }),
                1 => WithValueOf(model, operations[i], FromTheFuture(operations, operations[i])),
                _ => WithValueOf(model, operations[i], Overwritten(model, operations, operations[i])),
            };
            if (altered is null) continue;
            List<Operation> all = [.. operations];
            all[i] = altered;
            return new Alteration(new[] { "never written", "from the future", "overwritten" }[kind], all, altered);
        }

        return null;
    }

    private static Operation? WithValueOf(SequentialModel model, Operation read, Operation? write)
    {
        if (write is null) return null;
        long version = model == SequentialModel.VersionedKv ? write.Version + 1 : 0;
        return read with { Value = write.Value, Version = version, Result = OperationResult.Ok };
    }

    // Returns a write that was called after the read had returned, like all other writes of the same value.
    private static Operation? FromTheFuture(List<Operation> operations, Operation read) =>
        Writes(operations, read).LastOrDefault(write => write.Call > read.Return && Writes(operations, read)
            .All(other => other.Value != write.Value || other.Call > read.Return));

    // Returns a write whose value had been replaced before the read was called, and was not written again.
    private static Operation? Overwritten(SequentialModel model, List<Operation> operations, Operation read) =>
        Writes(operations, read).FirstOrDefault(write => !write.IsUncertain && Writes(operations, read)
            .Any(later => IsBlind(model, later) && later.Value != write.Value && later.Call > write.Return && later.Return < read.Call
                && Writes(operations, read).All(other => other.Value != write.Value || other.Return < later.Call)));

    private static IEnumerable<Operation> Writes(List<Operation> operations, Operation read) =>
        operations.Where(operation => operation.Key == read.Key && !operation.IsRead);

    private static bool IsBlind(SequentialModel model, Operation write) =>
        write.Kind is OperationKind.Put or OperationKind.Write && write.Result is OperationResult.Ok
        && (model != SequentialModel.VersionedKv || write.Return is not null);
}
