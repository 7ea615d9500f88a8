using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds what the groups and the client hold for the shard of the failure's key, and the commands that last changed it.</summary>
/// <remarks>For example, one row says <c>the key "k" is in shard 3</c>, with the detail <c>client 0 has _owners[3] = 101</c>. Another one
/// shows the command that has made <c>_shards[3].IsFrozen: false -> true</c>. Each group is represented by one of its servers.</remarks>
internal sealed class ShardFinder(FailureScene scene)
{
    private const int GroupsMax = 3;
    private const int PathsPerRowMax = 4;
    private const int CommandsMax = 2;

    private readonly FieldHistory _fields = scene.Fields;

    // The shard's items in the tested lab's collections, such as _shards[3].
    private List<int> Entries => field ??=
        [.. _fields.AllPaths.Where(path => scene.Key!.IsEntryOfShard(path) && !_fields.MainObjectOf(path).IsOfLowerLab)];

    // The flags and numbers of these entries. The shard's keys are left out, because each put changes them.
    private List<int> StatusPaths => field ??=
    [
        .. Entries.SelectMany(entry => _fields.PartsOf(entry).Where(part => !_fields.IsItem(part)).Prepend(entry))
            .Where(path => !_fields.PartsOf(path).Any() && !_fields.Paths[path].IsTime),
    ];

    public IEnumerable<Evidence> Find()
    {
        if (scene.Key is not { Shard: not null } key || !scene.IsFailedCheck || !_fields.IsWhole)
            yield break;
        var servers = Representatives();
        foreach (int stepIndex in servers.Select(LastCommandInGroupOf).OfType<int>().Take(CommandsMax))
            yield return CommandRow(stepIndex);
        yield return HoldingsRow(key, [.. servers, scene.Operation!.Begin.Node]);
    }

    // The groups that take part in the failure come first, and then those that have changed the shard last.
    private List<string> Representatives()
    {
        var groups = _fields.Nodes.Where(node => scene.IsUp(node) && LogIndexOf(node) > 0).GroupBy(TracedEvents.GroupOf);
        var servers = groups.Select(RepresentativeOf).OrderBy(RankInFailure).ThenByDescending(LastCommandInGroupOf);
        return [.. servers.Take(GroupsMax)];
    }

    // The server that has answered, or else the one that has executed most.
    private string RepresentativeOf(IEnumerable<string> group) =>
        group.OrderByDescending(server => server == scene.Reply?.Node).ThenByDescending(LogIndexOf).ThenBy(RankInFailure).First();

    // A node that takes no part in the failure comes last.
    private int RankInFailure(string node) => scene.Nodes.TakeWhile(other => other != node).Count();

    private int LogIndexOf(string node) => _fields.Steps[scene.StateOf(node).StepIndex].Applied;

    // Returns the index of the step that has first executed the group's last command to change the shard's status; null if there is none.
    private int? LastCommandInGroupOf(string server)
    {
        var group = _fields.Nodes.Where(node => TracedEvents.AreInSameGroup(node, server));
        var stepIndexes = group.SelectMany(node => StatusPaths.SelectMany(path => _fields.ChangesOf(node, path))).Order();
        var commands = stepIndexes.Where(stepIndex => IsCommandBeforeFailure(_fields.Steps[stepIndex])).ToList();
        return commands.Count == 0 ? null : commands.MaxBy(stepIndex => _fields.Steps[stepIndex].Applied);
    }

    // A snapshot or a restart only repeats the change of a command.
    private bool IsCommandBeforeFailure(FieldStep step) =>
        !step.IsStart && step.Applied > step.Restored && step.Event <= scene.FocusEvent.Id;

    private Evidence CommandRow(int stepIndex)
    {
        List<int> paths = [.. StatusPaths.Where(_fields.Steps[stepIndex].Changes.ContainsKey).Take(PathsPerRowMax)];
        var changes = paths.ConvertAll(path => FieldChange.InStep(stepIndex, path, _fields));
        return new TurnText(scene).OfStep(stepIndex, [FieldChange.Describe(changes)], paths);
    }

    private Evidence HoldingsRow(FailureKey key, List<string> nodes) =>
        new($"the key {FieldText.Quote(key.Text)} is in shard {key.Shard}", scene.FocusEvent)
        {
            Node = "",
            Source = null,
            Origin = EvidenceOrigin.TestedLab,
            Details = [.. nodes.Select(scene.StateOf).Where(state => Entries.Exists(state.Has)).Select(HoldingsOf)],
            Paths = Entries,
            Relevance = scene.IsStall ? Relevance.Supporting : Relevance.Background,
        };

    private string HoldingsOf(NodeState state)
    {
        var values = Entries.Where(state.Has).Take(PathsPerRowMax).Select(entry => $"{_fields.NameOf(entry)} = {state.Describe(entry)}");
        return $"{scene.Words.Name(state.Node)} has {string.Join(", ", values)}";
    }
}
