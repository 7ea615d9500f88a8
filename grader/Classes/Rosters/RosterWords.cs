namespace Labs.Grader.Classes;

/// <summary>The vocabulary for recognizing a roster's headings and cells, which instructors and platforms write in their own words and
/// languages (mostly English, German and Chinese).</summary>
/// <remarks>
/// <para>Write each entry in lowercase, without spaces or punctuation: 'Student ID' is listed as <c>studentid</c>. A space separates two
/// entries.</para>
/// <para>The entries of most lists must equal a whole text, or a whole word of it. But the entries of <c>Drafts</c>, and of the lists whose
/// names end in <c>Stems</c>, are searched for as substrings, so a short entry there can match unrelated words.</para>
/// <para>Texts are prepared in two ways. For 'Lab 2!', <c>NameText.LettersAndDigits</c> gives the whole text as 'lab2', and
/// <c>NameText.Words</c> gives the words 'lab' and '2'.</para>
/// </remarks>
internal static class RosterWords
{
    // Rows that are recognized as totals or as staff are left out of the roster, so a careless entry in the next three lists can drop a
    // student.
    private static readonly string[] Totals = Split(
        "pointspossible total totals grandtotal subtotal sum average mean median count overallaverage classaverage summe gesamt gesamtsumme "
        + "totalstudents studentstotal numberofstudents totalnumberofstudents studentcount totalenrolled classsize "
        + "insgesamt durchschnitt mittelwert anzahl 合计 总计 小计 平均 平均分 总人数 人数 合計 總計 小計 總人數");

    private static readonly string[] Staff = Split(
        "ta teacher editingteacher instructor assistant tutor tutorin grader reader marker observer designer manager admin administrator staff "
        + "professor lecturer faculty builder facilitator dozent dozentin trainer trainerin lehrer lehrerin lehrende lehrperson hiwi");

    private static readonly string[] ChineseStaffStems = Split("教师 老师 助教 管理员 教師 老師 管理員");

    private static readonly string[] StudentStems = Split("student learner participant auditor studier teilnehmer schüler 学生 学员 學生 學員");

    // Words which suggest that a group is a tutorial or a time slot, and not a team that submits together.
    private static readonly string[] Tutorials = Split(
        "tutorial tutorium tut section lab labs class übung uebung ubung seminar recitation session slot td tp "
        + "monday tuesday wednesday thursday friday mon tue wed thu fri montag dienstag mittwoch donnerstag freitag");

    // Clear signs that a column's heading is about deadline extensions.
    private static readonly string[] ExtensionStems = Split("exten verläng prolong prórrog prorog uitstel 延期 延长 延長");

    // Weaker hints at an extension than ExtensionStems. They don't count in a heading about points, such as 'Extra credit'.
    private static readonly string[] MoreTimeStems = Split("extra accommod nachteil frist grace slip duedate deadline fällig échéance 延 截止");

    // Signs that an assignment in a platform's gradebook records extensions. These are more specific than the stems for headings, so that
    // ordinary assignments such as 'Extra credit' don't match.
    private static readonly string[] ExtensionAssignmentStems = Split(
        "extension extended verlängerung prolongation prórroga proroga uitstel 延期 accommod nachteil extraday extrahour extratime "
        + "lateday latehour latetoken latepass dayslate slipday graceday graceperiod freeday daysgranted");

    // Kinds of coursework other than a lab's code.
    private static readonly string[] OtherWork = Split(
        "quiz exam midterm reading paper report writeup essay survey questions review discussion lecture presentation attendance "
        + "absence absences klausur bericht 测验 报告");

    private static readonly string[] Excuses = Split("excuse excuses excused exempt exempted exemption exemptions entschuldigt befreit 免交");

    private static readonly string[] PointStems = Split("credit score point");

