using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Shows where a snapshot was made and where it was restored, if the failure is about a value that came from it.</summary>
/// <remarks>
/// <para>A wrong snapshot does no harm until a server restores it, perhaps another server and much later. For example:</para>
/// <code>
/// 1.250 s  server 0  makes a snapshot of index 48
/// 1.560 s  server 2  runs ApplySnapshot(...) at index 48
///                    server 0 made this snapshot at 1.250 s
/// </code>
/// <para>The suite has noted both steps in the trace, and <see cref="ReplicationRecorder"/> has linked them. An <i>arrival</i> is the note
/// of the second step. Most snapshots are right, so these rows are never marked as the cause.</para>
/// </remarks>
internal sealed class SnapshotRows(FailureScene scene)
{
    private readonly RunIndex _index = scene.Index;
    private readonly FieldHistory _fields = scene.Fields;
    private readonly TurnRows _turnRows = new(scene);

    /// <summary>Returns the rows of the snapshots that a check has cited, that other facts are about, or that a wrong answer came
    /// from.</summary>
    public List<Evidence> AddTo(IReadOnlyList<Evidence> facts)
    {
        var cited = scene.Hints.Where(note => note.Variant == EventVariant.Citation).Select(_index.CauseOf);
        // If the answering server is the first to differ from the others, that difference says more than its last snapshot does.
        bool isExplained = facts.Any(fact => fact.Kind == FactKind.Divergence && fact.Node == scene.Reply?.Node);
        IEnumerable<(TraceEvent? Event, Relevance Relevance)> arrivals =
        [
            .. cited.Select(arrival => (arrival, Relevance.Supporting)),
            .. facts.Select(fact => (fact.StepIndex is { } step ? _index.Find(_fields.Steps[step].Origin) : fact.Event, fact.Relevance)),
            (ArrivalBehindAnswer(), isExplained ? Relevance.Background : Relevance.Supporting),
        ];
        var shown = arrivals.Where(arrival => arrival.Event?.Variant == EventVariant.SnapshotArrives)
            .OrderBy(arrival => arrival.Relevance).DistinctBy(arrival => arrival.Event!.Id);
        var rows = shown.SelectMany(arrival => RowsOf(arrival.Event!), (arrival, row) => row with { Relevance = arrival.Relevance });
        // Two servers may have restored the same snapshot.
        return [.. rows.DistinctBy(row => (row.Node, row.Event.Id, row.StepIndex))];
    }

    /// <summary>Returns the row of the last snapshot that a state's node has restored since its start; null if there is none.
    /// <see cref="AddTo"/> completes the row.</summary>
    public Evidence? LastRestore(NodeState state)
    {
        var last = _fields.Steps[state.StepIndex];
        var origins = _fields.StepIndexesOf(state.Node).Where(stepIndex => stepIndex <= state.StepIndex)
            .Select(stepIndex => _fields.Steps[stepIndex])
            .Where(step => step.Incarnation == last.Incarnation && step.Applied == last.Restored)
            .Select(step => _index.Find(step.Origin));
        var arrival = origins.LastOrDefault(origin => origin?.Variant == EventVariant.SnapshotArrives);
        return arrival is null ? null : DeliveryRow(arrival);
    }

    // The last snapshot of the server that gave a wrong answer, unless a command is seen to change the key there afterwards.
    private TraceEvent? ArrivalBehindAnswer()
    {
        if (scene is not { Shape: FailureShape.WrongResult, Reply: { } reply, Key: { } key })
            return null;
        var state = scene.StateOf(reply.Node);
        var changes = _fields.AllPaths.Where(key.IsEntry).SelectMany(entry => _fields.StepsThatChange(reply.Node, entry))
            .Where(stepIndex => stepIndex <= state.StepIndex).Select(stepIndex => _fields.Steps[stepIndex]);
        var arrival = _index.Events.LastOrDefault(note => note.Variant == EventVariant.SnapshotArrives
            && note.Node == reply.Node && note.Incarnation == reply.Incarnation && note.Id < reply.Id);
        return changes.Any(step => step.Event > arrival?.Id && step.Applied > step.Restored) ? null : arrival;
    }

    private IEnumerable<Evidence> RowsOf(TraceEvent arrival)
    {
        var made = _index.Find(arrival.WrittenIn);
        string[] origin = made is null ? [] : [DescribeOrigin(arrival, made)];
        if (DeliveryRow(arrival) is { } delivery)
            yield return delivery with { Details = origin };
        // Without a delivery to the student's service, the code of interest is that which has passed the snapshot on.
        else if (RowIfChanging(arrival) is { } turn)
            yield return turn with { Details = [string.Join("; ", [$"its service {arrival.Text}", .. origin])] };
        else
            yield return new Evidence(arrival.Text, arrival) { Details = origin, Origin = EvidenceOrigin.Suite };
        if (made is not null)
            yield return MadeRow(made);
    }

    // The row lists no changes, because a snapshot may replace the whole state. Other facts about the step add those that matter.
    private Evidence? DeliveryRow(TraceEvent arrival) => _fields.StepIndexesOf(arrival.Node)
        .Where(stepIndex => _fields.Steps[stepIndex].Origin == arrival.Id)
        .Select(scene.Turns.OfDelivery).OfType<InputTurn>()
        .Select(delivery => _turnRows.RowOf(delivery, changes: []) with { Sources = [] })
        .LastOrDefault();

    // Returns the row of an event's turn; null if the turn changes no field of the tested lab.
    private Evidence? RowIfChanging(TraceEvent happened) =>
        _turnRows.RowOf(scene.Turns.OfEvent(happened)) is { Changes: [_, ..] } row ? row : null;

    private string DescribeOrigin(TraceEvent arrival, TraceEvent made)
    {
        string maker = scene.Formatter.NameNode(made.Node);
        if (made.Content != arrival.Content)
            return $"its bytes differ from those that {maker} made for this index at {FormatTime(made)}";
        return $"{maker} made this snapshot at {FormatTime(made)}{(made.Type == arrival.Type ? "" : $", but for index {made.Type}")}";
    }

    private Evidence MadeRow(TraceEvent made)
    {
        // If the tested lab is the one that stores the snapshot, its method's call follows the note, and says more.
        if (_index.Find(made.Id + 1) is { Event: EventKind.Enter } call && RowIfChanging(call) is { } ofCall)
            return ofCall;
        string place = scene.Turns.OfAction(made).Delivery is { } step ? $" while it {TurnTriggerText.DescribeDelivery(step)}" : "";
        return new Evidence(made.Text + place, made)
        {
            Details = [$"the snapshot is {FormatMessage(made)}"],
            IsCited = true,
            Origin = EvidenceOrigin.TestedLab,
        };
    }
}
