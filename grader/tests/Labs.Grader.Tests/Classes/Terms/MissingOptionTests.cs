using Labs.Grader.Files;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that a batch asks in one message for all that could change the scores of a class, and for nothing else.</summary>
/// <remarks>Ana and Bo hand in the same work, which gets 30 points. Each late day costs 3 of them.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class MissingOptionTests
{
    private const string Due = "2026-10-15 23:59 America/New_York, 10% a day, 3 days";
    private const string OnTime = "2026-10-15 10:00";
    private const string Late = "2026-10-17 10:00";
    private const string Canvas = "Student,ID,SIS User ID,SIS Login ID,Section";

    private static readonly string[] Export = ["--grade-file", "export.csv", "--grade-column", "kv-server"];

    [TestCase("Late days")]
    [TestCase("Days granted")]
    [TestCase("Extension (lab 2)")]
    [TestCase("Extension (Raft KV)")]
    [TestCase("Extension (kv-server A-C)")]
    [TestCase("Bo's; \"odd\", $heading")]
    public void An_unknown_column_of_a_late_student_must_be_ignored_or_named(string heading)
    {
        string escaped = heading.Replace("\"", "\"\"", StringComparison.Ordinal);
        using var folder = ClassWith($"login,submitted,\"{escaped}\"\nana,{OnTime},\nbo,{Late},2");

        var refusal = Refusal(folder);

        Assert.That(refusal.Problems.Single(), Does.Contain($"'{heading}' in roster.csv has '2' (bo*)."));
        Assert.That(Directory.Exists($"{folder.Path}/out/bo"), Is.False);
        Assert.That(Run(folder, First(refusal.IgnoringColumns)), Is.EqualTo("30 24"));
        Assert.That(Run(folder, "batch", "out"), Is.EqualTo("30 24"), "the answer is remembered");
        Assert.That(Run(folder, "batch", "out", "--roster-column", $"extra-days={heading}"), Is.EqualTo("30 30"));
    }

    [TestCase("Major", "Physics", "Law", OnTime, "30 30")]
    [TestCase("Graduation", "2028-06-30", "2027-06-30", OnTime, "30 30")]
    [TestCase("Enrolled", "2026-09-01 10:00", "2026-09-02", OnTime, "30 30")]
    [TestCase("Notes", "ill in May", "", Late, "30 24")]
    [TestCase("Extension (raft)", "1", "2", Late, "30 24")]
    [TestCase("Extension in hours (raft part B)", "1", "2", Late, "30 24")]
    [TestCase("Extension (KV Server B)", "1", "2", Late, "30 24")]
    [TestCase("github_id", "77", "78", Late, "30 24")]
    public void A_column_that_cannot_matter_costs_no_step(string heading, string ofAna, string ofBo, string timeOfBo, string scores)
    {
        using var folder = ClassWith($"login,submitted,{heading}\nana,{OnTime},{ofAna}\nbo,{timeOfBo},{ofBo}");

        Assert.That(Run(folder, First()), Is.EqualTo(scores));
    }

    [TestCase("Resubmitted", "", Late, OnTime)]
    [TestCase("Resubmitted", "", "17 loka 2026 10:00", OnTime)]
    [TestCase("extension,Lab", ",", "2,Lab 1", Late)]
    [TestCase("Group number", "1", "1", OnTime)]
    [TestCase("Partner", "bo", "ana", OnTime)]
    [TestCase("", "", "2", Late)]
    public void A_column_that_may_have_a_time_or_a_team_or_may_limit_an_extension_is_asked_about(
        string headings, string ofAna, string ofBo, string timeOfBo)
    {
        using var folder = ClassWith($"login,submitted,{headings}\nana,{OnTime},{ofAna}\nbo,{timeOfBo},{ofBo}");

        var refusal = Refusal(folder);

        Assert.That(refusal.Problems.Single(), Does.Contain(headings is "" ? "Column 3, which has no heading" : $"'{headings.Split(',')[^1]}'"));
        Assert.That(Run(folder, First(refusal.IgnoringColumns)), Does.StartWith("30 "));
    }

    [TestCase("Pair", "1", "1", "group=Pair", "30 30")]
    [TestCase("Team,Team (lab 2)", "1,1", "1,2", "group=Team (lab 2)", "30 24")]
    [TestCase("Team,Team (lab 2)", "1,1", "2,1", "group=Team (lab 2)", "30 30")]
    public void With_teams_each_unknown_column_is_asked_about(string headings, string ofAna, string ofBo, string answer, string scores)
    {
        using var folder = ClassWith($"login,submitted,{headings}\nana,{OnTime},{ofAna}\nbo,{Late},{ofBo}");

        Assert.That(Refusal(folder, "--teams", "yes").Problems.Single(), Does.Contain($"'{answer.Split('=')[1]}'"));
        Assert.That(Run(folder, First("--teams", "yes", "--roster-column", answer)), Is.EqualTo(scores));
    }

    [Test]
    public void Naming_a_column_of_extensions_does_not_drop_the_others()
    {
        using var folder = ClassWith($"login,submitted,extension,Granted\nana,{OnTime},,1\nbo,{Late},2,");

        Assert.That(Refusal(folder, "--roster-column", "extra days=Granted").Problems.Single(), Does.Contain("'extension'"));
    }

    [Test]
    public void Groups_need_the_option_for_teams()
    {
        using var folder = ClassWith($"login,submitted,group\nana,{OnTime},1\nbo,{Late},1");

        Assert.That(Refusal(folder).Problems.Single(), Does.Contain("--teams yes").And.Contain("--teams no"));
        Assert.That(Run(folder, First("--teams", "yes")), Is.EqualTo("30 30"));
        Assert.That(Run(folder, First("--teams", "no")), Is.EqualTo("30 24"));
    }

    [TestCase("Late days", true)]
    [TestCase("Slip days (4712)", true)]
    [TestCase("Extension days (4712)", true)]
    [TestCase("Extension (raft) (4712)", false)]
    [TestCase("Extra credit (4712)", false)]
    [TestCase("Extra reading (4712)", false)]
    [TestCase("Quizzes Unposted Current Score", false)]
    public void Of_a_gradebook_only_added_columns_and_assignments_about_extensions_are_asked_about(string heading, bool isAsked)
    {
        using var folder = ClassWith($"login,submitted\nana,{OnTime}\nbo,{Late}");
        folder.Write("export.csv", $"{Canvas},kv-server (1),{heading}\nPoints Possible,,,,,30,\nAna,11,41,ana,A,,\nBo,12,42,bo,A,,2\n");

        var refusal = RefusedBatch.Of(() => Run(folder, First(Export)));

        Assert.That(refusal?.Problems.Single().Contains($"'{heading}'", StringComparison.Ordinal) ?? false, Is.EqualTo(isAsked));
        Assert.That(Run(folder, First([.. Export, "--roster-column", $"extra days={heading}"])), Is.EqualTo("30 30"));
    }

    [TestCase("name,canvas_user_id,user_id,login_id,sections,group_name,canvas_group_id,group_id", "Ana,11,41,ana,A,Team 1,7,8")]
    [TestCase("First Name,Last Name,SID,Email,Role,Sections,Submission Count", "Ana,Roth,41,ana@uni.example,Student,A,3")]
    [TestCase($"{Canvas},Root Account,Quiz (5),Current Score\nPoints Possible,,,,,,5,(read only)", "Ana,11,41,ana,A,uni,4,80")]
    [TestCase(
        "Last Name,First Name,Username,Student ID,Last Access,Availability,Sum [Total Pts: up to 5 Score] |1,Quiz [Total Pts: 5 Score] |2",
        "Roth,Ana,ana,41,2026-10-20 10:00:00,Yes,4,4")]
    [TestCase(
        "Username,Quiz Points Grade <Numeric MaxPoints:5>,Quiz Scheme Symbol,Calculated Final Grade Numerator,End-of-Line Indicator",
        "#ana,4,80 %,4,#")]
    [TestCase(
        "Identifier,Full name,Email address,Status,Marker,Grade,Maximum Grade,Grade can be changed,Last modified (submission),Online text,"
            + "Last modified (grade),Feedback comments",
        "Participant 1,Ana,ana@uni.example,Submitted,Tom,4,5.00,Yes,17 October 2026 10:00,Hello,20 October 2026 10:00,Good")]
    [TestCase(
        "Name,SID,Email,Sections,section_name,Total Score,Max Points,Status,Submission ID,Submission Time,Lateness (H:M:S),View Count,"
            + "Submission Count,1: Autograder (30.0 pts),2.1 (0.5 pts)",
        "Ana,41,ana@uni.example,A,Monday,4,5,Graded,77,2026-10-17 10:00:00 -0400,34:00:00,1,1,4,0.5")]
    [TestCase(
        "Name,SID,Email,Sections,section_name,Quiz,Quiz - Max Points,Quiz - Lateness (H:M:S),Total Lateness (H:M:S)",
        "Ana,41,ana@uni.example,A,Monday,4,5,34:00:00,34:00:00")]
    public void The_own_columns_of_a_platform_are_not_unknown(string header, string row)
    {
        using var folder = new ScratchFolder();
        folder.Write("own.csv", $"{header}\n{row}\n");
        folder.Write("added.csv", $"{header.Insert($"{header}\n".IndexOf('\n', StringComparison.Ordinal), ",Granted")}\n{row},2\n");

        Assert.That(Unknown("own.csv"), Is.Empty);
        Assert.That(Unknown("added.csv"), Is.EqualTo(["Granted"]));

        IEnumerable<string> Unknown(string file) =>
            Classes.RosterFile.Read($"{folder.Path}/{file}").Members[0].UnknownCells.Select(cell => cell.Column.Heading);
    }

    [TestCase("kv-server", "Quiz")]
    [TestCase("kv-server", "Slip days", "Slip days")]
    [TestCase("kv-server", "kv-server redo")]
    [TestCase("Lab 1", "kv-server")]
    public void Once_the_time_is_chosen_only_Gradescopes_assignments_about_extensions_are_asked_about(
        string lab, string other, params string[] asked)
    {
        using var folder = ClassWith($"Email,{HeadingsOf(lab)},{HeadingsOf(other)},Total Lateness (H:M:S)\n"
            + $"ana@uni.example\nbo@uni.example,4,5,{Late},34:01:00,2,5,{Late},00:10:00,34:11:00");

        string[] command = First("--roster-column", $"submitted={lab} - Submission Time");

        Assert.That(RefusedBatch.Of(() => Run(folder, command))?.Columns ?? [], Is.EqualTo(asked));

        static string HeadingsOf(string name) => $"{name},{name} - Max Points,{name} - Submission Time,{name} - Lateness (H:M:S)";
    }

    [TestCase("Lab 1 (1),kv-server demo (2)")]
    [TestCase("Lab 1 (1),KV server reading quiz (2)")]
    [TestCase("Lab 1 (1),kv-server (2),kv-server A (3)")]
    [TestCase("Lab 1 (1),KV-Server (2)")]
    [TestCase("kv-server (1)")]
    public void Only_a_named_column_gets_the_scores_and_the_question_lists_each_assignment(string assignments)
    {
        using var folder = ClassWith($"login,submitted\nana,{OnTime}\nbo,{OnTime}");
        folder.Write("export.csv", $"{Canvas},{assignments}\nAna,11,41,ana,A\nBo,12,42,bo,A\n");

        var refusal = Refusal(folder, "--grade-file", "export.csv");

        foreach (string assignment in assignments.Split(','))
        {
            string name = assignment[..assignment.IndexOf(" (", StringComparison.Ordinal)];
            Assert.That(refusal.Problems.Single(), Does.Contain(Testing.ShellWord.Quote(name)));
            Run(folder, First("--grade-file", "export.csv", "--grade-column", name));
            Assert.That(folder.Read("out/canvas.csv"), Does.StartWith($"{Canvas},{assignment}\n"));
        }
    }

    [Test]
    public void A_folder_that_lacks_its_column_is_told_which_one_was_filled_last()
    {
        using var folder = ClassWith($"login,submitted\nana,{OnTime}\nbo,{Late}");
        folder.Write("export.csv", $"{Canvas},Quiz (1),Lab 1: kv-server (2)\nAna,11,41,ana,A\nBo,12,42,bo,A\n");
        Run(folder, First("--grade-file", "export.csv", "--grade-column", "2"));

        var refusal = RefusedBatch.Of(() => Run(folder, "batch", "out", "--forget", "grade-column"))!;

        Assert.That(refusal.Problems.Single(), Does.EndWith("The last run filled 'Lab 1: kv-server (2)'."));
    }

    [TestCase("kv-server design", "30 30", "--grade-column", "Lab 1")]
    [TestCase("Lab 1: kv-server", "30 ", "--grade-column", "Lab 1: kv-server")]
    [TestCase("kv-server demo", "30 30", "--roster-column", "ignore=kv-server demo (2)")]
    [TestCase("KV-Server", "30 30", "--grade-column", "Lab 1")]
    public void An_excuse_in_a_column_that_mentions_the_lab_is_a_question(string heading, string scores, params string[] answer)
    {
        using var folder = ClassWith($"{Canvas},submitted,Lab 1 (1),{heading} (2)\nAna,11,41,ana,A,{OnTime},,\nBo,12,42,bo,A,{OnTime},,EX");

        Run(folder, First());

        Assert.That(SampleGradebook.Column(folder.Read("out/gradebook.csv"), "state"), Is.EqualTo(["graded", "unresolved"]));
        Assert.That(Run(folder, ["batch", "out", .. answer]), Is.EqualTo(scores));
    }

    [Test]
    public void Not_assigned_excuses_only_a_student_without_work_and_its_cell_stays()
    {
        using var folder = ClassWith($"login,submitted\nana,{OnTime}\nbo,{OnTime}\ncy,");
        folder.Write("export.csv", $"{Canvas},kv-server (1)\nAna,11,41,ana,A,\nBo,12,42,bo,B,N/A\nCy,13,43,cy,B,N/A\n");

        Assert.That(Run(folder, First(Export)), Is.EqualTo("30 30 "));
        Assert.That(SampleGradebook.Column(folder.Read("out/gradebook.csv"), "state")[2], Is.EqualTo("excused"));
        Assert.That(folder.Read("out/canvas.csv"), Does.Contain("ana,A,30\n").And.Contain("bo,B,N/A\n"));
    }

    [Test]
    public void A_penalty_needs_a_known_time()
    {
        using var folder = ClassWith($"login,Eingang,Major\nana,{OnTime},Law\nbo,{Late},Law");

        var refusal = Refusal(folder);

        Assert.That(refusal.Problems[0], Does.Contain("The lab was due").And.Contain("no submission has a known time"));
        Assert.That(refusal.Columns, Is.EqualTo(["Eingang", "Major"]));
        Assert.That(Run(folder, First("--roster-column", "submitted=Eingang", "--roster-column", "ignore=Major")), Is.EqualTo("30 24"));
    }

    [Test]
    public void A_deadline_without_a_penalty_needs_neither_a_zone_nor_a_time()
    {
        using var folder = ClassWith("login,Major\nana,Law\nbo,Law");

        Assert.That(Run(folder, [.. First()[..^1], "2026-10-15"]), Is.EqualTo("30 30"));
    }

    [TestCase($"login|submitted/ana|{OnTime}/bo|{OnTime}", $"login|submitted/ana|{OnTime}/bo|{Late}", "Empty", "30 30")]
    [TestCase($"login|submitted/ana|{OnTime}/bo|{OnTime}", $"login|submitted/ana|{OnTime}/bo|{Late}", "Class", "30 24")]
    [TestCase($"login|submitted/ana|{OnTime}/bo|{Late}", "Extensions/Bo has two days", "Empty", "30 24")]
    [TestCase("Distributed systems", $"login|submitted/ana|{OnTime}/bo|{Late}", "Class", "30 24")]
    public void Sheets_that_could_change_a_score_need_a_choice(string first, string second, string sheet, string scores)
    {
        using var folder = ClassWithSheets(first, second);

        Assert.That(Refusal(folder).Problems.Single(), Does.Contain("--roster-sheet").And.Contain("'Empty'").And.Contain("'Class'"));
        Assert.That(Refusal(folder).Message, Does.Not.Contain("formula"));
        Assert.That(Run(folder, First("--roster-sheet", sheet)), Is.EqualTo(scores));
    }

    [TestCase($"login|submitted|Resubmitted/ana|{OnTime}/bo|{OnTime}|=D3", "", $"'{Table.Uncalculated}' (bo*)")]
    [TestCase($"login|submitted/ana|{OnTime}/bo|{OnTime}", "login|Resubmitted/bo|=D3", "'Class'")]
    public void A_formula_without_a_value_may_be_a_late_time_of_a_student_who_seems_punctual(string first, string second, string place)
    {
        using var folder = ClassWithSheets(first, second);

        Assert.That(Refusal(folder).Problems.Single(), Does.Contain(place).And.Contain("recalculate it, and save it again"));
    }

    [Test]
    public void A_sheet_that_cannot_matter_costs_no_step()
    {
        using var folder = ClassWithSheets($"login|submitted/ana|{OnTime}/bo|{OnTime}", "login|phone/ana|555 0100");

        Assert.That(Run(folder, First()), Is.EqualTo("30 30"));
    }

    [Test]
    public void One_message_has_all_that_is_missing_and_the_answers_keep_the_remembered_columns()
    {
        using var folder = ClassWith($"Who,submitted\nana,{OnTime}\nbo,2026-10-18 10:00");
        Run(folder, First("--roster-column", "login=Who"));
        folder.Write("roster.csv", "Who,submitted,team,Major\nana,2026-10-14 10:00 UTC,1,Law\nbo,2026-10-25 10:00 UTC,1,Law");
        folder.Write("export.csv", $"{Canvas},Lab 1 (1),Notes\nAna,11,41,ana,A,,ill\nBo,12,42,bo,A,,\n");
        folder.Write("deadline.txt", "# Lab 1\nOct 15, 2026 11:59 PM\n10% a day; 3 days\n");

        string[] command = ["batch", "out", "--deadline", "deadline.txt", "--grade-file=export.csv", "--quiet"];

        var refusal = RefusedBatch.Of(() => Run(folder, command))!;

        Assert.That(refusal.Problems, Has.Length.EqualTo(4));
        Assert.That(refusal.Problems[2], Does.Contain("In deadline.txt, write your course's zone"));
        Assert.That(refusal.Columns, Is.EquivalentTo(["Major", "Notes"]));
        folder.Write("deadline.txt", Due);
        Assert.That(Run(folder, [.. command, "--grade-column", "1", "--teams", "yes", .. refusal.IgnoringColumns]), Is.EqualTo("30 30"));
        Assert.That(Run(folder, "batch", "out"), Is.EqualTo("30 30"));
    }

    [Test]
    public void The_same_message_has_a_decision_that_names_nothing()
    {
        using var folder = ClassWith($"login,submitted,Granted\nana,{OnTime},\nbo,{Late},2");
        folder.Write("out/decisions.csv", "submission,student\nzoe,counts\n");

        Assert.That(Refusal(folder).Problems, Has.Length.EqualTo(2).And.Some.Contains("no submission or version is called 'zoe'"));
    }

    [Test]
    public void A_column_that_matters_only_in_a_later_download_is_asked_about_then_and_the_refusal_changes_no_file()
    {
        using var folder = ClassWith($"login,submitted,Granted\nana,{OnTime},\nbo,{OnTime},\ncy,,2");
        Assert.That(Run(folder, First()), Is.EqualTo("30 30 "));
        folder.Write("class/cy/Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: 2)));
        folder.Write("roster.csv", $"login,submitted,Granted\nana,{OnTime},\nbo,{OnTime},\ncy,{Late},2");
        string[] before = Contents();

        var refusal = RefusedBatch.Of(() => Run(folder, "batch", "out", "--encoding", "windows-1252"))!;

        Assert.That(Contents(), Is.EqualTo(before));
        Assert.That(refusal.Columns, Is.EqualTo(["Granted"]));
        Assert.That(Run(folder, "batch", "out", "--roster-column", "extra-days=Granted"), Is.EqualTo("30 30 30"));

        string[] Contents() =>
        [
            .. Directory.EnumerateFiles($"{folder.Path}/out", "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
                .Select(file => $"{file}: {File.ReadAllText(file)}"),
        ];
    }

    [Test]
    public void An_excused_teammate_may_have_the_extension_of_a_late_team([Values] bool hasOwnCopy)
    {
        using var folder = ClassWith($"login,submitted,team\nana,{(hasOwnCopy ? Late : "")},1\nbo,{Late},1");
        if (!hasOwnCopy) Folders.Delete($"{folder.Path}/class/ana");
        folder.Write("export.csv", $"{Canvas},kv-server (1),Slip days (2)\nAna,11,41,ana,A,EX,2\nBo,12,42,bo,A,,\n");
        string[] options = ["--teams", "yes", .. Export];

        Assert.That(Run(folder, First([.. options, "--roster-column", "extra days=Slip days (2)"])), Is.EqualTo(" 30"));
        Assert.That(Refusal(folder, [.. options, "--forget", "roster-column"]).Problems.Single(), Does.Contain("'Slip days (2)'"));
    }

    [Test]
    public void Ignoring_a_sheet_of_the_grade_file_keeps_a_column_of_that_name()
    {
        // The second sheet is called 'Class', which is also a heading for sections.
        using var folder = ClassWithSheets("Student|ID|SIS Login ID|kv-server (1)/Ana|11|ana/Bo|12|bo", "Bo has two days");
        File.Move($"{folder.Path}/roster.csv", $"{folder.Path}/export.xlsx");
        folder.Write("roster.csv", $"login,submitted,Class\nana,{OnTime},A\nbo,{Late},B");

        string[] options = ["--grade-file", "export.xlsx", "--grade-column", "1"];

        Assert.That(Refusal(folder, options).Problems.Single(), Does.Contain("'ignore=sheet NAME'"));
        Run(folder, First([.. options, "--roster-column", "ignore=sheet Class"]));

        Assert.That(SampleGradebook.Column(folder.Read("out/gradebook.csv"), "section"), Is.EqualTo(["A", "B"]));
    }

    [Test]
    public void A_share_is_refused_for_a_late_student_of_another_share([Values("1/2", "2/2")] string share)
    {
        using var folder = ClassWith($"login,submitted,Granted\nana,{OnTime},\nbo,{Late},2");

        Assert.That(Refusal(folder, "--shard", share).Problems.Single(), Does.Contain("'Granted'"));
    }

    private static string[] First(params string[] options) =>
    [
        "batch", Term.Lab, "class", "--out", "out", "--resume", "--part", "A", "--trials", "1", "--roster", "roster.csv", .. options,
        "--deadline", Due,
    ];

    private static RefusedBatch Refusal(ScratchFolder folder, params string[] options) =>
        RefusedBatch.Of(() => Run(folder, First(options))) ?? throw new AssertionException("The batch was not refused.");

    // Returns the final scores.
    private static string Run(ScratchFolder folder, params string[] arguments)
    {
        TermRun.Run(folder, [.. arguments], graded: []);
        return string.Join(' ', SampleGradebook.Column(folder.Read("out/gradebook.csv"), "final_score"));
    }

    private static ScratchFolder ClassWith(string roster)
    {
        var folder = new ScratchFolder();
        folder.Write("roster.csv", roster);
        foreach (string login in (string[])["ana", "bo"])
            folder.Write($"class/{login}/Server.cs", MadeUpGrader.SourceOf(new Work(99, Id: 1)));
        return folder;
    }

    private static ScratchFolder ClassWithSheets(string first, string second)
    {
        var folder = ClassWith("");
        File.WriteAllBytes($"{folder.Path}/roster.csv", TwoSheets.Of(first, second));
        return folder;
    }
}