    // Whole cells that mean that the student has no group.
    private static readonly string[] NoGroup = Split(
        "none na no nogroup nogroups noteam defaultgroup unassigned ungrouped individual solo alone tbd keine keinegruppe keinegruppen ohnegruppe "
        + "notinagroup notinanygroup inkeinergruppe aucungroupe sansgroupe groupepardéfaut singrupo grupopordefecto nessungruppo "
        + "standardgruppe 无 無 未分组 未分組 无小组 没有小组 默认小组 默认组");

    // Single words that only cast doubt on a group's name, such as the 'not' in 'not in a team yet'.
    private static readonly string[] NoTeamHints = Split(
        "no not none without alone solo single self individual individually independent unassigned pending tba unknown dropped withdrawn "
        + "kein keine keins ohne allein einzeln sans seul aucun aucune sin 个人 单人");

    private static readonly string[] RemarkHeadings = Split(
        "note notes remark remarks comment comments bemerkung bemerkungen anmerkung 备注 備註");

    // Whole cells that mean 'no value', for example in a column of extensions.
    private static readonly string[] Nones = Split("n no none false nein keine non 无 ☐ ∅");

    private static readonly string[] Units = Split("unit units einheit unité unidad 单位 單位");

    private static readonly string[] Drafts = Split("draft entwurf brouillon borrador bozza rascunho concept 草稿");

    /// <summary>The known headings of each field, in order of preference for a roster that has several of them.</summary>
    /// <remarks>Every <see cref="RosterField"/> needs an entry. Don't list variants with a lab's name, such as 'Team (raft)', because
    /// <see cref="HeadingMatcher"/> removes the name before it compares.</remarks>
    public static IReadOnlyDictionary<RosterField, string[]> Headings { get; } = new Dictionary<RosterField, string[]>
    {
        [RosterField.Login] = Split(
            "login username githubusername sisloginid loginid netid user account loginname github githublogin githubhandle githubuser "
            + "anmeldename benutzername nutzername benutzerkennung kennung nomdutilisateur nombredeusuario gebruikersnaam "
            + "用户名 账号 帐号 登录名 用戶名 使用者名稱 帳號"),
        [RosterField.Name] = Split(
            "name student fullname studentname displayname sortablename nomcomplet nombrecompleto nomecompleto "
            + "vollständigername nom nombre nome naam 姓名 学生姓名 全名 學生姓名 学生 學生"),
        [RosterField.FirstName] = Split("firstname givenname forename first vorname prénom voornaam 名 名字"),
        [RosterField.LastName] = Split(
            "lastname surname familyname last nomdefamille achternaam nachname familienname apellido apellidos cognome sobrenome 姓 姓氏"),
        [RosterField.Email] = Split(
            "email emailaddress mail mailaddress studentemail emailadresse mailadresse 邮箱 电子邮箱 电子邮件 邮件 邮箱地址 电子邮件地址 email地址 "
            + "adressedecourriel courriel adresseemail direccióndecorreo correo correoelectrónico indirizzoemail endereçodeemail "
            + "emailadres 信箱 郵箱 電子郵件 電子信箱 電子郵件信箱"),
        // The university's own numbers come first, because the course's gradebook shows only one number for each student.
        [RosterField.Number] = Split(
            "sisuserid sid studentid studentnumber studentno orgdefinedid idnumber matriculationnumber matrikelnummer matrikelnr matrikel "
            + "matrnr idnummer studentnummer numéroétudiant numérodétudiant matricule matricola matrícula 学号 学生学号 学生编号 学工号 学号工号 學號"),
        [RosterField.Id] = Split("identifier rosteridentifier integrationid id userid canvasid canvasuserid"),
        [RosterField.Section] = Split("section sections sectionname class übungsgruppe tutorium klasse 班级 教学班 行政班 班級"),
        [RosterField.Group] = Split(
            "team teamname teamnumber teamno teamnr teamid projectteam projectgroup projektgruppe abgabegruppe équipe equipo binôme "
            + "group groupname groups gruppe gruppen gruppenname 小组 分组 组别 组名 组号 组 小組 分組 組別"),
        [RosterField.Role] = Split("role roles rolle rollen 角色 身份 身分"),
        [RosterField.ExtraDays] = Split(
            "extradays extraday extension extensions extensiondays daysextension extrahours extensionhours extratime extendeduntil "
            + "extensionuntil extensiondate extendeddeadline extendedduedate zusatztage extratage verlängerung fristverlängerung "
            + "prolongation prórroga 延期天数 延期 宽限天数 延期天數"),
        [RosterField.Submitted] = Split(
            "submitted submittedat submissiontimestamp handedin submissiontime submissiondate submittedon datesubmitted lastmodifiedsubmission "
            + "abgabe abgegeben abgegebenam abgabezeit abgabezeitpunkt abgabedatum zuletztgeändertabgabe 提交时间 提交日期 最后修改提交 最后修改作业 "
            + "最后修改时间提交 提交時間 繳交時間 最後修改提交 最後修改的作業"),
    };

