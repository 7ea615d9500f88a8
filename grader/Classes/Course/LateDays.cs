namespace Labs.Grader.Classes;

/// <summary>Spends the late days that a student has for the whole course.</summary>
/// <remarks>Spending them in the order of the labs would be simpler, but then handing in later could give more points: a lab that is
/// too late for any points leaves its days to a lab that is worth more.</remarks>
internal static class LateDays
{
    /// <summary>Finds the days for each lab that give the highest total. Of equal totals, the one with the fewest days wins.</summary>
    /// <param name="labs">For each lab, what it adds to the total with no late day, with one, and so on.</param>
    /// <param name="days">The student's late days.</param>
    public static IReadOnlyList<int> Spend(IReadOnlyList<IReadOnlyList<decimal>> labs, int days)
    {
        // The best plan for the labs so far, by the number of days that it uses.
        List<(decimal Total, int[] Spent)> plans = [(0, [])];
        foreach (var values in labs)
        {
            var before = plans;
            plans =
            [
                .. Enumerable.Range(0, Math.Min(days + 1, before.Count + values.Count - 1)).Select(used => values.Index()
                    .Where(here => used - here.Index >= 0 && used - here.Index < before.Count)
                    .Select(here => (Total: before[used - here.Index].Total + here.Item,
                        Spent: (int[])[.. before[used - here.Index].Spent, here.Index]))
                    .MaxBy(plan => plan.Total)),
            ];
        }

        return plans.MaxBy(plan => plan.Total).Spent;
    }
}
