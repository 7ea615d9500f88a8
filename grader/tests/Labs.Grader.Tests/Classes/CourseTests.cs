using System.Text;
using CsCheck;
using Labs.Grader.Classes;
using Labs.Reporting;
using static Labs.Grader.Tests.SampleGradebook;

namespace Labs.Grader.Tests;

/// <summary>Tests how the results of several labs are added up.</summary>
public sealed class CourseTests
{
    private const string Due = "2026-10-15 23:59 UTC, 10% a day, 3 days";

    private ScratchFolder _folder = null!;

    [SetUp]
    public void MakeFolder() => _folder = new ScratchFolder();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void Labs_are_weighted_and_late_days_go_where_they_save_most()
    {
        AddLab("one", new(
            [Member("ana", "2026-10-17"), Member("ben", "2026-10-15"), Member("cy", "2026-10-25")], Submissions("ana ben cy"), Due));
        AddLab("two", new([Member("ana", "2026-10-17"), Member("ben"), Member("cy", "2026-10-16")], Submissions("ana cy"), Due, "cy,-15,,Copied."));
        _folder.Write("course.csv", "Weight;Results\n25 %;one\n75;two\n");
        _folder.Write("canvas.csv", "Student,ID,SIS Login ID,Labs (7),Exam (8)\nPoints Possible,,,10.00,5.00\nA,1,ana,,3\n");

        var outcome = Run("--late-days", "3", "--grade-file", "canvas.csv", "--grade-column", "Labs");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(Totals("login"), Is.EqualTo(new[] { "ana", "ben", "cy" }));
        Assert.That(Totals("total"), Is.EqualTo(new[] { "97.5", "25", "37.5" }));
        Assert.That(Totals("one_late_days").Concat(Totals("two_late_days")), Is.EqualTo(new[] { "1", "0", "0", "2", "0", "1" }));
        Assert.That(Totals("late_days_left"), Is.EqualTo(new[] { "0", "3", "2" }));
        Assert.That(Totals("note"), Is.EqualTo(new[] { "", "two: no submission", "" }));
        Assert.That(_folder.Read("out/canvas.csv"), Does.EndWith("\nA,1,ana,9.75\n"));
    }

    [Test]
    public void A_student_with_an_unresolved_lab_has_no_total()
    {
        AddLab("one", new([Member("ana"), Member("ben")], Submissions("ana ben")));
        AddLab("two",
            new([Member("ana"), Member("ben")], [.. Submissions("ana ben"), Work("ana") with { Name = "two-ana" }]));
        _folder.Write("course.csv", "results\none\ntwo\n");

        var outcome = Run();

        Assert.That(Totals("total"), Is.EqualTo(new[] { "", "60" }));
        Assert.That(outcome.Output, Does.Contain("No total, because a lab has no final score: ANA."));
    }

    [Test]
    public void A_lab_without_any_final_score_is_still_worth_its_points()
    {
        AddLab("one", new([Member("ana"), Member("ben")], Submissions("ana ben")));
        AddLab("two", new([Member("ana"), Member("ben")], [Work("ana"), Work("ana") with { Name = "two-ana" }]));
        _folder.Write("course.csv", "results\none\ntwo\n");

        Run();

        Assert.That(Totals("total").Zip(Totals("max_total")), Is.EqualTo(new[] { ("", "60"), ("30", "60") }));
    }

    [TestCase("submission\",\"no submission\"", "submission\",\"nothing came\"", TestName = "A_reworded_note_changes_no_total")]
    [TestCase("\"state\"", "\"other\"", TestName = "A_gradebook_without_states_is_read_by_its_notes")]
    public void A_student_without_a_submission_has_0_points(string text, string other)
    {
        AddLab("one", new([Member("ana"), Member("ben")], Submissions("ana")));
        Assert.That(_folder.Read("one/gradebook.csv"), Does.Contain(text));
        _folder.Write("one/gradebook.csv", _folder.Read("one/gradebook.csv").Replace(text, other, StringComparison.Ordinal));
        _folder.Write("course.csv", "results,Remarks\none,The first lab\n");

        Run();

        Assert.That(Totals("total"), Is.EqualTo(new[] { "30", "0" }));
    }

