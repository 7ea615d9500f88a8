using System.Globalization;
using System.IO.Compression;
using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks on generated classes of every platform that a final score is right, empty, or on the list to check.</summary>
/// <remarks>The variable <c>LABS_CLASSES</c> has the first seed and the number of classes, as in <c>5000,2000</c>.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class TruthTests
{
    private static readonly LabCatalog Catalog = new(LabsProcess.Root);
    private static readonly Lab Echo = Catalog.LabOf("echo");
    private static readonly LabNames CourseLabs = new("echo", Catalog.Labs());
    private static readonly Deadline Due = Deadline.Read(TrueClass.Deadline);
    private static readonly ImportSettings Settings = new ImportSettings().WithLab(Catalog, Echo, withReference: []);

    private static IEnumerable<int> Seeds => (Environment.GetEnvironmentVariable("LABS_CLASSES") ?? "1,336").Split(',') is var range
        ? Enumerable.Range(int.Parse(range[0], CultureInfo.InvariantCulture), int.Parse(range[1], CultureInfo.InvariantCulture))
        : [];

    [Test]
    public void An_undisturbed_class_has_the_true_scores_and_no_question()
    {
        foreach (int seed in Seeds.Where((_, i) => i % 6 == 0))
        {
            var truth = new TrueClass(seed, isDisturbed: false);

            var (grades, questions) = Grade(truth, seed);

            Assert.That(questions, Is.Empty, $"seed {seed}, {truth}");
            Assert.That(grades.Select(grade => grade.Score), Is.EqualTo(truth.Students.Select(one => one.Score)), $"seed {seed}, {truth}");
            Assert.That(grades.Select(grade => grade.ReviewReason is null), Is.EqualTo(truth.Students.Select(one => one.IsPlain)), $"seed {seed}, {truth}");
        }
    }

    [Test]
    [Category("Thorough")]
    public void In_a_disturbed_class_each_score_is_true_or_is_on_the_list_to_check()
    {
        // The long check takes many minutes, so one run must show all wrong classes.
        using var allClasses = Assert.EnterMultipleScope();
        int students = 0, open = 0, unseen = 0;
        foreach (int seed in Seeds)
        {
            var truth = new TrueClass(seed, isDisturbed: true);

            var (grades, questions) = GradeOrFail(truth, seed);

            foreach (var (student, grade) in truth.Students.Zip(grades))
            {
                students++;
                string where = $"{student.Name} in seed {seed}, {truth}";
                if (grade.State is GradeState.Unresolved or GradeState.NotGraded)
                {
                    open++;
                    Assert.That((grade.Score, grade.ReviewReason), Is.EqualTo(((decimal?)null, ReviewReasons.Open)), where);
                    Assert.That(questions.Length > 0 || (grade.State == GradeState.NotGraded && truth.HasUngraded), where);
                }
                else if (grade.Score != student.Score)
                {
                    unseen++;
                    Assert.That(student.HasSecret, $"{grade.Arithmetic} instead of {student.Score} for {where}");
                    Assert.That(grade.ReviewReason, Is.Not.Null, where);
                }
            }
        }

        TestContext.Out.WriteLine($"{open} of {students} students wait for a decision, and {unseen} have a wrong score for a reason that no input shows.");
        Assert.That(unseen, Is.Positive);
        Assert.That(open * 3, Is.LessThan(students), "asking about everybody would be right, too, but useless");
    }

    // This class has an extra folder around a single file from Canvas, whose id and name are those of two students. The folder was taken
    // for a submission without a time, so the batch asked for times, and not about the author.
    [Test]
    public void A_lone_upload_in_an_extra_folder_is_found_although_its_author_is_in_doubt()
    {
        const int Seed = 628036024;

        var (_, questions) = Grade(new TrueClass(Seed, isDisturbed: true), Seed);

        Assert.That(questions, Has.Some.StartsWith("vanderbergan_13 "));
    }

    // A refusal's own message doesn't say which class it is about.
    private static (StudentGrade[] Grades, string[] Questions) GradeOrFail(TrueClass truth, int seed)
    {
        try
        {
            return Grade(truth, seed);
        }
        catch (InputException refusal)
        {
            Assert.Fail($"{refusal.Message} in seed {seed}, {truth}");
            return ([], []);
        }
    }

    // Everything is as in a batch, except that the sources say their result. The grades are in the order of the students.
    private static (StudentGrade[] Grades, string[] Questions) Grade(TrueClass truth, int seed)
    {
        using var folder = new ScratchFolder();
        var results = new Dictionary<string, LabResult>();
        var settings = Answer(truth, folder, DownloadOf("class", truth.Files));
        var roster = settings.Roster;
        if (truth.EarlierFiles.Count > 0)
        {
            var (earlier, itsRules) = Read(DownloadOf("earlier", truth.EarlierFiles));
            var earlierRows = earlier.Submissions.Select(one => itsRules.ComputeGrades(one, countedResult: null));
            if (new TimeBindingsWriter(itsRules.TimeBindings).ToCsv(earlierRows) is { } times) folder.Write(ResultsLayout.Times, times);
        }

        var (import, rules) = Read(PathOf("class"));
        import.Listing.Unpacker.WriteCopies();
        var rows = import.Submissions.Select(one => import.Authorship.StudentsOf(one).Any(IsNotGraded)
            ? rules.ComputeGrades(one, countedResult: null, absence: GradeState.NotGraded)
            : rules.ComputeGrades(one, ResultOf(rules.GradeAndChoose(one, ResultOf).Counted.LoadSources()), ResultOf)).ToList();
        var byPlace = rows.SelectMany(row => row.Grades).Concat(rules.GradesWithoutSubmission())
            .ToDictionary(grade => grade.Recipient.Member!.Place);
        StudentGrade[] grades = [.. roster.Members.Select(member => byPlace[member.Place])];
        if (truth.HasUngraded || truth.Assignments.Length > 0 || truth.Students.Any(one => one.IsExcused))
            CheckUpload(truth, folder, Gradebook.ToCsv(rows, rules.GradesWithoutSubmission()), grades);
        return (grades, [.. rules.Questions(rows).Select(question => question.Problem)]);

        bool IsNotGraded(RosterStudent member) =>
            truth.Students.Any(one => $"{one.Login}@uni.example" == member.Email && one.Mishaps.Contains(TrueClass.Mishap.NotGradedYet));

        string PathOf(string name) => Path.Combine(folder.Path, seed % 2 == 0 ? $"{name}.zip" : name);

        string DownloadOf(string name, IEnumerable<(string Path, string Text)> files)
        {
            Write(PathOf(name), files);
            foreach (var student in truth.Students.Where(one => one.History.Length > 0 && name == "class"))
                Commit(Path.Combine(PathOf(name), truth.PathOf(student)), student);
            return PathOf(name);
        }

        (ClassImport, CourseRules) Read(string download)
        {
            var read = ClassImport.Read(download, new ResultsLayout(Path.Combine(folder.Path, "out")), settings);
            return (read, RulesOf(truth, read.Authorship, TimeBindings.Read(folder.Path)));
        }

        LabResult ResultOf(SubmittedVersion version) => version.Refusal is { } refusal
            ? SampleResult.Of("", points: 10) with { Refusal = refusal }
            : results.GetValueOrDefault(version.Path) ?? (results[version.Path] = Run(version));
    }

    // The instructor gives no option unasked, and truthfully states whatever the batch asks for.
    private static ImportSettings Answer(TrueClass truth, ScratchFolder folder, string download)
    {
        var (answers, hasTeams) = (new List<string>(), truth.HasTeams ? true : (bool?)null);
        folder.Write("roster.csv", truth.Roster);
        for (int round = 0; round < 4; round++)
        {
            var options = RosterOptions.Parse(answers) with { Labs = CourseLabs };
            var settings = Settings with { Roster = RosterFile.Read($"{folder.Path}/roster.csv", options), HasTeams = hasTeams };
            var import = ClassImport.Read(download, new ResultsLayout(Path.Combine(folder.Path, "out")), settings);
            var rules = new CourseRules(import.Authorship, Due) { MaxScore = 30 };
            var rows =
                new Lazy<IReadOnlyList<GradedSubmission>>(() => [.. import.Submissions.Select(one => rules.ComputeGrades(one, null))]);
            var missing = new MissingOptions(settings, rules, rows) { GivenDeadline = null, Results = folder.Path };
            if (Terms.RefusedBatch.Of(() => missing.RefuseIfAny(decisionErrors: [])) is not { } refusal) return settings;

            if (refusal.Message.Contains("--teams", StringComparison.Ordinal)) hasTeams = false;
            foreach (string heading in refusal.Columns)
            {
                if (heading is "Notes" or "Task") folder.Write("roster.csv", truth.TidyRoster);
                else answers.Add($"{FieldOf(heading)}={heading}");
            }
        }

        throw new AssertionException($"The batch keeps asking about {truth}");

        static string FieldOf(string heading) => heading switch
        {
            "Nachteilsausgleich" => "extra days",
            "Eingang" or "Eingang (UTC)" => "submitted",
            "Weekday" => "section",
            _ => "ignore",
        };
    }

    private static LabResult Run(SubmittedVersion version)
    {
        var files = version.IsCommitNotCheckedOut ? version.Files : new SubmissionLocator(Catalog, Echo, ["echo"]).Read(version.Path).Files;
        Assert.That(SourceHash.Of(files), Is.EqualTo(version.Hash));
        string passes = Encoding.UTF8.GetString(files[0].Content).Split(' ') is ["//", "passes", var names, _] ? names : "";
        return SampleResult.Of(passes, points: 10) with { SubmissionHash = version.Hash };
    }

    // If a team's name has two meanings, the instructor is told so, and names the members.
    private static CourseRules RulesOf(TrueClass truth, Authorship authorship, TimeBindings known, bool namesTeams = true)
    {
        var file = AdjustmentFile.Read("adjustments.csv", Table.Parse("", Encoding.UTF8.GetBytes(truth.Adjustments(namesTeams))));
        try
        {
            return new CourseRules(authorship, Due, file) { MaxScore = 30, TimeBindings = known };
        }
        catch (InputException error) when (namesTeams && error.Message.Contains(", but also the group of ", StringComparison.Ordinal))
        {
            return RulesOf(truth, authorship, known, namesTeams: false);
        }
    }

    // The scores go only into the lab's own column. The course has a second lab, which lacks one student, and in which all others
    // have 70 of 70 points.
    private static void CheckUpload(TrueClass truth, ScratchFolder folder, string gradebook, StudentGrade[] grades)
    {
        folder.Write("echo/batch.txt", $"{new BatchSettings("echo", "a", Release.Current, "seed 0x1", "own", "3 a", "", "30", "a")}\n");
        folder.Write("echo/gradebook.csv", gradebook);
        folder.Write("course.csv", "results,weight\necho,30\n");
        folder.Write("canvas.csv", truth.GradeFile);
        var problems = new CourseProblems();
        var (lab, canvas) = (CourseFile.Read($"{folder.Path}/course.csv", problems)[0], Path.Combine(folder.Path, "canvas.csv"));
        string? own = truth.Assignments.FirstOrDefault(name => name.Contains("echo", StringComparison.Ordinal));
        Assert.That(() => GradeFile.Read(canvas, "echo", column: null), Throws.TypeOf<InputException>(), $"{truth}");
        var file = own is null ? null : GradeFile.Read(canvas, "echo", own);
        if (file is not null) lab = LabColumns.Assign([lab with { Name = own!, IsNamed = true }], file.Sheet, canvas, problems)[0];
        problems.ThrowIfAny();
        var missing = lab.Scores[gradebook.Length % lab.Scores.Count];
        var second = new CourseLab("second", 70, [.. lab.Scores.Except([missing]).Select(score => new LabScore(score.Member, [70], 70))]);

        var totals = new CourseGradebook([lab, second], lateDays: 0, file).Totals.ToDictionary(total => total.Person.IdOf(IdKind.Email)!);

        foreach (var (student, grade) in truth.Students.Zip(grades))
        {
            string? right = missing.Member.Email == $"{student.Login}@uni.example" ? null
                : student.IsExcused || (student.Id == 12 && own is not null) ? "70/70"
                : grade.ReviewReason == ReviewReasons.Open ? null
                : $"{PointsText.Format(70 + (grade.Score ?? 0))}/100";
            var total = totals.GetValueOrDefault($"{student.Login}@uni.example");
            string? found = total is null ? null : $"{PointsText.Format(total.Score)}/{PointsText.Format(total.MaxScore)}";
            Assert.That(found, Is.EqualTo(right), $"{student.Name} in {truth}");
        }
    }

    private static void Commit(string clone, TrueClass.Student student) => CloneTests.Run(clone, $$"""
        day() { echo "@$(({{new DateTimeOffset(student.At, TimeSpan.FromHours(2)).ToUnixTimeSeconds()}} + $1 * 86400)) +0200"; }
        save() { git add . && GIT_COMMITTER_DATE=$(day $1) git -c user.name=A -c user.email=a commit -qm work --date "$(day ${2:-$1})"; }
        draft() { file=$(find . -name EchoServer.cs) && work=$(<"$file") && echo \ x >> "$file" && save $1 && printf %s "$work" > "$file"; }
        git init --quiet --initial-branch main && {{student.History}}
        """);

    private static void Write(string download, IEnumerable<(string Path, string Text)> files)
    {
        if (download.EndsWith(".zip", StringComparison.Ordinal))
        {
            File.WriteAllBytes(download, Zip(files));
            return;
        }

        foreach (var (name, content) in Packed(files))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(download, name))!);
            File.WriteAllBytes(Path.Combine(download, name), content);
        }
    }

    // A folder whose name ends in '.zip' becomes an archive.
    private static IEnumerable<(string Path, byte[] Content)> Packed(IEnumerable<(string Path, string Text)> files) => files
        .GroupBy(file => file.Path.Split(".zip/")[0])
        .Select(same => same.First() is var (path, text) && path == same.Key
            ? (path, Encoding.UTF8.GetBytes(text))
            : ($"{same.Key}.zip", Zip(same.Select(file => (file.Path[$"{same.Key}.zip/".Length..], file.Text)))));

    private static byte[] Zip(IEnumerable<(string Path, string Text)> files)
    {
        using var bytes = new MemoryStream();
        using (var zip = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            foreach (var (name, content) in Packed(files))
            {
                using var file = zip.CreateEntry(name, CompressionLevel.NoCompression).Open();
                file.Write(content);
            }
        }

        return bytes.ToArray();
    }
}
