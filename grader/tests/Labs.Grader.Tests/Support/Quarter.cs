namespace Labs.Grader.Tests;

/// <summary>Lets the costly cases of a test take turns in the gate, which names a quarter from 1 to 4 in <c>LABS_QUARTER</c>.</summary>
/// <remarks>Without that variable, all cases run, as in <c>.ci/long</c>.</remarks>
internal static class Quarter
{
    private const string Variable = "LABS_QUARTER";
    private const int Quarters = 4;

    /// <summary>Returns the cases whose turn it is.</summary>
    public static T[] Of<T>(IEnumerable<T> cases) => Of([.. cases], Environment.GetEnvironmentVariable(Variable));

    /// <summary>Returns every fourth case. Fewer than four cases take turns, too, so that one always runs.</summary>
    public static T[] Of<T>(T[] cases, string? quarter)
    {
        if (string.IsNullOrEmpty(quarter)) return cases;
        if (quarter is not ("1" or "2" or "3" or "4"))
            throw new InvalidOperationException($"{Variable} is '{quarter}'; set it to a number from 1 to 4, or remove it");

        int turns = Math.Min(Quarters, cases.Length);
        int turn = int.Parse(quarter) - 1;
        return [.. cases.Where((_, index) => index % turns == turn % turns)];
    }
}
