namespace Labs.Grader.Classes;

/// <summary>Grades the students for whom no submission counts, taking care not to overlook work that they did hand in.</summary>
/// <remarks>A student's state is "no submission" only if it is certain that there is no work. The state is "unresolved" while the
/// instructor has an open question about the student, or while any submission's author is unknown. An excuse, or a score that the
/// instructor has set (both make <see cref="GradeRecipient.IsSetOrExcused"/> true), takes precedence over either state. These students can
/// get points only through the instructor's adjustments.</remarks>
/// <param name="authorship">Matches the submissions that were downloaded from the learning platform to the students on the roster.</param>
/// <param name="versions">Used to find work that earlier runs recorded, but that the current download lacks.</param>
/// <param name="hasUnownedWork">Whether an earlier download had work that now belongs to no student.</param>
internal sealed class StudentsWithoutSubmission(
    IReadOnlyList<GradeRecipient> students, Authorship authorship, VersionCollector versions, bool hasUnownedWork)
{
    /// <summary>The questions that hold up these students' grades: about an author, an excuse, or work that has vanished.</summary>
    public IEnumerable<OpenQuestion> Questions => WithAllQuestions.Select(student => student.Question).OfType<OpenQuestion>();

    // All the students, each with the first question that applies, if any. A student's initial Question is about who wrote a submission.
    // The list is cached, because looking for vanished work reads the results folder.
    private List<GradeRecipient> WithAllQuestions => field ??=
    [
        .. students.Select(student =>
            student with { Question = student.Question ?? student.QuestionAboutExcuse ?? QuestionAboutVanishedWork(student) }),
    ];

    public IEnumerable<StudentGrade> Grades(int maxScore) => WithAllQuestions.Select(student => GradeOf(student, maxScore));

    /// <summary>Whether a question about a submission's authors needs no answer, because no answer could change a grade.</summary>
    /// <remarks>The question must not keep any submission's points from counting. And each of these students whom it concerns must be
    /// excused, or have a score that the instructor has set.</remarks>
    public bool IsSettledBySetScores(OpenQuestion question)
    {
        // DecisionRowNames are the submissions that the question is about. QuestionAbout is null if a submission's points count.
        bool holdsBackSubmission = question.DecisionRowNames.Any(name => authorship.QuestionAbout(name) is not null);
        var affected = students.Where(student => ReferenceEquals(student.Question, question));
        return !holdsBackSubmission && affected.All(student => student.IsSetOrExcused);
    }

    // Asks about work that an earlier download had for this student, or returns null if there is none that may count. Work vanishes if the
    // instructor had added its files to the old download by hand, or if the submission was removed on the platform.
    private OpenQuestion? QuestionAboutVanishedWork(GradeRecipient recipient)
    {
        if (recipient is not { IsSetOrExcused: false, Member: { } student })
            return null;

        // Take the recorded uploads that are gone from the download but could still count, the latest first.
        var gone = versions.RecordedWithoutGrading(submissions: [], team: [student])
            .Where(version => version.PastRecord is { MayCount: true })
            .OrderBy(version => version.LoadSources().AttemptsAgo)
            .ToList();
        return gone.Count == 0 ? null : VersionText.AskAboutMissingWork(student, gone);
    }

    private StudentGrade GradeOf(GradeRecipient student, int maxScore)
    {
        if (student.Question is not null || authorship.HasUnmatchedWork || hasUnownedWork)
        {
            string text = student.Question is null
                ? "unresolved: a submission whose author is unknown may be theirs"
                : GradeState.Unresolved;
            return StudentGrade.Calculate(student, points: null, maxScore, work: null, [new ScoreFact(text, ReviewReasons.Open)],
                GradeState.Unresolved);
        }

        // An adjustment is added to 0 points. Without one, the score stays empty.
        int? points = student.Adjustments.Count > 0 ? 0 : null;
        var fact = new ScoreFact(GradeState.NoSubmission, ReviewReasons.NoPoints);
        return StudentGrade.Calculate(student, points, maxScore, work: null, [fact], GradeState.NoSubmission);
    }
}
