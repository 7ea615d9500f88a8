namespace Labs.Grader.Classes;

/// <summary>The latest work of a clone in which an earlier commit counts. With a smaller penalty, it could still win.</summary>
/// <param name="Points">The points of its scenarios; null if it is not graded yet.</param>
/// <param name="Lateness">Its time.</param>
internal sealed record BeatenWork(int? Points, Lateness Lateness)
{
    /// <summary>Returns its score with more days without a penalty.</summary>
    public decimal ScoreWith(int freeDays) => Lateness.ScoreOf(Points ?? 0, freeDays);

    /// <summary>Returns the question about its time, if the answer could raise the score that counts; otherwise null.</summary>
    public OpenQuestion? Question(decimal counted, int maxScore)
    {
        int most = Points ?? maxScore;
        return most > counted ? Lateness.Question(most, othersHaveTimes: true) : null;
    }
}
