using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The things that a failure is about: its operation, its key or value, its nodes, and its moment.</summary>
internal sealed class FailureScene
{
    private const int CausesMax = 12;

    private static readonly TimeSpan JustBefore = TimeSpan.FromMilliseconds(60);

    private string? _entryName;

    /// <summary>Finds the scene of a run that has events.</summary>
    public FailureScene(RunResult run)
    {
        Index = RunIndex.Of(run);
        Words = new Wording(Index);
        Fields = FieldHistory.Of(run.Fields ?? new FieldLog([], []));
        var end = Index.Last(EventKind.Failure) ?? Index.Events[^1];
        Operation = RefusedResult.OperationIn(run);
        IsStall = run.Failure?.Kind == FailureKind.Liveness && Operation?.End is null;
        if (IsStall)
        {
            var stall = Stall.In(run);
            Moment = end;
            Operation = AwaitedOperation(stall);
            Nodes = [.. StalledNodes(stall).Distinct()];
            Value = ValueOf(Index.Find(stall?.Expected?.Wait?.Event ?? 0));
            return;
        }

        var wrong = Operation?.End ?? Index.Last(EventKind.Explanation) ?? end;
        // A node that has answered wrongly may have changed since, so its reply is the moment that counts.
        var causes = Index.CausesOf(wrong).Prepend(wrong).Take(CausesMax).Where(TracedEvents.IsAtNode).ToList();
        if (Operation is not null)
        {
            causes.RemoveAll(cause => cause.Id < Operation.Begin.Id);
            Reply = causes.Find(cause => cause.Event == EventKind.Reply && Fields.Nodes.Contains(cause.Node));
        }

        Moment = Reply ?? wrong;
        Nodes = [.. causes.Prepend(Moment).Where(TracedEvents.IsAtNode).Select(cause => cause.Node).Distinct()];
    }

    public RunIndex Index { get; }

    public Wording Words { get; }

    public FieldHistory Fields { get; }

    /// <summary>Whether something came too late, and not wrongly.</summary>
    public bool IsStall { get; }

    /// <summary>The operation whose result is wrong or missing; null if there is none.</summary>
    public TracedOperation? Operation { get; }

    /// <summary>The server's reply that led to the wrong result; null if there is none.</summary>
    public TraceEvent? Reply { get; }

    /// <summary>The event at which the nodes' fields matter most.</summary>
    public TraceEvent Moment { get; }

    /// <summary>The nodes that took part, the most important one first.</summary>
    public IReadOnlyList<string> Nodes { get; }

    /// <summary>The operation's key; null if there is none.</summary>
    public string? Key => Operation?.Begin.Event == EventKind.Invoke ? Operation.Begin.Type : null;

    /// <summary>The key's shard; null if there is none.</summary>
    public int? Shard => Key is not null && Fields.Log.Shards.TryGetValue(Key, out int shard) ? shard : null;

    /// <summary>The value of the protocol's event that has created an unmet demand; null if there is none.</summary>
    public string? Value { get; }

    /// <summary>Whether a path is the key's item in a dictionary or a set.</summary>
    public bool IsEntryOfKey(int path)
    {
        if (Key is null)
            return false;
        _entryName ??= EntryNameOf(Key);
        return Fields.Paths[path].Name == _entryName;
    }

    /// <summary>Whether a path is the shard's item in a collection that has only the numbers of shards as its keys.</summary>
    public bool IsEntryOfShard(int path)
    {
        if (Shard is null || Fields.Paths[path].Name != $"[{Shard}]")
            return false;
        var names = Fields.PartsOf(Fields.Paths[path].Parent).Select(item => Fields.Paths[item].Name).ToHashSet();
        var shards = Enumerable.Range(0, Fields.Log.ShardCount).Select(shard => $"[{shard}]");
        // A short list, such as that of a group's servers, has some of these numbers by chance.
        return names.IsSubsetOf(shards) && names.Count > Fields.Log.ShardCount / 2;
    }

    /// <summary>Returns a node's fields at the failure's moment.</summary>
    public NodeState StateOf(string node) => Fields.At(node, Moment);

    /// <summary>Whether a node is running, and has fields, at the failure's moment.</summary>
    public bool IsUp(string node)
    {
        var condition = ConditionOf(node);
        int moment = StateOf(node).Moment;
        bool isConstructed = moment >= 0 && Fields.Steps[moment].Incarnation >= (condition?.Start?.Incarnation ?? 0);
        return condition is { IsDown: false } && isConstructed && Fields.Nodes.Contains(node);
    }

    /// <summary>Says when a step happened, and what made its code run.</summary>
    public string WhenAndWhy(int moment)
    {
        var step = Fields.Steps[moment];
        string? occasion = StepText.Occasion(step, Index);
        string text = occasion is null ? $"at {StepText.When(step)}" : $"at {StepText.When(step)}, {occasion}";
        return LateRequestBefore(step) is { } late
            ? $"{text}. A request that {Words.Name(late.Caller)} had sent at {Wording.When(late.Send)} had only just arrived"
            : text;
    }

    // The keys of a key/value store are texts, so its key "0" is not the first item of a list. Other services may have numbers as keys.
    private string EntryNameOf(string key)
    {
        string quoted = $"[{FieldText.Quote(key)}]";
        bool isText = Operation!.Begin.Operation?.Kind is not null || Fields.Paths.Any(path => path.Name == quoted);
        return isText ? quoted : $"[{key}]";
    }

    private TracedCall? LateRequestBefore(FieldStep step)
    {
        if (!step.IsOfEvent || Index.Find(step.Event) is not { } happened)
            return null;
        var recent = Index.CausesOf(happened).Prepend(happened).TakeWhile(cause => step.At - cause.At < JustBefore);
        var arrival = recent.FirstOrDefault(cause => cause.Event == EventKind.Receive && cause.Node == step.Node);
        return arrival?.Variant == EventVariant.Delayed ? Index.CallOf(arrival) : null;
    }

    private static string? ValueOf(TraceEvent? happened) => happened?.Variant == EventVariant.Declared ? happened.Type : null;

    private NodeCondition? ConditionOf(string node) => Index.ConditionsOf(node).LastOrDefault(known => known.Since.Id <= Moment.Id);

    private TracedOperation? AwaitedOperation(Stall? stall)
    {
        var first = stall?.Clues[0].Event;
        var open = Index.Operations.Where(operation => operation.End is null && ConditionOf(operation.Begin.Node) is { IsDown: false });
        return open.LastOrDefault(operation => operation.Begin.Node == first?.Node || operation.Begin.Node == first?.Peer);
    }

    // The chain ends nearest to the cause.
    private IEnumerable<string> StalledNodes(Stall? stall)
    {
        var links = (stall?.Clues ?? []).Reverse().Select(clue => clue.Event).Where(TracedEvents.IsAtNode).ToList();
        var late = Index.Last(EventKind.Expects)?.Wait?.Nodes ?? [];
        return [.. late.Take(1), .. links.Select(link => link.Node), .. links.Select(link => link.Peer).OfType<string>(), .. late];
    }
}
