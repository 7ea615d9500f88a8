using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Recognizes fields that would only distract from the cause of a failure: times, tasks, and members that keep changing while
/// nothing happens, such as a counter of heartbeats.</summary>
/// <remarks>A change is <i>idle</i> if it happens during a remote call that merely repeats the previous call, with the same request and
/// reply (<see cref="RunIndex.RepeatedCallEventIds"/>). A <i>path</i> is a number that identifies one value in the fields. Changes are
/// counted by the path's <i>shape</i>, which ignores indexes and keys, so <c>_peers[0].Count</c> and <c>_peers[1].Count</c> are one
/// member.</remarks>
internal sealed class NoiseRule(RunIndex index, FieldHistory fields)
{
    // A member is noise only if its idle changes are both numerous and a sizeable share of all its changes. A few idle changes may be the
    // bug itself, and must stay visible.
    private const int IdleChangesMin = 5;
    private const int ChangesPerIdleChangeMax = 5;

    private HashSet<string> NoisyMembers => field ??= [.. FindNoisyMembers()];

    public bool IsNoise(int path) => fields.Paths[path].IsTime || fields.Paths[path].IsWait || NoisyMembers.Contains(fields.ShapeOf(path));

    private IEnumerable<string> FindNoisyMembers()
    {
        var idleInstants =
            index.RepeatedCallEventIds.Select(index.Find).OfType<TraceEvent>().Select(idle => (idle.Node, idle.At)).ToHashSet();
        var changes = fields.Steps
            .SelectMany(step => step.Changes.Keys, (step, path) => (Path: path, IsIdle: idleInstants.Contains((step.Node, step.At))));
        foreach (var member in changes.GroupBy(change => change.Path).GroupBy(pathChanges => fields.ShapeOf(pathChanges.Key)))
        {
            int changeCount = member.Sum(pathChanges => pathChanges.Count());
            int idleCount = member.Sum(pathChanges => pathChanges.Count(change => change.IsIdle));
            if (idleCount >= IdleChangesMin && changeCount <= ChangesPerIdleChangeMax * idleCount)
                yield return member.Key;
        }
    }
}
