using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Shows how the servers differ at the end of a run that timed out, which often tells the student who is stuck and why.</summary>
/// <remarks>
/// <para>There are up to four independent rows:</para>
/// <list type="number">
/// <item>The numbers in the student's fields that differ between two servers: <c>ends with _highestSeen = 20 (server 1: 0)</c>.</item>
/// <item>Who lags, and which peers can't help: <c>server 2 lags behind server 0; in a group of 3, server 1 is down</c>.</item>
/// <item>The summary of all servers that the lab's test suite recorded when its wait timed out.</item>
/// <item>The states that the suite observes on the servers: <c>servers 0 and 1: instance 3 "promised 20"</c>.</item>
/// </list>
/// <para>Servers differ in correct runs, too. So a row that says little about this failure gets a lower <see cref="Relevance"/> than
/// <c>Supporting</c>: a long report drops <c>Background</c> rows, and only a verbose report shows <c>Aside</c> rows.</para>
/// <para>Run <c>EndStateTests</c>, <c>StallTests</c> and <c>TrueRowTests</c> after a change.</para>
/// </remarks>
internal sealed class EndStateFinder(FailureScene scene)
{
    private const int NumbersMax = 4;

    private readonly FieldHistory _fields = scene.Fields;

    public IEnumerable<Evidence> Find()
    {
        // The rows matter more if the scenario timed out waiting for the servers themselves, as in "wait until all have the value", than if
        // a client's operation was late. ScenarioWait is the event that began that wait. Chain is null unless the run timed out.
        bool isAboutServers = scene.Operation is null && scene.Chain?.Run.ScenarioWait is not null;
        if (DifferentNumbersRow() is { } numbers)
            yield return numbers with { Relevance = isAboutServers ? Relevance.Supporting : Relevance.Aside };
        if (isAboutServers && LagAndFaultsRow(scene.Chain!.Run) is { } lag)
            yield return lag;
        var summary = SummaryOfSuite();
        if (summary is not null)
            yield return summary with { Relevance = isAboutServers ? Relevance.Supporting : Relevance.Background };
        if (ObservedStatesRow() is { } states)
            yield return states with { Relevance = summary is null ? Relevance.Supporting : Relevance.Aside };
    }

    // The suite records up to two notes when its wait times out:
    // - A note without a Wait, whose text describes all servers.
    // - A note with a Wait, whose Nodes are the servers that were on time.
    private IEnumerable<TraceEvent> NotesOfTimeout() =>
        scene.Index.Events.Where(note => note.Variant == EventVariant.Summary && note.At == scene.FailureEvent.At);

    // Reword puts the suite's text into the report's notation, such as "server 0" for "raft/0".
    private Evidence? SummaryOfSuite() =>
        NotesOfTimeout().LastOrDefault(note => note.Wait is null) is { } text
            ? new Evidence(scene.Formatter.Reword(text.Text), text)
            : null;

    // Groups the servers by the values that the scenario was waiting for, with a line for each state; null if they agree.
    private Evidence? ObservedStatesRow()
    {
        var lines = scene.Chain?.State.DescribeDifferences() ?? [];
        return lines.Count == 0 ? null : new Evidence(lines[0], scene.FailureEvent) { Details = [.. lines.Skip(1)] };
    }

    private Evidence? LagAndFaultsRow(StalledRun run)
    {
        // The event that began the wait lists the servers that never met its condition. A note at the timeout lists those that did.
        if (run.ScenarioWait?.Wait?.Nodes is not [var firstLagging, ..] lagging)
            return null;
        var onTime = NotesOfTimeout().LastOrDefault(note => note.Wait is not null)?.Wait?.Nodes;
        List<string> clauses = [];
        if (onTime is not null)
            clauses.Add(
                $"{scene.Formatter.NameNodes(lagging)} {(lagging.Count == 1 ? "lags" : "lag")} behind {scene.Formatter.NameNodes(onTime)}");
        if (FaultsInGroupOf(firstLagging, run) is { } faults)
            clauses.Add(faults);
        // IsCited marks a row that the failure's message refers to.
        return clauses.Count == 0 ? null : new Evidence(string.Join("; ", clauses), scene.FailureEvent) { IsCited = onTime is not null };
    }

