using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds how the servers differ at the end of a stalled run.</summary>
/// <remarks>
/// <para>It makes up to four independent rows:</para>
/// <list type="number">
/// <item>The numbers in the student's fields: <c>ends with _highestSeen = 20 (server 1: 0)</c>.</item>
/// <item>Who lags, and who can't help: <c>server 2 lags behind server 0; in a group of 3, server 1 is down</c>.</item>
/// <item>The suite's own summary of all servers, which it has noted when its wait timed out.</item>
/// <item>The states that the servers show to the suite: <c>servers 0 and 1: instance 3 "promised 20"</c>.</item>
/// </list>
/// </remarks>
internal sealed class EndStateFinder(FailureScene scene)
{
    private const int NumbersMax = 4;

    private readonly FieldHistory _fields = scene.Fields;

    public IEnumerable<Evidence> Find()
    {
        // The rows matter more if the scenario has waited for a state of the servers, and not for a client's operation.
        bool isAboutServers = scene.Operation is null && scene.Chain?.Run.Expected is not null;
        if (DifferentNumbers() is { } numbers)
            yield return numbers with { Relevance = isAboutServers ? Relevance.Supporting : Relevance.Aside };
        if (isAboutServers && LagAndFaults(scene.Chain!.Run) is { } lag)
            yield return lag;
        var summary = SummaryOfSuite();
        if (summary is not null)
            yield return summary with { Relevance = isAboutServers ? Relevance.Supporting : Relevance.Background };
        if (DifferentShownStates() is { } states)
            yield return states with { Relevance = summary is null ? Relevance.Supporting : Relevance.Aside };
    }

    // A wait that times out leaves up to two notes: a text about all servers, and the servers that were not late, in Wait.Nodes.
    private IEnumerable<TraceEvent> NotesOfTimeout() =>
        scene.Index.Events.Where(note => note.Variant == EventVariant.Summary && note.At == scene.FailureEvent.At);

    private Evidence? SummaryOfSuite() =>
        NotesOfTimeout().LastOrDefault(note => note.Wait is null) is { } text ? new Evidence(scene.Words.In(text.Text), text) : null;

    private Evidence? DifferentShownStates()
    {
        var lines = scene.Chain?.State.Differences() ?? [];
        return lines.Count == 0 ? null : new Evidence(lines[0], scene.FailureEvent) { Details = [.. lines.Skip(1)] };
    }

    private Evidence? LagAndFaults(StalledRun run)
    {
        if (run.Expected?.Wait?.Nodes is not [var firstLagging, ..] lagging)
            return null;
        var onTime = NotesOfTimeout().LastOrDefault(note => note.Wait is not null)?.Wait?.Nodes;
        List<string> clauses = [];
        if (onTime is not null)
            clauses.Add($"{scene.Words.Names(lagging)} {(lagging.Count == 1 ? "lags" : "lag")} behind {scene.Words.Names(onTime)}");
        if (FaultsInGroupOf(firstLagging, run) is { } faults)
            clauses.Add(faults);
        return clauses.Count == 0 ? null : new Evidence(string.Join("; ", clauses), scene.FailureEvent) { IsCited = onTime is not null };
    }

    // Tells which servers of its group can't help a lagging one; null if all can.
    private string? FaultsInGroupOf(string lagging, StalledRun run)
    {
        var group = run.GroupOf(lagging).ToList();
        if (group.Count > 2 && group.TrueForAll(RunsAlone))
            return $"no two of {scene.Words.Names(group)} are connected";

        string direction = group.Exists(node => run.HasCrossedCut(node, lagging)) ? " in at least one direction" : "";
        // The clause about a cut ends with a list of nodes, so no "and" may follow it.
        var clauses = group.OrderBy(run.IsRunning).GroupBy(FaultOf).Where(nodes => nodes.Key is not null)
            .Select(nodes => $"{scene.Words.Names(nodes)} {(nodes.Count() == 1 ? "is" : "are")} {nodes.Key}")
            .ToList();
        return clauses.Count == 0 ? null : $"in a group of {group.Count}, {string.Join("; ", clauses)}";

        // Each running node is connected to itself.
        bool RunsAlone(string node) => run.IsRunning(node) && group.Count(other => run.AreConnected(node, other)) == 1;

        string? FaultOf(string node) => run.AtEnd(node) switch
        {
            { IsDown: true } => "down",
            { IsPaused: true } => "paused",
            { CutOff: var cutOff } when cutOff.Contains(lagging) =>
                $"cut off from {scene.Words.Names(group.Where(run.IsRunning).Intersect(cutOff).Append(lagging))}{direction}",
            _ => null,
        };
    }

    // Compares the first two running nodes of a stall, and shows the numbers and sizes that are furthest apart.
    private Evidence? DifferentNumbers()
    {
        if (!scene.IsStall || scene.Demand is not null)
            return null;
        if (scene.Nodes.Where(scene.IsUp).ToList() is not [var node, var peer, ..] || !TracedEvents.AreInSameGroup(node, peer))
            return null;

        var state = scene.StateOf(node);
        var peerState = scene.StateOf(peer);
        var paths = _fields.Fields.Where(_fields.IsOfTestedLab).SelectMany(Members)
            .Where(path => IsVariable(path) && Distance(state, peerState, path) > 0)
            .OrderByDescending(path => Distance(state, peerState, path))
            .Take(NumbersMax)
            .Order()
            .ToList();
        if (paths.Count == 0)
            return null;
        var values = paths.Select(path => $"{_fields.NameOf(path)} = {state.TextOf(path)}");
        var peerValues = paths.Select(peerState.TextOf);
        string text = $"ends with {string.Join(", ", values)} ({scene.Words.Name(peer)}: {string.Join(", ", peerValues)})";
        return new Evidence(text, scene.FailureEvent) { Node = node, Paths = paths };
    }

    // An object is a part of the server, such as its log. Its fields count like those of the server.
    private IEnumerable<int> Members(int field) => _fields.PartsOf(field).Where(part => !_fields.IsItem(part)).DefaultIfEmpty(field);

    // Returns how far the sizes of a value on two servers are apart; 0 if one of them has no size.
    private decimal Distance(NodeState one, NodeState other, int path) => Math.Abs((SizeOf(one, path) - SizeOf(other, path)) ?? 0);

    // Returns a number, or the length of a list or table; null for other values, and for an empty collection.
    private decimal? SizeOf(NodeState state, int path)
    {
        int items = state.PartsOf(path).Count(item => _fields.IsItem(item) && !state.IsMember(item));
        return items > 0 ? items : FieldChange.NumberIn(state, path);
    }

    // A field that only constructors set is a setting.
    private bool IsVariable(int path) =>
        !_fields.Paths[path].IsTime
        && _fields.Nodes.SelectMany(node => _fields.ChangesOf(node, path)).Any(stepIndex => !_fields.Steps[stepIndex].IsStart);
}