    [Test]
    public void A_damaged_result_does_not_stop_the_totals()
    {
        AddLab("one", new([Member("ana")], Submissions("ana")));
        _folder.Write("one/ana/result.json", "damaged");
        _folder.Write("course.csv", "results\none\n");

        Run();

        Assert.That(Totals("total"), Is.EqualTo(new[] { "30" }));
    }

    [Test]
    public void A_student_who_may_be_the_author_of_an_unknown_submission_has_no_total()
    {
        AddLab("one", new([Member("ana"), Member("ben")], Submissions("ana bne")));
        _folder.Write("course.csv", "results\none\n");

        Run();

        Assert.That(Totals("total"), Is.EqualTo(new[] { "30", "" }));
    }

    [Test]
    public void A_total_leaves_out_the_labs_that_a_student_is_excused_from()
    {
        RosterStudent[] members = [Member("ana", "2026-10-17"), Member("ben", "2026-10-15"), Member("cy", "2026-10-15"), Member("di", "2026-10-15")];
        AddLab("one", new(members, Submissions("ana ben cy di"), Due));
        AddLab("two", new([Member("ana") with { IsExcused = true }, Member("ben"), Member("cy"), Member("di")], [], adjustments: "ben,,excused,Ill."));
        _folder.Write("course.csv", "results,weight,name\none,25\ntwo,75,two\n");
        _folder.Write("canvas.csv", "Student,ID,SIS Login ID,Labs (7),two (8)\nPoints Possible,,,10.00,5.00\nANA,1,ana,,\nCY,3,cy,,EX\n");

        Run("--grade-file", "canvas.csv", "--grade-column", "Labs");

        Assert.That(Totals("percent"), Is.EqualTo(new[] { "80", "100", "100", "25" }));
        Assert.That(Totals("arithmetic"), Does.Contain("20 = 24/30 x 25 (one)").And.Contain("25 = 30/30 x 25 (one) + 0 x 75 (two)"));
        Assert.That(_folder.Read("out/canvas.csv"), Does.EndWith("\nANA,1,ana,8\nCY,3,cy,10\n"));
    }

    [TestCase("Homework (8)", "", "Homework (8)", true)]
    [TestCase("Homework (8)", "", "Renamed (8)", true)]
    [TestCase("Homework (8)", "", "Exam (9)", false)]
    [TestCase("", "", "KV Server (8)", false)]
    [TestCase("", "kv-server", "KV Server (8)", true)]
    [TestCase("", "", "kv-server homework (8)", false)]
    [TestCase("", "", "Lab 2: KVServer (8)", false)]
    [TestCase("", "Lab 2: KVServer", "Lab 2: KVServer (8)", true)]
    [TestCase("", "Lab 2 (8)", "Lab 2 (8),Lab 2 (9)", true)]
    [TestCase("", "Lab 2", "Lab 2 (8),Lab 2 (9)", false)]
    public void An_excuse_is_read_from_the_filled_or_named_column_and_any_other_is_refused(
        string filled, string name, string headings, bool isFound)
    {
        AddLab("kv-server", new([Member("ana")], Submissions("ana")));
        _folder.Write("kv-server/inputs.csv", $"file,hash,column\n../earlier.csv,,{filled}\n");
        _folder.Write("course.csv", $"results,name\nkv-server,{name}\n");
        _folder.Write("canvas.csv", $"Student,ID,SIS Login ID,Labs (7),{headings}\nANA,1,ana,,EX\n");

        var outcome = Run("--grade-file", "canvas.csv", "--grade-column", "Labs");

        if (isFound) Assert.That(Totals("note").Single(), Does.EndWith(": excused"));
        else Assert.That(outcome.Error, Does.Contain($"excuses students in '{headings.Split(',')[0]}'").And.Contain("(line 2)"));
    }