    // Says which servers of the group can't help the lagging server because they are down, paused or cut off from it; null if there are
    // none.
    private string? FaultsInGroupOf(string lagging, StalledRun run)
    {
        var group = run.NodesInGroupOf(lagging).ToList();
        if (group.Count > 2 && group.TrueForAll(IsIsolated))
            return $"no two of {scene.Formatter.NameNodes(group)} are connected";

        // If a request got through a cut, the cut is one-way, and a plain "cut off" would mislead.
        string direction = group.Exists(node => run.HasOneWayCut(node, lagging)) ? " in at least one direction" : "";
        // For example: "server 1 is down; server 3 is cut off from servers 0 and 2". Sorting by IsRunning (false first) puts the servers
        // that are down or paused first. The clause about a cut thus comes last, where its list of nodes can't run into another clause.
        var clauses = group.OrderBy(run.IsRunning).GroupBy(FaultOf).Where(nodes => nodes.Key is not null)
            .Select(nodes => $"{scene.Formatter.NameNodes(nodes)} {(nodes.Count() == 1 ? "is" : "are")} {nodes.Key}")
            .ToList();
        return clauses.Count == 0 ? null : $"in a group of {group.Count}, {string.Join("; ", clauses)}";

        // A running node counts as connected to itself, so a count of 1 means that it reaches nobody else.
        bool IsIsolated(string node) => run.IsRunning(node) && group.Count(other => run.AreConnected(node, other)) == 1;

        string? FaultOf(string node) => run.FinalConditionOf(node) switch
        {
            { IsDown: true } => "down",
            { IsPaused: true } => "paused",
            { CutOffFrom: var cutOff } when cutOff.Contains(lagging) =>
                $"cut off from {scene.Formatter.NameNodes(group.Where(run.IsRunning).Intersect(cutOff).Append(lagging))}{direction}",
            _ => null,
        };
    }

    // Compares two running peers, and shows the numbers and collection sizes that are furthest apart. A path is the number by which
    // FieldHistory knows a field or an item, and is the same on all nodes.
    private Evidence? DifferentNumbersRow()
    {
        // With a DemandEvent, a server failed to react to one particular value, and DeliveryFinder shows the fields that hold it.
        if (!scene.IsStall || scene.DemandEvent is not null)
            return null;
        // scene.Nodes is sorted by importance: first the node that the scenario waited for, then those that held it up.
        if (scene.Nodes.Where(scene.IsUp).ToList() is not [var node, var peer, ..] || !TracedEvents.AreInSameGroup(node, peer))
            return null;

        var state = scene.StateOf(node);
        var peerState = scene.StateOf(peer);
        // IsOfTestedLab excludes an earlier lab's code that this lab builds on, such as Raft under a key/value store.
        var paths = _fields.TopLevelFields.Where(_fields.IsOfTestedLab).SelectMany(Members)
            .Where(path => IsWorthComparing(path) && Distance(state, peerState, path) > 0)
            .OrderByDescending(path => Distance(state, peerState, path))
            .Take(NumbersMax)
            .Order()
            .ToList();
        if (paths.Count == 0)
            return null;
        var values = paths.Select(path => $"{_fields.NameOf(path)} = {state.TextOf(path)}");
        var peerValues = paths.Select(peerState.TextOf);
        string text = $"ends with {string.Join(", ", values)} ({scene.Formatter.NameNode(peer)}: {string.Join(", ", peerValues)})";
        return new Evidence(text, scene.FailureEvent) { Node = node, FieldPaths = paths };
    }

    // A field that holds an object, such as a log class, is replaced by that object's fields. Any other field stands for itself.
    private IEnumerable<int> Members(int field) => _fields.PartsOf(field).Where(part => !_fields.IsItem(part)).DefaultIfEmpty(field);

    // Returns the absolute difference between a value's sizes on two servers; 0 if one of the servers has no size for it.
    private decimal Distance(NodeState one, NodeState other, int path) => Math.Abs((SizeOf(one, path) - SizeOf(other, path)) ?? 0);

    // Returns a number itself, or the length of a list or dictionary. Returns null for other values, including sets and empty collections.
    private decimal? SizeOf(NodeState state, int path)
    {
        int items = state.PartsOf(path).Count(item => _fields.IsItem(item) && !state.IsSetElement(item));
        return items > 0 ? items : FieldChange.NumberIn(state, path);
    }

    // Skips times, and values that change only in a node's start-up step. The latter are configuration, such as the server's own number.
    private bool IsWorthComparing(int path) =>
        !_fields.Paths[path].IsTime
        && _fields.Nodes.SelectMany(node => _fields.StepsThatChange(node, path)).Any(stepIndex => !_fields.Steps[stepIndex].IsStart);
}
