namespace Labs.Grader.Questions;

/// <summary>One student's printed quiz: the questions about their submission, or the reason why there are none.</summary>
/// <param name="Id">A short hash that is printed on both the sheet and its answer key, to match them and to recognize an outdated sheet. It
/// changes with the instructor's secret and the student's sources, and reveals neither.</param>
internal sealed record Sheet(Examinee Student, string Id)
{
    public IReadOnlyList<Question> Questions { get; init; } = [];

    /// <summary>The reason why there are no questions; empty if there are some.</summary>
    public string Problem { get; init; } = "";

    /// <summary>The code that the questions are about; null if there are no questions.</summary>
    public StudentCode? Code { get; init; }
}
