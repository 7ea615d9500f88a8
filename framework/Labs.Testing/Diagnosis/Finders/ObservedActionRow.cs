using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Words the row of a failure report for something that a node did and that a check could observe: a call into the test suite, or
/// taking the lead, as in <c>becomes leader</c>.</summary>
internal static class ObservedActionRow
{
    /// <summary>Returns the row for an event; null if the event is neither of these.</summary>
    public static Evidence? Of(TraceEvent happened)
    {
        // The event of a declared protocol, such as a delivery, already has a text that begins with a verb.
        if (happened.Variant == EventVariant.Declared)
            return new Evidence(happened.Text, happened) { Kind = FactKind.Output, IsCited = true };
        if (happened.Event == EventKind.Call)
            return new Evidence($"calls {PhraseFormatter.FormatMessage(happened)}", happened) { Kind = FactKind.Output, IsCited = true };
        var role = happened.State?.FirstOrDefault(value => value.Role == StateRole.Leads);
        if (role is null)
            return null;
        return new Evidence($"becomes {role.Text}", happened) { Kind = FactKind.Output, Origin = EvidenceOrigin.Suite, IsCited = true };
    }
}
