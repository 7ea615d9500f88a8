using System.Globalization;

namespace Labs.Grader.Authoring;

/// <summary>A mutant's minimum failure rate in one scenario, which its file states after <c>share:</c>.</summary>
/// <remarks>The rate is meant for a mutant that should fail whenever one move of a search runs. If it dies only rarely, the search
/// doesn't check the move's result.</remarks>
/// <param name="Percent">The rate, above 0 and up to 100.</param>
internal sealed record FailureShare(decimal Percent, string Scenario)
{
    /// <summary>Reads a text such as <c>4% of Search_in_restarts</c>.</summary>
    /// <exception cref="InputException">The text has another form.</exception>
    public static FailureShare Parse(string file, string text)
    {
        var wrong = new InputException($"{file}: 'share: {text}' needs a percentage and a scenario, as in 'share: 4% of Search_in_restarts'");
        string[] words = text.Replace("%", " % ", StringComparison.Ordinal).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words is not [var number, "%", "of", var scenario]) throw wrong;
        bool isNumber = decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal percent);
        if (!isNumber || percent is <= 0 or > 100) throw wrong;
        return new FailureShare(percent, scenario);
    }

    /// <summary>Returns how many of some trials must fail.</summary>
    public int FailuresMin(int trials) => (int)(trials * Percent / 100);
}
