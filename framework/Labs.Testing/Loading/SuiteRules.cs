namespace Labs.Testing;

/// <summary>Decides which of a lab's rules cost no points in a course, and checks the rules' ids.</summary>
/// <remarks>
/// <para>A <i>rule</i> is a requirement of the lab's README, which the scenarios check. Breaking a rule normally fails the trial. But the
/// lab's author can define a rule as <i>advice</i>, which costs no points. An instructor can <i>demand</i> such a rule in the lab's file
/// <c>lab.json</c>. For example, with <c>"demands": ["bad-links"]</c>, the rule with that id costs points like any other.</para>
/// <para>It must stay legal to demand a rule that is not advice. A later release of Labs may have changed the rule so that it costs
/// points by default, and the instructor's older file must still load.</para>
/// </remarks>
internal static class SuiteRules
{
    /// <summary>Returns the ids of the rules that are advice, except those that <c>lab.json</c> demands.</summary>
    public static string[] IdsThatCostNoPoints(IReadOnlyList<Rule> rules, Lab lab) => [.. AdviceIdsIn(rules).Except(lab.Demands)];

    /// <summary>Checks that the rules' ids are unique, and that each demanded rule exists.</summary>
    /// <exception cref="LabException">An id occurs twice, or the file demands an unknown one.</exception>
    public static void Check(IReadOnlyList<Rule> rules, Lab lab, string labPath)
    {
        string? duplicate = rules.CountBy(rule => rule.Id).FirstOrDefault(count => count.Value > 1).Key;
        if (duplicate is not null)
            throw new LabException($"{lab.Name} has two rules with the id {duplicate}; rename one.");

        string? unknown = lab.Demands.Except(rules.Select(rule => rule.Id)).FirstOrDefault();
        if (unknown is null)
            return;
        string[] advice = AdviceIdsIn(rules);
        string fix = advice.Length == 0
            ? "remove it, because no rule of this lab is only advice"
            : $"choose from {string.Join(", ", advice)}";
        throw new LabException($"{labPath}: 'demands' lists {unknown}, but {lab.Name} has no such rule; {fix}.");
    }

    private static string[] AdviceIdsIn(IReadOnlyList<Rule> rules) => [.. rules.Where(rule => rule.IsAdvice).Select(rule => rule.Id)];
}
