namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that the checklist shows each unread column or sheet in one line, and that a column of excuses is refused.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class UnreadTextTests
{
    private const string OnTime = "2026-10-15 10:00";
    private const string Late = "2026-10-17 10:00";
    private const string Three =
        $"login|name|team|submitted/ana|Ana Vell|Owls|{OnTime}/bo|Bo Tarn|Herons|{Late}/cy|Cy Orr|Herons|{OnTime}";

    private static readonly string[] FirstSheet = ["--roster-sheet", "Empty", "--teams", "no"];

    [Test]
    public void A_column_with_gaps_is_quoted_for_punctual_students_too([Values] bool isIgnored)
    {
        using var folder = ClassWith("Bonus", [.. Enumerable.Range(0, 8).Select(i => $"s{i},{OnTime},{(i < 5 ? "2" : "")}")]);

        string output = Run(folder, isIgnored ? Ignoring("Bonus") : []);

        Assert.That(Quotes(output), Is.EqualTo(["Column 'Bonus': '2' (s0, s1, s2, s3, s4)."]));
    }

    [Test]
    public void A_full_column_shows_only_excuses_and_the_uncommon_entries_of_students_who_lose_points()
    {
        string[] status = ["on leave", "in hospital", "Enrolled", "auditing", "Excused by the dean", "EX", "not excused"];
        var rows = Enumerable.Range(0, 40).Select(i => $"s{i},{i switch { 0 => "", < 3 => Late, _ => OnTime }},"
            + $"{i + 1},2004-03-{(i % 28) + 1},Computer Science,Advisor {i % 8},{status.ElementAtOrDefault(i) ?? "Enrolled"}");
        using var folder = ClassWith("No.,Born,Major,Advisor,Status", [.. rows], handedIn: 6);

        string output = Run(folder, Ignoring("No.", "Born", "Major", "Advisor", "Status"));

        Assert.That(Quotes(output), Is.EqualTo(
        [
            "Column 'No.': 40 entries.", "Column 'Born': 40 entries.", "Column 'Major': 40 entries.", "Column 'Advisor': 40 entries.",
            "Column 'Status': 'on leave' (s0*), 'in hospital' (s1*), 'not excused' (s6*), 'Excused by the dean' (s4), 'EX' (s5); "
                + "40 entries in all.",
        ]));
    }

    [Test]
    public void The_table_of_matches_has_the_entries_that_the_line_only_counts()
    {
        var rows = Enumerable.Range(0, 28).Select(i => $"s{i},{OnTime},{(i < 23 ? $"note {i}" : i == 23 ? "exempt" : "")}");
        using var folder = ClassWith("Notes", [.. rows]);

        string line = Quotes(Run(folder)).Single();

        Assert.That(line, Does.Contain("'exempt' (s23)").And.EndWith("'note 19' (s19), and other entries of 3 students."));
        Assert.That(UnreadRowsIn(folder), Has.One.EqualTo(("roster.csv, line 24", "s22", "Notes: note 22")));
    }

    [Test]
    public void An_excused_student_is_not_quoted_but_one_with_a_set_score_is()
    {
        using var folder = ClassWith("Notes", [$"ana,{OnTime},ill", $"bo,{OnTime},has left", $"cy,{OnTime},"]);
        folder.Write("out/adjustments.csv", "student,set,reason\nana,excused,Ill.\nbo,20,Oral exam.");

        Assert.That(Quotes(Run(folder)), Is.EqualTo(["Column 'Notes': 'has left' (bo)."]));
    }

    [Test]
    public void A_column_of_the_grade_file_is_apart_from_the_rosters_column_of_that_name()
    {
        using var folder = ClassWith("Notes", [$"ana,{OnTime},first year", $"bo,{OnTime},first year", $"cy,{OnTime},first year"]);
        folder.Write("export.csv", "Student,ID,SIS Login ID,Notes,Lab (1)\nAna,11,ana,2 more points,\nBo,12,bo,,\nZoe,13,zoe,other course,");

        string output = Run(folder, "--grade-file", "export.csv", "--grade-column", "1");

        Assert.That(Quotes(output), Is.EqualTo(
            ["Column 'Notes' of roster.csv: 3 entries.", "Column 'Notes' of export.csv: '2 more points' (ana)."]));
    }

    [Test]
    public void A_student_whom_Canvas_marks_as_late_counts_as_late_before_the_time_is_known()
    {
        using var folder = new ScratchFolder();
        folder.Write("roster.csv", "Student,ID,SIS Login ID,Status\nAna,11,ana,active\nBo,12,bo,has more time\nCy,13,cy,active");
        folder.Write("class/bo_LATE_12_9001_Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: 1)));

        Assert.That(Quotes(Run(folder, Ignoring("Status"))).Single(), Does.Contain("'has more time' (bo*)"));
    }

    [TestCase("Student|Days|Reason/Tarn, Bo|2|power cut", ": 'Days: 2 | Reason: power cut' (bo*).")]
    [TestCase("ana|5 more points", ": '5 more points' (ana).")]
    [TestCase("Excused/Ana Vell", ": 'Ana Vell' (ana); other rows: 'Excused'.")]
    [TestCase("Bo|Tarn|2", ": '2' (bo*).")]
    [TestCase("Herons|2", ": 'Herons | 2' (bo*, cy).")]
    [TestCase("name|Days/Bob Tarm|2", ": other rows: 'name: Bob Tarm | Days: 2'.")]
    [TestCase("login|Major|Bonus/ana|Law|5/bo|Law/cy|Law", ": 'Bonus: 5' (ana).")]
    [TestCase("login|Major/ana|Law/bo|Law/cy|Law", ".")]
    [TestCase("a/b/c/d/e/f/Give Bo more time", ": other rows: 'Give Bo more time', 'a', 'b', 'c', 'd', and 2 more.")]
    public void Another_sheet_is_quoted_after_the_rosters_sheet_has_been_chosen(string sheet, string quote)
    {
        using var folder = ClassWithSheet(TwoSheets.Of(Three, sheet));

        Assert.That(Quotes(Run(folder, FirstSheet)), Is.EqualTo([$"Sheet 'Class'{quote}"]));
    }

    [Test]
    public void A_hidden_or_ignored_sheet_is_quoted_too([Values] bool isHidden)
    {
        using var folder = ClassWithSheet(TwoSheets.Of(Three, "bo|2 days", isHidden));

        string output = Run(folder, ["--teams", "no", .. isHidden ? [] : Ignoring("sheet Class")]);

        Assert.That(Quotes(output), Is.EqualTo([$"{(isHidden ? "Hidden sheet" : "Sheet")} 'Class': '2 days' (bo*)."]));
        Assert.That(UnreadRowsIn(folder), Is.EqualTo([("roster.csv, sheet 'Class', line 1", "Bo Tarn (bo)", "2 days")]));
    }

    [Test]
    public void A_sheet_that_is_too_large_is_named_and_does_not_stop_the_batch()
    {
        const string Roster = "<row r='1'><c t='inlineStr'><is><t>login</t></is></c></row><row r='2'><c t='inlineStr'><is><t>bo</t></is></c></row>";
        using var folder = ClassWithSheet(TableTests.Book("<row r='200'><c r='XFD200'><v>1</v></c></row>", cover: Roster));
        folder.Write("out/decisions.csv", $"submission,student,submitted\nbo,,{OnTime}\nana,ignore,\ncy,ignore,");

        Assert.That(RefusedBatch.Of(() => Run(folder))?.Message, Does.Contain("--roster-sheet"));
        Assert.That(Quotes(Run(folder, FirstSheet)), Is.EqualTo(["Sheet 'Class', which is too large to show."]));
    }

    [TestCase("bo|visit", ", which is too large to show.")]
    [TestCase("|FALSE", ": '2 days' (bo*).")]
    public void A_log_is_only_named_but_empty_rows_make_no_log(string row, string quote)
    {
        using var folder = ClassWithSheet(TwoSheets.Of(Three, string.Join('/', Enumerable.Repeat(row, 120).Prepend("bo|2 days"))));

        Assert.That(Quotes(Run(folder, FirstSheet)), Is.EqualTo([$"Sheet 'Class'{quote}"]));
    }

    [TestCase("Excused")]
    [TestCase("exempt?")]
    [TestCase("Excused from kv-server")]
    public void A_column_of_excuses_is_refused_until_it_is_ignored(string heading)
    {
        using var folder = ClassWith(heading, [$"ana,{OnTime},yes", $"bo,{Late},yes", $"cy,{OnTime},no"]);

        string question = RefusedBatch.Of(() => Run(folder))!.Problems.Single();

        Assert.That(question, Does.Contain("has 'yes' (ana, bo).").And.Contain("adjustments.csv").And.Contain($"ignore={heading}"));
        Assert.That(Quotes(Run(folder, Ignoring(heading))), Is.EqualTo([$"Column '{heading}': 'yes' (bo*, ana)."]));
    }

    [Test]
    public void Each_student_of_an_ignored_column_of_excuses_is_named_even_if_it_is_full()
    {
        using var folder = ClassWith("Excused", [.. Enumerable.Range(0, 22).Select(i => $"s{i},{OnTime},yes")]);

        Assert.That(Quotes(Run(folder, Ignoring("Excused"))).Single(), Does.Contain("(s0, ").And.EndWith(", s21); 22 entries in all."));
    }

    [TestCase("Excused", "no")]
    [TestCase("Excused (raft)", "yes")]
    [TestCase("Excused absences", "2")]
    public void A_column_that_excuses_nobody_from_this_lab_costs_no_step(string heading, string cell)
    {
        using var folder = ClassWith(heading, [$"ana,{OnTime},{cell}"]);

        Assert.That(RefusedBatch.Of(() => Run(folder)), Is.Null);
    }

    [Test]
    public void A_read_only_column_before_the_assignments_of_Canvas_is_unknown()
    {
        using var folder = ClassWith("", [$"bo,{Late},"]);
        folder.Write("export.csv", "Student,ID,SIS Login ID,Days granted,Lab (1),Punkte\nPoints Possible,,,(read only),30,(read only)\nBo,12,bo,2,,80");
        string[] export = ["--grade-file", "export.csv", "--grade-column", "1"];

        Assert.That(RefusedBatch.Of(() => Run(folder, export))?.Columns, Is.EqualTo(["Days granted"]));
        Assert.That(Run(folder, [.. export, "--roster-column", "extra-days=Days granted"]),
            Does.Contain("extension of 2 days").And.Not.Contain("read only"));
    }

    [Test]
    public void Teams_of_one_student_each_get_a_warning()
    {
        using var folder = ClassWith("Team", [$"ana,{OnTime},1", $"bo,{OnTime},2"]);

        Assert.That(Run(folder), Does.Contain("No two students of the roster share a team"));
    }

    private static string[] Ignoring(params string[] headings) =>
        [.. headings.SelectMany(heading => (string[])["--roster-column", $"ignore={heading}"])];

    private static string[] Quotes(string output) =>
    [
        .. output.ReplaceLineEndings("\n").Split('\n').SkipWhile(line => !line.StartsWith("  Not read", StringComparison.Ordinal)).Skip(1)
            .TakeWhile(line => line.StartsWith("    ", StringComparison.Ordinal)).Select(line => line.Trim()),
    ];

    private static IEnumerable<(string Item, string Students, string Note)> UnreadRowsIn(ScratchFolder folder) =>
        Files.Table.Read($"{folder.Path}/out/matching.csv").Rows.Where(row => row[0] == "unread").Select(row => (row[1], row[4], row[7]));

    // Of the students with a time, the first ones have handed in work.
    private static ScratchFolder ClassWith(string headings, string[] rows, int handedIn = int.MaxValue)
    {
        var folder = new ScratchFolder();
        folder.Write("roster.csv", string.Join('\n', rows.Prepend($"login,submitted,{headings}")));
        foreach (string[] cells in rows.Take(handedIn).Select(row => row.Split(',')).Where(cells => cells[1] != ""))
            folder.Write($"class/{cells[0]}/Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: 1)));
        return folder;
    }

    private static ScratchFolder ClassWithSheet(byte[] workbook)
    {
        var folder = ClassWith("", [$"ana,{OnTime}", $"bo,{Late}", $"cy,{OnTime}"]);
        File.WriteAllBytes($"{folder.Path}/roster.csv", workbook);
        return folder;
    }

    private static string Run(ScratchFolder folder, params string[] options) => TermRun.Run(
        folder,
        [
            "batch", Term.Lab, "class", "--out", "out", "--dry-run", "--part", "A", "--roster", "roster.csv",
            "--deadline", "2026-10-15 23:59 America/New_York, 10% a day", .. options,
        ],
        graded: []);
}