    [Test]
    public void A_lab_without_a_column_is_only_named_if_no_excuse_can_be_meant_for_it()
    {
        AddLab("one", new([Member("ana")], Submissions("ana")));
        _folder.Write("course.csv", "results\none\n");
        _folder.Write("canvas.csv", "Student,ID,SIS Login ID,Labs (7),Quiz (8)\nANA,1,ana,,3\n");

        var outcome = Run("--grade-file", "canvas.csv", "--grade-column", "Labs");

        Assert.That(outcome.Output, Does.Contain("The column of one (line 2) in canvas.csv is not known"));
        Assert.That(Totals("total"), Is.EqualTo(["30"]));
    }

    [TestCase("Labs attendance (7),Quiz (8)")]
    [TestCase("Labs attendance (7)")]
    [TestCase("Syllabus agreement (7)")]
    public void The_totals_go_into_no_column_that_has_only_a_similar_name_or_is_the_only_one(string assignments)
    {
        AddLab("one", new([Member("ana")], Submissions("ana")));
        _folder.Write("course.csv", "results\none\n");
        _folder.Write("canvas.csv", $"Student,ID,SIS Login ID,{assignments}\nANA,1,ana,4\n");

        Assert.That(Run("--grade-file", "canvas.csv").Error, Does.Contain("is for the totals?"));
        Assert.That(Directory.Exists($"{_folder.Path}/out"), Is.False);

        Run("--grade-file", "canvas.csv", "--grade-column", "7");

        Assert.That(_folder.Read("out/canvas.csv"), Does.EndWith(",ana,30\n"));
    }

    // Ana has 30 of 30 points, Ben has handed in nothing, Cy is excused, and Di has a set score of 10. The assignment has 20 points.
    [TestCase("ana", "", "100")]
    [TestCase("ana", "20.00", "100")]
    [TestCase("ana", "Needs Grading", "100")]
    [TestCase("ana", "N/A", "100")]
    [TestCase("ana", "19.99", "")]
    [TestCase("ana", "30", "")]
    [TestCase("ana", "0", "")]
    [TestCase("ana", "18/20", "")]
    [TestCase("ben", "0", "50")]
    [TestCase("ben", "18", "")]
    [TestCase("ben", "N/A", "100")]
    [TestCase("cy", "EX", "100")]
    [TestCase("cy", "12", "")]
    [TestCase("di", "6.67", "66.67")]
    [TestCase("di", "EX", "66.67")]
    [TestCase("di", "20", "")]
    public void A_total_is_empty_if_the_LMS_contradicts_a_score(string login, string cell, string percent)
    {
        RosterStudent[] members = [Member("ana"), Member("ben"), Member("cy"), Member("di")];
        AddLab("one", new(members, Submissions("ana ben cy di")));
        AddLab("two", new(members, Submissions("ana cy di"), adjustments: "cy,,excused,Ill.\ndi,,10,Oral exam."));
        _folder.Write("course.csv", "results,name\none,one\ntwo,two\n");
        _folder.Write("canvas.csv", $"Student,ID,SIS Login ID,two (8),Labs (7)\nPoints Possible,,,20,100\n{login},1,{login},{cell},old\n");

        var outcome = Run("--grade-file", "canvas.csv", "--grade-column", "Labs");

        Assert.That(Totals("percent")[Array.IndexOf(Totals("login"), login)], Is.EqualTo(percent));
        Assert.That(_folder.Read("out/canvas.csv"), Does.EndWith($",{login},{(percent == "" ? "old" : percent)}\n"));
        Assert.That(outcome.Output.Contains("and then run: labs batch two", StringComparison.Ordinal), Is.EqualTo(percent == ""));
    }

