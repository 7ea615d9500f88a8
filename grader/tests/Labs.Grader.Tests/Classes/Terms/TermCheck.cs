using Labs.Grader.Classes;

namespace Labs.Grader.Tests.Terms;

/// <summary>Compares the files of a graded term with the truth.</summary>
internal static class TermCheck
{
    public static void AssertTrue(TermRun run)
    {
        foreach (var student in run.Term.Students)
        {
            foreach (var week in run.Term.Weeks) AssertScore(run, student, week);
            AssertTotal(run, student);
        }

        foreach (var week in run.Term.Weeks) AssertBetterWorkIsNamed(run, week);
        foreach (var week in run.Term.Weeks) AssertPrintedNamesAreAccepted(run, week);
    }

    /// <summary>Checks that each line names the graded work that would get more than the final score.</summary>
    /// <remarks>If answers have corrected some times, <paramref name="meant"/> is the term with those times.</remarks>
    public static void AssertBetterWorkIsNamed(TermRun run, Week week, bool hasAnswers = false, Term? meant = null)
    {
        foreach (var student in run.Term.Students)
        {
            var truth = new TrueScore(meant ?? run.Term, student, week);
            string line = run.Cell(student, week, "arithmetic");
            // An answer may have given a rebased commit a time that the term doesn't have.
            var retimed = truth.Steps.Where(step => hasAnswers && step.RebasedAt is not null).Select(step => step.Work);
            var graded = truth.Steps.Select(step => step.Work).Except(retimed).Where(work => run.HasGraded(student, week, work));
            var better = graded.Where(work => truth.Of(work) > run.Score(student, week)).Distinct().ToList();
            // A set score may simply replace the points of the only such work. Its line then says so, and is listed as adjusted.
            if (better is [var only] && student.Weeks[week.Index].Set is not null
                && line.Contains("the set score replaces", StringComparison.Ordinal))
            {
                Assert.That(line, Does.Contain($" replaces {truth.AfterPenalty(only):0.##} point").Or.Contain(" replaces up to "));
                continue;
            }

            foreach (var work in better)
            {
                string where = $"{work} is hidden for {Describe(run, student, week)}";
                Assert.That(line, Does.Contain($" would get {truth.AfterPenalty(work):0.##} point").Or.Contain(" would get up to "), where);
                bool isSetAside = student.Weeks[week.Index].Set is null && (hasAnswers || run.Term.Attempts == "latest");
                if (!isSetAside) Assert.That(BetterWorkIn(run.Printed(week)), Has.Some.Contain(student.Name), where);
            }
        }
    }

    /// <summary>Checks that a student has no total, and that no file to upload has a new score.</summary>
    public static void AssertNothingIsUploaded(TermRun run, Student student, Week week)
    {
        Assert.That(run.Score(student, null), Is.Null, Describe(run, student, week));
        AssertUpload(run, student, week, score: null, max: 0);
        AssertUpload(run, student, week: null, score: null, max: 0);
    }

    // The names come from the gradebook and from matching.csv. Each must stand for its student in the decisions and in the adjustments.
    private static void AssertPrintedNamesAreAccepted(TermRun run, Week week)
    {
        var authors = run.AuthorsOf(week);
        string[] labels = SampleGradebook.Column(run.Folder.Read($"{week.Part}/matching.csv"), "students");
        var printed = (
            from student in run.Term.Students
            where !run.Term.Lacks(student, week)
            let label = labels.Where(text => text.EndsWith($" ({student.Login})", StringComparison.Ordinal) && !text.Contains(';'))
            from name in label.Append(run.Cell(student, week, "name")).Append(run.Cell(student, week, "login")).Distinct()
            select (student.Login, Name: name)).ToList();

        var file = AdjustmentFile.None with { Remarks = [.. printed.Select(one => new Remark(Line: 2, one.Name, Text: one.Name))] };
        var remarked = GradeRecipient.All(authors, file).SelectMany(one => one.Remarks, (one, remark) => (one.Member!.Login, remark.Text));
        var decided = printed.SelectMany(
            one => DecidedStudents.Resolve(new Decision("", "work", one.Name, At: null), authors.Roster, authors.Submissions),
            (one, named) => (named.Login, one.Name));

        Assert.That(remarked.Order(), Is.EqualTo(printed.Order()));
        Assert.That(decided, Is.EqualTo(printed));
    }

