using System.Globalization;

namespace Labs.Grader.Tests.Terms;

/// <summary>Compares generated terms with a plain calculation, up to the files to upload, and checks the laws of the policy.</summary>
/// <remarks><c>LABS_TERMS</c> has the first seed and the size of a share, as in <c>5000,100</c>. There are 31 shares.</remarks>
[Parallelizable(ParallelScope.Children)]
[Platform(Exclude = "Win")]
[Category("Thorough")]
public sealed class TermTruthTests
{
    private static readonly string[] WithVersions = ["git", "blackboard", "git", "brightspace"];

    [TestCaseSource(nameof(Seeds), new object[] { 0, 12 })]
    [TestCase(569801476, Description = "A total of repeating decimals, scaled for the upload, lies exactly halfway between two cells.")]
    public void Each_score_total_and_uploaded_cell_is_true(int seed)
    {
        var generator = new TermGenerator(seed) { UploadingTeams = 24 };

        using var run = new TermRun(generator.Draw([.. WithVersions, "git", "gradescope", "folders"]));

        TermCheck.AssertTrue(run);
    }

    [Test]
    public void Best_says_which_attempts_of_Gradescope_it_sees()
    {
        using var run = new TermRun(new TermGenerator(seed: 1).Draw("gradescope") with { Attempts = "best" });

        Assert.That(run.Batch(run.Term.Weeks[0], "--dry-run"), Does.Contain("with those of your earlier downloads"));
    }

    [TestCaseSource(nameof(Seeds), new object[] { 12, 1 })]
    public void Best_gives_no_less_than_latest(int seed)
    {
        var term = new TermGenerator(seed).Draw(WithVersions);

        AssertNoLoss(term with { Attempts = "latest" }, term with { Attempts = "best" });
    }

    // Before the deadline, a commit replaces those that it builds on. Otherwise, each punctual history would have to be graded.
    [TestCaseSource(nameof(Seeds), new object[] { 13, 1 })]
    [TestCase(683828256, Description = "Late work follows nine punctual commits that don't compile, which is one more than are graded.")]
    public void Under_best_work_on_a_later_late_day_costs_nothing(int seed)
    {
        var term = new TermGenerator(seed).Draw(WithVersions) with { Attempts = "best" };

        AssertNoLoss(term, WithMoreWork(term));
    }

    // A week's cell overrides a longer general one. And more hours that are not whole days would need each commit of a day graded.
    [TestCaseSource(nameof(Seeds), new object[] { 14, 1 })]
    public void A_first_extension_or_one_more_day_of_it_costs_nothing(int seed)
    {
        var term = new TermGenerator(seed).Draw(WithVersions) with { Attempts = seed % 3 == 0 ? null : "best" };
        var (before, after) = new Random(seed).OneOf((0, 12), (0, 36), (0, 48), (24, 48), (24, 96));

        AssertNoLoss(Extended(before), Extended(after));

        Term Extended(int hours) =>
            term.WithStudents(one => one with { Weeks = [.. one.Weeks.Select(own => own with { Extension = hours })] });
    }

    [TestCaseSource(nameof(Seeds), new object[] { 15, 1 })]
    [TestCase(207404064, Description = "Only a squashed branch and old commits have points, and the search before a 0 tries neither.")]
    public void One_more_late_day_costs_nothing(int seed)
    {
        using var run = new TermRun(new TermGenerator(seed).Draw(WithVersions) with { LateDays = 0 });
        for (int days = 1; days <= 4; days++)
        {
            var before = run.Scores();

            run.Course(days);

            AssertNoLoss(before, run);
        }
    }

    [TestCaseSource(nameof(Seeds), new object[] { 16, 1 })]
    public void One_version_a_day_gives_the_same_scores_as_uploads_and_as_commits(int seed)
    {
        var term = new TermGenerator(seed).Draw("blackboard", "brightspace");
        // Uploads and clones have different defaults.
        term = term with { Attempts = term.Attempts ?? "best" };

        using var uploads = new TermRun(term);
        using var commits = new TermRun(term with { Platform = "git" });

        Assert.That(commits.Scores(), Is.EqualTo(uploads.Scores()));
    }