    [TestCase("EX", "100")]
    [TestCase("N/A", "")]
    [TestCase("0", "")]
    public void A_student_without_a_line_in_a_lab_has_a_total_only_if_the_LMS_excuses_that_lab(string cell, string percent)
    {
        AddLab("one", new([Member("ana")], Submissions("ana")));
        AddLab("two", new([Member("ana"), Member("ben")], Submissions("ana ben")));
        _folder.Write("course.csv", "results,name\none,one\ntwo,two\n");
        _folder.Write("canvas.csv", $"Student,ID,SIS Login ID,one (8),Labs (7)\nBEN,2,ben,{cell},\n");

        Run("--grade-file", "canvas.csv", "--grade-column", "Labs");

        Assert.That(Totals("percent"), Is.EqualTo(["100", percent]));
    }

    [TestCase("EX", "100")]
    [TestCase("N/A", "")]
    public void A_gradebook_that_excuses_work_because_of_N_A_gives_no_total(string cell, string percent)
    {
        AddLab("one", new([Member("ana")], Submissions("ana")));
        AddLab("two", new([Member("ana") with { IsExcused = true }], Submissions("ana")));
        _folder.Write("course.csv", "results,name\none,one\ntwo,two\n");
        _folder.Write("canvas.csv", $"Student,ID,SIS Login ID,two (8),Labs (7)\nANA,1,ana,{cell},\n");

        Run("--grade-file", "canvas.csv", "--grade-column", "Labs");

        Assert.That(Totals("percent"), Is.EqualTo([percent]));
    }

    [Test]
    public void One_message_has_the_problems_of_all_labs_and_of_the_grade_file()
    {
        foreach (string lab in (string[])["one", "two"])
        {
            AddLab(lab, new([Member("ana")], Submissions("ana")));
            _folder.Write($"{lab}/inputs.csv", "file,hash,column\n");
            _folder.Write($"{lab}/options.csv", "option,value\ndeadline,\"2026-10-15 23:59 UTC, 0 days\"\n");
        }

        _folder.Write("course.csv", "results\none\ntwo\n");
        _folder.Write("canvas.csv", "Student,ID,SIS Login ID,Lab 1 (8),Sum (7)\nANA,1,ana,EX,\n");

        var outcome = Run("--grade-file", "canvas.csv", "--late-days", "2");

        string[] wanted = ["--grade-column", "labs batch one", "labs batch two", "100% a day", "to one (line 2) or two (line 3)"];
        Assert.That(wanted.Where(text => !outcome.Error.Contains(text, StringComparison.Ordinal)), Is.Empty, outcome.Error);
    }

    [Test]
    public void A_lab_without_any_result_needs_a_weight()
    {
        AddLab("one", new([Member("ana")], Submissions("ana")));
        AddLab("two", new([Member("ana")], []));
        _folder.Write("course.csv", "results\none\ntwo\n");

        Assert.That(Run().Error, Does.Contain("line 3: two has no result that shows its maximum points; add a column 'weight'"));
    }

    [Test]
    public void A_total_is_never_older_than_its_inputs_and_counts_no_ungraded_lab()
    {
        using var echo = new EchoClass();
        foreach (string name in (string[])["ana", "ben"]) echo.Add(name, "return text;");
        File.WriteAllText(echo.PathOf("roster.csv"), "login\nana\nben\n");
        File.WriteAllText(echo.PathOf("course.csv"), "results\nout\n");
        echo.Grade("out", "--roster", "roster.csv", "--only", "ana");

        Assert.That(Course(), Is.Empty);
        Assert.That(Column(echo.Read("totals/totals.csv"), "total"), Is.EqualTo(new[] { "5", "" }));
        File.AppendAllText(echo.PathOf("roster.csv"), "cy\n");
        Assert.That(Course(), Does.StartWith("labs: out/gradebook.csv is out of date: ../roster.csv has changed since (out/inputs.csv, line 4); "));
        File.AppendAllText(echo.PathOf("out/adjustments.csv"), "ana,-1,,Why.\n");
        Assert.That(Course(), Does.Contain(": adjustments.csv has changed since "));
        echo.Grade("out", "--roster", "roster.csv", "--shard", "1/2", "--resume");
        Assert.That(Course(), Does.Contain(": its last batch has not finished; "));

        string Course() => LabsProcess.RunIn(echo.Folder, ["course", "course.csv", "--out", "totals"]).Error.WithSlashes();
    }