    private static HashSet<string> HeadingsOfPeople { get; } =
        [.. RosterColumns.Ids.Append(RosterField.Name).SelectMany(id => Headings[id])];

    /// <summary>Whether a cell is the label of a row of totals, such as "Total", "Total: 30" or "共30人" (30 people in all).</summary>
    /// <remarks>The cell's letters must spell an entry of <c>Totals</c>. If the cell ends in a digit, it must also contain a space or a
    /// colon, so that the login "sum1" is not mistaken for a label. The Chinese form with '共' needs only a digit.</remarks>
    public static bool IsTotal(string cell) =>
        Totals.Contains(string.Concat(NameText.LettersAndDigits(cell).Where(letter => !char.IsDigit(letter))))
        ? !char.IsDigit(cell[^1]) || cell.Any(letter => letter is ' ' or ':' or '：')
        : cell.StartsWith('共') && cell.Any(char.IsDigit);

    /// <summary>Whether a role is that of a teacher, an assistant or an observer.</summary>
    /// <remarks>Each word of the role is tried (<c>Slug</c> joins the words with hyphens), and then the whole role. The suffix in a role
    /// such as 'TaEnrollment' is ignored.</remarks>
    public static bool IsStaff(string role) =>
        NameText.Slug(role).Split('-').Append(NameText.LettersAndDigits(role))
            .Any(word => Staff.Contains(word.Replace("enrollment", "", StringComparison.Ordinal)))
        || ContainsAny(role, ChineseStaffStems);

    /// <summary>Whether a role is empty or known to mean a student. An unknown role is neither this nor <see cref="IsStaff"/>.</summary>
    public static bool IsStudent(string role) => role.Length == 0 || ContainsAny(role, StudentStems);

    /// <summary>Whether a cell is empty or says 'none' with a word, a zero or dashes. Other symbols, such as ✓, may mean
    /// something.</summary>
    public static bool IsNone(string cell)
    {
        // Normalize turns full-width characters and typographic dashes into ASCII.
        string text = Typography.Normalize(cell).Trim('(', ')', '[', ']', '<', '>', '.').ToLowerInvariant();
        return Nones.Contains(text) || text.All(letter => "0.,:-—―_/ ".Contains(letter, StringComparison.Ordinal));
    }

    /// <summary>Whether a heading announces units, as for a column that says whether an extension is in days or hours.</summary>
    public static bool IsOfUnits(string heading) => NameText.Words(heading).Any(Units.Contains);

    /// <summary>Whether a cell is a known heading of names or ids.</summary>
    public static bool IsHeadingOfPeople(string cell) => HeadingsOfPeople.Contains(NameText.LettersAndDigits(cell));

    /// <summary>Whether a cell says that a student has no group.</summary>
    public static bool MeansNoGroup(string cell) => NoGroup.Contains(NameText.LettersAndDigits(cell));

