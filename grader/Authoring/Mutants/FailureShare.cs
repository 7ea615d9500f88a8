using System.Globalization;

namespace Labs.Grader.Authoring;

/// <summary>The minimum rate at which a mutant (a solution with a deliberate bug) must fail one scenario. The mutant's file states the rate
/// after <c>share:</c>.</summary>
/// <remarks>A randomized scenario can set up a situation, such as a failover, and then forget to check the outcome. To detect this, an
/// author writes a mutant whose bug does harm whenever that situation occurs. If the mutant fails much more rarely than the situation
/// occurs, the check is missing.</remarks>
/// <param name="Percent">The rate, above 0 and up to 100.</param>
internal sealed record FailureShare(decimal Percent, string Scenario)
{
    /// <summary>Parses a text such as <c>4% of Search_in_restarts</c>.</summary>
    /// <param name="file">The mutant's file, for the error message.</param>
    /// <exception cref="InputException">The text has another form.</exception>
    public static FailureShare Parse(string file, string text)
    {
        var malformed = new InputException($"{file}: 'share: {text}' needs a percentage and a scenario, as in 'share: 4% of Search_in_restarts'");
        string[] words = text.Replace("%", " % ", StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words is not [var number, "%", "of", var scenario]) throw malformed;
        bool isNumber = decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal percent);
        if (!isNumber || percent is <= 0 or > 100) throw malformed;
        return new FailureShare(percent, scenario);
    }

    /// <summary>Returns how many of the given number of trials must fail. The result is rounded down, so it is 0 for too few
    /// trials.</summary>
    public int FailuresMin(int trials) => (int)(trials * Percent / 100);
}