    [TestCaseSource(nameof(Seeds), new object[] { 17, 1 })]
    public void A_resumed_batch_equals_a_fresh_one(int seed)
    {
        var earlier = new TermGenerator(seed).Draw(WithVersions);
        var later = WithMoreWork(earlier).WithStudents(one => one with { LabExtension = one.Id % 3 == 0 ? 24 : null });
        if (seed % 3 == 0) later = later with { Attempts = earlier.Attempts == "best" ? "latest" : "best" };
        using var resumed = new TermRun(earlier);

        resumed.Write(later);
        resumed.Grade();
        using var fresh = new TermRun(later);

        Assert.That(Cells(resumed), Is.EqualTo(Cells(fresh)));
        Assert.That(resumed.Folder.Read("course/totals.csv"), Is.EqualTo(fresh.Folder.Read("course/totals.csv")));
        resumed.Batch(later.Weeks[0]);
        Assert.That(later.Students.Select(one => resumed.VersionsGraded(one, later.Weeks[0])), Is.All.Zero, "nothing is graded twice");

        IEnumerable<string> Cells(TermRun run) =>
            from week in later.Weeks
            from column in (string[])["state", "score", "final_score", "with_late_days", "handed_in", "submission_hash", "arithmetic"]
            from student in later.Students
            select $"{student.Login} {week.Part} {column}: {string.Join("; ", FactsIn(run.Cell(student, week, column)))}";

        // Only the resumed folder has graded the earlier work, and so can tell that other work is newer than a set score.
        static IEnumerable<string> FactsIn(string cell) =>
            cell.TrimEnd(')').Split("; ").Select(fact => fact.TrimEnd(')'))
                .Where(fact => !fact.Contains(" would get ", StringComparison.Ordinal))
                .Where(fact => !fact.StartsWith("the set score replaces ", StringComparison.Ordinal));
    }

    [TestCaseSource(nameof(Seeds), new object[] { 18, 2 })]
    [TestCase(267669520, Description = "An earlier commit with a doubtful time is in the clones of two teammates.")]
    public void Advice_settles_its_question_and_changes_no_other_score(int seed)
    {
        var drawn = new TermGenerator(seed).Draw(WithVersions);
        using var run = new TermRun(drawn.WithStudents(one => one with { HasNote = one.Id == seed % 4 * 2 }));
        foreach (var week in drawn.Weeks)
        {
            var settled = run.Term.Students.Where(one => !IsOpen(one, week)).ToDictionary(one => one, one => run.Score(one, week));
            HashSet<string> answered = [];
            while (run.Term.Students.FirstOrDefault(one => IsOpen(one, week)) is { } student)
            {
                string question = run.Cell(student, week, "note");
                Assert.That(answered, Does.Not.Contain(question));
                answered.Add(question);

                Instructor.FollowAdvice(run, student, week, new Random(seed + answered.Count));

                Assert.That(settled.Keys.Select(one => run.Score(one, week)), Is.EqualTo(settled.Values), question);
            }
        }

        bool IsOpen(Student student, Week week) => run.Cell(student, week, "state") == "unresolved";
    }

    [TestCaseSource(nameof(Seeds), new object[] { 20, 1 })]
    public void A_student_who_did_nothing_this_week_gets_a_final_0_without_a_question(int seed)
    {
        var term = new TermGenerator(seed).Draw("git").WithHistories((_, history) => history with
        {
            Steps = [.. history.Steps.Select(step => step with { Work = step.Work with { Passes = step.Work.Passes is null ? null : 0 } })],
        });

        using var run = new TermRun(term);

        var states = term.Weeks.SelectMany(week => term.Students.Select(one => run.Cell(one, week, "state")));
        Assert.That(states, Has.None.EqualTo("unresolved"));
        TermCheck.AssertTrue(run);
    }

    [TestCaseSource(nameof(Seeds), new object[] { 21, 2 })]
    [TestCase(1042939482, Description = "Both commits of a question already have rows with corrected times.")]
    [TestCase(683829103, Description = "The chosen work gets no points, but an adjustment raises the score above 0.")]
    public void An_answer_never_hides_newer_work_that_could_get_more_points(int seed)
    {
        var drawn = new TermGenerator(seed).Draw(WithVersions).WithStudents(one => one with { HasNote = false });
        using var run = new TermRun(drawn with { Weeks = [drawn.Weeks[0]] });
        var events = new AnswersAndWork(run, new Random(seed));

        events.Answer();
        events.AddWorkAndCheck();
        events.ConfirmAndCheck();
        events.AddWorkAndCheck();
    }

