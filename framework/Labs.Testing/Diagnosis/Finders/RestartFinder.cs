using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds what the last restart of a node of the failure has lost, if it is still missing when the failing turn begins.</summary>
/// <remarks>A state machine is left out, because it catches up from the log. <see cref="ReplicaFinder"/> sees if it doesn't.</remarks>
internal sealed class RestartFinder(FailureScene scene)
{
    private const int NodesMax = 3;

    // A node without a disk is expected to lose everything, which matters only for a short time.
    private static readonly TimeSpan EmptyStartAge = TimeSpan.FromSeconds(5);

    private readonly FieldHistory _fields = scene.Fields;

    public IEnumerable<Evidence> Find()
    {
        if (scene.Run.Failure?.Kind == FailureKind.Budget || !_fields.IsWhole)
            return [];
        // A wrong answer is about one server and one client. A broken invariant may be about any node that has led to it.
        IEnumerable<string> nodes = scene.Operation is { End: not null } wrong
            ? [.. scene.Nodes.Take(1), wrong.Begin.Node]
            : scene.Nodes.Take(NodesMax);
        var restarts = nodes.Distinct().Select(LastRestartOf).OfType<Evidence>();
        return restarts.OrderBy(restart => restart.Relevance).ThenByDescending(restart => restart.At).Take(1);
    }

    private Evidence? LastRestartOf(string node)
    {
        var now = scene.StateOf(node);
        int restart = _fields.MomentsOf(node).LastOrDefault(moment => moment <= now.Moment && _fields.Steps[moment].IsStart, -1);
        if (restart < 0 || restart == _fields.MomentsOf(node).First())
            return null;
        var turn = scene.Turns.At(restart);
        if (turn.Input?.Variant == EventVariant.WithEmptyDisk && scene.Moment.At - turn.At >= EmptyStartAge)
            return null;

        var initial = _fields.After(_fields.MomentsOf(node).First());
        var failing = FailingTurnOf(node);
        var beforeFailure = failing is { Moments: [int first, ..] } && first > restart ? _fields.Before(first) : now;
        // A recovery that saves its result has made its other changes on purpose.
        bool hasSaved = scene.Index.Events.Any(save => save.Event == EventKind.Save && save.Node == node && save.At == turn.At);
        var lost = FieldChange.In(turn, _fields)
            .Where(change => IsPlainState(change.Path) && IsLoss(change, initial, hasSaved) && !IsRecovered(change, beforeFailure))
            .ToList();
        if (lost.Count == 0)
            return null;

        var used = failing is null ? [] : FieldChange.In(failing, _fields).ConvertAll(change => _fields.FieldOf(change.Path));
        lost = [.. lost.OrderByDescending(change => used.Contains(_fields.FieldOf(change.Path)))];
        bool isUsed = failing?.Input?.Event != EventKind.Answer && used.Contains(_fields.FieldOf(lost[0].Path));
        return new TurnText(scene).Of(turn, lost) with { Relevance = RelevanceOf(turn, isUsed) };
    }

    // The node's last turn among those that have led to the failure.
    private Turn? FailingTurnOf(string node)
    {
        var causes = scene.Index.CausesOf(scene.Moment).Prepend(scene.Moment);
        var last = scene.IsStall ? null : causes.FirstOrDefault(cause => cause.Node == node);
        return last is null ? null : scene.Turns.Of(last);
    }

    // Each restart loses something, so it counts only if something connects it with the failure.
    private Relevance RelevanceOf(Turn restart, bool isUsed)
    {
        // ValueFinder knows better whether a restart has lost a command.
        if (scene.Citations.Any(citation => citation.Value is not null && citation.Event.Variant != EventVariant.Declared))
            return Relevance.Aside;
        if (isUsed || scene.Operation?.End is not null)
            return Relevance.Supporting;
        if (scene.IsStall && scene.Chain?.Run.Expected is null)
            return Relevance.Aside;
        var later = scene.Index.Events.Where(one => one.Node == restart.Node && one.At > restart.At && one.Id < scene.Moment.Id);
        bool hasWorked = later.Any(one => one.Is(EventRoles.Progress));
        return restart.Node == scene.Nodes[0] && !hasWorked ? Relevance.Background : Relevance.Aside;
    }

    private static bool IsLoss(FieldChange change, NodeState initial, bool hasSaved)
    {
        bool isReset = !change.After.Differences(change.Path, initial).Any();
        bool hasLostItems = change.Before.PartsOf(change.Path).Exists(part => !change.After.Has(part));
        return isReset || (!hasSaved && change.GoesBack && (hasLostItems || !IsDrawnAtStart(change)));
    }

    // A value such as a random id is new in each incarnation, and then never changes.
    private static bool IsDrawnAtStart(FieldChange change)
    {
        var fields = change.Before.History;
        var incarnations = fields.ChangesOf(change.Before.Node, change.Path).ConvertAll(moment => fields.Steps[moment].Incarnation);
        return incarnations.Distinct().Count() == incarnations.Count;
    }

    private bool IsRecovered(FieldChange change, NodeState now)
    {
        int path = change.Path;
        if (IsAppliedIndex(path, change.Before) && IsAppliedIndex(path, now))
            return true;
        // A counter that has just reached its old value has used that value twice.
        if (FieldChange.NumberIn(change.Before, path) is { } old && FieldChange.NumberIn(now, path) is { } current)
            return current > old || (current == old && scene.Operation?.Begin.Node != now.Node);
        var parts = change.Before.PartsOf(path);
        return parts.Count > 0 ? parts.TrueForAll(now.Has) : now.TextOf(path) != change.After.TextOf(path);
    }

    // A copy of the applied index comes back with the log.
    private bool IsAppliedIndex(int path, NodeState state) => state.TextOf(path) == $"{_fields.Steps[state.LastStep()].Applied}";

    // No caller survives a crash, so neither does a table of their tasks.
    private bool IsPlainState(int path) => !_fields.MainObjectOf(path).IsMachine && !_fields.Paths[path].IsTime
        && !_fields.TreeOf(path).Any(inner => _fields.Paths[inner].IsWait);
}
