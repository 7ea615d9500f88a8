using System.CommandLine;
using Labs.Grader.Classes;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary><c>labs batch LAB DIR --out DIR</c>: grades a class.</summary>
internal sealed partial class BatchCommand
{
    private const int PreviewStudentsMin = 10;
    private const int PreviewTrialsMin = 10;

    private readonly Argument<string> _lab = Inputs.Lab();
    private readonly Argument<string> _class = new("DIR")
    {
        Description = "The download from Canvas, Moodle, Gradescope, Blackboard or Brightspace, or a folder with a clone, a folder or an archive for each student",
    };

    private readonly Option<string?> _out = new("--out")
    {
        HelpName = "DIR",
        Description = "The folder for the results; it must be new or empty, and only --dry-run needs none",
    };

    private readonly Option<bool> _dryRun = new("--dry-run")
    {
        Description = "Run no trials: show how the download and the roster are read, and which submission counts for whom",
    };

    private readonly Option<bool> _resume = Inputs.Resume("Continue a batch: grade new and changed submissions, and keep all other results");
    private readonly Option<string[]> _only = new("--only")
    {
        HelpName = "STUDENT",
        Description = "Grade only this student again, and keep all other results; can be repeated",
    };

    private readonly ClassOptions _classOptions = new();
    private readonly Option<int?> _preview = Inputs.Count(
        "--preview", "First give each submission N trials of each scenario, for preliminary results (default: 1 for a large class)", 1000);

    private readonly Option<string?> _part = Inputs.Part();
    private readonly Option<int?> _trials = Inputs.Trials();
    private readonly Option<ulong?> _seed = Inputs.Seed("The base seed, from which the seeds of all trials are derived; it is the same for all students");
    private readonly Option<string?> _seedSecret = Inputs.SeedSecret();
    private readonly Option<bool> _showSeeds = new("--show-seeds")
    {
        Description = "Show seeds in students' reports although they come from a secret; with --resume, also in existing reports",
    };

    private readonly Option<int?> _jobs = Inputs.Count(
        "--jobs", "The number of students to grade at the same time (default: one for each processor)", 1024);

    private readonly Option<TimeSpan?> _timeLimit = Inputs.TimeLimit("The processor time that a trial may use", TimeLimits.Trial);
    private readonly Option<Shard?> _shard = Inputs.Shard("Grade only every N-th student, starting with the I-th; then --resume without --shard writes the overview");
    private readonly Option<string[]> _withReference = Inputs.WithReference();
    private readonly Option<bool> _requireIsolation = Inputs.RequireIsolation();
    private readonly Option<bool> _quiet = Inputs.Quiet();
    private readonly CommandContext _context;

    private BatchCommand(CommandContext context) => _context = context;

