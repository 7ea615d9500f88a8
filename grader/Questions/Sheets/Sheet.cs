namespace Labs.Grader.Questions;

/// <summary>One student's sheet.</summary>
/// <param name="Id">A code that the sheet shares with its key. It changes with the secret and the sources, and reveals neither.</param>
internal sealed record Sheet(Examinee Student, string Id)
{
    public IReadOnlyList<Question> Questions { get; init; } = [];

    /// <summary>The reason why there are no questions; empty if there are some.</summary>
    public string Problem { get; init; } = "";

    /// <summary>The code that the questions are about; null if there are no questions.</summary>
    public StudentCode? Code { get; init; }
}
