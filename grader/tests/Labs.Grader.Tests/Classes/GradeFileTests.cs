using System.Text;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests the grade files that the platforms export, and the files that they import again.</summary>
public sealed class GradeFileTests
{
    private const string Head = "Student,ID,SIS User ID,SIS Login ID,Section,kv-server (901)\n";

    private ScratchFolder _folder = null!;

    [SetUp]
    public void MakeFolder() => _folder = new ScratchFolder();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [TestCase("\"30,00\"", 27, "27")]
    [TestCase("\"100,00\"", 28, "\"93,33\"")]
    [TestCase("100.00", 28, "93.33")]
    [TestCase("\"1.000,00\"", 27, "900")]
    [TestCase("", 27, "27")]
    [TestCase("0.00", 27, "27")]
    public void Scores_are_scaled_and_written_in_the_number_format_of_the_export(string possible, int score, string after)
    {
        string export = $"{Head}    Points Possible,,,,,{possible}\n\"One, Student\",1001,A001,s01,Sec 1,";

        Assert.That(Fill(export + "\n", Graded("s01", score)).Text, Is.EqualTo(export + after + "\n"));
    }

    [TestCase(
        "Student;ID;SIS Login ID;Section;Notes;raft, A (900);kv-server (901);Final Score\r\n    Points Possible;;;;;10,00;30,00;(read only)\r\n\"One; S\";1;s01;x;ill;4;;40\r\n",
        "Student;ID;SIS Login ID;Section;kv-server (901)\r\n    Points Possible;;;;30,00\r\n\"One; S\";1;s01;x;30\r\n")]
    [TestCase(
        "\uFEFFStudent,ID,SIS Login ID,kv-server (901)\nÅsa,1,s01,\n", "\uFEFFStudent,ID,SIS Login ID,kv-server (901)\nÅsa,1,s01,30\n")]
    [TestCase("\uFEFFLastName,FirstName,ID,SIS Login ID,kv-server (901)\nO,S,1,s01,\n", "LastName,FirstName,ID,SIS Login ID,kv-server (901)\nO,S,1,s01,30\n")]
    [TestCase(
        "Student,ID,SIS Login ID,kv-server (901),kv-server (902),kv-server Final Score (2026)\n,,,Manual Posting\n    Points Possible,,,30.00,(schreibgeschützt),\nS,1,s01,,,\n",
        "Student,ID,SIS Login ID,kv-server (901)\n    Points Possible,,,30.00\nS,1,s01,30\n")]
    [TestCase("Student,ID,SIS User ID,kv-server (901)\nS,1,S01,\nS,1,S01,\n", "Student,ID,SIS User ID,kv-server (901)\nS,1,S01,30\nS,1,S01,30\n")]
    [TestCase("Student, ID, SIS User ID, kv-server (901)\nPunkte,,,10\nS,1,s01,\n", "Student,ID,SIS User ID,kv-server (901)\n    Points Possible,,,10\nS,1,s01,10\n")]
    [TestCase("Autumn\n\nkv-server (901)\tsis login id\tid\tSTUDENT\n\ts01\t1\t=S\n30\t\t\tTotal\n", "Student,ID,SIS Login ID,kv-server (901)\n'=S,1,s01,30\n")]
    public void The_file_for_Canvas_has_only_the_students_columns_and_the_labs(string export, string filled) =>
        Assert.That(Fill(export, Graded("s01", 30)).Text, Is.EqualTo(filled));

    [TestCase(
        "Identifier,Full name,Email address,Status,Grade,Maximum Grade,Grade can be changed,Last modified (submission),Last modified (grade)",
        "Participant 70", "10.00", "9.33")]
    [TestCase(
        "ID,Vollständiger Name,E-Mail-Adresse,Status,Bewertung,Bestwertung,Bewertung kann geändert werden,Zuletzt geändert (Abgabe),Zuletzt geändert (Bewertung)",
        "Teilnehmer/in70", "\"10,00\"", "\"9,33\"")]
    [TestCase("识别码,全名,电子邮件地址,状态,成绩,最高分,成绩可以更改,最后修改（学生）,最后修改（教师）", "参与者70", "10.00", "9.33")]
    public void Moodles_worksheet_is_filled_by_participant_number_in_any_language_without_its_comments(
        string head, string id, string max, string grade)
    {
        string export = $"{head},Feedback\n{id}1,Wei Li,a@example.edu,x,,{max},Yes,-,-,old\n{id}2,Wei Li,b@example.edu,x,,{max},Yes,-,-,old\n";

        var (text, file) = Fill(export, new FinalScore(new Person("Wei Li", [new(IdKind.Moodle, "702")]), 28, 30));

        Assert.That(file.Name, Is.EqualTo("moodle.csv"));
        Assert.That(text, Is.EqualTo($"\uFEFF{head}\n{id}1,Wei Li,a@example.edu,x,,{max},Yes,-,-\n{id}2,Wei Li,b@example.edu,x,{grade},{max},Yes,-,-\n"));
    }

