using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Removes the lines and the messages of other code, such as the reference solution of a lower lab, from evidence.</summary>
/// <param name="isOwn">Whether a line is the student's.</param>
internal sealed class OwnEvidence(RunIndex index, Func<SourceLine, bool> isOwn)
{
    /// <summary>Returns what the student may see of a fact; null if nothing.</summary>
    public Evidence? Of(Evidence fact)
    {
        var own = fact with { Source = IfOwn(fact.Source), Caller = IfOwn(fact.Caller), Outer = IfOwn(fact.Outer) };
        if (fact.Origin != EvidenceOrigin.AnyLab || !QuotesOtherCode(fact))
            return own;
        bool showsOwnFields = fact.IsOfTurn && fact.Paths.Count > 0;
        return showsOwnFields ? own with { Text = "runs your code", Sequel = "" } : null;
    }

    private bool QuotesOtherCode(Evidence fact)
    {
        var happened = fact.Event;
        if (happened.Peer is null)
            return IsForeign(fact.Source) || IsForeign(happened.Source);
        if (index.CallOf(happened) is { } call)
            return IsForeign(call.Send.Source) || IsForeign(call.Reply?.Source) || IsForeign(happened.Source);
        // The trace has dropped the request, so only others of its type can show whose it is.
        var alike = index.Calls.Where(other => other.Send.Type == happened.Type).ToList();
        return alike.Count == 0 || alike.Exists(other => IsForeign(other.Send.Source));
    }

    private bool IsForeign(SourceLine? line) => line is not null && !isOwn(line);

    private SourceLine? IfOwn(SourceLine? line) => IsForeign(line) ? null : line;
}
