using Labs.Grader.Terminal;
using Spectre.Console;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that what a batch prints fits a small terminal, and shows what Labs has not read.</summary>
/// <remarks>All work gets 30 points. Each late day costs 3 of them.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class ChecklistTests
{
    private const string Due = "2026-10-15 23:59 America/New_York, 10% a day, 3 days";
    private const string OnTime = "2026-10-15 10:00";
    private const string Late = "2026-10-17 10:00";

    private static readonly string[] Names =
    [
        "Marchetti, Ottavia", "Lindqvist, Bo", "Okonkwo, Chidi", "Whitfield, Dana", "Faure, Emile", "Haddad, Farah", "Ito, Gen",
        "Kim, Hana",
    ];

    [Test]
    public void A_skipped_remark_is_in_the_checklist_and_in_the_table_of_matches()
    {
        using var folder = ClassWith($"login,submitted,Notes\nbo,{Late},\n,,Bo has until Saturday", "bo");

        string output = Run(folder);

        string[] places = [ChecklistIn(output), folder.Read("out/index.html"), folder.Read("out/matching.csv")];
        Assert.That(places, Is.All.Contains("Bo has until Saturday"));
    }

    [Test]
    public void The_unread_cells_of_students_without_work_are_quoted()
    {
        using var folder = ClassWith(
            $"login,SID,submitted,Status,Major\nana,1,{OnTime},auditing,\nbo,2,,medical leave,\ncy,3,{OnTime},,on leave\ndi,4,,in hospital,",
            "ana");
        folder.Write("class/cy/KeyValueServer.cs", MadeUpGrader.SourceOf(Work.Skeleton));
        folder.Write("out/adjustments.csv", "student,add,set,reason\ndi,,excused,Ill.");

        string checklist = ChecklistIn(Run(folder, "--roster-column", "ignore=Major"));

        Assert.That(checklist, Does.Contain("Column 'Status': 'medical leave' (bo*), 'auditing' (ana)."));
        Assert.That(checklist, Does.Contain("Column 'Major': 'on leave' (cy*)."));
        Assert.That(checklist, Does.Not.Contain("in hospital"));
    }

    [Test]
    public void A_column_of_partners_is_refused_for_teams()
    {
        using var folder = ClassWith($"login,submitted,Partner\nana,{OnTime},bo\nbo,,ana", "ana");

        Assert.That(() => Run(folder, "--roster-column", "group=Partner", "--teams", "yes"),
            Throws.TypeOf<InputException>().With.Message.StartsWith("roster.csv, line 2: the team of ana is 'bo'"));
        Assert.That(Run(folder, "--roster-column", "ignore=Partner"), Does.Contain("'ana' (bo*)"));
    }

    [TestCase($"login,submitted\nbo,{Late}", true, true)]
    [TestCase($"login,submitted\nbo,{OnTime}", false, false)]
    [TestCase($"login,submitted,extension\nbo,{Late},2", false, true)]
    [TestCase($"Identifier,Email address,Status,Grade,Maximum Grade,Last modified (submission)\nParticipant 1,bo@a.example,,,30,{Late}",
        false, true)]
    public void Advice_about_lateness_appears_only_where_it_applies(string roster, bool aboutExtensions, bool aboutPolicy)
    {
        using var folder = ClassWith(roster, "bo");

        string output = Run(folder, "--dry-run");

        Assert.That((output.Contains("can't see extensions"), output.Contains("late policy")), Is.EqualTo((aboutExtensions, aboutPolicy)));
    }

    [Test]
    public void A_dry_run_of_eight_students_has_forty_rows_and_a_table_that_fits()
    {
        using var folder = CanvasClass();

        string output = Run(folder, "--dry-run");

        Assert.That(WindowLine.Wrap(output.TrimEnd(), width: 80).Split('\n'), Has.Length.AtMost(40), output);
        Assert.That(TableIn(output), Has.Length.EqualTo(9).And.All.Length.LessThan(80));
        Assert.That(TableIn(output), Has.One.Match(@"^graded +lindqvistbo_51201 +Lindqvist, Bo \(s1\) +2 days late$"));
        Assert.That(output, Does.Contain("Ignored: 'KV server (101)', 'Quiz (102)'."));
    }

    [Test]
    public void The_table_fits_whatever_the_names_are()
    {
        string name = string.Join(' ', Enumerable.Repeat("Wolfeschlegelstein", 5)), chinese = new('王', 40);
        string team = $"team-{new string('x', 90)}-7";
        using var folder = ClassWith(
            $"login,name,submitted,team\nana,{name},{Late},{team}\nbo,{chinese},,{team}\ncy,Cy,,\ndi,Di,{OnTime},", team, $"unknown{name}");
        folder.Write("class/di/KeyValueServer.cs", MadeUpGrader.SourceOf(Work.Skeleton));

        string[] table = TableIn(Run(folder, "--dry-run", "--teams", "yes"));

        Assert.That(table.Select(line => line.GetCellWidth()), Is.All.LessThan(80), string.Join('\n', table));
        Assert.That(table, Has.One.Match(@"team-x+\.\.\.\w+ +Wolf.*\(ana\) +2 days late$").And.One.EndsWith("王 (bo)"));
    }

    [Test]
    public void A_time_can_be_pasted_from_Canvas()
    {
        using var folder = CanvasClass();
        folder.Write("course.csv", "results,weight\nout,30\n");

        Run(folder);
        var totals = LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, "course", "course.csv", "--out", "totals");

        Assert.That(SampleGradebook.Column(folder.Read("out/gradebook.csv"), "handed_in"), Has.One.StartsWith("2026-10-17 09:30"));
        Assert.That(SampleGradebook.Column(folder.Read("out/gradebook.csv"), "final_score"), Has.One.EqualTo("24").And.One.EqualTo("27"));
        Assert.That(totals.Error, Is.Empty);
    }

    [Test]
    public void A_roster_may_have_times_and_extensions_as_Canvas_shows_them()
    {
        using var folder = ClassWith("login,submitted,extension\nbo,Oct 18 at 9:30am,Oct 17 by 11:59pm", "bo");

        Run(folder);

        Assert.That(SampleGradebook.Column(folder.Read("out/gradebook.csv"), "final_score"), Is.EqualTo(["27"]));
        Assert.That(Classes.RosterFile.Read($"{folder.Path}/roster.csv").Members, Has.Count.EqualTo(1), "without a deadline");
    }

    [Test]
    public void A_late_time_from_Canvas_in_an_unknown_column_is_asked_about()
    {
        using var folder = ClassWith($"login,submitted,Again\nbo,{OnTime},Oct 17 at 11pm", "bo");

        Assert.That(RefusedBatch.Of(() => Run(folder))?.Columns, Is.EqualTo(["Again"]));
    }

    private static string ChecklistIn(string output) => output[output.IndexOf("Check before", StringComparison.Ordinal)..];

    private static string[] TableIn(string output) =>
    [
        .. output.ReplaceLineEndings("\n").Split('\n').SkipWhile(line => !line.StartsWith("outcome", StringComparison.Ordinal))
            .TakeWhile(line => !line.StartsWith("Entries", StringComparison.Ordinal)),
    ];

    // Two students are late, and one has handed in nothing.
    private static ScratchFolder CanvasClass()
    {
        const string Header = "Student,ID,SIS User ID,SIS Login ID,Section,KV server (101),Quiz (102),Current Score,Final Score\n"
            + "Points Possible,,,,,30,10,(read only),(read only)\n";
        var folder = ClassWith(Header + string.Concat(Names.Select((name, i) => $"\"{name}\",5120{i},9010{i},s{i},Monday,,8,80,80\n")));
        foreach (var (i, name) in Names[..^1].Select(Classes.NameText.LettersAndDigits).Index())
        {
            string late = i is 1 or 3 ? "LATE_" : "";
            folder.Write($"class/{name}_{late}5120{i}_900100{i}_Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: i)));
        }

        folder.Write("out/decisions.csv", "submission,student,submitted\nlindqvistbo_51201,,Oct 17 at 9:30am\nwhitfielddana_51203,,Oct 16 at 11pm");
        return folder;
    }

    private static ScratchFolder ClassWith(string roster, params string[] submissions)
    {
        var folder = new ScratchFolder();
        folder.Write("roster.csv", roster);
        foreach (string name in submissions) folder.Write($"class/{name}/Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: 1)));
        return folder;
    }

    private static string Run(ScratchFolder folder, params string[] options) => TermRun.Run(
        folder,
        [
            "batch", Term.Lab, "class", "--out", "out", "--part", "A", "--trials", "1", "--roster", "roster.csv", "--deadline", Due,
            .. options,
        ],
        graded: []);
}