    [TestCaseSource(nameof(Seeds), new object[] { 23, 1 })]
    public void A_set_score_never_hides_later_work(int seed)
    {
        var term = FirstWeekOf(new TermGenerator(seed).Draw("git", "blackboard", "moodle"))
            .WithStudents(one => one with { Weeks = [one.Weeks[0] with { Set = one.Id }] });
        using var run = new TermRun(term);

        run.Write(WithMoreWork(term));
        run.Grade();

        TermCheck.AssertTrue(run);
    }

    [TestCaseSource(nameof(Seeds), new object[] { 24, 1 })]
    public void A_download_that_replaces_an_attempt_never_hides_it(int seed)
    {
        var term = FirstWeekOf(new TermGenerator(seed) { UploadingTeams = 12 }.Draw("canvas", "moodle"));
        using var run = new TermRun(term with { Attempts = seed % 3 == 0 ? null : "best" });

        for (int download = 1; download <= 2; download++)
        {
            var random = new Random(seed + download);
            run.Write(run.Term.WithHistories((week, history) => history.WithMoreWork(week, random)));
            run.Batch(term.Weeks[0]);

            TermCheck.AssertBetterWorkIsNamed(run, term.Weeks[0]);
            var graded = term.Students.Where(one => run.Score(one, term.Weeks[0]) is not null).ToList();
            Assert.That(graded, Is.Not.Empty);
            foreach (var student in graded) AssertTrueIfFinal(run, run.Term, student);
        }
    }

    [TestCaseSource(nameof(Seeds), new object[] { 25, 1 })]
    [TestCase(875885326, Description = "A set score is below that of the commit whose time is corrected.")]
    [TestCase(875885348, Description = "A student with a set score gets no question.")]
    public void A_time_beside_the_name_of_a_clone_covers_no_later_commit(int seed)
    {
        var random = new Random(seed);
        var drawn = FirstWeekOf(new TermGenerator(seed).Draw("git")) with { Attempts = "best" };
        var term = WithMoreWork(drawn.WithHistories((week, _) => new([new(HistoryGenerator.DrawWork(random), week.Due.AddMinutes(20))])));
        var meant = term.WithHistories((week, history) => new([history.Steps[0] with { CorrectedTo = week.Due }, history.Steps[1]]));
        var first = term.Weeks[0];
        using var run = new TermRun(term);
        string time = $",{first.Due:yyyy-MM-dd HH:mm}";

        foreach (var team in term.Teams) Instructor.Write(run, first, team.Members[0].Login, time);
        run.Batch(first);

        foreach (var student in term.Students) AssertTrueIfFinal(run, meant, student);
        var rows = term.Students.SelectMany(one => Instructor.RowsOf(run, one, first).Take(1)).ToList();
        // Only an answer corrects the commit's time, and a student with a set score may get no question.
        var isAsked = term.Teams.Select(team => team.Members.SelectMany(one => Instructor.RowsOf(run, one, first)).Any()).ToList();
        var answered = term with { Teams = [.. term.Teams.Select((team, index) => isAsked[index] ? meant.Teams[index] : team)] };
        foreach (string row in rows) Instructor.Write(run, first, row, time);
        run.Batch(first);
        foreach (var student in term.Students) AssertTrueIfFinal(run, meant, student);
        Assert.That(term.Students.Select(one => run.Cell(one, first, "state")), Has.None.EqualTo("unresolved"));
        TermCheck.AssertBetterWorkIsNamed(run, first, hasAnswers: true, answered);
    }

