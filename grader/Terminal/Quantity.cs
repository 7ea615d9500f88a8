namespace Labs.Grader.Terminal;

/// <summary>Formats a count with its noun, such as <c>1 trial</c> or <c>2,000 trials</c>.</summary>
internal static class Quantity
{
    /// <summary>Formats the count. The plural simply appends an "s", so the noun must be regular.</summary>
    public static string Count(int number, string thing) => $"{number:N0} {thing}{(number == 1 ? "" : "s")}";
}
