namespace Labs.Testing;

/// <summary>Finds the release of Labs in which a scenario's trials last changed, so that older grades can be verified fairly.</summary>
/// <remarks>
/// <para>An instructor can verify a stored grade by running its seeds again and comparing the runs. Suppose that the grade is from release
/// 1.5.0, and that the scenario changed in 1.7.0. The same seed may now give another run, so the grader must not take a difference for a
/// forgery. It knows this from the "1.7.0" that this class returns.</para>
/// <para>Trials change with the scenario's own code, but also with the framework, which chooses the steps of some scenarios. A
/// <i>search</i> gets a random list of steps, its <i>plan</i>. In a <i>declared</i> lab, the framework generates whole scenarios from a
/// class that describes the service or protocol.</para>
/// <para>Whoever changes trials writes the number of the coming release into a property, called a <i>mark</i>. This class combines the
/// following marks; the grader checks others separately.</para>
/// <list type="bullet">
/// <item><see cref="ScenarioAttribute.ChangedIn"/>, for the code of one scenario;</item>
/// <item><see cref="Release.SamePlansSince"/>, for the steps of all searches;</item>
/// <item><see cref="Release.SameDeclaredPlansSince"/>, for the steps of searches in declared labs;</item>
/// <item><see cref="Release.SameFinalReadsSince"/>, for the other scenarios of declared labs. Their steps are fixed, but at their end the
/// framework chooses which stored data to read back;</item>
/// <item><see cref="Lab.SearchesSince"/>, for one lab's searches. Despite its name, in a declared lab it covers every scenario;</item>
/// <item><see cref="Release.SameHiddenClocksSince"/>, for an instructor's hidden plans in which all clocks agree;</item>
/// <item><see cref="Release.SameGroupSizesSince"/>, for handwritten scenarios whose number of servers comes from a declaration.</item>
/// </list>
/// <para>A change must keep this rule: the result is the latest of the releases that apply to the scenario. With an earlier one, a correct
/// grade would fail its verification. With a later one, the verification would be less strict than it could be.</para>
/// </remarks>
internal static class LastChange
{
    /// <summary>Returns the release, such as "1.7.0"; null if no mark applies to the scenario.</summary>
    /// <param name="changedIn">The <see cref="ScenarioAttribute.ChangedIn"/> of the scenario's attribute, if any.</param>
    public static string? FindRelease(Lab lab, Scenario scenario, string? changedIn, bool isDeclaredLab)
    {
        string? codeChange = changedIn;
        // A hidden plan is a saved list of steps that runs as a secret test. EqualClocks.IsIn looks for its step "all clocks agree".
        if (scenario is { IsHidden: true, ParsedPlan: { } plan } && EqualClocks.IsIn(plan.Attempt.Schedule))
            codeChange = Later(Release.SameHiddenClocksSince, changedIn);
        // True if the scenario gets another number of servers from the declaration than the three that earlier releases gave it.
        if (scenario.IsResizedByDeclaration)
            codeChange = Later(Release.SameGroupSizesSince, codeChange);

        string? frameworkChange = LastChangeOfFramework(scenario.IsSearch, isDeclaredLab);
        if (frameworkChange is null)
            return codeChange;

        string stepsChange = Later(frameworkChange, lab.SearchesSince);
        return Later(stepsChange, codeChange);
    }

    /// <summary>Returns the release in which the framework last changed a scenario's steps; null if it chooses none of them.</summary>
    private static string? LastChangeOfFramework(bool isSearch, bool isDeclaredLab) => (isSearch, isDeclaredLab) switch
    {
        // SamePlansSince applies here too, but is never later than SameDeclaredPlansSince, because a change of all searches raises both.
        (isSearch: true, isDeclaredLab: true) => Release.SameDeclaredPlansSince,
        (isSearch: true, isDeclaredLab: false) => Release.SamePlansSince,
        (isSearch: false, isDeclaredLab: true) => Release.SameFinalReadsSince,
        (isSearch: false, isDeclaredLab: false) => null,
    };

    private static string Later(string release, string? other) => other is not null && Release.IsBefore(release, other) ? other : release;
}