    [TestCaseSource(nameof(Seeds), new object[] { 26, 1 })]
    public void A_regrade_gives_replaced_attempts_their_true_points(int seed)
    {
        using var run = new TermRun(UploadsOf(seed, "canvas", "moodle"), grades: false) { IsFaulty = true };
        var week = run.Term.Weeks[0];
        run.Batch(week);
        run.Write(WithMoreWork(run.Term));
        if (seed % 3 > 0) run.Batch(week);
        TermRun.ChangeSuite(run.Folder, week.Part);
        run.IsFaulty = false;

        run.Batch(week, "--regrade");

        AssertTrueAndFinal(run, run.Term);
    }

    [TestCaseSource(nameof(Seeds), new object[] { 27, 1 })]
    public void An_attempt_that_only_a_dry_run_has_seen_still_competes(int seed)
    {
        using var run = new TermRun(UploadsOf(seed, "canvas", "moodle"), grades: false);
        run.Batch(run.Term.Weeks[0], "--dry-run");

        run.Write(WithMoreWork(run.Term));
        run.Grade();

        AssertTrueAndFinal(run, run.Term);
        TermCheck.AssertTrue(run);
    }

    [TestCaseSource(nameof(Seeds), new object[] { 28, 1 })]
    public void A_waived_delay_covers_no_later_upload(int seed)
    {
        var term = UploadsOf(seed, "canvas", "moodle", "blackboard")
            .WithHistories((week, old) => new([.. old.Steps.Take(1).Select(step => step with { At = week.Due.AddMinutes(20) })]));
        var first = term.Weeks[0];
        var meant = WithMoreWork(term).WithHistories((week, both) =>
            new([.. both.Steps.Select((step, index) => index == 0 ? step with { CorrectedTo = week.Due } : step)]));
        var authors = term.Teams.Where(team => team.Histories[0].Steps.Length > 0).Select(team => team.Members[0]).ToList();
        string time = $",{first.Due:yyyy-MM-dd HH:mm}";
        using var run = new TermRun(term);

        Waive(third: 0);
        run.Batch(first);
        Waive(third: 1);
        run.Write(WithMoreWork(term));
        run.Batch(first);
        var ambiguous = Waive(third: 2).Where(one => new TrueScore(meant, one, first).HasDifferentResults);
        run.Batch(first);

        var asked = authors.FindAll(one => Instructor.RowsOf(run, one, first).Length > 0);
        foreach (var student in term.Students) AssertTrueIfFinal(run, meant, student);
        Assert.That(asked, Is.SubsetOf(ambiguous), run.Printed(first));
        foreach (var student in asked) Instructor.Write(run, first, Instructor.RowsOf(run, student, first)[0], time);
        run.Batch(first);
        AssertTrueAndFinal(run, meant);

        List<Student> Waive(int third)
        {
            var some = authors.FindAll(one => one.Id % 3 == third);
            foreach (var student in some) Instructor.Write(run, first, run.Cell(student, first, "student"), time);
            return some;
        }
    }

    [TestCaseSource(nameof(Seeds), new object[] { 29, 1 })]
    public void A_fetch_raises_a_question_exactly_if_a_pull_would_change_the_score(int seed)
    {
        var random = new Random(seed);
        var local = UploadsOf(seed, "blackboard") with { Platform = "git" };
        var pushed = local.WithHistories((week, old) =>
            old.WithMoreWork(week, random, isAtOnce: random.OneIn(2)).WithMoreWork(week, random));
        var first = local.Weeks[0];
        using var run = new TermRun(pushed, grades: false);
        foreach (var team in local.Teams.Where(team => team.Histories[0].Steps.Length > 0))
            new TermFiles(pushed, first, run.Folder).LeaveUnpulled(team.Members[0], commits: 2);

        run.Batch(first);

        foreach (var student in local.Students)
        {
            var (now, pulled) = (new TrueScore(local, student, first), new TrueScore(pushed, student, first));
            bool isSame = now.IsSet || now.OfWork(lateDays: 0) == pulled.OfWork(lateDays: 0);
            decimal? right = isSame ? now.With(lateDays: 0) : null;
            // A 0 may also wait for work that only shared late days would save.
            bool mayWait = !now.IsSet && now.OfWork(0) == 0 && Enumerable.Range(1, 20).Any(days => pulled.OfWork(days) != now.OfWork(days));
            Assert.That(run.Score(student, first), Is.AnyOf(right, mayWait ? null : right), TermCheck.Describe(run, student, first));
        }
    }

