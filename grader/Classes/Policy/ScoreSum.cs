namespace Labs.Grader.Classes;

/// <summary>Computes a final score and writes out its arithmetic from the same numbers, so that the two always agree.</summary>
/// <param name="Start">The points that the scenarios earned, or the score that the instructor has set.</param>
/// <param name="AfterPenalty">What is left of <paramref name="Start"/> after the late penalty.</param>
/// <param name="Added">The instructor's adjustments, which apply after the penalty. A negative number takes points off.</param>
internal sealed record ScoreSum(decimal Start, decimal AfterPenalty, IReadOnlyList<decimal> Added)
{
    /// <summary>The final score, which is never negative.</summary>
    public decimal Total => Math.Max(0, Unbounded);

    private decimal Unbounded => AfterPenalty + Added.Sum();

    /// <summary>Writes the calculation, as in "24 = 30 - 6", or only the score if nothing was added or subtracted.</summary>
    public override string ToString()
    {
        string total = PointsText.Format(Total);
        decimal[] terms = [.. Added.Prepend(AfterPenalty - Start).Where(term => term != 0)];
        string arithmetic = terms.Length == 0 ? "" : $" = {PointsText.Format(Start)}{string.Concat(terms.Select(WithSign))}";
        string floor = Unbounded < 0 ? ", but at least 0" : "";
        return total + arithmetic + floor;
    }

    private static string WithSign(decimal term) => term < 0 ? $" - {PointsText.Format(-term)}" : $" + {PointsText.Format(term)}";
}
