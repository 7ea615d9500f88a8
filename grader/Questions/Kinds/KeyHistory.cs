using Labs.Checking;
using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>The operations of all clients on one key, up to the return of a get. They are read from the events that
/// <see cref="Testing.ClientHistory"/> writes.</summary>
/// <param name="Events">The calls and returns. The last is the return of the get.</param>
/// <param name="Others">The other operations; those that have not returned by then have no result.</param>
/// <param name="Get">The get, with its result.</param>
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
        foreach (var key in events.GroupBy(happened => happened.Type))
        {
            var operations = new Dictionary<int, Operation>();
            List<TraceEvent> seen = [];
            bool hasVersions = false;
            foreach (var happened in key.Take(NodeHistory.EventsMax))
            {
                var now = Read(happened);
                if (now is null || (now.Return is not null && !operations.ContainsKey(happened.Call))) break;
                operations[happened.Call] = now;
                seen.Add(happened);
                hasVersions |= happened.Operation!.Version is not null;
                if (now is { Kind: OperationKind.Get, Return: not null })
                    yield return new KeyHistory([.. seen], [.. operations.Values.Where(other => other != now)], now, hasVersions);
            }
        }
    }

    /// <summary>Whether the history is linearizable if the get returns this state.</summary>
    public bool Allows(KeyState state) =>
        new LinearizabilityChecker(Model).Check(new History(Others.Append(GetOf(state)))).Verdict == CheckVerdict.Ok;

    /// <summary>Finds an order in which the operations take effect if the get returns this state.</summary>
    /// <returns>The rows of their calls; null if no order fits.</returns>
    public IEnumerable<int>? OrderFor(KeyState state) =>
        Order(Model.Initial, [.. Others.Where(other => !other.IsRead || other.Return is not null), GetOf(state)])?.Select(RowOf);

    /// <summary>Lists states that a reader might expect: those after some of the writes, in nearly the order of their calls.</summary>
    public IEnumerable<KeyState> States()
    {
        var writes = Others.Where(operation => !operation.IsRead).ToList();
        if (HasVersions) return writes.Select(put => new KeyState(put.Value, put.Version + 1)).Append(new KeyState("", 0)).Distinct();
        var orders = Enumerable.Range(0, writes.Count).SelectMany(i => new[]
        {
            writes[..(i + 1)], [.. writes[..i], .. writes[(i + 1)..]], [.. writes[..i], .. writes[(i + 1)..], writes[i]],
        });
        return orders.Append([])
            .Select(order => order.Aggregate(Model.Initial, (state, write) => Model.Apply(state, write)!.Value)).Distinct();
    }

    /// <summary>Describes what a get returns.</summary>
    public string Describe(KeyState state) => !HasVersions ? $"\"{state.Value}\""
        : state.Version == 0 ? "no such key" : $"\"{state.Value}\", version {state.Version}";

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

        string result = operation == Get ? " ?"
            : operation.IsRead ? $" {Describe(new KeyState(operation.Value, operation.Version))}"
            : HasVersions ? $" {happened.Operation!.Told}" : "";
        return $"{client}: the {name} of row {RowOf(operation)} returns{result}";
    }

    private int RowOf(Operation operation) => Events.Count(happened => happened.Id <= operation.Call);

    private Operation GetOf(KeyState state) => Get with
    {
        Value = state.Value,
        Version = state.Version,
        Result = HasVersions && state.Version == 0 ? OperationResult.NoKey : OperationResult.Ok,
    };

    // An uncertain write that has returned before the next operation's call can't take effect later.
    private Operation[]? Order(KeyState state, List<Operation> left) => left.TrueForAll(one => one.IsUncertain) ? [] : (
        from next in left.OrderBy(one => one.IsUncertain)
        where !left.Exists(other => !other.IsUncertain && other.Return < next.Call)
        let after = Model.Apply(state, next)
        let rest = after is null ? null : Order(after.Value, left.FindAll(other => other != next && !(other.Return < next.Call)))
        where rest is not null
        select (Operation[])[next, .. rest]).FirstOrDefault();

    // Each operation gets a separate client, because only the times order them. Only short values of visible letters can be told apart on
    // paper.
    private static Operation? Read(TraceEvent happened)
    {
        if (happened.Operation is not { Kind: { } kind, Version: null or (>= 0 and < 1_000_000_000) } facts) return null;
        var operation = new Operation(
            happened.Call, Enum.Parse<OperationKind>(kind), "", happened.Call, facts.Result is null ? null : happened.Id)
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