    [Test]
    public void Moodle_gets_no_more_than_the_maximum_and_nothing_for_a_locked_grade()
    {
        const string Export = "Identifier,Email address,Grade,Maximum Grade,Grade can be changed,Last modified (grade)\n"
            + "Participant 1,a@example.edu,,30.00,Yes,-\nParticipant 2,b@example.edu,,30.00,No,-\n";

        var (text, file) = Fill(Export, Graded("a@example.edu", 33), Graded("b@example.edu", 20));

        Assert.That(text, Does.EndWith("a@example.edu,30,30.00,Yes,-\nParticipant 2,b@example.edu,,30.00,No,-\n"));
        Assert.That(file.Notes, Has.One.StartsWith("Moodle accepts no score above").And.One.StartsWith("The grade is locked in Moodle"));
    }

    [TestCase("Last Name,First Name,Username,Student ID", "Total [Total Pts: up to 1,030 Score] |1", "Lab 2 [Total Pts: 60 Score] |4711")]
    [TestCase("Apellidos,Nombre,Usuario,ID de estudiante", "Total [Puntos totales: hasta 60 Puntuación] |1", "Lab 2 [Puntos totales: 60 Puntuación] |4711")]
    public void Blackboards_download_in_UTF16_becomes_a_file_with_one_grade_column(string people, string total, string lab)
    {
        string export = $"{people.Replace(',', '\t')}\tLast Access\t{total}\t{lab}\r\nÅlpha\tAna\ts01\t900001\t\t0\tNeeds Grading\r\n";

        var (text, file) = Fill(Encoding.Unicode.GetBytes("\uFEFF" + export), "Lab 2", Graded("900001", 27));

        Assert.That((file.Name, text), Is.EqualTo(("blackboard.csv", $"\uFEFF{people},{lab}\r\nÅlpha,Ana,s01,900001,54\r\n")));
    }

    [TestCase("Total Pts: 1,000 Score", "900")]
    [TestCase("Total Pts: 1,499 Score", "1349.1")]
    [TestCase("Gesamtpunktzahl: 1.000 Punktzahl", "900")]
    public void Blackboards_heading_may_have_thousands(string points, string score) => Assert.That(
        Fill($"Last Name,First Name,Username,Student ID,\"kv-server [{points}] |7\"\nAlpha,Ana,s01,901,\n", Graded("s01", 27)).Text,
        Does.EndWith($",901,{score}\n"));

    [Test]
    public void The_file_for_Brightspace_has_only_the_ids_the_points_and_the_end_of_each_line()
    {
        const string Lab = "kv-server Points Grade <Numeric MaxPoints:10 Weight:20>";
        const string Export = $"OrgDefinedId,Username,Last Name,First Name,Email,Essay Points Grade <Numeric MaxPoints:5>,{Lab},"
            + "kv-server Weighted Grade <Numeric MaxPoints:10 Weight:20>,End-of-Line Indicator\n#0901,#s01,Alpha,Ana,a@example.edu,4,,,#\n";

        var (text, file) = Fill(Export, Graded("s01", 27));

        Assert.That((file.Name, text), Is.EqualTo(("brightspace.csv", $"\uFEFFOrgDefinedId,Username,{Lab},End-of-Line Indicator\n#0901,#s01,9,#\n")));
    }

    [Test]
    public void A_file_in_a_code_page_becomes_UTF8()
    {
        const string Export = "Student,ID,SIS Login ID,kv-server (901)\nJürgen Müller,1,s01,";

        Assert.That(Fill(Encoding.Latin1.GetBytes(Export + "\n"), column: "kv-server", Graded("s01", 30)).Text, Is.EqualTo(Export + "30\n"));
    }

