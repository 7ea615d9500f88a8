using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds how the servers differ at the end of a stalled run: in their faults, their shown state and their numbers.</summary>
internal sealed class EndStateFinder(FailureScene scene)
{
    private const int DifferencesMax = 4;

    private readonly FieldHistory _fields = scene.Fields;

    public IEnumerable<Evidence> Find()
    {
        var notes = scene.Index.Events.Where(note => note.Variant == EventVariant.Summary && note.At == scene.FailureEvent.At).ToList();
        var summary = notes.FindLast(note => note.Wait is null);
        var shown = scene.Chain?.State.Differences() ?? [];
        bool isAboutServers = scene.Operation is null && scene.Chain?.Run.Expected is not null;
        if (Difference() is { } difference)
            yield return difference with { Relevance = isAboutServers ? Relevance.Supporting : Relevance.Aside };
        if (isAboutServers && Situation(scene.Chain!.Run, notes.FindLast(note => note.Wait is not null)?.Wait?.Nodes) is { } situation)
            yield return situation;
        var relevance = isAboutServers ? Relevance.Supporting : Relevance.Background;
        if (summary is not null)
            yield return new Evidence(scene.Words.In(summary.Text), summary) { Relevance = relevance };
        if (shown.Count == 0)
            yield break;
        yield return new Evidence(shown[0], scene.FailureEvent)
        {
            Details = [.. shown.Skip(1)],
            Relevance = summary is null ? Relevance.Supporting : Relevance.Aside,
        };
    }

    // Tells who has reached what the scenario waits for, and which servers of the group can't help the late ones.
    private Evidence? Situation(StalledRun run, IReadOnlyList<string>? reached)
    {
        if (run.Expected?.Wait?.Nodes is not [var first, ..] late)
            return null;
        List<string> clauses = [];
        if (reached is not null)
            clauses.Add($"{scene.Words.Names(late)} {(late.Count == 1 ? "lags" : "lag")} behind {scene.Words.Names(reached)}");
        var group = run.GroupOf(first).ToList();
        string way = group.Exists(node => run.HasCrossedCut(node, first)) ? " in at least one direction" : "";
        // The clause about a cut ends with a list of nodes, so no "and" may follow it.
        var missing = group.OrderBy(run.IsRunning).GroupBy(node => WhyMissing(run, node, first, way)).Where(nodes => nodes.Key is not null)
            .Select(nodes => $"{scene.Words.Names(nodes)} {(nodes.Count() == 1 ? "is" : "are")} {nodes.Key}")
            .ToList();
        if (group.Count > 2 && group.TrueForAll(node => run.IsRunning(node) && group.Count(other => run.AreConnected(node, other)) == 1))
            clauses.Add($"no two of {scene.Words.Names(group)} are connected");
        else if (missing.Count > 0)
            clauses.Add($"in a group of {group.Count}, {string.Join("; ", missing)}");
        return clauses.Count == 0 ? null : new Evidence(string.Join("; ", clauses), scene.FailureEvent) { IsCited = reached is not null };
    }

    private string? WhyMissing(StalledRun run, string node, string late, string way) => run.AtEnd(node) switch
    {
        { IsDown: true } => "down",
        { IsPaused: true } => "paused",
        { } condition when condition.CutOff.Contains(late) => $"cut off from {OtherSide(run, condition, late)}{way}",
        _ => null,
    };

    private string OtherSide(StalledRun run, NodeCondition condition, string late) =>
        scene.Words.Names(run.GroupOf(late).Where(run.IsRunning).Intersect(condition.CutOff).Append(late));

    private Evidence? Difference()
    {
        if (!scene.IsStall || scene.Demand is not null || scene.Nodes.Where(scene.IsUp).ToList() is not [var late, var other, ..])
            return null;
        if (TracedEvents.GroupOf(late) != TracedEvents.GroupOf(other))
            return null;

        var own = scene.StateOf(late);
        var theirs = scene.StateOf(other);
        var paths = _fields.Fields.Where(_fields.IsOfTestedLab).SelectMany(Members)
            .Where(path => IsVariable(path) && Distance(own, theirs, path) > 0)
            .OrderByDescending(path => Distance(own, theirs, path))
            .Take(DifferencesMax)
            .Order()
            .ToList();
        if (paths.Count == 0)
            return null;
        var values = paths.Select(path => $"{_fields.NameOf(path)} = {own.TextOf(path)}");
        var otherValues = paths.Select(theirs.TextOf);
        string text = $"ends with {string.Join(", ", values)} ({scene.Words.Name(other)}: {string.Join(", ", otherValues)})";
        return new Evidence(text, scene.FailureEvent) { Node = late, Paths = paths };
    }

    // An object is a part of the server, such as its log. Its fields count like those of the server.
    private IEnumerable<int> Members(int field) => _fields.PartsOf(field).Where(part => !_fields.IsItem(part)).DefaultIfEmpty(field);

    // Returns how far the sizes of a value on two servers are apart; 0 if one of them has no size.
    private decimal Distance(NodeState one, NodeState other, int path) => Math.Abs((SizeOf(one, path) - SizeOf(other, path)) ?? 0);

    // Returns a number, or the length of a list or table that both servers use; null for other values.
    private decimal? SizeOf(NodeState state, int path)
    {
        int items = state.PartsOf(path).Count(item => _fields.IsItem(item) && !state.IsMember(item));
        return items > 0 ? items : FieldChange.NumberIn(state, path);
    }

    // A field that only constructors set is a setting.
    private bool IsVariable(int path) =>
        !_fields.Paths[path].IsTime
        && _fields.Nodes.SelectMany(node => _fields.ChangesOf(node, path)).Any(at => !_fields.Steps[at].IsStart);
}
