using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Shows, in the failure report of a sharded store, what each replica group and the client believe about the shard of the failed
/// operation's key, and which commands last changed that shard's status.</summary>
/// <remarks>
/// <para>For example, one row says <c>the key "k" is in shard 3</c>, with the detail <c>client 0 has _owners[3] = 101</c>. Another row
/// shows the command that made the change <c>_shards[3].IsFrozen: false -> true</c>. To keep the report short, each group is represented by
/// one of its servers.</para>
/// <para>The student's field names are unknown, so the shard's data is recognized as items of collections that are indexed by shard number.
/// A <i>path</i> is a number that identifies a field or anything nested in it, and its <i>parts</i> are its direct children. A <i>step</i>
/// is a recorded set of changes to one node's fields. States are taken at <c>scene.FocusEvent</c>, usually the wrong reply.</para>
/// </remarks>
internal sealed class ShardFinder(FailureScene scene)
{
    // These only limit the length of the report.
    private const int GroupsMax = 3;
    private const int PathsPerRowMax = 4;
    private const int CommandsMax = 2;

    private readonly FieldHistory _fields = scene.Fields;

    // The paths of the shard's items, such as _shards[3], except those in the code of a lab that this lab builds on.
    private List<int> Entries => field ??=
        [.. _fields.AllPaths.Where(path => scene.Key!.IsEntryOfShard(path) && !_fields.MainObjectOf(path).IsOfLowerLab)];

    // The shard's status: the entries that are simple values, and the simple members of the others, such as _shards[3].IsFrozen. The
    // shard's keys and values are left out, because every put changes them.
    private List<int> StatusPaths => field ??=
    [
        .. Entries.SelectMany(entry => _fields.PartsOf(entry).Where(part => !_fields.IsItem(part)).Prepend(entry))
            .Where(path => !_fields.PartsOf(path).Any() && !_fields.Paths[path].IsTime),
    ];

    public IEnumerable<Evidence> Find()
    {
        if (scene.Key is not { Shard: not null } key || !scene.IsFailedCheck || !_fields.IsRecordedToEnd)
            yield break;
        var servers = Representatives();
        foreach (int stepIndex in servers.Select(LastCommandInGroupOf).OfType<int>().Take(CommandsMax))
            yield return CommandRow(stepIndex);
        yield return HoldingsRow(key, [.. servers, scene.Operation!.Begin.Node]);
    }

    // Picks one running server from each of the most relevant groups: first the groups involved in the failure, then those that changed the
    // shard most recently.
    private List<string> Representatives()
    {
        var groups = _fields.Nodes.Where(node => scene.IsUp(node) && LogIndexOf(node) > 0).GroupBy(TracedEvents.GroupOf);
        var servers = groups.Select(RepresentativeOf).OrderBy(RankInFailure).ThenByDescending(LastCommandInGroupOf);
        return [.. servers.Take(GroupsMax)];
    }

    // Prefers the server that sent the wrong reply, and otherwise the server that is furthest along in the log.
    private string RepresentativeOf(IEnumerable<string> group) =>
        group.OrderByDescending(server => server == scene.Reply?.Node).ThenByDescending(LogIndexOf).ThenBy(RankInFailure).First();

    // The node's position in scene.Nodes, which lists the most important node first. Nodes that are not listed rank last.
    private int RankInFailure(string node) => scene.Nodes.TakeWhile(other => other != node).Count();

    // The last index of the replicated log that the node has been given; 0 for a node without a log, such as a client.
    private int LogIndexOf(string node) => _fields.Steps[scene.StateOf(node).StepIndex].Applied;

    // Finds the last command that changed the shard's status in a server's group, or null if there is none. Every replica executes the
    // command, and the result is the index of the earliest of these steps.
    private int? LastCommandInGroupOf(string server)
    {
        var group = _fields.Nodes.Where(node => TracedEvents.AreInSameGroup(node, server));
        var stepIndexes = group.SelectMany(node => StatusPaths.SelectMany(path => _fields.StepsThatChange(node, path))).Order();
        var commands = stepIndexes.Where(stepIndex => IsCommandBeforeFailure(_fields.Steps[stepIndex])).ToList();
        return commands.Count == 0 ? null : commands.MaxBy(stepIndex => _fields.Steps[stepIndex].Applied);
    }

    // Restarts and restored snapshots don't count, because they only repeat the changes of earlier commands. Restored is the log index of
    // the node's last snapshot, so Applied exceeds it only once a later command has arrived.
    private bool IsCommandBeforeFailure(FieldStep step) =>
        !step.IsStart && step.Applied > step.Restored && step.Event <= scene.FocusEvent.Id;

    private Evidence CommandRow(int stepIndex)
    {
        List<int> paths = [.. StatusPaths.Where(_fields.Steps[stepIndex].Changes.ContainsKey).Take(PathsPerRowMax)];
        var changes = paths.ConvertAll(path => FieldChange.InStep(stepIndex, path, _fields));
        return new TurnRows(scene).RowOfStep(stepIndex, [FieldChange.Describe(changes)], paths);
    }

    // This row is about several nodes, so it has no node or source line of its own. Each node's entries become one detail.
    private Evidence HoldingsRow(OperationKey key, List<string> nodes) =>
        new($"the key {FieldText.Quote(key.Text)} is in shard {key.Shard}", scene.FocusEvent)
        {
            Node = "",
            Source = null,
            Origin = EvidenceOrigin.TestedLab,
            Details = [.. nodes.Select(scene.StateOf).Where(state => Entries.Exists(state.Has)).Select(HoldingsOf)],
            FieldPaths = Entries,
            Relevance = scene.IsStall ? Relevance.Supporting : Relevance.Background,
        };

    private string HoldingsOf(NodeState state)
    {
        var values = Entries.Where(state.Has).Take(PathsPerRowMax).Select(entry => $"{_fields.NameOf(entry)} = {state.Describe(entry)}");
        return $"{scene.Formatter.NameNode(state.Node)} has {string.Join(", ", values)}";
    }
}
