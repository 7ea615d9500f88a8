using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests which rows and layouts of a roster are refused, and which rows are only quoted.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class SkippedRowTests
{
    private const string Late = "2026-10-17 10:00";
    private const string Canvas = "Student,ID,SIS Login ID,Section,kv-server (101),Current Score,Extension\n";

    [TestCase($"login,submitted,Extension\n,,(hours)\nbo,{Late},12", "line 2: '(hours)' in the column 'Extension'")]
    [TestCase($"login,submitted,Extension\nlogin,submitted,raft\nbo,{Late},2", "line 2: 'raft' in the column 'Extension'")]
    [TestCase($",,raft,kv-server\nlogin,submitted,Extension,Extension\nbo,{Late},2,", "line 1: 'raft' in the column 'Extension'")]
    [TestCase(",Lab 1,Lab 2\n,days,days\nlogin,Extension,Major\nbo,2,", "line 1: 'Lab 1' in the column 'Extension'")]
    [TestCase("Student,Lab 1,Lab 2\nlogin,Extension,Extension\nbo,2,", "line 1: 'Lab 1' in the column 'Extension'")]
    [TestCase("Who,raft\nlogin,Extension\nbo,2", "line 1: 'raft' in the column 'Extension'")]
    [TestCase($"Students,,hours\nlogin,submitted,Extension\nbo,{Late},12", "line 1: 'hours' in the column 'Extension'")]
    [TestCase("in hours\nExtension,login\n12,bo", "line 1: 'in hours' in the column 'Extension'")]
    [TestCase(",Class list\nlogin,submitted\nbo,", "If it is only a title, just delete it")]
    [TestCase($"bo,,47h\nlogin,submitted,Extension\nbo,{Late},", "line 1: this row of bo is above the header in line 2")]
    [TestCase("login,Extension\nbo,2\n\nname,login,Section\nBo Berg,bo,A", "line 2: this row of bo is above the header in line 4")]
    [TestCase($"login,submitted,Extension\nbo,{Late},\n,,47h", "line 3: '47h' in the column 'Extension'")]
    [TestCase($"login,name,submitted\nbo,Bo Berg,\n,Cy Chen,{Late}", $"line 3: '{Late}' in the column 'submitted'")]
    [TestCase("Team,login\nHerons,\n,ana\nOwls,\n,bo", "line 2: 'Herons' in the column 'Team' belongs to no student. The same holds for line 4.")]
    [TestCase($"{Canvas}    Points Possible,,,,30,(read only),hours\nBo Berg,11,bo,A,,,12", "line 2: 'hours' in the column 'Extension'")]
    [TestCase("login,Extension\nbo,\n\nlogin,Quiz\nbo,7", "line 4: a second table begins here, with 'Quiz' in the column 'Extension'")]
    [TestCase("login,Section\nbo,A\n\nlogin,Extra hours\nbo,48", "line 4: a second table begins here, with 'Extra hours'")]
    [TestCase("login,Section\nbo,A\n\nUsername,Extra hours\nbo,48", "line 4: a second table begins here, with 'Extra hours'")]
    [TestCase("login,Section,,login,Extension\nana,A,,bo,2\nbo,A,,,", "line 2: the two columns 'login' have 'ana' and 'bo'")]
    [TestCase("Student,ID,SIS Login ID,Extension,Lab (1)\nPoints Possible,,,(hours),30\nBo,11,bo,12,", "line 2: '(hours)' in the column")]
    public void A_row_that_could_change_a_score_is_refused(string roster, string message) =>
        Assert.That(() => Read(roster), Throws.TypeOf<InputException>().With.Message.Contains(message));

    [TestCase("Extensions are in hours", "Extension")]
    [TestCase("CS 451 (all extensions given in hrs and not days)", "Extension")]
    [TestCase("Extensions,hours", "Extension")]
    [TestCase("Unit: hours", "Extension")]
    [TestCase("Lab 1 late hours", "Extension")]
    [TestCase("(in hours)", "Extension")]
    [TestCase("All numbers are weeks", "Extension (kv-server)")]
    [TestCase("Extensions count working days", "Extension")]
    [TestCase("Extensions in days", "Extra hours")]
    [TestCase("Verlängerungen in Stunden", "Verlängerung")]
    [TestCase("延期单位：小时", "延期")]
    public void A_title_or_a_footer_that_gives_the_extensions_another_unit_is_refused(string text, string heading)
    {
        string table = $"login,name,{heading}\nbo,Bo Berg,24", footer = $",{text.Replace(',', ' ')}";

        foreach (string roster in (string[])[$"{text}\n{table}", $"{text}\n\n{table}", $"{table}\n{footer}"])
        {
            Assert.That(() => Read(roster),
                Throws.TypeOf<InputException>().With.Message.Contains("another unit").And.Message.Not.Contains("delete"), roster);
        }
    }

    [TestCase("Extensions (ask in office hours)", "Extension")]
    [TestCase("Extensions need 48 hours notice", "Extension")]
    [TestCase("Extensions need two working days of notice", "Extension")]
    [TestCase("Extensions for weeks 3-4", "Extension")]
    [TestCase("Extensions for raft are in hours", "Extension (kv-server)")]
    [TestCase("Extensions are in hours", "Extension (hours)")]
    [TestCase("Extensions: see the minutes of the meeting", "Extension")]
    [TestCase("Hours: Monday afternoon", "Extension")]
    public void A_title_that_only_mentions_a_unit_is_quoted(string title, string heading) =>
        Assert.That(Read($"{title}\nlogin,{heading}\nbo,2").SkippedText().Single(), Does.Contain(title));

    [TestCase("name,email", "Total students:,7")]
    [TestCase("name,email", "Students enrolled,7")]
    [TestCase("name,SID", "Number of students,7")]
    [TestCase("name,SID", "Exported on:,2026-10-01")]
    [TestCase("login,name", "Total students:,7")]
    [TestCase("login,Extension", "Total students,7")]
    public void A_footer_is_not_a_student(string header, string footer)
    {
        string student = header == "name,email" ? "Mean Sok,sok@north.example" : "sok,1";

        Assert.That(Read($"{header}\n{student}\n{footer}").Members.Single().Place, Does.EndWith("line 2"));
    }

    [TestCase("Team,Member 1,Member 2\n1,ana,bo\n2,cy,")]
    [TestCase("Team,Member 1,Member 2\n1,ana,bo\n2,cy,", "login=Member 1")]
    [TestCase("Team,Member 1,Member 2\n1,ana,bo\n2,cy,", "login=Member 1", "ignore=Member 2")]
    [TestCase("Team,Member 1,Member 2\n1,ana,bo\n2,cy,", "login=Team")]
    [TestCase("Student A,Student B\nana,bo", "login=Student B")]
    [TestCase("Coder #1,Coder #2\nana,bo", "login=Coder #1")]
    [TestCase("Team,Email (member 1),Email (member 2)\n1,ana@north.example,bo@north.example")]
    [TestCase("Team,Email,Email\n1,ana@north.example,bo@north.example")]
    [TestCase("Team,Login,Login\n1,ana,bo")]
    [TestCase("Name,Email,Name 2,Email 2\nAna Vell,ana@north.example,Bo Tarn,bo@north.example")]
    [TestCase("login,Second member\nana,bo")]
    [TestCase("login,Partner's login\nana,bo\ncy,di\ned,alone")]
    [TestCase("login,Team members\nana,\"ana, bo\"")]
    [TestCase("Team,login\n1,ana bo\n2,cy")]
    [TestCase("Members\n\"ana, bo\"\ncy", "login=Members")]
    public void A_roster_with_a_row_for_each_team_is_refused(string roster, params string[] columns) => Assert.That(
        () => Read(roster, columns), Throws.TypeOf<InputException>().With.Message.Contains("a row for each student"));

    [TestCase("login,Email 1,Email 2\nana,ana@north.example,av@south.example\nbo,,")]
    [TestCase("login,Lab 1,Lab 2,Major 2,Member since,Student type\nana,7,8,Law,2024,guest\nbo,,,,,")]
    [TestCase("login,Member 1,Member 2\nana,ana,bo\nbo,ana,bo")]
    [TestCase("login,name,Partner\nana,Ana Vell,Bo\nbo,Bo Tarn,\"Vell, Ana\"")]
    [TestCase("login,name,Partner\nana,Ana Vell,Bo Tarn\nbo,Bo Tarn,Zoe Gone")]
    [TestCase("login,Partner\nana,Team 1\nbo,alone")]
    [TestCase("login,Partner\nana,Bobby\nbo,Annie", "ignore=Partner")]
    [TestCase("login,Partner\nana,yes\nbo,yes")]
    [TestCase("Who,Team\n\"Vell, Ana\",1\n\"Tarn, Bo\",1", "login=Who")]
    public void A_roster_in_which_each_student_has_a_row_is_accepted(string roster, params string[] columns) =>
        Assert.That(Read(roster, columns).Members, Has.Count.EqualTo(2));

    // Without the row, the roster would be accepted, and give a wrong extension.
    [TestCase(",hours")]
    [TestCase("Students,hours")]
    [TestCase(",raft")]
    public void A_row_that_describes_a_column_is_not_offered_for_deletion_as_a_title(string row) =>
        Assert.That(() => Read($"{row}\nlogin,Extension\nbo,12"), Throws.TypeOf<InputException>().With.Message.Not.Contains("title"));

    [TestCase("Distributed systems,,Fall 2026\nlogin,submitted,Extension\nbo,,", "'Distributed systems', 'Fall 2026'")]
    [TestCase("Teams for raft\nTeam,login\nOwls,bo", "'Teams for raft'")]
    [TestCase(",Class list\n\nlogin,submitted\nbo,", "'Class list'")]
    [TestCase("login,Section\nlogin,weekday\nbo,Mo", "'weekday'")]
    [TestCase("Section,login\nWednesday (due later),\n,bo", "'Wednesday (due later)'")]
    [TestCase("login,Notes\nbo,\n,Bo has until Saturday", "'Bo has until Saturday'")]
    [TestCase("login,name\nbo,Bo Berg\nBo has until Saturday,", "'Bo has until Saturday'")]
    [TestCase($"{Canvas}Bo has more time,,,,Manual Posting\nPoints Possible,,,,30,(read only)\nBo Berg,11,bo,A", "'Bo has more time'")]
    [TestCase($"{Canvas}Bo Berg,11,bo,A\n,,,,until Saturday\nPoints Possible,,,,30,(read only)", "'until Saturday'")]
    [TestCase("Distributed systems,Week 3\nlogin,Extension\nbo,2", "'Distributed systems', 'Week 3'")]
    [TestCase("Extensions in days\nExtension,login\n2,bo", "'Extensions in days'")]
    [TestCase("Extensions (ask in office hours)\nExtension,login\n2,bo", "'Extensions (ask in office hours)'")]
    public void Any_other_skipped_text_is_quoted(string roster, string quote) =>
        Assert.That(Read(roster).SkippedText().Single(), Does.StartWith("roster.csv, line ").And.EndWith($"says {quote}."));

    [TestCase("login,Extension\nbo,1\nLogin,extension\nsid,\n,0\n,-\nTotal,1")]
    [TestCase("login,role,Status,section\nbo,Student,,A\nsid,Student,Submitted,A")]
    [TestCase($"{Canvas},,,,Manual Posting,,\n    Points Possible,,,,30,(read only),\nBo Berg,11,bo,A,,,\nSid Orr,12,sid,A,,,")]
    public void Rows_that_say_nothing_need_no_attention(string text)
    {
        var roster = Read(text);

        Assert.That(roster.Members.Select(student => student.Login), Is.EqualTo(["bo", "sid"]));
        Assert.That(roster.SkippedText(), Is.Empty);
    }

    [Test]
    public void Rows_that_are_only_numbered_do_not_crowd_out_a_remark()
    {
        string numbered = string.Concat(Enumerable.Range(2, 50).Select(number => $"{number},,\n"));

        var quotes = Read($"No.,login,Notes\n1,bo,\n{numbered},,Bo has until Saturday").SkippedText();

        Assert.That(quotes, Has.One.Contains("until Saturday").And.One.StartsWith("Further skipped rows: 31."));
    }

    [TestCase("Partner", "Bo Tarn", "Ana Vell", "")]
    [TestCase("Team", "bo", "ana", "")]
    [TestCase("Team", "Bo", "Ana", "")]
    [TestCase("Team", "with Bo Tarn", "", "Owls")]
    [TestCase("Team", "\"Tarn, Bo\"", "", "")]
    [TestCase("Team", "Bo and Cy", "Ana and Cy", "Ana and Bo")]
    [TestCase("Team", "", "Ana Vell", "Ana Vell")]
    [TestCase("Partner", "Bobby", "Annie", "")]
    public void Entries_that_name_partners_are_refused(string heading, string ana, string bo, string cy) =>
        Assert.That(() => PartnerEntries.RefuseIn(WithTeams(heading, ana, bo, cy)),
            Throws.TypeOf<InputException>().With.Message.Contains("the name of a partner makes no team"));

    [TestCase("Bo", "Ana", "", "", true)]
    [TestCase("Jose", "", "ana", "", true)]
    [TestCase("Bo", "Ana", "Bo", "José", true)]
    [TestCase("with Tarn", "with Vell", "", "", true)]
    [TestCase("Ana and Bo", "Ana and Bo", "José and Bo", "José and Bo", false)]
    [TestCase("Orr", "Owls", "Herons", "Herons", false)]
    public void One_word_of_a_name_counts_if_two_students_name_each_other(string ana, string bo, string jose, string otherBo, bool refused)
    {
        var roster = Read($"login,name,Team\ns1,Ana Vell,{ana}\ns2,Bo Tarn,{bo}\ns3,José Orr,{jose}\ns4,Bo Berg,{otherBo}");

        Assert.That(() => PartnerEntries.RefuseIn(roster), refused ? Throws.TypeOf<InputException>() : Throws.Nothing);
    }

    [Test]
    public void The_refusal_of_partners_names_the_row_with_the_entry()
    {
        var twoRows = Read("login,Team\nana,\nbo,\nana,bo");
        var twoFiles = Read("login\nana\nbo").MergeWith(Read("login,Team\nbo,\n\nana,bo"));

        foreach (var roster in new[] { twoRows, twoFiles })
            Assert.That(() => PartnerEntries.RefuseIn(roster), Throws.TypeOf<InputException>().With.Message.Contains("line 4: the team"));
    }

    // Reports and questions cite the place of the row that has the time or the extension.
    [Test]
    public void A_time_and_an_extension_stay_with_the_row_that_has_them()
    {
        var twoRows = Read($"login,submitted,Extension\nbo,,\nbo,{Late},2");
        var twoFiles = Read("login\nbo").MergeWith(Read($"login,submitted,Extension\n\nbo,{Late},2"));

        foreach (var roster in new[] { twoRows, twoFiles })
        {
            var filled = roster.Members.Single().Rows().Where(row => row.HandedInAt is not null || row.Extensions.Count > 0);
            Assert.That(filled.Select(row => row.Place), Is.EqualTo(["roster.csv, line 3"]));
        }
    }

    [TestCase("Team", "ana", "ana", "cy")]
    [TestCase("Partner", "Ana and Bo", "Ana and Bo", "")]
    [TestCase("Team", "3", "2", "1")]
    [TestCase("Team", "Orr", "Orr", "Owls")]
    public void A_team_may_be_named_after_its_members_or_like_a_student(string heading, string ana, string bo, string cy) =>
        Assert.That(() => PartnerEntries.RefuseIn(WithTeams(heading, ana, bo, cy)), Throws.Nothing);

    [Test]
    public void Two_columns_for_one_field_are_refused()
    {
        Assert.That(() => RosterOptions.Parse(["extra-days=Tokens", "ignore=Major", "extra days=Doctor"]),
            Throws.TypeOf<InputException>().With.Message.Contains("both 'Tokens' and 'Doctor' for extra days"));
        Assert.That(RosterOptions.Parse(["group=Team", "group=team"]).Columns, Has.Count.EqualTo(1));
    }

    private static Roster WithTeams(string heading, string ana, string bo, string cy) =>
        Read($"login,id,name,{heading}\nana,1,Ana Vell,{ana}\nbo,2,Bo Tarn,{bo}\ncy,3,Cy Orr,{cy}", $"group={heading}");

    private static Roster Read(string text, params string[] columns)
    {
        using var folder = new ScratchFolder();
        folder.Write("roster.csv", text);
        var options = RosterOptions.Parse(columns) with { Labs = new LabNames("kv-server", ["kv-server", "raft"]) };
        return RosterFile.Read(Path.Combine(folder.Path, "roster.csv"), options);
    }
}
