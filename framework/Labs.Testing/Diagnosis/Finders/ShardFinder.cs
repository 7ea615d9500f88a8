using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds what the groups and the client hold for the shard of the failure's key, and the commands that last changed it.</summary>
/// <remarks>For example: <c>the key "k" is in shard 3</c>.</remarks>
internal sealed class ShardFinder
{
    private const int GroupsMax = 3;
    private const int EntriesMax = 4;
    private const int OrdersMax = 2;

    private readonly FailureScene _scene;
    private readonly FieldHistory _fields;
    private readonly List<int> _entries;

    public ShardFinder(FailureScene scene)
    {
        _scene = scene;
        _fields = scene.Fields;
        var entries = Enumerable.Range(0, _fields.Paths.Count).Where(path => scene.Key?.IsEntryOfShard(path) == true);
        _entries = [.. entries.Where(entry => !_fields.MainObjectOf(entry).IsOfLowerLab)];
    }

    public IEnumerable<Evidence> Find()
    {
        if (_scene.Key?.Shard is not { } shard || !_scene.IsFailedCheck || !_fields.IsWhole)
            yield break;
        var servers = _fields.Nodes.Where(node => _scene.IsUp(node) && AppliedBy(node) > 0)
            .GroupBy(TracedEvents.GroupOf, (_, group) => Representative(group))
            .OrderBy(Rank)
            .ThenByDescending(server => LastOrder(server) ?? -1)
            .Take(GroupsMax)
            .ToList();
        foreach (int stepIndex in servers.Select(LastOrder).OfType<int>().Take(OrdersMax))
            yield return DescribeOrder(stepIndex);

        string client = _scene.Operation!.Begin.Node;
        yield return new Evidence($"the key {FieldText.Quote(_scene.Key.Text)} is in shard {shard}", _scene.FocusEvent)
        {
            Node = "",
            Source = null,
            Origin = EvidenceOrigin.TestedLab,
            Details = [.. servers.Append(client).Select(Holding).OfType<string>()],
            Paths = _entries,
            Relevance = _scene.IsStall ? Relevance.Supporting : Relevance.Background,
        };
    }

    private int Rank(string node) => _scene.Nodes.TakeWhile(other => other != node).Count();

    private int AppliedBy(string node) => _fields.Steps[_scene.StateOf(node).StepIndex].Applied;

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
        var values = held.Select(entry => $"{_fields.NameOf(entry)} = {state.Describe(entry)}");
        return held.Count == 0 ? null : $"{_scene.Words.Name(node)} has {string.Join(", ", values)}";
    }

    // The shard's flags and numbers, without its keys, which each put changes.
    private IEnumerable<int> Settings() => _entries
        .SelectMany(entry => _fields.PartsOf(entry).Where(part => !_fields.IsItem(part)).Prepend(entry))
        .Where(path => !_fields.PartsOf(path).Any() && !_fields.Paths[path].IsTime);

    // The last command of a server's group that has changed these settings. A snapshot or a restart only repeats such a change.
    private int? LastOrder(string server)
    {
        var group = _fields.Nodes.Where(node => TracedEvents.AreInSameGroup(node, server));
        var stepIndexes = group.SelectMany(node => Settings().SelectMany(path => _fields.ChangesOf(node, path))).Order();
        var commands = stepIndexes.Where(IsEarlierCommand).ToList();
        return commands.Count == 0 ? null : commands.MaxBy(stepIndex => _fields.Steps[stepIndex].Applied);
    }

    private bool IsEarlierCommand(int stepIndex)
    {
        var step = _fields.Steps[stepIndex];
        return !step.IsStart && step.Applied > step.Restored && step.Event <= _scene.FocusEvent.Id;
    }

    private Evidence DescribeOrder(int stepIndex)
    {
        List<int> paths = [.. Settings().Where(_fields.Steps[stepIndex].Changes.ContainsKey).Take(EntriesMax)];
        var changes = paths.ConvertAll(path => new FieldChange(path, _fields.Before(stepIndex), _fields.After(stepIndex)));
        return new TurnText(_scene).OfStep(stepIndex, [FieldChange.Describe(changes)], paths);
    }
}