    [TestCaseSource(nameof(Seeds), new object[] { 30, 1 })]
    public void An_upload_after_the_last_download_holds_its_score_until_the_next_one(int seed)
    {
        var random = new Random(seed);
        var drawn = UploadsOf(seed, "moodle");
        var old = Enumerable.Range(seed, 1000).Select(next => drawn with { Seed = next })
            .First(one => new Export(one).Platform == "moodle");
        var now = old.WithHistories((week, history) => random.OneIn(2) ? history.WithMoreWork(week, random) : history);
        var first = old.Weeks[0];
        using var run = new TermRun(old, grades: false);
        GradeWith(roster: old, export: old);

        GradeWith(roster: seed % 3 == 0 ? old : now, export: seed % 3 == 1 ? old : now);

        foreach (var student in old.Students)
        {
            var truth = new TrueScore(old, student, first);
            bool waits = !truth.IsSet && new TrueScore(now, student, first).Steps.Length > truth.Steps.Length;
            Assert.That(run.Score(student, first), Is.EqualTo(waits ? null : truth.With(0)), TermCheck.Describe(run, student, first));
            if (waits) TermCheck.AssertNothingIsUploaded(run, student, first);
        }

        run.Write(now);
        GradeWith(roster: now, export: random.OneOf(old, now));

        AssertTrueAndFinal(run, now);
        TermCheck.AssertTrue(run);

        void GradeWith(Term roster, Term export)
        {
            run.Folder.Write($"roster-{first.Part}.csv", new Export(roster).WorksheetWithUploads(first));
            run.Folder.Write($"export-{first.Part}.csv", new Export(export).WorksheetWithUploads(first));
            run.Grade();
        }
    }

    private static Term UploadsOf(int seed, params string[] platforms) =>
        FirstWeekOf(new TermGenerator(seed) { UploadingTeams = 12 }.Draw(platforms)) with { Attempts = "best" };

    private static void AssertTrueAndFinal(TermRun run, Term truth)
    {
        var week = truth.Weeks[0];
        foreach (var one in truth.Students)
            Assert.That(run.Score(one, week), Is.EqualTo(new TrueScore(truth, one, week).With(0)), TermCheck.Describe(run, one, week));
    }

    private static void AssertTrueIfFinal(TermRun run, Term truth, Student student)
    {
        var week = truth.Weeks[0];
        decimal? right = new TrueScore(truth, student, week).With(lateDays: 0);
        Assert.That(run.Score(student, week), Is.Null.Or.EqualTo(right), TermCheck.Describe(run, student, week));
    }

    private static Term FirstWeekOf(Term term)
    {
        var plain = term.WithStudents(one => one with { HasNote = false, Weeks = [one.Weeks[0] with { IsExcusedOnPlatform = false }] });
        return plain with { Weeks = [term.Weeks[0]], Teams = [.. plain.Teams.Select(team => team with { HasCopy = false })] };
    }

    // Each test has its own seeds: it skips some shares of them, and takes the next ones.
    private static IEnumerable<int> Seeds(int skipped, int shares)
    {
        int[] range = [.. (Environment.GetEnvironmentVariable("LABS_TERMS") ?? "1,3").Split(',')
            .Select(number => int.Parse(number, CultureInfo.InvariantCulture))];
        return Enumerable.Range(range[0] + (skipped * range[1]), shares * range[1]);
    }

    private static Term WithMoreWork(Term term)
    {
        var random = new Random(term.Seed);
        return term.WithHistories((week, history) => history.WithMoreWork(week, random));
    }

    private static void AssertNoLoss(Term before, Term after)
    {
        using var first = new TermRun(before);
        using var second = new TermRun(after);
        AssertNoLoss(first.Scores(), second);
    }

    // An open question satisfies a law. The comparison with the truth shows that ordinary students get none.
    private static void AssertNoLoss(Dictionary<string, decimal?> before, TermRun after)
    {
        var lower = after.Scores().Where(now => now.Value < before[now.Key]);
        Assert.That(lower.Select(now => $"{now.Key}: {before[now.Key]} became {now.Value}"), Is.Empty);
        TermCheck.AssertTrue(after);
    }
}
