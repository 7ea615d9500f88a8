using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Redacts the evidence in a failure report, so that it reveals only the student's own code.</summary>
/// <remarks>
/// <para>A student's code may run on top of the course's reference solution of an earlier lab, which must stay secret. Source lines of such
/// <i>foreign</i> code are always removed. A fact whose text quotes foreign code, for example one of its messages, is dropped. But if that
/// fact describes a <i>turn</i> (a node's reaction to one input) and shows the student's fields, it stays, with a neutral text.</para>
/// <para>The rows nested in a fact, <see cref="Evidence.SummaryRow"/> and <see cref="Evidence.VerboseRows"/>, are not redacted.</para>
/// </remarks>
/// <param name="isOwn">Whether a line is the student's.</param>
internal sealed class EvidenceRedactor(RunIndex index, Func<SourceLine, bool> isOwn)
{
    /// <summary>Returns what the student may see of a fact; null if the whole fact must be hidden.</summary>
    public Evidence? Redact(Evidence fact)
    {
        var sources = fact.Sources.All(isOwn) ? fact.Sources : [];
        var redacted = fact with { Sources = sources, Caller = IfOwn(fact.Caller), OuterCaller = IfOwn(fact.OuterCaller) };
        // With any origin but AnyLab, the default, the fact's creator promises that the text names only the student's code or the test's.
        if (fact.Origin != EvidenceOrigin.AnyLab || !QuotesForeignCode(fact))
            return redacted;
        bool showsOwnFields = fact.DescribesTurn && fact.FieldPaths.Count > 0;
        return showsOwnFields ? redacted with { Text = "runs your code", TextSuffix = "" } : null;
    }

    private bool QuotesForeignCode(Evidence fact)
    {
        var happened = fact.Event;
        // Only the events of messages have a peer. A message is foreign if foreign code is at either end of its call.
        if (happened.Peer is null)
            return !fact.Sources.All(isOwn) || IsForeign(happened.Source);
        if (index.CallOf(happened) is { } call)
            return IsForeign(call.Send.Source) || IsForeign(call.Reply?.AnyLine()) || IsForeign(happened.AnyLine());
        // A long trace has dropped the request, so judge by other requests of the same type. Without any, assume that it is foreign.
        var sameType = index.Calls.Where(other => other.Send.Type == happened.Type).ToList();
        return sameType.Count == 0 || sameType.Exists(other => IsForeign(other.Send.Source));
    }

    private bool IsForeign(SourceLine? line) => line is not null && !isOwn(line);

    private SourceLine? IfOwn(SourceLine? line) => IsForeign(line) ? null : line;
}
