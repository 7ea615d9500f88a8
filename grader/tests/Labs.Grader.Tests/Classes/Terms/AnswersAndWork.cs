namespace Labs.Grader.Tests.Terms;

/// <summary>Lets answers and new work follow each other in a graded week, and checks the scores after each resume.</summary>
internal sealed class AnswersAndWork(TermRun run, Random random)
{
    private readonly Week _week = run.Term.Weeks[0];

    // The score that the instructor's answer gives.
    private readonly Dictionary<Student, decimal> _answered = [];

    /// <summary>Settles all questions, and then writes 'counts' beside each student's version.</summary>
    public void Answer()
    {
        while (run.Term.Students.FirstOrDefault(IsOpen) is { } student) Instructor.FollowAdvice(run, student, _week, random);

        foreach (var student in run.Term.Teams.Where(team => !team.HasCopy).Select(team => team.Members[0]))
        {
            if (Truth(student).IsSet || Truth(student).Steps.Length == 0) continue;
            Instructor.Write(run, _week, NameOfCounted(student));
            _answered[student] = run.Score(student, _week)!.Value;
        }

        // Otherwise, the grader first reads the answers together with the new work.
        if (random.OneIn(2)) run.Batch(_week);
    }

    /// <summary>Adds new work, resumes, and checks that exactly the work with more points raises a question.</summary>
    public void AddWorkAndCheck()
    {
        var before = _answered.Keys.ToDictionary(student => student, student => Truth(student).Steps.Length);
        run.Write(run.Term.WithHistories((week, old) => old.WithMoreWork(week, random, run.Term.Platform == "git" && random.OneIn(3))));
        run.Batch(_week);

        foreach (var (student, score) in _answered)
        {
            var truth = Truth(student);
            string where = TermCheck.Describe(run, student, _week);
            if (truth.Of(truth.Steps[before[student]].Work) > score)
            {
                Assert.That(run.Score(student, _week), Is.Null, $"an answer hides the newer work of {where}");
                Assert.That(Instructor.RowsOf(run, student, _week), Has.Length.AtLeast(2), where);
            }
            else if (score > truth.WithoutPoints)
            {
                Assert.That(run.Score(student, _week), Is.EqualTo(score), $"newer work that can't win changes the score of {where}");
            }
            else
            {
                // Work without points may wait for newer work that only shared late days would save.
                Assert.That(run.Score(student, _week), Is.Null.Or.EqualTo(score), $"newer work gives a wrong score to {where}");
            }
        }
    }

    /// <summary>Fills in the first row of each question, and checks that the old answers hold again.</summary>
    public void ConfirmAndCheck()
    {
        foreach (var student in _answered.Keys.Where(IsOpen)) Instructor.Write(run, _week, Instructor.RowsOf(run, student, _week)[0]);

        for (int resumes = 0; resumes < 2; resumes++)
        {
            run.Batch(_week);
            TermCheck.AssertBetterWorkIsNamed(run, _week, hasAnswers: true);
            foreach (var (student, score) in _answered)
                Assert.That(run.Score(student, _week), Is.EqualTo(score), TermCheck.Describe(run, student, _week));
        }
    }

    private TrueScore Truth(Student student) => new(run.Term, student, _week);

    private bool IsOpen(Student student) => run.Cell(student, _week, "state") == "unresolved";

    private string NameOfCounted(Student student)
    {
        string submission = run.Cell(student, _week, "student");
        if (run.Term.Platform == "git") return $"{submission}~{run.Cell(student, _week, "commit")[..7]}";

        string matching = run.Folder.Read($"{_week.Part}/matching.csv");
        return SampleGradebook.Column(matching, "item")[Array.IndexOf(SampleGradebook.Column(matching, "submission"), submission)];
    }
}
