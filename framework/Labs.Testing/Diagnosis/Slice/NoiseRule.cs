using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Recognizes the values that explain nothing: times, tasks, and members that change even while nothing happens.</summary>
/// <remarks>A change is <i>idle</i> if it happens in a call that only repeats the previous one, as that of a counter of heartbeats does.
/// The same member of all items, such as <c>_peers[0].Count</c> and <c>_peers[1].Count</c>, counts as one.</remarks>
internal sealed class NoiseRule(RunIndex index, FieldHistory fields)
{
    // A member is noise if it has at least five idle changes, and these are at least a fifth of all its changes. Fewer may be the bug.
    private const int IdleChangesMin = 5;
    private const int ChangesPerIdleChangeMax = 5;

    private HashSet<string> NoisyMembers => field ??= [.. FindNoisyMembers()];

    public bool IsNoise(int path) => fields.Paths[path].IsTime || fields.Paths[path].IsWait || NoisyMembers.Contains(fields.ShapeOf(path));

    private IEnumerable<string> FindNoisyMembers()
    {
        var idleInstants = index.Repeated.Select(index.Find).OfType<TraceEvent>().Select(idle => (idle.Node, idle.At)).ToHashSet();
        var changes = fields.Steps
            .SelectMany(step => step.Changes.Keys, (step, path) => (Path: path, IsIdle: idleInstants.Contains((step.Node, step.At))));
        foreach (var member in changes.GroupBy(change => change.Path).GroupBy(ofPath => fields.ShapeOf(ofPath.Key)))
        {
            int all = member.Sum(ofPath => ofPath.Count());
            int idle = member.Sum(ofPath => ofPath.Count(change => change.IsIdle));
            if (idle >= IdleChangesMin && all <= ChangesPerIdleChangeMax * idle)
                yield return member.Key;
        }
    }
}