    private static IEnumerable<string> BetterWorkIn(string output) => output.Split('\n')
        .SkipWhile(line => !line.StartsWith("  Graded work would get more", StringComparison.Ordinal)).Skip(1)
        .TakeWhile(line => line.StartsWith("    ", StringComparison.Ordinal));

    private static void AssertScore(TermRun run, Student student, Week week)
    {
        var term = run.IsUploaded(week) ? run.Term : run.Term.WithStudents(WithoutPlatform);
        var truth = new TrueScore(term, term.Students.Single(one => one.Id == student.Id), week);
        string where = Describe(run, student, week);
        decimal? score = run.Score(student, week);
        if (run.Cell(student, week, "state") == "unresolved")
        {
            Assert.That(truth.IsOrdinary, Is.False, $"a needless question about {where}");
            Assert.That(score, Is.Null, where);
        }
        else
        {
            Assert.That(score, Is.EqualTo(truth.With(lateDays: 0)), $"the score of {where}");
            Assert.That(truth.IsDoubtfulZero && !truth.IsSet, Is.False, $"a final 0 for {where}");
            if (truth.HasHiddenPoints && !truth.IsSet)
                Assert.That(run.Cell(student, week, "arithmetic"), Does.Contain("the grader also tried"), where);
        }

        // Beside the latest, eight commits compete. If none gets points, a few branches and earlier commits are tried.
        Assert.That(run.VersionsGraded(student, week), Is.AtMost(truth.IsPunctualWithPoints ? 1 : 14), $"the graded versions of {where}");
        if (run.IsUploaded(week) && !run.Term.Lacks(student, week)) AssertUpload(run, student, week, score, truth.Max);
    }

    private static void AssertTotal(TermRun run, Student student)
    {
        var term = run.Term;
        var (total, max) = TrueScore.TotalOf(term, student);
        string where = string.Join('\n', term.Weeks.Select(week => Describe(run, student, week)));
        bool isOrdinary = term.Weeks.All(week => new TrueScore(term, student, week).IsOrdinary);
        bool isInDoubt = term.Weeks.Any(week => term.Lacks(student, week) || new Export(term).IsCorrected(student, week));
        bool isSettled = max > 0 && !isInDoubt && (isOrdinary || run.Score(student, null) is not null);
        decimal? right = isSettled ? TrueScore.Rounded(total) : null;
        Assert.That(run.Score(student, null), Is.EqualTo(right), $"the total with {term.LateDays} late days of {where}");
        AssertUpload(run, student, null, isSettled ? total : null, max);
    }

    private static void AssertUpload(TermRun run, Student student, Week? week, decimal? score, decimal max)
    {
        var export = new Export(run.Term);
        string upload = run.Folder.Read($"{week?.Part ?? "course"}/{export.Platform}.csv");
        string right = export.RightCell(student, week, score, max);
        Assert.That(export.CellIn(upload, student, week), Is.EqualTo(right), $"the cell of {student.Login} in\n{upload}");
    }

    private static Student WithoutPlatform(Student student) =>
        student with { Weeks = [.. student.Weeks.Select(week => week with { IsExcusedOnPlatform = false })] };

    public static string Describe(TermRun run, Student student, Week week) => string.Join("\n  ",
    [
        $"{student.Login} in week {week.Part} ({run.Term.Platform}, {run.Term.Attempts})", run.Folder.Read($"deadline-{week.Part}.txt"),
        $"{student.Weeks[week.Index]}, lab {student.LabExtension}, general {student.GeneralExtension}",
        .. new TrueScore(run.Term, student, week).Steps.Select((step, index) => $"{index}: {step}"),
        .. ((string[])["arithmetic", "note", "with_late_days"]).Select(column => run.Cell(student, week, column)),
    ]);
}