    [Test]
    public void A_total_does_not_overwrite_the_scores_of_a_lab_that_the_course_file_lacks()
    {
        AddLab("echo", new([Member("ana")], Submissions("ana")));
        _folder.Write("course.csv", "results\necho\n");
        _folder.Write("canvas.csv", "Student,ID,SIS Login ID,Lab 1: relay (7)\nANA,1,ana,3\n");

        Assert.That(Run("--grade-file", "canvas.csv").Error, Does.Contain("Add --grade-column"));
    }

    [Test]
    public void Without_a_roster_an_excused_student_is_excused_in_the_total()
    {
        AddLab("one", new([], Submissions("ana")));
        AddLab("two", new([], Submissions("ana ben"), adjustments: "ana,,excused,Ill."));
        _folder.Write("course.csv", "results\none\ntwo\n");

        Run();

        Assert.That(Totals("percent"), Is.EqualTo(new[] { "100", "" }));
    }

    [Test]
    public void Without_a_roster_repositories_are_joined_by_the_name_after_the_labs()
    {
        AddLab("one", new([], Submissions("one-ana one-ben")));
        AddLab("two", new([], Submissions("two-ana")));
        _folder.Write("course.csv", "results\none\ntwo\n");

        var outcome = Run();

        Assert.That(Totals("total"), Is.EqualTo(new[] { "60", "" }));
        Assert.That(outcome.Output, Does.Contain("Not in the gradebook of two: ben."));
    }

    [Test]
    public void Gradebooks_that_disagree_about_a_student_are_refused()
    {
        AddLab("one", new([Member("ana"), Member("ben")], Submissions("ana ben")));
        AddLab("two", new([Member("ana") with { Email = "ben@example.edu" }], Submissions("ana")));
        _folder.Write("course.csv", "results\none\ntwo\n");

        Assert.That(Run().Error, Does.StartWith("labs: in the gradebook of two, it is not clear which student has the e-mail address ben@example.edu and "));
    }

