using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells apart the entries of a replicated log that carry copies of one request.</summary>
/// <remarks>A client sends a put to server 4, gets no answer, and sends it to server 2. Both servers propose it, and both entries are
/// applied: the first stores the value, and the second is refused. With a row for the first entry alone, server 2 would seem to execute a
/// request and then to refuse it. So both entries get a row, which names the server that proposed the entry.</remarks>
internal sealed class ResentEntryRows(FailureScene scene)
{
    private readonly RunIndex _index = scene.Index;
    private readonly FieldHistory _fields = scene.Fields;

    // The steps in which the servers handle each entry, by the number of the note about its proposal.
    private ILookup<int, int> StepsByProposal =>
        field ??= Enumerable.Range(0, _fields.Steps.Count).ToLookup(stepIndex => _fields.Steps[stepIndex].Origin);

    /// <summary>Returns the rows for the operations that the failed check objects to. They merge with the facts about the same
    /// steps.</summary>
    public List<Evidence> AddTo(IReadOnlyList<Evidence> facts)
    {
        if (scene.Shape != FailureShape.WrongResult)
            return [];
        List<int> shownSteps = [.. facts.Where(fact => fact.Relevance != Relevance.Aside).Select(fact => fact.StepIndex).OfType<int>()];
        // Other operations than plain writes repeat requests all the time, as while they wait for a lock. So their copies matter only if
        // one has a row, and could be taken for another.
        var rows =
            from operation in scene.SuspectOperations()
            from copies in AppliedCopiesOf(operation)
            where operation.IsWrite || copies.Exists(proposal => StepsByProposal[proposal.Id].Any(shownSteps.Contains))
            from row in RowsOf(copies, shownSteps)
            select row;
        return [.. rows];
    }

    // Lists the proposals of each request of an operation that has been applied more than once.
    private IEnumerable<List<TraceEvent>> AppliedCopiesOf(TracedOperation operation)
    {
        var calls = new ActionExtractor(_index).OfOperation(operation).Select(action => action.Call).OfType<TracedCall>();
        var arrivals = calls.SelectMany(call => call.Events).Where(happened => happened.Event == EventKind.Receive);
        return arrivals.GroupBy(arrival => _index.CallOf(arrival)!.Send.Content)
            .Select(equal => equal.SelectMany(ProposalsFor).Where(proposal => StepsByProposal.Contains(proposal.Id)).Distinct().ToList())
            .Where(copies => copies.Count > 1);
    }

    // The request's handler proposes the entry itself, or wakes a loop that does so at once.
    private IEnumerable<TraceEvent> ProposalsFor(TraceEvent arrival) => _index.ActivityEventsOf(arrival.Activity, arrival.Node)
        .Concat(_index.EffectsOf(arrival).TakeWhile(effect => effect.At == arrival.At).Where(effect => effect.Node == arrival.Node))
        .Where(happened => happened.Variant == EventVariant.Proposal).Take(1);

    // A request may be refused many times. So add only the last copy to those that have a row, and the first one if no other has.
    private IEnumerable<Evidence> RowsOf(List<TraceEvent> copies, List<int> shownSteps)
    {
        copies = [.. copies.OrderBy(proposal => StepsByProposal[proposal.Id].First())];
        var earlier = copies[..^1].Where(proposal => StepsByProposal[proposal.Id].Any(shownSteps.Contains)).DefaultIfEmpty(copies[0]);
        foreach (var proposal in earlier.Append(copies[^1]))
        {
            // Prefer the step that has a row, and then one that names the command.
            int stepIndex = StepsByProposal[proposal.Id].MinBy(step => (!shownSteps.Contains(step), _fields.Steps[step].Arguments is null));
            string origin = $"{scene.Formatter.NameNode(proposal.Node)} proposed this entry at {PhraseFormatter.FormatTime(proposal)}";
            if (RowOf(stepIndex) is { } row)
                yield return row with { Details = [origin], Sources = [] };
        }
    }

    private Evidence? RowOf(int stepIndex)
    {
        var rows = new TurnRows(scene);
        if (rows.RowOfStep(stepIndex, details: [], paths: []) is { StepIndex: not null } ofCommand)
            return ofCommand;
        return scene.Turns.OfDelivery(stepIndex) is { } delivery ? rows.RowOf(delivery, changes: []) : null;
    }
}