    public static Command Make(CommandContext context)
    {
        var batch = new BatchCommand(context);
        var command = new Command("batch", "Grades a class, and writes each student's result, a gradebook and an overview.")
        {
            batch._lab, batch._class, batch._out, batch._dryRun, batch._resume, batch._only,
        };
        Option[] grading =
        [
            batch._preview, batch._part, batch._trials, batch._seed, batch._seedSecret, batch._showSeeds, batch._jobs, batch._timeLimit,
            batch._shard, batch._withReference, batch._requireIsolation, batch._quiet,
        ];
        foreach (var option in batch._classOptions.All.Concat(batch.ResultOptions).Concat(grading)) command.Add(option);
        command.SetAction(batch.Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        var folder = _context.PathOf(parsed.GetValue(_out));
        if (folder is null && !parsed.GetValue(_dryRun)) throw new InputException("--out is missing; add --out DIR, the folder for the results");
        var results = new ResultsFolder(folder ?? (UserPath)Path.Combine(Path.GetTempPath(), Path.GetRandomFileName()));
        var (import, request) = Read(parsed, results);
        var matching = new ImportReport(import, request, _context.Cancel);
        var report = new BatchReport(Screen.Open(_context), request, results.Folder.Shown, parsed.GetValue(_quiet));
        if (parsed.GetValue(_dryRun))
        {
            ReadGradeFile(parsed, request);
            if (folder is not null) matching.Write(results);
            report.PrintDryRun(matching, hasFolder: folder is not null);
            return import.Authorship.Unresolved.Count == 0 ? ExitStatus.Passed : ExitStatus.PointsLost;
        }

        var files = OpenResults(parsed, request, results);
        // Without a deadline, the time zone doesn't matter.
        var facts = request.Rules.Deadline is null ? import.Facts() : matching.Facts;
        foreach (string line in facts.Concat(matching.Warnings()).Concat(matching.Cases(folder?.Shown)).Concat(files.Notes()))
            report.Print(line);
        if (request.Shard is null) matching.Write(results);
        import.Listing.Copies.Write();
        return Grade(parsed, request, results, files, report);
    }

    private int Grade(ParseResult parsed, BatchRequest request, ResultsFolder results, ClassFiles files, BatchReport report)
    {
        report.Begin();
        var run = new BatchRun(request, results);
        if (PreviewTrials(parsed, request, results) is { } trials)
            report.WatchPreview(trials, finished => files.WritePreview(trials, run.Preview(trials, finished, _context.Cancel)));
        report.Watch(() => run.Run(report.Finished, _context.Cancel));
        foreach (var (student, reason) in run.Failed) _context.Error.WriteLine($"labs: {student}: {PlainText.Lines(reason)}");
        var rows = run.Rows();
        if (request.Shard is null)
        {
            foreach (string line in files.Write(rows, run.Replaced)) report.Print(line);
        }

        foreach (string line in files.Warnings(rows)) report.Write(line);
        report.PrintOutdated(run.Outdated);
        report.PrintSummary(rows);
        if (!run.Failed.IsEmpty) return ExitStatus.GraderFailed;
        var share = request.Share.Select(student => student.Name).ToHashSet();
        return request.Rules.Authorship.Unresolved.Count == 0
            && rows.All(row => !share.Contains(row.Student.Name) || row.Result?.Score == row.Result?.MaxScore)
            ? ExitStatus.Passed
            : ExitStatus.PointsLost;
    }

    // A preview is pointless if the full grading is quick.
    private int? PreviewTrials(ParseResult parsed, BatchRequest request, ResultsFolder results)
    {
        if (parsed.GetValue(_preview) is { } trials) return trials;
        bool isLong = request.Share.Count(student => !results.Has(student)) >= PreviewStudentsMin
            && request.Scenarios.All(scenario => (request.Trials ?? scenario.Trials) >= PreviewTrialsMin);
        return isLong && request.Shard is null && request.Only is null ? 1 : null;
    }

    private IReadOnlyList<Student>? Only(ParseResult parsed, ClassImport import)
    {
        var students = import.Students;
        if (parsed.GetValue(_only) is not { Length: > 0 } names) return null;
        if (parsed.GetValue(_shard) is not null) throw new InputException("--only and --shard can't be combined; use one of them");
        return [.. names.Select(Find).Distinct()];

        Student Find(string name) =>
            students.FirstOrDefault(student => student.Entries.Contains(name))
            ?? students.FirstOrDefault(student => name.Equals(student.Name, StringComparison.OrdinalIgnoreCase))
            ?? (import.Settings.Roster.Index.Find(Person.Called(name), isTurned: true).Rows is [var member]
                ? students.FirstOrDefault(student => import.Authorship.Of(student).Any(author => author.Login == member.Login))
                : null)
            ?? throw new InputException($"the class has no student '{name}'; {Nearest.Hint(name, students.Select(student => student.Name), "a student's name is the name of the folder")}");
    }

    private (ClassImport Import, BatchRequest Request) Read(ParseResult parsed, ResultsFolder results)
    {
        var catalog = LabCatalog.Find(_context);
        var suite = catalog.Open(parsed.GetRequiredValue(_lab));
        var lab = suite.Suite.Lab;
        var skeleton = new SubmissionChoice(catalog, Given: null, parsed.GetValue(_withReference) ?? []);
        // Otherwise, a wrong name would cost all students their points.
        skeleton.CheckReferences(lab);
        string unchanged = SubmissionCheck.HashOf(skeleton, lab);
        var settings = _classOptions.Read(parsed, _context, lab.Name, GradeFiles(parsed))
            with { Decisions = Decisions.Read(results.Folder) };
        var import = ClassImport.Read(_context.PathOf(parsed.GetRequiredValue(_class)), results, settings, IsUntouched);
        return (import, Request(parsed, suite, skeleton, unchanged, import));

        // Only a repository is handed in without any change.
        bool IsUntouched(Student student) => student is { IsCopy: false, Refusal: null } && unchanged.Length > 0
            && Directory.Exists(student.Path) && SubmissionCheck.HashOf(skeleton with { Given = student.Path }, lab) == unchanged;
    }

    private BatchRequest Request(ParseResult parsed, BuiltSuite suite, SubmissionChoice skeleton, string unchanged, ClassImport import)
    {
        var catalog = skeleton.Catalog;
        var secret = SeedSecret.Choose(_context.PathOf(parsed.GetValue(_seedSecret)), parsed.GetValue(_seed), suite.Suite.Lab.Name);
        SeedSecret.WarnIfReadable(_context.PathOf(parsed.GetValue(_seedSecret)), _context.Error);
        // An earlier release may have read the same file as another secret.
        if (_context.PathOf(parsed.GetValue(_out)) is { } folder && new ResultsFolder(folder).Batches is [var first, ..])
            secret = secret?.For(first.BaseSeed) ?? secret;
        return new BatchRequest
        {
            Suite = suite,
            Catalog = catalog,
            Scenarios = ScenarioChoice.Choose(suite.Suite, parsed.GetValue(_part), pattern: null),
            Students = import.Students,
            Only = Only(parsed, import),
            Rules = Rules(parsed, suite.Suite, import.Authorship, import.Students),
            Regrade = parsed.GetValue(_regrade),
            Standing = new Standing(unchanged),
            WithReference = skeleton.WithReference,
            ReferenceHash = SubmissionCheck.HashOfReferences(catalog, skeleton.WithReference),
            BaseSeed = secret?.SetId ?? parsed.GetValue(_seed) ?? Seeds.OfLab(suite.Suite.Lab.Name),
            Secret = secret,
            ShowsSeeds = secret is null || parsed.GetValue(_showSeeds),
            Trials = parsed.GetValue(_trials),
            Jobs = parsed.GetValue(_jobs) ?? Environment.ProcessorCount,
            RequiredSandbox = parsed.GetValue(_requireIsolation) ? ProcessSandbox.Needed : SandboxFeatures.None,
            Limits = new WorkerLimits(parsed.GetValue(_timeLimit) ?? WorkerLimits.DefaultTime, WorkerLimits.DefaultMemory),
            Shard = parsed.GetValue(_shard),
        };
    }
}
