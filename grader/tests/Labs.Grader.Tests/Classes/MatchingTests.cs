using System.Text;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests for which students a submission counts, and how the instructor decides.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class MatchingTests
{
    private const string Students = """
        login,name,email,student id,group
        arivera,"Rivera, Ana",ana@example.org,4006831,
        bo,Bo Öberg,bo@example.org,4006832,Team 7
        cleo,Cleo Lo,cleo@example.org,0006833,Team 7
        d-bo,Dan Bo,dan@example.org,4006834,
        wei,王伟,wei@example.org,4006835,Null & Void!
        """;

    [TestCase("ARivera", "arivera")]
    [TestCase("ana", "arivera")]
    [TestCase("ana@example.org_3_handin", "arivera")]
    [TestCase("ana@example.org", "arivera")]
    [TestCase("Ana Rivera", "arivera")]
    [TestCase("lab-2-arivera", "arivera")]
    [TestCase("lab-2-d-bo", "d-bo")]
    [TestCase("cs1-fall-raft-arivera", "arivera")]
    [TestCase("arivera_raft", "arivera")]
    [TestCase("ds_4006831_final", "arivera")]
    [TestCase("4006835王伟-实验二", "wei")]
    [TestCase("伟 王", "wei")]
    [TestCase("6833", "bo cleo")]
    [TestCase("team7", "bo cleo")]
    [TestCase("raft-team-7", "bo cleo")]
    [TestCase("raft-null-void", "wei")]
    [TestCase("bo", "bo cleo")]
    [TestCase("Bo O\u0308berg", "bo cleo")]
    public void The_name_of_a_folder_identifies_a_student_or_a_group(string folder, string logins)
    {
        using var imported = new ImportedClass { Roster = Students };

        var import = imported.Read([$"{folder}.zip"]);

        var members = import.Authorship.StudentsOf(import.Submissions[0]);
        Assert.That(string.Join(' ', members.Select(member => member.Login)), Is.EqualTo(logins));
    }

    [TestCase("raft-li-wei", "raft-li-wei may be from 王伟 (wei): only part of its name matches")]
    [TestCase("raft-arivera-1", "raft-arivera-1 may be from Rivera, Ana (arivera): only part of its name matches")]
    [TestCase("4006831_Dan Bo", "4006831_Dan Bo may be from Rivera, Ana (arivera) or Dan Bo (d-bo): only part of its name matches")]
    [TestCase("4006831_Eve Rivera", "4006831_Eve Rivera may be from Rivera, Ana (arivera): the student number matches, but the name differs")]
    [TestCase("Bo Dan", "Bo Dan may be from Dan Bo (d-bo): the name matches only if its words are reordered")]
    [TestCase("ana@other.example", "ana@other.example may be from Rivera, Ana (arivera): the e-mail address differs")]
    [TestCase("zoe", "zoe is not on the roster")]
    public void A_guess_gives_no_points_and_is_named(string folder, string problem)
    {
        using var imported = new ImportedClass { Roster = Students };

        var import = imported.Read([$"{folder}.zip"]);

        Assert.That(GradeRecipient.All(import.Authorship, AdjustmentFile.None).Select(one => one.Submission), Is.All.Null);
        Assert.That(import.Authorship.QuestionAbout(import.Submissions[0].Name)?.Problem, Is.EqualTo(problem));
    }

    [TestCase("hw3-ana hw3-wei hw3-li-wei", "ana: hw3-ana | wei: hw3-wei | bo: no submission")]
    [TestCase("ds-a1-ana ds-a1-bo ds-a1-li-wei", "ana: ds-a1-ana | wei: unresolved | bo: ds-a1-bo")]
    [TestCase("raft-li-ana raft-li-wei raft-bo", "ana: unresolved | wei: unresolved | bo: raft-bo")]
    [TestCase("mo-raft-ana tu-raft-wei bo", "ana: mo-raft-ana | wei: tu-raft-wei | bo: bo")]
    [TestCase("ana raft-ana raft-wei raft-wei-1", "ana: unresolved | wei: unresolved | bo: no submission")]
    public void All_names_decide_which_part_of_a_name_is_the_author(string folders, string outcomes)
    {
        using var imported = new ImportedClass { Roster = "login\nana\nwei\nbo\n" };

        Assert.That(ImportedClass.Outcomes(imported.Read(Archives(folders))), Is.EqualTo(outcomes));
    }

    [TestCase("Li Nyang", "Yang Lin", "a: no submission | b: Yang Lin | c: no submission | d: no submission")]
    [TestCase("Lin Yang", "Yang Lin", "a: Lin Yang | b: Yang Lin | c: no submission | d: no submission")]
    [TestCase("Alpha Ana", "Beta Ben", "a: no submission | b: no submission | c: Alpha Ana | d: Beta Ben")]
    [TestCase("Ana Alpha", "Beta Ben", "a: no submission | b: no submission | c: Ana Alpha | d: unresolved")]
    public void A_name_in_another_order_counts_only_if_most_names_have_that_order(string first, string second, string outcomes)
    {
        using var imported = new ImportedClass { Roster = "login,name\na,Lin Yang\nb,Yang Lin\nc,Ana Alpha\nd,Ben Beta\n" };

        Assert.That(ImportedClass.Outcomes(imported.Read([$"{first}.zip", $"{second}.zip"])), Is.EqualTo(outcomes));
    }

    [TestCase("raft-team-7", "bo: raft-team-7 | cleo: raft-team-7 | dan: raft-team-7")]
    [TestCase("bo cleo", "bo: unresolved | cleo: unresolved | dan: unresolved")]
    [TestCase("bo raft-team-7", "bo: unresolved | cleo: unresolved | dan: unresolved")]
    [TestCase("raft-bo raft-bo-1", "bo: unresolved | cleo: unresolved | dan: unresolved")]
    public void A_groups_submission_counts_for_each_member_unless_the_team_has_another(string folders, string outcomes)
    {
        using var imported = new ImportedClass { Roster = "login,group\nbo,Team 7\ncleo,team ７\ndan,Team 7\n" };

        Assert.That(ImportedClass.Outcomes(imported.Read(Archives(folders))), Is.EqualTo(outcomes));
    }

    [Test]
    public void A_large_group_shares_no_points_without_an_answer()
    {
        string rows = string.Concat(Enumerable.Range(1, 9).Select(i => $"s{i},Reds\n"));
        using var imported = new ImportedClass { Roster = $"login,groups\n{rows}" };

        var import = imported.Read(["s1.zip"]);

        Assert.That(import.Authorship.StudentsWithoutWork.Select(one => one.Question), Has.Exactly(8).Items.And.None.Null);
    }

    [Test]
    public void A_group_name_that_several_sections_use_is_a_question()
    {
        using var imported = new ImportedClass
        {
            Roster = "login,section,group\nana,Mo,1\nbo,Mo,1\ncleo,Tu,1\ncy,Tu,1\ndan,Tu,-\neve,Tu,-\n",
        };

        var import = imported.Read(Archives("ana dan"));

        Assert.That(import.Authorship.Questions.Single().Problem, Does.EndWith("1 is a team: it has students of several sections"));
        Assert.That(ImportedClass.Outcomes(import), Does.EndWith("dan: dan | eve: no submission"), "a dash is not a group");
    }

    [Test]
    public void Without_a_roster_submissions_of_several_authors_are_reported()
    {
        ClassSubmission[] students =
            [SampleGradebook.Work("ana") with { Authors = [Person.FromNameOrId("ana"), Person.FromNameOrId("bo")] },
                SampleGradebook.Work("cleo")];

        var authorship = new Authorship(Roster.None, students);

        Assert.That(authorship.Notes.Single(), Does.EndWith(" adds the others: ana."));
        Assert.That(authorship.Questions, Is.Empty);
    }

    [TestCase("Li Wei", "kleinjulia", NameSimilarity.Different)]
    [TestCase("Li Wei", "liuyang", NameSimilarity.Different)]
    [TestCase("Li Nan", "Lin An", NameSimilarity.Different)]
    [TestCase("Xiao Ming Wang", "Wang Xiaoming", NameSimilarity.Same)]
    [TestCase("An He", "Anna Herz", NameSimilarity.Different)]
    [TestCase("Ana Rivera", "riveracarlos", NameSimilarity.Partly)]
    [TestCase("Bob Smith", "Smith, Robert", NameSimilarity.Partly)]
    [TestCase("Ana María Rivera", "riveraana", NameSimilarity.Within)]
    [TestCase("Jürgen Müller", "MUELLER, Juergen", NameSimilarity.Same)]
    [TestCase("Li Wei", "weili", NameSimilarity.Same)]
    [TestCase("李伟", "liwei", NameSimilarity.OtherScript)]
    public void Names_agree_by_whole_words(string one, string other, object likeness) =>
        Assert.That(new[] { PersonNames.Compare(one, other), PersonNames.Compare(other, one) }, Is.All.EqualTo(likeness));

    [Test]
    public void Ids_that_contradict_each_other_or_the_name_give_no_points()
    {
        Person[] rows = [new("Ana Alpha", [new(IdKind.Email, "a@x"), new(IdKind.Number, "1")]), new("Ben Beta", [new(IdKind.Number, "2")])];
        var index = new PersonIndex<Person>(rows, person => person);

        Assert.That(index.Find(new("", [new(IdKind.Email, "a@x"), new(IdKind.Number, "2")])).Doubt, Is.EqualTo("the ids belong to different students"));
        Assert.That(index.Find(new("Ben Beta", [new(IdKind.Number, "3")])).Doubt, Is.EqualTo("the name matches, but the student number differs"));
        Assert.That(index.Find(new("Ben Beta", [new(IdKind.Number, "1")])).Doubt, Does.EndWith("but the name is that of another"));
        Assert.That(index.Find(new("Cy Gamma", [new(IdKind.Number, "1")])).Doubt, Is.EqualTo("the student number matches, but the name differs"));
    }

    [TestCase("raft-ana-1,ana,", "ana: raft-ana-1 | bo: no submission", 1)]
    [TestCase("raft-ana-1,counts,", "ana: raft-ana-1 | bo: no submission", 1)]
    [TestCase("raft-ana,ana,", "ana: raft-ana | bo: no submission", 1)]
    [TestCase("raft-ana-1.zip,Ignore,\nzoe,ignore,", "ana: raft-ana | bo: no submission", 0)]
    [TestCase("raft-ana,ana,2026/10/9 9:05\nzoe,Bo Beta,", "ana: raft-ana 2026-10-09 09:05 | bo: zoe", 0)]
    [TestCase("zoe,ana bo,\nraft-ana-1,ignore,", "ana: zoe | bo: zoe", 0)]
    [TestCase("raft-ana,ana,\nraft-ana-1,ana,", "ana: unresolved | bo: no submission", 2)]
    public void A_decision_resolves_a_case(string decisions, string outcomes, int cases)
    {
        using var imported = new ImportedClass { Roster = "login,name\nana,Ana Alpha\nbo,Bo Beta\n", Decisions = decisions };

        var import = imported.Read(Archives("raft-ana raft-ana-1 zoe"));

        Assert.That((ImportedClass.Outcomes(import), import.Authorship.Questions.Count), Is.EqualTo((outcomes, cases)));
    }

    [Test]
    public void Ignoring_the_latest_attempt_lets_the_one_before_it_count()
    {
        const string Late = "Lab_ana_attempt_2026-10-20-10-00-00_lab.zip";
        using var imported = new ImportedClass { Roster = "login\nana\n", Decisions = $"{Late},ignore,\ngone,ana," };

        var import = imported.Read(["Lab_ana_attempt_2026-10-15-10-00-00_lab.zip", Late]);

        Assert.That(ImportedClass.Outcomes(import), Is.EqualTo("ana: ana 2026-10-15 10:00"));
        Assert.That(ImportedClass.Warnings(import).Single(), Does.EndWith("decisions.csv, line 3 has no effect: the download has no 'gone'."));
    }

    [TestCase("zoe,counts,", "line 2 doesn't answer the question about zoe; add the student to the roster")]
    [TestCase("zoe,ana,\nana,,2026-10-15", "line 3 has no effect: ana is not graded.")]
    [TestCase("zoe,bo,\nzoe.zip,ana,", "line 3 has no effect: another line or another version counts.")]
    public void A_decision_without_an_effect_says_so(string decisions, string warning)
    {
        using var imported = new ImportedClass { Roster = "login\nana\nbo\n", Decisions = decisions };

        Assert.That(ImportedClass.Warnings(imported.Read(Archives("ana zoe"))), Has.One.Contains(warning));
    }

    [TestCase("id,login,group\n1,ana,1\n2,bo,1\n3,cy,2\n", "'2' is an id of bo, but also the group of cy; ")]
    [TestCase("login,section,group\nana,A,2\nbo,A,2\ncy,B,2\ndi,B,2\n",
        "'2' is the group of ana and bo, but also the group of cy and di; ")]
    public void A_decision_with_two_meanings_is_refused(string roster, string message)
    {
        using var imported = new ImportedClass { Roster = roster, Decisions = "zoe,2," };

        Assert.That(() => imported.Read(["zoe.zip"]), Throws.TypeOf<InputException>().With.Message.Contains(message));
    }

    [Test]
    public void A_login_that_is_made_of_a_common_name_has_one_meaning()
    {
        using var imported = new ImportedClass { Roster = "login,name\nweili,Wei Li\nwli,Wei Li\n", Decisions = "zoe,weili," };

        Assert.That(ImportedClass.Outcomes(imported.Read(["zoe.zip"])), Is.EqualTo("weili: zoe | wli: no submission"));
    }

    [Test]
    public void An_unknown_layout_is_not_taken_for_a_platforms_and_the_message_shows_the_plain_route()
    {
        using var own = new ImportedClass { Roster = Students };
        using var unknown = new ImportedClass { Roster = Students };

        Assert.That(ImportedClass.Outcomes(own.Read(["rivera_4006831_17_lab1.zip"])), Does.StartWith("arivera: rivera_4006831_17_lab1 |"));
        Assert.That(unknown.Read(Archives("a7f3 99c1")).Warnings(), Has.One.Contains("named after the login, as in class/arivera,"));
    }

    [Test]
    public void The_test_student_of_Canvas_is_no_student()
    {
        using var imported = new ImportedClass { Roster = "Student,ID,SIS Login ID,raft (7)\n\"Lo, Cleo\",12,cleo,\n\"Student, Test\",13,5f0c,\n" };

        var import = imported.Read(["locleo_12_2210_lab.zip", "studenttest_13_2211_lab.zip"]);

        Assert.That(ImportedClass.Outcomes(import), Is.EqualTo("cleo: locleo_12 on time | 5f0c: ignored"));
        Assert.That(import.Submissions, Has.Exactly(1).Items);
    }

    [TestCase("zoe,anna,", "line 2: 'anna' is not on the roster; did you mean 'ana'?")]
    [TestCase("zoe,ana,\nzoe,ignore,", "line 2 and line 3 both decide 'zoe'; keep one line")]
    [TestCase("zoe,,10/11/2026", "line 2: '10/11/2026' may begin with the day or with the month; write year-month-day, as in 2026-10-15; a spreadsheet such as Excel rewrites dates when it saves a file, so use a text editor")]
    public void A_wrong_decision_is_refused_with_its_line(string decisions, string message)
    {
        using var imported = new ImportedClass { Roster = "login\nana\n", Decisions = decisions };

        Assert.That(() => imported.Read(["zoe.zip"]), Throws.TypeOf<InputException>().With.Message.EndsWith(message));
    }

    [Test]
    public void New_questions_replace_old_ones_and_keep_all_that_the_instructor_wrote()
    {
        using var folder = new ScratchFolder();
        folder.Write(Decisions.FileName, "Lab 2;;\n\nStudent;Submission;Why\nana;'-x;by mail\n;old;\n;open;ask her\n");
        OpenQuestion[] questions = [new(QuestionKind.Author, "?", "", ["-x", "open", "=new"])];

        byte[] file = Decisions.Read(folder.Path).ToCsv(questions, isOwnText: _ => true)!;
        File.WriteAllBytes(Path.Combine(folder.Path, Decisions.FileName), file);

        Assert.That(
            Encoding.UTF8.GetString(file).Replace("\"", "", StringComparison.Ordinal),
            Is.EqualTo("\uFEFFLab 2;;\r\n\r\nStudent;Submission;Why\r\nana;'-x;by mail\r\n;open;ask her\r\n;'=new;\r\n"));
        Assert.That(Decisions.Read(folder.Path).ToCsv(questions, isOwnText: _ => true), Is.Null,
            "a file that needs no change isn't written");
    }

    [TestCase("ana,counts,,\nana,,2026-10-15 12:00,When was it handed in?")]
    [TestCase("ana,,2026-10-15 12:00,When was it handed in?\nana,counts,,")]
    public void A_time_answers_its_question_in_any_order_of_the_rows(string rows)
    {
        using var folder = new ScratchFolder();
        folder.Write(Decisions.FileName, $"submission,student,submitted,question\n{rows}\n");

        Assert.That(Decisions.Read(folder.Path).AnswersWithTime("ana"), Is.True);
    }

    private static IEnumerable<string> Archives(string names) => names.Split(' ').Select(name => $"{name}.zip");
}
