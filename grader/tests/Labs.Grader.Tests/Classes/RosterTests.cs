using Labs.Grader.Classes;
using Labs.Grader.Files;

namespace Labs.Grader.Tests;

/// <summary>Tests the reading of rosters.</summary>
public sealed class RosterTests
{
    private ScratchFolder _folder = null!;

    [SetUp]
    public void MakeFolder() => _folder = new ScratchFolder();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [TestCase("Student;ID;SIS User ID;SIS Login ID;Section;Lab (9)\n    Points Possible;;;;;30,00\nRivera, Ana;11;A1;arivera;Mo;", "arivera|Rivera, Ana|A1|Mo|")]
    [TestCase("First Name,Last Name,SID,Email,Role,Sections\nAna,Rivera,11,arivera@example.org,Student,Mo\nTom,Tutor,12,t@example.org,TA,", "arivera|Ana Rivera|11|Mo|")]
    [TestCase("identifier,github_username,github_id,name\na1,arivera,77,Ana Rivera", "arivera|Ana Rivera|a1||")]
    [TestCase("identifier,github_username,github_id,name\n\"Rivera, Ana\",,,", "Rivera, Ana|Rivera, Ana|Rivera, Ana||")]
    [TestCase("identifier,github_username,github_id,name\n\"Rivera, Ana\",ari99,77,", "ari99|Rivera, Ana|Rivera, Ana||")]
    [TestCase("Distributed systems\n\nLogin \tFull name\tSection\n arivera \tAna Rivera\tMo\n\t\t\n", "arivera|Ana Rivera||Mo|")]
    [TestCase("OrgDefinedId,Username,Last Name,First Name,End-of-Line Indicator\n#901,#s01,Alpha,Ana,#", "s01|Ana Alpha|901||")]
    [TestCase("分布式系统名单\n序号,学号,姓名,班级,小组\n1,20260001,张三,一班,甲组\n合计,1,,,", "20260001|张三|20260001|一班|甲组")]
    [TestCase("名,姓,電子郵件\n三,張,s01@example.edu", "s01|張三|||")]
    [TestCase("Vorname;Name;Matrikel-Nr.;E-Mail-Adresse;Gruppen\nAna;Alpha;901;s01@example.edu;Keine Gruppen\nSumme;;1;;", "s01|Ana Alpha|901||")]
    [TestCase("ID,Vollständiger Name,Status\nTeilnehmer/in71,Ana Alpha,Abgegeben", "Teilnehmer/in71|Ana Alpha|Teilnehmer/in71||")]
    [TestCase("GROUP,E-mail (university),LOGIN\nTeam 1,a@example.edu,sum\n,,Total: 1\nGROUP,E-mail (university),LOGIN\n,,Exported on Monday", "sum|sum|||Team 1")]
    [TestCase("login,name,student number\namir\u200b,Amir\u200cHossein,\"=\"\"007\"\"\"", "amir|AmirHossein|007||")]
    [TestCase("login,student number\nana,\"4,006,831\"", "ana|ana|4006831||")]
    [TestCase("login,student number\nana,4.006831E+06", "ana|ana|4006831||")]
    [TestCase("login,groups\nana,Not in a group", "ana|ana|||")]
    [TestCase("login,groups\nana,\"Tuesday lab, Team 1\"", "ana|ana|||Team 1")]
    [TestCase("Prénom;Nom;Numéro étudiant;Adresse e-mail\nInès;Martel;901;ines@example.edu", "ines|Inès Martel|901||")]
    [TestCase("Nombre,Apellido(s),Correo\nAna,Rivera,ana@example.edu", "ana|Ana Rivera|||")]
    [TestCase("login,section\nana,Mo\nANA,Tu", "ana|ana||Mo, Tu|")]
    [TestCase("name,email,section\nAna Lima,Ana@a.edu,Mon\nAna Lima,ana@a.edu,Tue", "Ana@a.edu|Ana Lima||Mon, Tue|")]
    public void The_tables_of_platforms_and_registrars_are_read(string table, string student) => Assert.That(
        Read(table).Members.Select(member => $"{member.Login}|{member.Name}|{(member.Numbers is [var first, ..] ? first : "")}|{member.Section}|{member.Group}"),
        Is.EqualTo(new[] { student }));

