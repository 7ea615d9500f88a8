namespace Labs.Grader.Classes;

/// <summary>Gives grades to the students for whom no submission counts. They get points only by an adjustment.</summary>
/// <remarks>Such a student's state is "no submission" only if it is certain that there is no work. If a question concerns the student, or
/// if any submission's author is unknown, the state is "unresolved". An excuse or a score that the instructor has set comes before
/// both.</remarks>
internal sealed class StudentsWithoutSubmission(IReadOnlyList<Recipient> students, Authorship authorship, VersionCollector versions)
{
    /// <summary>The questions that these students wait for: about an author, an excuse, or work that an earlier download had.</summary>
    public IEnumerable<OpenQuestion> Questions => WithAllQuestions.Select(student => student.Question).OfType<OpenQuestion>();

    // This reads the results folder, so it is done only once.
    private List<Recipient> WithAllQuestions => field ??=
    [
        .. students.Select(student =>
            student with { Question = student.Question ?? student.QuestionAboutExcuse ?? QuestionAboutVanishedWork(student) }),
    ];

    /// <summary>Lists the grades.</summary>
    public IEnumerable<StudentGrade> Grades(int maxScore) => WithAllQuestions.Select(student => GradeOf(student, maxScore));

    /// <summary>Whether a question about authors needs no answer, because it affects only these students, and their scores are
    /// set.</summary>
    public bool IsSettledBySetScores(OpenQuestion question)
    {
        bool holdsBackSubmission = question.Rows.Any(name => authorship.QuestionAbout(name) is not null);
        var affected = students.Where(student => ReferenceEquals(student.Question, question));
        return !holdsBackSubmission && affected.All(student => student.IsSet);
    }

    // A new download lacks the files that the instructor had added, and a submission that was removed on the platform.
    private OpenQuestion? QuestionAboutVanishedWork(Recipient recipient)
    {
        if (recipient is not { IsSet: false, Member: { } student })
            return null;

        var gone = versions.RecordedWithoutGrading([], [student])
            .Where(version => version.Recorded is { MayCount: true })
            .OrderBy(version => version.Open().AttemptsAgo)
            .ToList();
        return gone.Count == 0 ? null : VersionText.Missing(student, gone);
    }

    private StudentGrade GradeOf(Recipient student, int maxScore)
    {
        if (student.Question is not null || authorship.HasUnmatchedWork)
        {
            string text = student.Question is null
                ? "unresolved: a submission whose author is unknown may be theirs"
                : GradeState.Unresolved;
            return StudentGrade.Of(student, points: null, maxScore, work: null, [new Fact(text, Reasons.Open)], GradeState.Unresolved);
        }

        // An adjustment is added to 0 points. Without one, the score stays empty.
        int? points = student.Adjustments.Count > 0 ? 0 : null;
        var fact = new Fact(GradeState.NoSubmission, Reasons.NoPoints);
        return StudentGrade.Of(student, points, maxScore, work: null, [fact], GradeState.NoSubmission);
    }
}
