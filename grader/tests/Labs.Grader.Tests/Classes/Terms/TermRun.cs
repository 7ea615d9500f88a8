using System.CommandLine;
using System.Globalization;
using Labs.Grader.Commands;

namespace Labs.Grader.Tests.Terms;

/// <summary>An instructor's folder, in which the real commands grade a term with made-up results.</summary>
internal sealed class TermRun : IDisposable
{
    private readonly Dictionary<string, List<(string Name, string Source)>> _graded = [];
    private readonly HashSet<(string Part, string Name, string Source)> _everGraded = [];
    private readonly Dictionary<string, string> _printed = [];
    private readonly Dictionary<string, Classes.Authorship> _authors = [];
    private readonly Dictionary<(Week?, string), string[]> _columns = [];

    public TermRun(Term term, bool grades = true)
    {
        Term = term;
        Write(term);
        if (grades) Grade();
    }

    public Term Term { get; private set; }

    public ScratchFolder Folder { get; } = new();

    /// <inheritdoc cref="MadeUpGrader.IsFaulty"/>
    public bool IsFaulty { get; set; }

    /// <summary>Makes the results in a folder look like those of an earlier version of the suite.</summary>
    public static void ChangeSuite(ScratchFolder folder, string results)
    {
        var settings = Classes.BatchSettings.Parse(folder.Read($"{results}/batch.txt").Trim())!;
        var earlier = settings with { Suite = new string('0', settings.Suite.Length), Code = "0" };
        folder.Write($"{results}/batch.txt", $"{earlier}\n");
        foreach (string file in Directory.GetFiles(Path.Combine(folder.Path, results), "*.json", SearchOption.AllDirectories))
            File.WriteAllText(file, File.ReadAllText(file).Replace(settings.Suite, earlier.Suite, StringComparison.Ordinal));
    }

    /// <summary>Replaces the inputs, and keeps the results.</summary>
    public void Write(Term term)
    {
        Term = term;
        var export = new Export(term);
        foreach (var week in term.Weeks)
        {
            new TermFiles(term, week, Folder).Write();
            Folder.Write($"export-{week.Part}.csv", export.Text(week));
        }

        var lines = term.Weeks.Select(week => $"{week.Part},{week.Weight},{export.NameOf(week)}");
        Folder.Write("course.csv", string.Join('\n', lines.Prepend("results,weight,name")));
    }

    /// <summary>Grades or resumes each week, and adds up the term.</summary>
    public void Grade()
    {
        foreach (var week in Term.Weeks) Batch(week);
        Course(Term.LateDays);
    }

    /// <summary>Whether a week's own scores go to the platform. If not, only the total sees who is excused there.</summary>
    public bool IsUploaded(Week week) => (Term.Seed + week.Index) % 3 > 0 || new Export(Term).Platform == "moodle";

    /// <summary>Runs the batch of a week, and returns what it prints.</summary>
    public string Batch(Week week, params string[] options)
    {
        List<string> arguments =
        [
            "batch", Term.Lab, $"class-{week.Part}", "--out", week.Part, "--part", week.Part, "--resume", "--trials", "1", "--jobs", "1",
            "--roster", $"roster-{week.Part}.csv", "--deadline", $"deadline-{week.Part}.txt", .. options,
        ];
        if (Term.Attempts is not null) arguments.AddRange(["--attempts", Term.Attempts]);
        if (Term.Teams.Any(team => team.Members.Length > 1)) arguments.AddRange(["--teams", "yes"]);
        if (IsUploaded(week))
            arguments.AddRange(["--grade-file", $"export-{week.Part}.csv", "--grade-column", new Export(Term).AssignmentOf(week)]);

        _graded[week.Part] = [];
        _columns.Clear();
        if (RefusedBatch.Of(() => RunWith(arguments)) is { } refusal) RunWith([.. arguments, .. AnswersTo(refusal, week)]);
        _everGraded.UnionWith(_graded[week.Part].Select(one => (week.Part, one.Name, one.Source)));
        return Printed(week);

        void RunWith(List<string> command) =>
            _printed[week.Part] = Run(Folder, command, _graded[week.Part], IsFaulty, authors => _authors[week.Part] = authors);
    }

