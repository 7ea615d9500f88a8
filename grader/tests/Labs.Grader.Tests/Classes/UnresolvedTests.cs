using System.IO.Compression;

namespace Labs.Grader.Tests;

/// <summary>Tests that <c>labs batch</c> asks instead of guessing, and that each question can be answered.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class UnresolvedTests
{
    private const string Due = "2026-10-15 23:59 Europe/Berlin, 20% a day, 3 days";
    private const string Roster = "login,name\nana,Ana Rivera\nben,Ben Okafor\n";
    private const string Solution = "public sealed class Theirs : Labs.Echo.IEcho { public Theirs(Labs.Framework.INode node) { } public string Say(string text) => text; }";
    private const string OnTime = "Lab 2_ana_attempt_2026-10-15-21-10-05_lab.zip";
    private const string TooLate = "Lab 2_ana_attempt_2026-10-20-09-00-00_lab.zip";
    private const string Tutorial = "First name,Last name,Email address,Groups\nAna,Rivera,ana@uni.example,Tuesday lab\nBen,Okafor,ben@uni.example,Tuesday lab\n";

    private const string Worksheet =
        "Identifiant,Nom complet,Adresse de courriel,Statut,Note,Note maximale,Modifiable,Dernière modification (travail remis),Dernière modification (note)\n"
        + "Participant501,Inès Martel,ines@uni.example,";

    private const string OfInes = ",,\"20,00\",Oui,\"samedi 17 octobre 2026, 10:12\",-\n";
    private const string Ines = "Inès Martel_501_assignsubmission_file/lab.zip";

    [TestCase(Roster, $"{OnTime}|{TooLate}", 4, "^unresolved .*21-10-05(.*\n)*.*\\(5 days late\\) gets 0 points", TestName = "An_attempt_after_the_last_day_is_a_question")]
    [TestCase(Roster, $"{OnTime}|Lab 2_ana_attempt_2026-10-15-21-14-05_report.zip", 0, "^graded .*21-10-05", TestName = "A_report_does_not_replace_the_code")]
    [TestCase("id,name\n11,Li Wei\n12,Julia Klein\n", "kleinjulia_11_2210_lab.zip", 4, "the name is that of another", TestName = "An_id_and_a_name_of_two_students_are_a_question")]
    [TestCase($"{Worksheet}Remis - En retard de 1 jour 10 heures{OfInes}", Ines, 0, "^graded .*ines.*2026-10-17 10:12 +2 days late",
        TestName = "A_French_worksheet_has_the_time")]
    [TestCase($"{Worksheet}Remis{OfInes}", Ines, 4, "but Moodle doesn't mark it as late", TestName = "A_time_and_Moodle_s_mark_are_compared")]
    [TestCase($"{Worksheet}Remis - En retard de 10 heures{OfInes}", Ines, 4, "but Moodle says 'En retard de 10 h", TestName = "A_time_and_Moodle_s_delay_are_compared")]
    [TestCase($"{Worksheet}Remis - 3 mins 20 secs late{OfInes}", Ines, 4, "but Moodle says '3 mins 20 secs late'",
        TestName = "A_delay_with_seconds_is_compared")]
    [TestCase("login,submitted,extension,unit\nana,2026-10-17 08:00,12,hours\n", "ana.zip", 0, "^graded .*1 day late", TestName = "The_unit_of_an_extension_may_have_its_own_column")]
    [TestCase("login,submitted,Extension (RL)\nana,2026-10-16 08:00,2\n", "ana.zip", 2, "'Extension .RL.' in roster.csv has",
        TestName = "An_abbreviation_in_a_heading_is_not_taken_for_a_zone")]
    [TestCase("login,submitted,extension,Extended until\nana,2026-10-16 08:00,,2026-10-18\n", "ana.zip", 2, "'Extended until' in roster.csv has",
        TestName = "A_second_column_of_extensions_is_not_dropped")]
    [TestCase("login,name,submitted\nana,Ana Rivera,2026-10-15\nben,Ben Okafor,\n", "ana.zip|ben.zip", 0, "Each day late costs 20 %(.*\n)*    Ben Okafor: the time is unknown", TestName = "The_dry_run_names_the_rule_and_unknown_times")]
    [TestCase("login,submitted (CST)\nana,2026-10-15 08:00\n", "ana.zip", 2, "'CST' stands for several time zones", TestName = "A_zone_in_a_heading_is_not_dropped")]
    [TestCase("login,submitted,relay submitted,echo submitted\nana,2026-10-01,2026-10-02,2026-10-16\n", "ana.zip", 0, "^graded .*1 day late", TestName = "The_lab_s_own_column_comes_first")]
    [TestCase("login,submitted\nana,2026-10-16 08:00\n", OnTime, 4, "has two times: 2026-10-16 08:00 .*line 2. and 2026-10-15 21:10",
        TestName = "Times_with_different_penalties_are_a_question")]
    [TestCase("login,submitted\nana,2026-10-15 22:00\n", OnTime, 0, "^graded ", TestName = "Times_with_the_same_penalty_are_no_question")]
    [TestCase("id,submitted\n11111,2026-10-15 22:00\n", "ana_LATE_11111_2210_lab.zip", 4, "but Canvas marks it as late", TestName = "A_time_and_Canvas_s_mark_are_compared")]
    [TestCase("login,submitted (UTC)\nana,2026-10-15 22:30\n", "ana.zip", 0, "1 day late", TestName = "A_heading_may_name_the_zone")]
    [TestCase("login,submitted\nana,2026-10-15 08:00\nben,2026-10-15 09:00\n", "ana.zip", 4, "the download has no files, for ben",
        TestName = "A_time_without_a_submission_is_a_question")]
    [TestCase(Roster, "1-55 - Ana Rivera - 16 oktober 2026 0930/lab.zip", 0, "^graded .*2026-10-16 09:30 +1 day late", TestName = "Brightspace_may_have_24_hours")]
    [TestCase("canvas id,name\n11,Ana Rivera\n12,Ben Okafor\n", "team7_11_2210_lab.zip", 4, "no teams for team7_11, whose members may include Ben", TestName = "A_team_that_the_roster_lacks_is_a_question")]
    [TestCase("canvas id,name\n11,Anna Klein\n", "kleinjulia_11_2210_lab.zip", 4, "the Canvas ID matches, but the name differs", TestName = "A_number_and_a_family_name_are_not_enough")]
    public void The_dry_run_shows_what_will_cost_points(string roster, string entries, int status, string pattern)
    {
        using var echo = ClassOf(roster, entries.Split('|'));

        var outcome = Run(echo, "--dry-run");

        Assert.That(WithMatches(echo, outcome), Does.Match($"(?m){pattern}"));
        Assert.That(outcome.Status, Is.EqualTo(status));
    }

    [TestCase(Roster, "Lab 2/ana.zip|Lab 2/ben.zip", 0, "^graded +ana.zip.*\ngraded +ben.zip", TestName = "A_class_in_one_more_folder_is_found")]
    [TestCase(Roster, "ana.zip|ben.7z", 4, "^unresolved +ben.7z .*ben can't be opened: ", TestName = "The_dry_run_names_what_cannot_be_opened")]
    [TestCase(Roster, "ana.zip|ben.bundle", 4, "^unresolved +ben.bundle .* is a Git bundle", TestName = "A_single_file_of_a_student_is_a_submission")]
    [TestCase(Roster, "lab2-ana.zip|lab2-ben.tar.zst", 4, "^unresolved +lab2-ben.tar.zst .* a format that is not read", TestName = "An_archive_in_another_format_is_a_question")]
    [TestCase("login,section\nana,Mo\nben,Tu\n", "Mo/ana.zip|Tu/ben.zip", 0, "^graded +ana.zip.*\ngraded +ben.zip", TestName = "A_class_may_have_a_folder_for_each_section")]
    [TestCase(Roster, "late/ana.zip|late/ben.zip|cy.zip", 4, "late contains the submissions of several students", TestName = "Another_folder_of_students_is_a_question")]
    [TestCase(Tutorial, "Ana Rivera_501_assignsubmission_file/lab.zip", 4, "Ben Okafor \\(ben\\) may share the points of ", TestName = "A_tutorial_shares_no_points")]
    [TestCase("login,team\nana,Red\nben,Red\n", "red.zip|ben/report.zip", 0, "^replaced +ben .*no work", TestName = "A_member_s_report_does_not_replace_the_team_s_code")]
    public void The_dry_run_shows_whose_work_counts(string roster, string entries, int status, string pattern)
    {
        using var echo = ClassOf(roster, entries.Split('|'));
        bool hasGroups = roster == Tutorial || roster.Contains(",team", StringComparison.Ordinal);

        var outcome = RunUntimed(echo, hasGroups ? ["--dry-run", "--teams", "yes"] : ["--dry-run"]);

        Assert.That(WithMatches(echo, outcome), Does.Match($"(?m){pattern}"));
        Assert.That(outcome.Status, Is.EqualTo(status));
    }

    [TestCase("Thursday, October 15, 2026 9:10:05 PM EDT", "^graded .* 2026-10-15 21:10 -04:00 +1 day late")]
    [TestCase("Friday, October 16, 2026 8:00:00 AM", "has two times: 2026-10-15 21:10 .the download. and 2026-10-16 08:00 .its receipt.")]
    public void Blackboard_s_receipt_has_a_time_too(string time, string pattern)
    {
        using var echo = ClassOf(Roster, OnTime);
        Add(echo, $"{OnTime[..^8]}.txt", $"Name: Ana Rivera (ana)\nAssignment: Lab 2\nDate Submitted: {time}\n");

        Assert.That(WithMatches(echo, Run(echo, "--dry-run")), Does.Match($"(?m){pattern}"));
    }

    [TestCase("commit 15 && commit 25", "there is earlier work in commit [0-9a-f]{7} .15 Oct 08:00, on time.")]
    [TestCase("save 01 && git checkout -qb work && commit 15 && git checkout -q main", "The branch work has later work on this lab")]
    [TestCase("mv labs/echo/src . && commit 15 && echo notes > README && save 25", "^graded .* 2026-10-15 08:00")]
    [TestCase("commit 15 && echo notes > labs/echo/src/README && save 25", "^graded .* 2026-10-15 08:00")]
    [TestCase("commit 15 && commit 16 && git checkout -q HEAD~ -- . && save 17", "^graded .* 2026-10-15 08:00")]
    [TestCase("commit 15 && commit 17 && git rev-parse HEAD > .git/shallow", "^unresolved .*the clone is shallow")]
    [TestCase("commit 14 && commit 15 && git rev-parse HEAD > .git/shallow", "^graded .* 2026-10-15 08:00")]
    [TestCase("GIT_AUTHOR_DATE=2026-10-15T08:00+02:00 commit 17", "^unresolved .*amended or rebased")]
    [TestCase("commit 17 && commit 14", "^unresolved .*that commit builds on one of 2026-10-17")]
    [TestCase("save 01 && git checkout -qb w && commit 15 && git checkout -q main && git checkout -q w -- . && save 17", "^graded .* 2026-10-15 08:00 .02:00$")]
    [TestCase("save 01 && echo // >> labs/echo/src/EchoServer.cs", "^unresolved .*no commit with these sources")]
    [Platform(Exclude = "Win")]
    [Category("Thorough")]
    public void The_commits_of_a_clone_are_its_attempts(string commits, string pattern)
    {
        using var echo = ClassOf(Roster);
        AddSkeleton(echo, "ana");
        CloneTests.Run(echo.PathOf("class/ana"), $$"""
            save() { git add . && GIT_COMMITTER_DATE=2026-10-$1T08:00:00+02:00 git -c user.name=Ana -c user.email=a commit -qm work; }
            commit() { echo "// $1" >> "$(find . -name EchoServer.cs)" && save $1; }
            git init --quiet --initial-branch main && {{commits}}
            """);

        Assert.That(WithMatches(echo, Run(echo, "--dry-run")), Does.Match($"(?m){pattern}"));
    }

    [Test]
    public void A_date_without_a_time_of_day_is_a_question_on_the_day_of_the_deadline()
    {
        using var echo = ClassOf("login,submitted\nana,2026-10-15\n", "ana.zip");

        var outcome = echo.Grade("out", "--roster", "roster.csv", "--deadline", "2026-10-15 17:00 UTC, 20%", "--dry-run");

        Assert.That(outcome.Output, Does.Contain("ana has only a date (roster.csv, line 2), but the penalty depends on the time of day."));
    }

    [TestCase("yes", "Ben Okafor: the points of ana (team: Lab group 3)")]
    [TestCase("no", "Ben Okafor: no submission")]
    public void One_option_says_whether_the_groups_are_teams(string teams, string line)
    {
        using var echo = ClassOf(Tutorial.Replace("Tuesday lab", "Lab group 3", StringComparison.Ordinal), "ana.zip");

        var outcome = RunUntimed(echo, "--dry-run", "--teams", teams);

        Assert.That(outcome.Output, Does.Contain(line));
        Assert.That(outcome.Status, Is.Zero);
    }

    [Test]
    public void Teams_that_no_column_names_are_a_question()
    {
        using var echo = ClassOf("login,Crew\nana,Red\nben,Red\n", "ana.zip");

        var outcome = RunUntimed(echo, "--dry-run", "--teams", "yes", "--roster-column", "ignore=Crew");

        Assert.That(outcome.Output, Does.Contain("no teams for ana, whose members may include ben."));
    }

    [Test]
    public void An_unchanged_repository_yields_to_the_teams_work()
    {
        using var echo = ClassOf("login,group\nana,Team 7\nben,Team 7\n", "echo-team-7.zip");
        AddSkeleton(echo, "echo-ana");

        var outcome = RunUntimed(echo, "--dry-run", "--teams", "yes");

        Assert.That(WithMatches(echo, outcome), Does.Match("(?m)^replaced +echo-ana .*\ngraded +echo-team-7.zip +ana; ben\n"));
    }

    [Test]
    public void A_student_whose_own_work_counts_instead_of_a_doubtful_teams_is_on_the_list()
    {
        using var echo = ClassOf("login,team,submitted\nana,Tue,2026-10-15 08:00\nben,Tue,2026-10-15 08:00\n", "tue.zip");
        Add(echo, "ana.zip", "class Draft;");

        Assert.That(Run(echo, "--dry-run", "--teams", "yes").Output, Does.Contain("\n    ana: ana counts, and tue doesn't; on time"));
    }

    [TestCase("15", "graded +1-55")]
    [TestCase("17", "Ana Rivera_1's submission time '16 loka 2026 0930' can't be read")]
    public void An_unreadable_time_of_a_teams_copy_is_a_question_if_the_other_copy_is_late(string day, string pattern)
    {
        string[] entries = ["1-55 - Ana Rivera - 16 loka 2026 0930/lab.zip", $"2-55 - Ben Okafor - Oct {day}, 2026 930 AM/lab.zip"];
        using var echo = ClassOf("login,name,team\nana,Ana Rivera,Red\nben,Ben Okafor,Red\n", entries);

        Assert.That(WithMatches(echo, Run(echo, "--dry-run", "--teams", "yes")), Does.Match(pattern));
    }

    [Test]
    public void A_later_time_in_Moodle_is_a_question_if_the_sources_are_the_same()
    {
        using var echo = ClassOf($"{Worksheet}Remis{OfInes.Replace("samedi 17", "jeudi 15", StringComparison.Ordinal)}", Ines);
        Run(echo, "--dry-run");
        File.WriteAllText(echo.PathOf("roster.csv"), $"{Worksheet}Remis - En retard de 1 jour 10 heures{OfInes}");
        Assert.That(Run(echo, "--dry-run").Output, Does.Contain("download the submissions again"));

        File.SetLastWriteTimeUtc(echo.PathOf($"class/{Ines}"), DateTime.UtcNow);

        Assert.That(Run(echo, "--dry-run").Output, Does.Contain(" and 2026-10-15 10:12 (an earlier worksheet)."));
    }

    [Test]
    public void A_time_in_the_roster_does_not_pass_to_other_sources_under_another_name()
    {
        using var echo = ClassOf("login,submitted\nana,2026-10-15 08:00\n", "ana.zip");
        Run(echo, "--dry-run");
        File.Delete(echo.PathOf("class/ana.zip"));
        Add(echo, "lab2-ana.zip", "class Later;");

        Assert.That(Run(echo, "--dry-run").Output, Does.Contain("lab2-ana has the time 2026-10-15 08:00 from the roster, but an earlier run saw that time with other files."));
    }

    [Test]
    public void The_list_warns_of_fewer_trials_than_a_grade_has()
    {
        using var echo = ClassOf(Roster, "ana.zip");

        Assert.That(DryRun("--trials", "1"), Does.Contain("\n  --trials 1 runs fewer trials than a full grade, so rare bugs may go unnoticed."));
        Assert.That(DryRun(), Does.Contain("Check before you upload").And.Not.Contain("--trials"));
        Assert.That(DryRun("--trials", "1000"), Does.Contain("Check before you upload").And.Not.Contain("--trials"));

        string DryRun(params string[] options) =>
            LabsProcess.RunIn(echo.Folder, ["batch", "echo", "class", "--dry-run", .. options]).Output;
    }

    [Test]
    public void Moodles_extension_moves_the_deadline()
    {
        using var echo = ClassOf($"{Worksheet}\"Remis - Prolongation accordée jusqu'au dimanche 18 octobre 2026, 23:59 - \"{OfInes}", Ines);

        Assert.That(Run(echo, "--dry-run").Output, Does.Contain("an extension until 2026-10-18 23:59 (roster.csv, line 2)").And.Not.Contain("days late"));
    }

    [TestCase("gus,counts", "graded +gus.zip +gus; hal; ivy\n")]
    [TestCase("gus,gus\nhal,hal ivy", "graded +gus.zip +gus\ngraded +hal.zip +hal; ivy\n")]
    public void A_team_with_two_versions_has_one_score_unless_the_instructor_splits_it(string decisions, string pattern)
    {
        using var echo = ClassOf("login,team\ngus,Red\nhal,Red\nivy,Red\n", "gus.zip");
        Add(echo, "hal.zip", "class Other;");

        var asked = RunUntimed(echo, "--dry-run", "--teams", "yes");
        File.WriteAllText(echo.PathOf("out/decisions.csv"), $"submission,student\n{decisions}");
        var decided = RunUntimed(echo, "--dry-run", "--teams", "yes");

        Assert.That(asked.Output, Does.Contain("1 case is unresolved").And.Contain("gus and hal and ivy may have several submissions: "));
        Assert.That(WithMatches(echo, decided), Does.Match(pattern));
        Assert.That(decided.Status, Is.Zero);
    }

    [TestCase(false)]
    [TestCase(true)]
    public void A_decided_time_holds_only_for_its_sources(bool isOfEarlierRelease)
    {
        const string Entry = "riveraana_LATE_11_2210_lab.zip";
        using var echo = ClassOf("canvas id,name\n11,Ana Rivera\n", Entry);
        Directory.CreateDirectory(echo.PathOf("out"));
        Decide("2026-10-16 09:30");
        Run(echo);
        string first = Scores(echo);
        foreach (string file in isOfEarlierRelease ? (string[])["times.csv", "inputs.csv"] : []) File.Delete(echo.PathOf($"out/{file}"));
        File.Delete(echo.PathOf($"class/{Entry}"));
        Add(echo, "riveraana_LATE_11_2290_lab-1.zip", $"{Solution} // again");

        Run(echo, "--resume");
        var again = Run(echo, "--dry-run");
        Decide("2026-10-18 09:30");
        Run(echo, "--resume");

        Assert.That(again.Output, Does.Contain("riveraana_11 has changed since its time 2026-10-16 09:30 was read from the decision."));
        Assert.That((first, Scores(echo)), Is.EqualTo(("graded 4", "graded 2")));

        void Decide(string time) => File.WriteAllText(echo.PathOf("out/decisions.csv"), $"submission,student,submitted\nriveraana_11,,{time}\n");
    }

    [Test]
    public void Work_beside_the_skeleton_is_graded_and_counts_after_a_decision()
    {
        using var echo = ClassOf(Roster, "ana/my solution/lab.zip", "ben.7z");
        AddSkeleton(echo, "ana");

        var asked = RunUntimed(echo);
        var (before, page) = (Scores(echo), echo.Read("out/index.html"));
        File.AppendAllText(echo.PathOf("out/decisions.csv"), "ana/my solution/lab.zip,counts,,\n");
        RunUntimed(echo, "--resume");

        Assert.That(
            asked.Output, Does.Contain("ana/labs/echo is the unchanged skeleton; ana/my solution/lab.zip gets 5 points"), asked.Error);
        Assert.That(before, Is.EqualTo("unresolved , unresolved "));
        Assert.That(page[..page.IndexOf("<h2>Points", StringComparison.Ordinal)], Does.Contain("No final score yet\n").And.Contain("my solution/lab.zip gets 5"));
        Assert.That(Scores(echo), Is.EqualTo("graded 5, unresolved "));
    }

    [Test]
    public void A_policy_chooses_among_attempts_and_asks_nothing()
    {
        using var echo = ClassOf("login\nana\n", OnTime);
        Add(echo, "Lab 2_ana_attempt_2026-10-15-22-00-00_lab.zip", "class Broken {");

        string[][] options = [[], ["--resume", "--attempts", "best"], ["--resume", "--attempts", "latest"]];
        string[] scores = [.. options.Select(given => $"{Run(echo, given).Status} {Scores(echo)}")];

        Assert.That(scores, Is.EqualTo(new[] { "4 unresolved ", "0 graded 5", "1 graded 0" }));
        Assert.That(echo.Read("out/decisions.csv"), Does.Not.Contain("ana"));
        Assert.That(Directory.GetFiles(echo.PathOf("out/ana"), "candidate*"), Has.Length.EqualTo(2), "no run has replaced a result");
    }

    // Returns the rows of matching.csv as lines of text, followed by all that the batch has printed.
    private static string WithMatches(EchoClass echo, LabsProcess.Outcome outcome)
    {
        string[] names = File.Exists(echo.PathOf("out/matching.csv")) ? ["outcome", "item", "students", "handed_in", "note"] : [];
        var columns = names.Select(name => SampleGradebook.Column(echo.Read("out/matching.csv"), name).Index());
        var rows = columns.SelectMany(column => column).GroupBy(cell => cell.Index, cell => cell.Item);
        return string.Concat(rows.Select(cells => $"{string.Join("  ", cells).TrimEnd()}\n")) + outcome.Output + outcome.Error;
    }

    private static string Scores(EchoClass echo) => string.Join(", ", SampleGradebook.Column(echo.Read("out/gradebook.csv"), "state")
        .Zip(SampleGradebook.Column(echo.Read("out/gradebook.csv"), "final_score"), (state, score) => $"{state} {score}"));

    private static LabsProcess.Outcome Run(EchoClass echo, params string[] options) =>
        echo.Grade("out", ["--roster", "roster.csv", "--deadline", Due, "--detailed-status", .. options]);

    private static LabsProcess.Outcome RunUntimed(EchoClass echo, params string[] options) =>
        echo.Grade("out", ["--roster", "roster.csv", "--detailed-status", .. options]);

    private static EchoClass ClassOf(string roster, params string[] entries)
    {
        var echo = new EchoClass();
        File.WriteAllText(echo.PathOf("roster.csv"), roster);
        foreach (string entry in entries) Add(echo, entry, Solution);
        return echo;
    }

    private static void Add(EchoClass echo, string entry, string source)
    {
        string path = echo.PathOf($"class/{entry}");
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        using var zip = entry.EndsWith(".zip", StringComparison.Ordinal) ? ZipFile.Open(path, ZipArchiveMode.Create) : null;
        string name = entry.Contains("report", StringComparison.Ordinal) ? "report.pdf" : "Theirs.cs";
        using var file = new StreamWriter(zip?.CreateEntry(name).Open() ?? File.Create(path));
        file.Write(source);
    }

    private static void AddSkeleton(EchoClass echo, string name)
    {
        string folder = Directory.CreateDirectory(echo.PathOf($"class/{name}/labs/echo/src")).FullName;
        foreach (string file in Directory.GetFiles(Path.Combine(LabsProcess.Root, "labs/echo/src"), "*.cs"))
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
    }
}
