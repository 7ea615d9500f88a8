using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes what a check has seen of an event: a call of the suite, or a new role, as in <c>becomes leader</c>.</summary>
internal static class OutputText
{
    public static Evidence? Of(TraceEvent happened)
    {
        if (happened.Variant == EventVariant.Declared)
            return new Evidence(happened.Text, happened) { Kind = FactKind.Output, IsCited = true };
        if (happened.Event == EventKind.Call)
            return new Evidence($"calls {Wording.Message(happened)}", happened) { Kind = FactKind.Output, IsCited = true };
        var role = happened.State?.FirstOrDefault(value => value.Role == StateRole.Leads);
        if (role is null)
            return null;
        return new Evidence($"becomes {role.Text}", happened) { Kind = FactKind.Output, Origin = EvidenceOrigin.Suite, IsCited = true };
    }
}
