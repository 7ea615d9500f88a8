using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Adds rows to the failure report of a sharded store that show who thinks it owns the failed key's shard, and which commands last
/// changed that.</summary>
/// <remarks>
/// <para>One row says <c>the key "k" is in shard 3</c>, and lists what the client and one server of each replica group hold for that shard.
/// Further rows show commands with changes such as <c>_shards[3].IsFrozen: false -> true</c>. None of them is ever marked as the
/// bug.</para>
/// <para>The student's field names are unknown, so they are recognized by their form. An <i>entry</i> is the shard's item in a collection
/// that is indexed by shard. Its <i>status</i> is the simple values that say, for example, who owns it. For shard 3:</para>
/// <code>
/// _owners[3] = 101              an entry, and status
/// _shards[3]                    an entry, but not a simple value
/// _shards[3].IsFrozen = true    status
/// _shards[3].Values["k"] = "a"  not status: every put changes such data, which would hide the last move of the shard
/// </code>
/// <para>Each of these lines is a <i>path</i>, which the code identifies by a number. Fields are read at <c>scene.FocusEvent</c>, usually
/// the wrong reply. <c>StateFactTests</c> checks the row about the key's shard.</para>
/// </remarks>
internal sealed class ShardFinder(FailureScene scene)
{
    // These only limit the length of the report.
    private const int GroupsMax = 3;
    private const int PathsPerRowMax = 4;
    private const int CommandsMax = 2;

    private readonly FieldHistory _fields = scene.Fields;

    // IsEntryOfShard takes a collection to be indexed by shard if all its indexes are shard numbers, and cover most shards. The objects of
    // an earlier lab that this lab builds on, such as Raft, are skipped.
    private List<int> Entries => field ??=
        [.. _fields.AllPaths.Where(path => scene.Key!.IsEntryOfShard(path) && !_fields.MainObjectOf(path).IsOfLowerLab)];

    // Takes each entry and its direct members, but not its items, such as _tables[3]["k"]. Of these, keeps the simple values (those without
    // parts), except times, which change constantly in healthy runs.
    private List<int> StatusPaths => field ??=
    [
        .. Entries.SelectMany(entry => _fields.PartsOf(entry).Where(part => !_fields.IsItem(part)).Prepend(entry))
            .Where(path => !_fields.PartsOf(path).Any() && !_fields.Paths[path].IsTime),
    ];

    public IEnumerable<Evidence> Find()
    {
        // If the recording of fields stopped early, the last commands are unknown.
        if (scene.Key is not { Shard: not null } key || !scene.IsFailedCheck || !_fields.IsRecordedToEnd)
            yield break;
        var servers = Representatives();
        foreach (int stepIndex in servers.Select(LastCommandInGroupOf).OfType<int>().Take(CommandsMax))
            yield return CommandRow(stepIndex);
        // Add the client. A key exists only if there is an Operation.
        yield return HoldingsRow(key, [.. servers, scene.Operation!.Begin.Node]);
    }

    // Picks one running server from each of the most relevant groups: first the groups involved in the failure, then those that changed the
    // shard most recently.
    private List<string> Representatives()
    {
        var groups = _fields.Nodes.Where(node => scene.IsUp(node) && LogIndexOf(node) > 0).GroupBy(TracedEvents.GroupOf);
        // LastCommandInGroupOf is null for a group that never changed the shard's status, and null sorts last.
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

    // Finds the command with the highest log index that changed the shard's status in a server's group; null if there is none. The result
    // is the index of the step (recorded set of changes) in which the first replica executed that command.
    private int? LastCommandInGroupOf(string server)
    {
        var group = _fields.Nodes.Where(node => TracedEvents.AreInSameGroup(node, server));
        var stepIndexes = group.SelectMany(node => StatusPaths.SelectMany(path => _fields.StepsThatChange(node, path))).Order();
        var commands = stepIndexes.Where(stepIndex => IsCommandBeforeFailure(_fields.Steps[stepIndex])).ToList();
        // All replicas' steps for one command have the same Applied. The list is in order of time, and MaxBy keeps the first of equals.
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
            // The row names only the student's own fields, so it need never be hidden to protect our solutions.
            Origin = EvidenceOrigin.TestedLab,
            Details = [.. nodes.Select(scene.StateOf).Where(state => Entries.Exists(state.Has)).Select(HoldingsOf)],
            FieldPaths = Entries,
            // After a timeout (a stall), keep the row even in a long report: disagreement about the owner can leave an operation stuck.
            Relevance = scene.IsStall ? Relevance.Supporting : Relevance.Background,
        };

    private string HoldingsOf(NodeState state)
    {
        var values = Entries.Where(state.Has).Take(PathsPerRowMax).Select(entry => $"{_fields.NameOf(entry)} = {state.Describe(entry)}");
        return $"{scene.Formatter.NameNode(state.Node)} has {string.Join(", ", values)}";
    }
}