    /// <summary>Whether a group's name suggests something other than a team: a tutorial such as 'Tuesday lab', a class ('班'), or no group
    /// at all ('0').</summary>
    public static bool SoundsLikeTutorial(string group) => group == "0" || group.Contains('班')
        || (!group.Contains("team", StringComparison.OrdinalIgnoreCase)
            && NameText.Words(group).Any(word => Tutorials.Contains(word.TrimEnd([.. "0123456789"]))));

    /// <summary>Whether a group's name may say that its students have no team, as "not in a team yet" does.</summary>
    public static bool MayMeanNoTeam(string group) => MeansNoGroup(group) || NameText.Words(group).Any(NoTeamHints.Contains);

    /// <summary>Whether a heading may be that of a column with extensions, or with remarks about them.</summary>
    public static bool SuggestsExtension(string heading) =>
        ContainsAny(heading, ExtensionStems) || (SpeaksOfMoreTime(heading) && !ContainsAny(heading, PointStems))
        || RemarkHeadings.Contains(NameText.LettersAndDigits(heading));

    /// <summary>Whether the name of a gradebook's assignment shows that the instructor uses it to record extensions. 'Slip days' does, but
    /// 'Extra credit' doesn't.</summary>
    public static bool IsAboutExtensions(string assignment) => ContainsAny(NameText.LettersAndDigits(assignment), ExtensionAssignmentStems);

    /// <summary>Whether an assignment's name shows that it is not for a lab's code, even if it mentions the lab, as in 'Raft quiz
    /// 2'.</summary>
    public static bool IsOfOtherWork(string assignment) =>
        NameText.Words(assignment).Any(word => OtherWork.Contains(word.Trim([.. "0123456789"])));

    /// <summary>Whether a heading announces the students who needn't do a lab. 'Exempt?' does, but 'Excused absences' doesn't.</summary>
    public static bool IsOfExcuses(string heading) => NameText.Words(heading).Any(Excuses.Contains) && !IsOfOtherWork(heading);

    /// <summary>Whether a cell may say that a student is excused, as 'EX' and 'excused by the dean' do, but not 'non-exempt'.</summary>
    public static bool SaysExcused(string cell)
    {
        string[] words = NameText.Words(cell);
        return words is ["ex"]
            || words.Zip(words.Prepend("")).Any(pair => Excuses.Contains(pair.First) && pair.Second is not ("not" or "non"));
    }

    /// <summary>Whether a text outside the table may describe the extensions. It names them, or speaks of numbers in general, as 'Unit:
    /// hours' does, or has nothing but a unit.</summary>
    public static bool MayDescribeExtensions(string text) => IsAboutExtensions(text) || IsOfUnits(text)
        || NameText.Words(text).Any(word => word is "numbers" or "values" or "figures" or "entries" or "durations" or "angaben")
        || NameText.Words(text).All(word => word is "in" or "all" || TimeUnit.Of(word) is not null);

    /// <summary>Whether a heading speaks of teams, as 'Group number' and 'Partner' do.</summary>
    public static bool SuggestsTeams(string heading) => NameText.IsGroupName(heading) || SuggestsPartners(heading);

    /// <summary>Whether a heading suggests that the students name their teammates, and not their team.</summary>
    public static bool SuggestsPartners(string heading) => ContainsAny(heading, ["partner", "teammate"]);

    /// <summary>Whether Moodle's submission status says that the student's files are still a draft.</summary>
    public static bool IsUnsent(string status) => ContainsAny(status, Drafts);

    // 'due' must begin a word, as in 'due_on' or 'NewDue', because 'Purdue' contains it, too.
    private static bool SpeaksOfMoreTime(string heading) =>
        ContainsAny(heading, MoreTimeStems) || heading.Contains("Due", StringComparison.Ordinal)
        || NameText.Words(heading).Any(word => word.StartsWith("due", StringComparison.Ordinal));

    private static bool ContainsAny(string text, string[] words) =>
        Array.Exists(words, word => text.Contains(word, StringComparison.OrdinalIgnoreCase));

    private static string[] Split(string words) => words.Split(' ');
}
