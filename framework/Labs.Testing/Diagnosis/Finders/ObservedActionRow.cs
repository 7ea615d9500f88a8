using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Words the row of a failure report for something that a node did and that a check could observe: a call into the test suite, or
/// taking the lead, as in <c>becomes leader</c>.</summary>
/// <remarks><c>Output</c> and <c>IsCited</c> mark the row as something that the failed check and its message refer to.</remarks>
internal static class ObservedActionRow
{
    /// <summary>Returns the row for an event; null if the event is neither of these.</summary>
    public static Evidence? Of(TraceEvent happened)
    {
        // If a lab's tests are generated from a declaration of its protocol, the text of an event such as a delivery begins with a verb.
        if (happened.Variant == EventVariant.Declared)
            return new Evidence(happened.Text, happened) { Kind = FactKind.Output, IsCited = true };
        // Call is a call of an object of the suite, such as a state machine, and not a remote call.
        if (happened.Event == EventKind.Call)
            return new Evidence($"calls {PhraseFormatter.FormatMessage(happened)}", happened) { Kind = FactKind.Output, IsCited = true };
        // State lists the observed values that the event changed. Leads marks a value that names a leading role, such as "primary".
        var role = happened.State?.FirstOrDefault(value => value.Role == StateRole.Leads);
        if (role is null)
            return null;
        return new Evidence($"becomes {role.Text}", happened) { Kind = FactKind.Output, Origin = EvidenceOrigin.Suite, IsCited = true };
    }
}
