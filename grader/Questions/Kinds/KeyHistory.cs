using Labs.Checking;
using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>The operations of all clients on one key, up to the return of a get. They are read from the events that
/// <see cref="Testing.ClientHistory"/> writes.</summary>
/// <remarks>Event ids serve as times. So an operation's <c>Call</c> is the id of its call's event, and also identifies it.</remarks>
/// <param name="Events">The calls and returns. The last is the return of the get.</param>
/// <param name="Others">The other operations; those that have not returned by then have no result.</param>
/// <param name="HasVersions">Whether puts name a version.</param>
internal sealed record KeyHistory(
    IReadOnlyList<TraceEvent> Events, IReadOnlyList<Operation> Others, Operation Get, bool HasVersions)
{
    private const int ValueMax = 40;

    /// <summary>Whether a write overlaps with the get or with another write, or its outcome is unknown.</summary>
    public bool HasRace => Others.Any(write => !write.IsRead && (write.IsUncertain || write.Return > Get.Call
        || Others.Any(other => !other.IsRead && other.Call > write.Call && other.Call < write.Return)));

    private SequentialModel Model => HasVersions ? SequentialModel.VersionedKv : SequentialModel.Kv;

    /// <summary>Lists the histories of a run that are short enough for a question.</summary>
    public static IEnumerable<KeyHistory> In(Run run)
    {
        // An operation of another form, such as a transaction, may change any key.
        var events = run.Trace.Where(happened => happened.Event is EventKind.Invoke or EventKind.Return)
            .TakeWhile(happened => happened.Event == EventKind.Return || happened.Operation?.Kind is not null);
        // The type of a call or a return is its key.
        foreach (var ofKey in events.GroupBy(happened => happened.Type))
        {
            var operations = new Dictionary<int, Operation>();
            List<TraceEvent> seen = [];
            bool hasVersions = false;
            foreach (var happened in ofKey.Take(NodeHistory.EventsMax))
            {
                var operation = Read(happened);
                if (operation is null || (operation.Return is not null && !operations.ContainsKey(happened.Call))) break;
                operations[happened.Call] = operation;
                seen.Add(happened);
                hasVersions |= happened.Operation!.Version is not null;
                if (operation is not { Kind: OperationKind.Get, Return: not null }) continue;
                yield return new KeyHistory([.. seen], [.. operations.Values.Where(other => other != operation)], operation, hasVersions);
            }
        }
    }

    /// <summary>Whether the history is linearizable if the get returns this state.</summary>
    public bool Allows(KeyState state) =>
        new LinearizabilityChecker(Model).Check(new History(Others.Append(GetOf(state)))).Verdict == CheckVerdict.Ok;

    /// <summary>Finds an order in which the operations take effect if the get returns this state.</summary>
    /// <returns>The rows of their calls; null if no order fits.</returns>
    public IEnumerable<int>? OrderFor(KeyState state) =>
        FindOrder(Model.Initial, [.. Others.Where(other => !other.IsRead || other.Return is not null), GetOf(state)])?.Select(RowOf);

    /// <summary>Lists states that a reader might expect: those after some of the writes, in nearly the order of their calls.</summary>
    public IEnumerable<KeyState> States()
    {
        var writes = Others.Where(operation => !operation.IsRead).ToList();
        if (HasVersions) return writes.Select(put => new KeyState(put.Value, put.Version + 1)).Append(new KeyState("", 0)).Distinct();
        // For the writes a, b, c and i = 1, these are: a, b (up to it); a, c (without it); and a, c, b (with it last).
        var orders = Enumerable.Range(0, writes.Count).SelectMany(i => new[]
        {
            writes[..(i + 1)], [.. writes[..i], .. writes[(i + 1)..]], [.. writes[..i], .. writes[(i + 1)..], writes[i]],
        });
        return orders.Append([])
            .Select(order => order.Aggregate(Model.Initial, (state, write) => Model.Apply(state, write)!.Value)).Distinct();
    }

    /// <summary>Describes what a get returns.</summary>
    public string Describe(KeyState state)
    {
        if (!HasVersions) return $"\"{state.Value}\"";
        return state.Version == 0 ? "no such key" : $"\"{state.Value}\", version {state.Version}";
    }

    /// <summary>Describes a call or a return.</summary>
    public string Describe(TraceEvent happened)
    {
        var operation = Others.Append(Get).First(one => one.Call == happened.Call);
        string client = happened.Node.Replace('/', ' ');
        string name = operation.Kind.ToString().ToLowerInvariant();
        if (happened.Event == EventKind.Invoke)
        {
            string version = HasVersions ? $" with version {operation.Version}" : "";
            return $"{client} calls {name}{(operation.IsRead ? "" : $" \"{operation.Value}\"{version}")}";
        }

        string returns = $"{client}: the {name} of row {RowOf(operation)} returns";
        if (operation == Get) return $"{returns} ?";
        if (operation.IsRead) return $"{returns} {Describe(new KeyState(operation.Value, operation.Version))}";
        return HasVersions ? $"{returns} {happened.Operation!.Told}" : returns;
    }

    private int RowOf(Operation operation) => Events.Count(happened => happened.Id <= operation.Call);

    private Operation GetOf(KeyState state) => Get with
    {
        Value = state.Value,
        Version = state.Version,
        Result = HasVersions && state.Version == 0 ? OperationResult.NoKey : OperationResult.Ok,
    };

    // The checker returns no order, but the answer key names one. So this searches for one, by backtracking. Uncertain operations
    // may never take effect, so they are tried last, and may be left over.
    private Operation[]? FindOrder(KeyState state, List<Operation> left)
    {
        if (left.TrueForAll(operation => operation.IsUncertain)) return [];
        foreach (var next in left.OrderBy(operation => operation.IsUncertain))
        {
            bool mustWait = left.Exists(other => !other.IsUncertain && other.Return < next.Call);
            if (mustWait || Model.Apply(state, next) is not { } after) continue;
            // An uncertain write that has returned before the next operation's call can't take effect later.
            var later = left.FindAll(other => other != next && !(other.Return < next.Call));
            if (FindOrder(after, later) is { } rest) return [next, .. rest];
        }

        return null;
    }

    // Returns null if a question can't show the operation.
    // Each operation gets a separate client, because only the times order them. Only short values of visible letters can be told apart on
    // paper.
    private static Operation? Read(TraceEvent happened)
    {
        if (happened.Operation is not { Kind: { } kind, Version: null or (>= 0 and < 1_000_000_000) } facts) return null;
        int client = happened.Call;
        var operation = new Operation(client, Enum.Parse<OperationKind>(kind), "", happened.Call, facts.Result is null ? null : happened.Id)
        {
            Value = facts.Value,
            Version = facts.Version ?? 0,
            Result = Enum.Parse<OperationResult>(facts.Result ?? nameof(OperationResult.Ok)),
        };
        if (facts.Value is not { } value) return facts.Result is null ? operation : null;
        return value.Length <= (operation.IsRead ? 2 : 1) * ValueMax && value.All(letter => letter is >= ' ' and <= '~' and not '"')
            ? operation
            : null;
    }
}
