using Labs.Grader.Terminal;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that an instructor sees each cell that may grant an extension, before and after deciding about its column.</summary>
/// <remarks>All work gets 30 points. Each late day costs 3 of them.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class UnknownColumnTests
{
    private const string Due = "2026-10-15 23:59 America/New_York, 10% a day, 3 days";
    private const string OnTime = "2026-10-15 10:00";
    private const string Late = "2026-10-17 10:00";

    [Test]
    public void No_cell_of_a_student_who_may_be_late_is_left_out_or_cut()
    {
        string remark = $"{new string('a', 600)} extension until 18 Oct {new string('z', 600)}";
        var punctual = Enumerable.Range(0, 30).Select(i => $"a{i},{OnTime},punctual {i}");
        var late = Enumerable.Range(0, 30).Select(i => $"b{i},{Late},late {i}");
        using var folder = ClassWith("Notes", [.. punctual, .. late, $"cy,{Late},{remark}", "di,,has not submitted"]);

        string question = Refusal(folder).Problems.Single();

        foreach (int i in Enumerable.Range(0, 30)) Assert.That(question, Does.Contain($"'late {i}' (b{i}*)"));
        Assert.That(question, Does.Contain($"'{remark}' (cy*)").And.Contain("'has not submitted' (di*)"));
        Assert.That(question, Does.Contain("'punctual 4' (a4), and other entries of 25 students."));
    }

    [Test]
    public void Each_late_student_is_named_beside_a_shared_entry()
    {
        var rows = Enumerable.Range(0, 8).Select(i => $"s{i},{(i < 3 ? OnTime : Late)},2");
        using var folder = ClassWith("Granted", [.. rows]);

        Assert.That(Refusal(folder).Problems.Single(), Does.Contain("has '2' (s3*, s4*, s5*, s6*, s7* and 3 more)."));
    }

    [Test]
    public void Without_the_deadlines_zone_a_student_who_is_late_in_some_zone_may_be_late()
    {
        using var folder = ClassWith("Granted", "bo,2026-10-15 10:30 UTC,2");

        var refusal = RefusedBatch.Of(() => Run(folder, "--deadline", "2026-10-15 23:59, 10% a day"))!;

        Assert.That(refusal.Problems, Has.Length.EqualTo(2).And.One.Contains("'2' (bo*)"));
    }

    [Test]
    public void Answers_add_up_and_a_new_answer_about_the_same_column_replaces_the_old_one()
    {
        using var folder = ClassWith("Granted,Major", $"bo,{Late},2,");
        Run(folder, "--deadline", Due, "--roster-column", "extra-days=Granted");
        folder.Write("roster.csv", $"login,submitted,Granted,Major\nbo,{Late},2,Law");

        Run(folder, "--roster-column", "ignore=Major");
        string withBoth = Score(folder);
        Run(folder, "--roster-column", "ignore=granted");

        Assert.That((withBoth, Score(folder)), Is.EqualTo(("30", "24")));
    }

    [Test]
    public void The_instructor_but_not_the_student_sees_what_is_later_written_into_an_ignored_column()
    {
        using var folder = ClassWith("Notes", $"ana,{OnTime},prefers email", $"bo,{Late},");
        Run(folder, "--deadline", Due, "--roster-column", "ignore=Notes");
        folder.Write("roster.csv", $"login,submitted,Notes\nana,{OnTime},prefers email\nbo,{Late},in hospital");

        string output = Run(folder, "--feedback", "feedback");

        string[] checklist = [output[output.IndexOf("Check before", StringComparison.Ordinal)..], folder.Read("out/index.html")];
        Assert.That(checklist, Is.All.Contains("in hospital").And.All.Contains("prefers email"));
        var ofStudents = ((string[])["out/bo", "feedback"]).SelectMany(
            name => Directory.GetFiles($"{folder.Path}/{name}", "*", SearchOption.AllDirectories));
        Assert.That(ofStudents.Select(File.ReadAllText).Append(folder.Read("out/gradebook.csv")), Has.None.Contains("in hospital"));
    }

    [Test]
    public void A_moved_file_is_asked_for_and_not_forgotten()
    {
        using var folder = ClassWith("Notes", $"bo,{Late},");
        folder.Write("deadline.txt", Due);
        Run(folder, "--deadline", "deadline.txt");
        File.Delete($"{folder.Path}/deadline.txt");

        Assert.That(() => Run(folder), Throws.TypeOf<InputException>().With.Message.EndsWith("name its new place with --deadline FILE"));
    }

    [Test]
    public void All_questions_about_an_ordinary_class_fit_a_small_terminal()
    {
        string[] majors = ["Computer Science", "Mathematics", "Physics"];
        string[] notes = ["extension until 18 Oct", "prefers email", "changed section", "exchange student"];
        var rows = Enumerable.Range(0, 40).Select(i =>
            $"student{i},{(i % 8 == 0 ? Late : "2026-10-13 10:00")},Group {i / 2},{majors[i % 3]},{(i % 4 == 0 ? notes[i / 4 % 4] : "")}");
        using var folder = ClassWith("group,Major,Notes", [.. rows]);
        string assignments = string.Join(',', Enumerable.Range(1, 12).Select(i => $"{(i % 2 == 0 ? "Lab" : "Reading")} {i} ({100 + i})"));
        folder.Write("export.csv", $"Student,ID,SIS User ID,SIS Login ID,Section,{assignments}\nAna,11,41,student1,A\n");

        var refusal = RefusedBatch.Of(() => Run(folder, "--deadline", "2026-10-15 23:59, 10% a day", "--grade-file", "export.csv"))!;

        string screen = WindowLine.Wrap($"labs: {refusal.Message}", width: 80);
        Assert.That((refusal.Problems.Length, refusal.Columns.Length), Is.EqualTo((4, 2)));
        Assert.That(screen.Split('\n'), Has.Length.LessThan(24), screen);
    }

    // A student with a time has handed in work.
    private static ScratchFolder ClassWith(string headings, params string[] rows)
    {
        var folder = new ScratchFolder();
        folder.Write("roster.csv", string.Join('\n', rows.Prepend($"login,submitted,{headings}")));
        foreach (string[] cells in rows.Select(row => row.Split(',')).Where(cells => cells[1] != ""))
            folder.Write($"class/{cells[0]}/Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: 1)));
        return folder;
    }

    private static RefusedBatch Refusal(ScratchFolder folder) =>
        RefusedBatch.Of(() => Run(folder, "--deadline", Due)) ?? throw new AssertionException("The batch was not refused.");

    private static string Run(ScratchFolder folder, params string[] options) => TermRun.Run(
        folder,
        ["batch", Term.Lab, "class", "--out", "out", "--resume", "--part", "A", "--trials", "1", "--roster", "roster.csv", .. options],
        graded: []);

    private static string Score(ScratchFolder folder) => SampleGradebook.Column(folder.Read("out/gradebook.csv"), "final_score").Single();
}