    [TestCase("utf-8", "Bo Öberg")]
    [TestCase("utf-16", "Bo Öberg")]
    [TestCase("1252", "Bo Öberg")]
    [TestCase("gbk", "张三")]
    public void A_roster_is_read_in_the_encodings_of_spreadsheets(string name, string student)
    {
        var encoding = Encodings.Named(name);
        string path = Path.Combine(_folder.Path, "roster.csv");
        File.WriteAllBytes(path, [.. encoding.GetPreamble(), .. encoding.GetBytes($"login;name\r\nbo;{student}\r\n")]);

        var roster = RosterFile.Read(new UserPath(path, path) { Encoding = encoding });

        Assert.That(roster.Members.Single().Name, Is.EqualTo(student));
        Assert.That(roster.Facts.Single(), Does.Contain(Encodings.NameOf(encoding)));
    }

    [Test]
    public void A_roster_may_be_on_a_later_sheet()
    {
        string path = Path.Combine(_folder.Path, "roster.xlsx");
        File.WriteAllBytes(path, TableTests.Book(Row(1, "login") + Row(2, "ana"), cover: Row(1, "Distributed systems")));

        var roster = RosterFile.Read(path);

        Assert.That(roster.Members.Single().Login, Is.EqualTo("ana"));
        Assert.That(roster.Facts.Single(), Does.Contain("sheet 'Class'"));

        static string Row(int line, string text) => $"<row r='{line}'><c r='A{line}' t='inlineStr'><is><t>{text}</t></is></c></row>";
    }

    [Test]
    public void Students_with_the_same_name_at_different_mail_servers_are_different() => Assert.That(
        Read("name,email\nAna Rivera,ana@a.example\nAna Berg,ana@b.example\n").Members.Select(member => member.Login),
        Is.EqualTo(new[] { "ana@a.example", "ana@b.example" }));

    [Test]
    public void Only_staff_is_left_out_and_each_such_row_is_named()
    {
        var roster = Read("login,role\na,STUDENT\nb,Learner\nc,Guest Student\nd,学生\ne,Non-editing teacher\nf,助教\ng,Visitor\n");

        Assert.That(string.Concat(roster.Members.Select(member => member.Login)), Is.EqualTo("abcdg"));
        Assert.That(roster.LeftOut.Select(row => $"{row.Name}: {row.Reason}"), Is.EqualTo(
            new[] { "roster.csv, line 6: the role is Non-editing teacher", "roster.csv, line 7: the role is 助教" }));
        Assert.That(roster.Notes.Single(), Does.EndWith("count as students: Visitor."));
    }

    [Test]
    public void A_second_row_adds_to_the_first()
    {
        var member = Read("login,extra day,submitted\ns01,,2026/10/9 9:05\ns01,２,2026-10-09 09:05\n").Members.Single();

        Assert.That(member.Rows().SelectMany(row => row.Extensions).Single().Duration.Days, Is.EqualTo(2));
        Assert.That($"{member.ListedTime()}", Is.EqualTo("2026-10-09 09:05"));
    }

    [TestCase("Extension", "1.5", "of 36 hours")]
    [TestCase("Extension", "48h", "of 2 days")]
    [TestCase("Extension (hours)", "12", "of 12 hours")]
    [TestCase("Verlängerung", "1 Woche", "of 7 days")]
    [TestCase("Extended until", "18.10.2026", "until 2026-10-18 23:59")]
    public void An_extension_is_a_duration_or_a_date(string heading, string cell, string extension) =>
        Assert.That($"{Read($"login,{heading}\nana,{cell}\n").Members.Single().Extensions.Single()}", Is.EqualTo(extension));