    [Test]
    public void Excused_and_ambiguous_students_keep_their_entries_and_are_reported()
    {
        string export = Head + """
                Points Possible,,,,,30.00
            Ana,1,A1,s01,,EX
            Ben,2,A2,s02,,N/A
            Cleo,3,A3,s03,,12.5
            Dan,4,A4,s04,,9
            Eve,5,A5,s05,,8
            Flo,6,s07,s06,,
            Gus,7,A7,s07,,

            """;

        var (text, file) = Fill(
            export,
            Graded("s01", 30), Graded("s02", 30), Graded("s03", 30), Graded("s04", 30),
            Graded("A4", 20), Graded("s07", 10), Graded("5", 1));

        Assert.That(text, Is.EqualTo(export.Replace("12.5", "30", StringComparison.Ordinal)));
        Assert.That(file.Notes.Concat(file.Problems), Is.EqualTo(new[]
        {
            "canvas.csv has 1 score in its column 'kv-server (901)'.",
            "Scores in Canvas that were replaced: Cleo 12.5 -> 30.",
            "Excused in Canvas, so no score was entered: Ana.",
            "Not assigned in Canvas (N/A), so no score was entered: Ben.",
            "No final score, so the old entry was kept: Eve; Flo; Gus.",
            "Several submissions match each of these students, so canvas.csv has no score for them; add a roster with their ids: Dan.",
            "These students can't be matched to a row of canvas.csv with certainty, so their scores were not entered; add a roster with their ids: s07.",
            "Not found in the file from Canvas, so their scores were not entered: 5.",
        }));
    }

    [TestCase("kv-server-more (7),Kv-server (8)", "kv-server", "Kv-server (8)")]
    [TestCase("Essay (7),kv-server (8)", "essay", "Essay (7)")]
    [TestCase("kv-server (7),kv-server (8)", "8", "kv-server (8)")]
    public void The_score_goes_into_the_chosen_column(string columns, string chosen, string column)
    {
        byte[] export = Encoding.UTF8.GetBytes($"Student,ID,SIS Login ID,{columns}\nAna,11,s01\n");

        Assert.That(Fill(export, chosen, Graded("s01", 30)).Text, Is.EqualTo($"Student,ID,SIS Login ID,{column}\nAna,11,s01,30\n"));
    }

    [TestCase("Student,ID,kv-server (7)", null, "is kv-server? An upload overwrites its grades. Add --grade-column with one of these: kv-server")]
    [TestCase("Student,ID,kv-server (7),kv-server (8)", null, "one of these: 7 (for 'kv-server'), 8 (for 'kv-server')")]
    [TestCase("Student,ID,kv-server (7),kv-server (8)", "kv-server", "has more than one assignment 'kv-server'. ")]
    [TestCase("Student,ID,a (7)", "b", "has no assignment 'b'. An upload overwrites its grades. Add --grade-column with one of these: a")]
    [TestCase("Student,ID,kv-server (7)\nPoints Possible,,\"1,000\"", "7", "the maximum points of 'kv-server (7)' are '1,000'; write a number such as ")]
    [TestCase("Username,Lab [Total Pts: 30 Percentage] |7\ns01,", "Lab", "the column 'Lab' shows 'Percentage', not points; ")]
    [TestCase("Identifier,Grade,Scale,Last modified (grade)\nParticipant 1,,Fail Pass,-", null, "has no maximum grade; ")]
    [TestCase("login,name,email,points\ns01,Ana,a@example.edu,30", null, "is not a gradebook of Canvas, Blackboard or Brightspace, ")]
    public void An_unusable_grade_file_is_refused_with_a_suggestion(string export, string? column, string message) => Assert.That(
        () => Fill(Encoding.UTF8.GetBytes(export), column),
        Throws.TypeOf<InputException>().With.Message.Contains("export.csv").And.Message.Contains(message));

    private static FinalScore Graded(string id, int score) => new(new Person("", [new(IdKind.Any, id)]), score, MaxScore: 30);

    private (string Text, FilledGradeFile File) Fill(string export, params FinalScore[] scores) =>
        Fill(Encoding.UTF8.GetBytes(export), export.Contains("kv-server", StringComparison.Ordinal) ? "kv-server" : null, scores);

    private (string Text, FilledGradeFile File) Fill(byte[] export, string? column, params FinalScore[] scores)
    {
        string path = Path.Combine(_folder.Path, "export.csv");
        File.WriteAllBytes(path, export);
        var file = new UserPath(path, path) { Encoding = Encoding.Latin1 };
        var filled = GradeFile.Read(file, "kv-server", column)!.Fill(scores);
        return (Encoding.UTF8.GetString(filled.Content), filled);
    }
}
