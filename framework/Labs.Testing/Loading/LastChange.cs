namespace Labs.Testing;

/// <summary>Finds the release of Labs in which a scenario's trials last changed, which is its <see cref="Scenario.DrawnSince"/>.</summary>
/// <remarks>
/// <para>A seed from an earlier release may give another run today, so commands that repeat a stored trial need this release.</para>
/// <para>A scenario's author marks changes of its code. But Labs itself chooses the steps of a <i>search</i>, which is a scenario with
/// random steps. So a change of Labs can alter a search whose code is the same. The result must be the latest of all marks that apply,
/// because with an earlier one, a stored grade that is right would fail its verification.</para>
/// </remarks>
internal static class LastChange
{
    /// <summary>Returns the release; null if the scenario's trials have never changed.</summary>
    /// <param name="scenario">The scenario, whose <see cref="Scenario.DrawnSince"/> is still only its author's mark.</param>
    /// <param name="lab">The lab, whose <c>lab.json</c> can have one more mark for all of the steps that Labs chooses.</param>
    /// <param name="hasDeclaration">Whether the suite describes its service or protocol in a class, from which Labs generates
    /// scenarios.</param>
    public static string? Of(Scenario scenario, Lab lab, bool hasDeclaration)
    {
        string? authorsMark = scenario.DrawnSince;
        if (MarkOfLabs(scenario, hasDeclaration) is not { } markOfLabs)
            return authorsMark;
        return Later(Later(markOfLabs, lab.SearchesSince), authorsMark);
    }

    // Returns null if Labs chooses none of the scenario's steps.
    private static string? MarkOfLabs(Scenario scenario, bool hasDeclaration)
    {
        if (scenario.IsSearch)
            return hasDeclaration ? Release.SameDeclaredPlansSince : Release.SamePlansSince;

        // With a declaration, even a scenario with fixed steps ends by reading the stored data back, and Labs chooses those reads.
        return hasDeclaration ? Release.SameFinalReadsSince : null;
    }

    private static string Later(string release, string? other) => other is not null && Release.IsBefore(release, other) ? other : release;
}