    [Test]
    public void An_option_names_a_column_or_switches_one_off_and_all_columns_are_listed()
    {
        var options = RosterOptions.Parse(["login=Kürzel", "group=", "Extra-Days=user"]);

        var roster = Read("kürzel,Group,User,Remarks\nana,Monday,2,\n", options);

        Assert.That(
            roster.Members.Select(member => (member.Login, member.Group, member.Extensions.Single().Duration.Days)), Is.EqualTo(new[] { ("ana", "", 2) }));
        Assert.That(roster.Facts.Single(), Does.EndWith(
            "Columns used: 'kürzel' as login, 'User' as extra days (plain numbers count as days). Ignored: 'Group', 'Remarks'."));
    }

    [TestCase("name,points\nAna,3", " has no column with logins, e-mail addresses or student numbers; line 1 has 'name', 'points'. Name the column")]
    [TestCase("login,group\nana,1\nbo,1\nana,2", ", lines 2 and 4: ana has different groups, '1' and '2'; keep one line")]
    [TestCase("login,extra days\nana,1\nana,2", ", lines 2 and 3: ana has different extensions")]
    [TestCase("login,sid\nana,11\nbo,11", ", lines 2 and 3: ana and bo have the same student number, '11'; correct one")]
    [TestCase("学号;姓名\n2.02601E+11;张三\n7;王五\n2,02601E+11;李四", ", lines 2, 4: a spreadsheet has damaged ids, such as '2.02601E+11'; ")]
    [TestCase("login,extra days\nana,soon", ", line 2: the extension of ana can't be read: 'soon'; write days as in 2 or 1.5, ")]
    [TestCase("login,submitted\nana,10/11/2026", ", line 2: the time of ana in the column 'submitted' can't be read: '10/11/2026' may begin with ")]
    [TestCase("name,login\nRivera, Ana,ana\nBo,bo", ", line 2: it has 3 cells, but the header has 2; ")]
    [TestCase("login,group,Group\nana,1,2", ", line 2: the two columns 'group' have '1' and '2'; ")]
    public void An_ambiguous_or_damaged_roster_is_refused(string table, string message) =>
        Assert.That(() => Read(table), Throws.TypeOf<InputException>().With.Message.Contains($"roster.csv{message}"));

    [Test]
    public void A_grade_file_adds_its_ids_and_students_to_the_roster()
    {
        var roster = Read("github_username,name\nari99,Ana Rivera\n").MergeWith(Read("Student,ID,SIS Login ID\n\"Rivera, Ana\",11,ana\n\"Lo, Cleo\",12,cleo\n"));

        Assert.That(
            roster.Members.Select(member => (member.Login, member.Person.IdOf(IdKind.Canvas), member.IsEnrolled)),
            Is.EqualTo(new[] { ("ari99", "11", true), ("cleo", "12", false) }));
    }

    [Test]
    public void Of_two_rows_with_a_student_s_name_the_one_with_the_student_s_id_is_paired()
    {
        var gradeFile = Read("Student,ID,SIS Login ID\nAna Rivera,11,other\nAna Rivera,12,ana\n");

        var roster = Read("login,name\nana,Ana Rivera\n").MergeWith(gradeFile);

        Assert.That(
            roster.Members.Select(member => (member.Login, member.Person.IdOf(IdKind.Canvas), member.IsEnrolled)),
            Is.EqualTo(new[] { ("ana", "12", true), ("other", "11", false) }));
    }

    [Test]
    public void The_gradebook_has_the_numbers_of_students()
    {
        var roster = Read("name,sid,email\nAna Rivera,4006831,ana@example.org\n");
        var rules = new CourseRules(new Authorship(roster, []), deadline: null) { MaxScore = 30 };

        string gradebook = Gradebook.ToCsv([], rules.GradesWithoutSubmission());

        Assert.That(gradebook, Does.Contain("\n\"4006831\",\"ana\",\"Ana Rivera\",\"ana@example.org\","));
    }

    private Roster Read(string table, RosterOptions? options = null)
    {
        _folder.Write("roster.csv", table);
        return RosterFile.Read(Path.Combine(_folder.Path, "roster.csv"), options);
    }
}
