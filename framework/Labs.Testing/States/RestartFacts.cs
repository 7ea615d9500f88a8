using Labs.Simulation;

namespace Labs.Testing;

/// <summary>States which fields the last restart of one of the failure's nodes didn't bring back.</summary>
/// <remarks>A state machine is left out, because it catches up from the log. <see cref="ReplicaFacts"/> sees if it doesn't.</remarks>
internal sealed class RestartFacts(FailureScene scene)
{
    private const int NodesMax = 3;
    private const int RestartsMax = 6;
    private const int FieldsMax = 4;
    private const int ValueLength = 40;

    // A node without a disk is expected to lose everything, which matters only for a short time.
    private static readonly TimeSpan EmptyStartAge = TimeSpan.FromSeconds(5);

    private readonly FieldHistory _fields = scene.Fields;

    /// <summary>Returns at most one fact, about the latest restart that has lost something.</summary>
    public IEnumerable<StateFact> Find()
    {
        // A wrong answer is about one server and one client. A broken invariant may be about any node that has led to it.
        IEnumerable<string> nodes = scene.Operation is { End: not null } wrong
            ? [.. scene.Nodes.Take(1), wrong.Begin.Node]
            : scene.Nodes.Take(NodesMax);
        var starts = nodes.Distinct().SelectMany(_fields.MomentsOf).Where(IsRelevantStart);
        return starts.OrderDescending().Take(RestartsMax).Select(OfRestart).OfType<StateFact>().Take(1);
    }

    private bool IsRelevantStart(int moment)
    {
        var step = _fields.Steps[moment];
        if (!step.IsStart || step.Incarnation == 1 || step.Event > scene.Moment.Id)
            return false;
        return scene.Index.Find(step.Event)?.Variant != EventVariant.WithEmptyDisk || scene.Moment.At - step.At < EmptyStartAge;
    }

    private StateFact? OfRestart(int startMoment)
    {
        var start = _fields.Steps[startMoment];
        string node = start.Node;
        var now = scene.StateOf(node);
        var life = _fields.MomentsOf(node).Where(moment => _fields.Steps[moment].Incarnation == start.Incarnation);
        var initial = _fields.After(_fields.MomentsOf(node).First());
        var before = _fields.Before(startMoment);
        // An activity that the constructor starts may still load the saved state.
        var after = _fields.After(life.TakeWhile(moment => IsPartOfStart(_fields.Steps[moment], start)).Last());

        List<int> used = [.. _fields.Fields.Where(field => before.Has(field) && IsPlainState(field) && Differs(field, before, initial))];
        var kept = used.FindAll(field => !Differs(field, before, after));
        var lost = used.Except(kept).Where(field => Differs(field, before, now)).OrderBy(field => before.PartsOf(field).Count).ToList();
        lost.RemoveAll(field => IsDrawnAtStart(field, before, initial, after));
        lost.RemoveAll(field => IsAppliedIndex(field, before) && IsAppliedIndex(field, now));
        if (lost.Count == 0)
            return null;

        List<string> changes = [.. lost.Take(FieldsMax).Select(field => Change(field, before, after))];
        if (lost.Count > FieldsMax)
            changes.Add($"{lost.Count - FieldsMax} more");
        string keptText = kept.Count == 0 ? "" : $" It kept {TraceText.List([.. kept.Take(FieldsMax).Select(_fields.NameOf)])}.";
        string text = $"The restart of {scene.Words.Name(node)} at {StepText.When(start)} changed {TraceText.List(changes)}.{keptText}";
        return new StateFact(text, node, start.Event, [lost[0]]);
    }

    private bool IsPartOfStart(FieldStep step, FieldStep start) =>
        step.At == start.At && (step.Event == start.Event || scene.Index.Find(step.Event)?.Event == EventKind.State);

    private static bool Differs(int field, NodeState one, NodeState other) => one.Differences(field, other).Any();

    // A copy of the applied index comes back with the log.
    private bool IsAppliedIndex(int field, NodeState state) => state.TextOf(field) == $"{_fields.Steps[state.LastStep()].Applied}";

    // A value such as a random id is new in each incarnation, and then never changes.
    private bool IsDrawnAtStart(int field, NodeState before, NodeState initial, NodeState after)
    {
        var incarnations = _fields.ChangesOf(before.Node, field).Select(moment => _fields.Steps[moment].Incarnation).ToList();
        return incarnations.Distinct().Count() == incarnations.Count && Differs(field, initial, after);
    }

    // No caller survives a crash, so neither does a table of their tasks.
    private bool IsPlainState(int field) => _fields.MainObjectOf(field) is { IsMachine: false, IsOfLowerLab: false }
        && !_fields.TreeOf(field).Any(path => _fields.Paths[path].IsWait);

    private string Change(int field, NodeState before, NodeState after)
    {
        // If the summaries are equal, only a value inside them shows the change.
        int path = before.TextOf(field) == after.TextOf(field) ? before.Differences(field, after).First() : field;
        return $"{_fields.NameOf(path)} from {before.Describe(path, ValueLength)} to {after.Describe(path, ValueLength)}";
    }
}