    [TestCase("A B", "1,", null)]
    [TestCase("A AB", "1,", "course.csv, line 3: part A of one counts more than once, in both week 1 and week 2.")]
    [TestCase("AB ABC", "1,no", "course.csv, line 3: parts A and B of one count more than once, in both week 1 and week 2.")]
    [TestCase("A AB", "1,Yes", null)]
    [TestCase("A AB", "0,", null)]
    [TestCase("A ", "1,", "course.csv, line 3: a part of one may be in both week 1 and week 2; ")]
    public void A_part_counts_twice_only_with_a_warning_or_a_decision(string weeks, string cells, string? warning)
    {
        foreach (var (index, parts) in weeks.Split(' ').Index())
        {
            AddLab("one", new([], Submissions("ana")), folder: $"{index + 1}");
            if (parts.Length > 0) AddResult($"{index + 1}/ana/result.json", parts);
        }

        _folder.Write("course.csv", $"results,name,weight,repeat\n1,week 1,1\n2,week 2,{cells}\n");

        var outcome = Run();

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, warning is null ? Does.Not.Contain("Warning") : Does.Contain(warning).And.Contain("attempts.csv"));
        Assert.That(Totals("note").Single(), warning is null ? Is.Empty : Does.EndWith(" again, after week 1"));
    }

    [TestCase("results,weight\none,", "course.csv, line 2: the weight '' is not one number; ")]
    [TestCase("results,weight\none,12,5", "course.csv, line 2: the weight '12' is not one number; ")]
    [TestCase("results,weight,repeat\none,12,5,", "course.csv, line 2: the weight '12' and the next cell '5' may be one number ")]
    [TestCase("results,weight,repeat\none,12,5%", "course.csv, line 2: the weight '12' and the next cell '5%' may be one number ")]
    [TestCase("results,weight,name\none,12,5,", "course.csv, line 2: the weight '12' and the next cell '5' may be one number ")]
    [TestCase("results,weight\none,0.3\ntwo,70%", "course.csv, line 2: the weight '0.3' may be a share or a percentage, ")]
    [TestCase("results,wieght\none,1", "course.csv has numbers in the column 'wieght'; ")]
    [TestCase("results\none\none", "course.csv, line 3: one is listed twice; ")]
    [TestCase("one,1\nresults,weight\ntwo,1", "course.csv, line 1: this row is above the header, ")]
    [TestCase("one\nresults\ntwo", "course.csv, line 1: this row is above the header, ")]
    [TestCase("results\nnowhere", "course.csv, line 2: 'nowhere' has no results; ")]
    public void A_wrong_course_file_is_refused_with_its_line(string course, string message)
    {
        AddLab("one", new([], Submissions("ana")));
        AddLab("two", new([], Submissions("ana")));
        _folder.Write("course.csv", course);

        Assert.That(Run().Error, Does.StartWith($"labs: {message}"));
    }

    [TestCase("results,weight,name\none,12,5")]
    [TestCase("results,weight,repeat\none,12,0")]
    [TestCase("results,weight,repeat\none,12,,")]
    [TestCase("results;weight;name\none;12;5;")]
    public void A_whole_weight_may_stand_before_another_cell(string course)
    {
        AddLab("one", new([], Submissions("ana")));
        _folder.Write("course.csv", course);

        Run();

        Assert.That(Totals("max_total"), Is.EqualTo(["12"]));
    }

    [Test]
    public void No_other_use_of_the_late_days_gives_a_higher_total() =>
        Seeded.Check(Gen.Select(Gen.Int[0, 30].Array[1, 4].Array[3], Gen.Int[0, 6]), sample =>
        {
            var (labs, days) = sample;
            var spent = LateDays.Spend([.. labs.Select(lab => lab.Select(points => (decimal)points).ToArray())], days);
            var totals =
                from a in labs[0].Index()
                from b in labs[1].Index()
                from c in labs[2].Index()
                where a.Index + b.Index + c.Index <= days
                select a.Item + b.Item + c.Item;
            Assert.That(spent.Sum(), Is.AtMost(days));
            Assert.That(labs.Zip(spent, (lab, used) => lab[used]).Sum(), Is.EqualTo(totals.Max()));
        });

    private static ClassSubmission[] Submissions(string names) => [.. names.Split(' ').Select(name => Work(name))];

    // Like a result of a release before 1.8.0, it has no coverage.
    private void AddResult(string path, string parts)
    {
        var sample = SampleResult.Of("abc");
        using var stream = new MemoryStream();
        ResultFile.Write(stream, sample with { Tests = [.. sample.Tests.Zip(parts, (test, part) => test with { Part = $"{part}" })] });
        _folder.Write(path, Encoding.UTF8.GetString(stream.ToArray()));
    }

    private void AddLab(string name, SampleGradebook gradebook, string? folder = null)
    {
        folder ??= name;
        _folder.Write($"{folder}/batch.txt", $"{new BatchSettings(name, "a", "1.2.0", "seed 0x1", "own", "3 a", "", "30", "a")}\n");
        _folder.Write($"{folder}/gradebook.csv", gradebook.Text);
    }

    private LabsProcess.Outcome Run(params string[] options) =>
        LabsProcess.RunIn(_folder.Path, ["course", "course.csv", "--out", "out", .. options]);

    private string[] Totals(string column) => Column(_folder.Read("out/totals.csv"), column);
}