    /// <summary>Runs a batch with made-up results, and returns what it prints.</summary>
    /// <param name="matched">Gets the students and submissions, as the batch has matched them.</param>
    public static string Run(
        ScratchFolder folder, List<string> arguments, List<(string Name, string Source)> graded, bool isFaulty = false,
        Action<Classes.Authorship>? matched = null)
    {
        using var output = new StringWriter(CultureInfo.InvariantCulture);
        var context = CommandHost.Silent() with
        {
            Output = output,
            Error = output,
            Folder = folder.Path,
            Variable = name => name == "LABS_ROOT" ? Releases.Root : null,
        };
        var batch = new BatchCommand(context)
        {
            GraderFor = request =>
            {
                matched?.Invoke(request.Rules.Authorship);
                return new MadeUpGrader(request, graded) { IsFaulty = isFaulty };
            },
        };
        var parsed = new RootCommand { batch.Make() }.Parse(arguments);
        int status = parsed.Invoke(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
        Assert.That(status, Is.AtMost(1), $"{output}");
        return $"{output}";
    }

    /// <summary>Returns what the last batch of a week has printed.</summary>
    public string Printed(Week week) => _printed[week.Part];

    /// <summary>Returns the students and submissions of a week, as its last batch has matched them.</summary>
    public Classes.Authorship AuthorsOf(Week week) => _authors[week.Part];

    /// <summary>Whether any batch of a week has graded some work of a student.</summary>
    public bool HasGraded(Student student, Week week, Work work) =>
        _everGraded.Contains((week.Part, Cell(student, week, "student"), MadeUpGrader.SourceOf(work)));

    /// <summary>Adds up the term, and returns what the command prints.</summary>
    public string Course(int lateDays)
    {
        Term = Term with { LateDays = lateDays };
        _columns.Clear();
        var export = new Export(Term);
        Folder.Write("export.csv", export.Text(
            null, (student, week) => export.UploadedCell(student, week, Score(student, week), new TrueScore(Term, student, week).Max)));
        string[] column = export.Platform == "moodle" ? [] : ["--grade-column", "Labs"];
        string[] arguments =
            ["course", "course.csv", "--out", "course", "--late-days", $"{lateDays}", "--grade-file", "export.csv", .. column];
        var outcome = LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], Folder.Path, arguments);
        if (lateDays > 0 && Term.Weeks.All(week => week.LastDay <= week.FreeDays))
        {
            Assert.That(outcome.Error, Does.Contain("no late day can ever be spent"));
            return Course(lateDays: 0);
        }

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        return outcome.Output;
    }

    /// <summary>Counts the versions of a student's submission that the last batch of a week has graded.</summary>
    public int VersionsGraded(Student student, Week week) => _graded[week.Part].Count(one => one.Name == Cell(student, week, "student"));

    /// <summary>Returns a student's cell in the gradebook of a week, or in the totals; empty if the rosters lack the student.</summary>
    public string Cell(Student student, Week? week, string column)
    {
        int row = Array.IndexOf(Column(week, "login"), student.Login);
        bool isMissing = (week is null ? Term.Weeks : [week]).All(one => Term.Lacks(student, one));
        return isMissing && row < 0 ? "" : Column(week, column)[row];
    }

    /// <summary>Returns a student's final score in a week, or the total; null if there is none.</summary>
    public decimal? Score(Student student, Week? week)
    {
        string cell = Cell(student, week, week is null ? "total" : "final_score");
        return cell == "" ? null : decimal.Parse(cell, CultureInfo.InvariantCulture);
    }

    /// <summary>Returns all scores and totals, by the student's login and the week's part.</summary>
    public Dictionary<string, decimal?> Scores() => Term.Students
        .SelectMany(_ => Term.Weeks.Append(null), (one, week) => ($"{one.Login} {week?.Part ?? "total"}", Score(one, week)))
        .ToDictionary();

    public void Dispose() => Folder.Dispose();

    // A batch may ask only about the roster's two unknown columns, and only if they could matter.
    private string[] AnswersTo(RefusedBatch refusal, Week week)
    {
        bool couldMatter = Term.Teams.Any(team => team.Members.Length > 1 || new TrueScore(Term, team.Members[0], week).HasLateWork);
        Assert.That(couldMatter, $"a needless refusal: {refusal.Message}");
        Assert.That(refusal.Problems, Has.Length.EqualTo(1), refusal.Message);
        Assert.That(refusal.Columns, Is.Not.Empty.And.All.AnyOf("Notes", "Major"), refusal.Message);
        return refusal.IgnoringColumns;
    }

    private string[] Column(Week? week, string name)
    {
        string file = week is null ? "course/totals.csv" : $"{week.Part}/gradebook.csv";
        if (!_columns.ContainsKey((week, name))) _columns[(week, name)] = SampleGradebook.Column(Folder.Read(file), name);
        return _columns[(week, name)];
    }
}
