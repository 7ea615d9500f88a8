using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Names the shard of the failure's key, and states what each group and the client hold for that shard.</summary>
internal sealed class ShardFacts
{
    private const int GroupsMax = 3;
    private const int EntriesMax = 4;
    private const int OrdersMax = 2;
    private const int ValueLength = 50;

    private readonly FailureScene _scene;
    private readonly FieldHistory _fields;
    private readonly List<int> _entries;

    private ShardFacts(FailureScene scene)
    {
        _scene = scene;
        _fields = scene.Fields;
        var entries = Enumerable.Range(0, _fields.Paths.Count).Where(scene.IsEntryOfShard);
        _entries = [.. entries.Where(entry => !_fields.MainObjectOf(entry).IsOfLowerLab)];
    }

    public static IEnumerable<StateFact> Of(FailureScene scene) => scene.Shard is null ? [] : new ShardFacts(scene).Find();

    private IEnumerable<StateFact> Find()
    {
        var servers = _fields.Nodes.Where(node => _scene.IsUp(node) && AppliedBy(node) > 0)
            .GroupBy(TracedEvents.GroupOf, (_, group) => Representative(group))
            .OrderBy(Rank)
            .ThenByDescending(server => LastOrder(server) ?? -1)
            .Take(GroupsMax)
            .ToList();
        string client = _scene.Operation!.Begin.Node;
        var holdings = servers.Append(client).Select(Holding).OfType<string>().ToList();
        string held = holdings.Count == 0 ? "" : $" For that shard, {string.Join("; ", holdings)}.";
        string first = servers.FirstOrDefault(client);
        string text = $"The key {FieldText.Quote(_scene.Key!)} is in shard {_scene.Shard}.{held}";
        yield return new StateFact(text, first, _scene.Moment.Id, _entries);

        foreach (int moment in servers.Select(LastOrder).OfType<int>().Take(OrdersMax))
            yield return DescribeOrder(moment);
    }

    private int Rank(string node) => _scene.Nodes.TakeWhile(other => other != node).Count();

    private int AppliedBy(string node) => _fields.Steps[_scene.StateOf(node).Moment].Applied;

    // The server that has answered, or else the one that has executed most.
    private string Representative(IEnumerable<string> group) => group
        .OrderByDescending(server => server == _scene.Reply?.Node)
        .ThenByDescending(AppliedBy)
        .ThenBy(Rank)
        .First();

    private string? Holding(string node)
    {
        var state = _scene.StateOf(node);
        var held = _entries.Where(state.Has).Take(EntriesMax).ToList();
        var values = held.Select(entry => $"{_fields.NameOf(entry)} = {state.Describe(entry, ValueLength)}");
        return held.Count == 0 ? null : $"{_scene.Words.Name(node)} had {string.Join(", ", values)}";
    }

    // The shard's flags and numbers, without its keys, which each put changes.
    private IEnumerable<int> Settings() => _entries
        .SelectMany(entry => _fields.PartsOf(entry).Where(part => !_fields.IsItem(part)).Prepend(entry))
        .Where(path => !_fields.PartsOf(path).Any() && !_fields.Paths[path].IsTime);

    // The last command of a server's group that has changed these settings. A snapshot or a restart only repeats such a change.
    private int? LastOrder(string server)
    {
        var group = _fields.Nodes.Where(node => TracedEvents.GroupOf(node) == TracedEvents.GroupOf(server));
        var moments = group.SelectMany(node => Settings().SelectMany(path => _fields.ChangesOf(node, path))).Order();
        var commands = moments.Where(IsEarlierCommand).ToList();
        return commands.Count == 0 ? null : commands.MaxBy(moment => _fields.Steps[moment].Applied);
    }

    private bool IsEarlierCommand(int moment)
    {
        var step = _fields.Steps[moment];
        return !step.IsStart && step.Applied > step.Restored && step.Event <= _scene.Moment.Id;
    }

    private StateFact DescribeOrder(int moment)
    {
        var step = _fields.Steps[moment];
        var before = _fields.Before(moment);
        var after = _fields.After(moment);
        List<int> paths = [.. Settings().Where(step.Changes.ContainsKey).Take(EntriesMax)];
        var changes = paths.Select(path =>
            $"{_fields.NameOf(path)} from {before.Describe(path, ValueLength)} to {after.Describe(path, ValueLength)}");
        string text = $"{_scene.Words.Name(step.Node)} had set {TraceText.List([.. changes])} {_scene.WhenAndWhy(moment)}.";
        return new StateFact(text, step.Node, step.Event, paths);
    }
}
