using System.CommandLine;
using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs course FILE --out DIR</c>, which combines the results of several labs into each student's total for the
/// course.</summary>
/// <remarks>
/// <para>The command grades nothing. Each lab was graded earlier by a <i>batch</i> (<c>labs batch</c>, which grades a whole class), and
/// FILE lists each lab's weight and the batch's results folder. <see cref="CourseGradebook"/> computes the totals, and spends each
/// student's free late days. The totals go into <c>totals.csv</c>, and optionally into a copy of a <i>grade file</i>, a gradebook that was
/// exported from a platform such as Canvas.</para>
/// <para>The output folder remembers the options, so a later run needn't repeat them. Add any new option that should be remembered to the
/// list in <see cref="Run"/>. All input must be checked before anything is written.</para>
/// </remarks>
internal sealed class CourseCommand(CommandContext context)
    : LabsCommand(context, "course", "Adds up the results of several labs, with weights and shared late days.")
{
    private const string TotalsName = "totals.csv";

    private const int LateDaysMax = 365;

    private readonly Argument<string> _course = new("FILE")
    {
        Description = "A table with a line for each lab, and the columns results (the folder that 'labs batch' wrote) and weight",
    };

    private readonly Option<string> _out = new("--out") { HelpName = "DIR", Description = $"The folder for {TotalsName}", Required = true };
    private readonly Option<int> _lateDays = new("--late-days")
    {
        HelpName = "N",
        Description = "The free late days that each student has for all labs together; they are used where they save the most points",
    };

    private readonly Option<string?> _gradeFile = Inputs.Value(
        "--grade-file",
        "FILE",
        "A grade file from Canvas, Moodle, Blackboard or Brightspace; a copy with the totals is written to the output folder, ready to import");

    private readonly Option<string?> _gradeColumn = Inputs.Value(
        "--grade-column", "NAME", "The name or number of the grade file's assignment for the totals; only Moodle's worksheet needs none");

    private readonly Option<string?> _encoding = Inputs.Encoding();
    private readonly Option<string[]> _forget = RememberedOptions.CreateForgetOption();

    protected override Symbol[] Symbols => [_course, _out, _lateDays, _gradeFile, _gradeColumn, _encoding, _forget];

    protected override int Run(ParseResult parsed)
    {
        var course = Context.PathOf(parsed.GetRequiredValue(_course));
        var folder = Context.PathOf(parsed.GetRequiredValue(_out));
        if (new ResultsFolder(folder).HasBatch)
            throw new InputException($"{folder} contains the results of 'labs batch'; choose another folder with --out");

        var options = new RememberedOptions(Context, folder, [_lateDays, _gradeFile, _gradeColumn, _encoding], paths: [_gradeFile]);
        // Parse the command line again, with the options of the last run that were neither given again nor switched off with --forget.
        // UseEncodingOf stores the resulting --encoding in Context.
        var completed = UseEncodingOf(options.AddRemembered(parsed, arguments: [course.Shown], parsed.GetValue(_forget) ?? []));
        // A UserPath carries the encoding that Context had when the path was resolved. So resolve both paths again, from the text that the
        // user typed (Shown).
        (course, folder) = (Context.PathOf(course.Shown), Context.PathOf(folder.Shown));
        var totals = AddUp(course, completed);
        var changes = Write(totals, folder, inputs: [course, PathOf(completed, _gradeFile)]);
        options.Save(completed);

        ReportAndRegister(totals, changes, course, folder);
        return ExitStatus.Passed;
    }

    // Writes the files, and returns the lines that say which totals have changed since the last run.
    private IEnumerable<string> Write(Totals totals, UserPath folder, UserPath?[] inputs)
    {
        // Never overwrite an input: neither this command's own, nor a file that a lab's batch has read, such as the list of students.
        var batchInputs = totals.Labs.Select(lab => lab.Results).OfType<ResultsFolder>().SelectMany(lab => BatchInputs.FilesOf(lab.Folder));
        UserPath[] allInputs = [.. inputs.OfType<UserPath>(), .. batchInputs];
        string?[] names = [TotalsName, ResultsLayout.Options, totals.GradeFile?.Name];
        var outputs = names.OfType<string>().Select(name => folder.Combine(name));
        if (outputs.FirstOrDefault(output => allInputs.Any(input => RealPath.AreSame(input, output))) is { } overwritten)
            throw new InputException($"{overwritten} would be overwritten; choose another folder with --out");

        string table = totals.Gradebook.ToCsv();
        List<SourceFile> files = [new(TotalsName, Encoding.UTF8.GetBytes(table))];
        if (totals.GradeFile is { } filled) files.Add(new(filled.Name, filled.Content));
        var owned = OwnedFolder.Shared(folder, _out.Name, list: "course");
        owned.CheckRoomFor(files);
        string? previousTable = ClassChanges.ReadPrevious(folder.Combine(TotalsName));
        owned.Write(files);
        // "total" is the heading of the column to compare.
        return ClassChanges.Between(previousTable, table, scores: "total");
    }

    private Totals AddUp(UserPath course, ParseResult parsed)
    {
        int lateDays = parsed.GetValue(_lateDays);
        var gradePath = PathOf(parsed, _gradeFile);
        if (gradePath is null && parsed.GetValue(_gradeColumn) is not null)
            throw new InputException("--grade-column needs a grade file; add --grade-file FILE");
        if (lateDays is < 0 or > LateDaysMax) throw new InputException($"--late-days is {lateDays}; write a number from 0 to {LateDaysMax}");

        // Collect the errors in the input, so that the instructor sees them all at once. Try records an error and returns null.
        var problems = new CourseProblems();
        var gradeFile = problems.Try(() => GradeFile.Read(gradePath, work: "for the totals", parsed.GetValue(_gradeColumn)));
        var labs = CourseFile.Read(course, problems);
        // Reports a problem if the labs' cutoffs leave students no way to spend their late days.
        UnspendableDays.Check(labs, lateDays, problems);

        // Besides the column for the totals, the grade file may have a column for each lab, where staff may have changed a score or excused
        // a student. Assign finds those columns. gradeFile is null if reading it failed above, for example because the column for the
        // totals is unclear. Then read the bare table, so that problems with the labs' columns are reported in the same run.
        if (gradePath is not null && problems.Try(() => gradeFile?.Sheet ?? GradeSheet.Recognize(Table.Read(gradePath))) is { } sheet)
            labs = problems.Try(() => LabColumns.Assign(labs, sheet, gradePath, problems)) ?? labs;

        problems.ThrowIfAny();
        var gradebook = new CourseGradebook(labs, lateDays, gradeFile);
        return new Totals(labs, gradebook, gradeFile?.Fill(gradebook.Totals));
    }

    // Prints the notes and warnings, and also records in each lab's results folder that these totals depend on it.
    private void ReportAndRegister(Totals totals, IEnumerable<string> changes, UserPath course, UserPath folder)
    {
        var (labs, gradebook, filled) = totals;
        var path = folder.Combine(TotalsName);
        foreach (string note in gradebook.Notes().Concat(filled?.Notes ?? []).Concat(filled?.Problems ?? [])) Context.Print(note);
        foreach (string change in changes) Context.Print(change);
        // Warn of grade files that earlier runs have left in the output folder.
        foreach (string note in new ResultsFolder(folder).OutdatedGradeFiles(filled)) Context.Print(note);
        foreach (var results in labs.Select(lab => lab.Results).OfType<ResultsFolder>())
        {
            WarnOfChangedSuite(results);
            RegisterTotals(results, path);
        }

        Context.Print($"{path} has the totals.");
        // Warn if two rows of FILE count the same part of a lab.
        foreach (string line in RepeatedParts.Warning(gradebook.Repeats, course)) Context.Print(line);
    }

    // Warns if a lab's tests differ from those with which it was graded. That is not an error, because the suite's hash also changes with
    // an edited comment, or with a new release after the lab's deadline.
    private void WarnOfChangedSuite(ResultsFolder results)
    {
        // The history has an entry for each release and version of the tests that graded into this folder. Suite is the hash of the tests.
        string lab = results.SettingsHistory[0].Lab;
        string folder = Path.Combine(Catalog.LabsFolder, lab);
        if (!Directory.Exists(Path.Combine(folder, "tests"))) return;
        string hash = SourceHash.Of(BuiltSuite.ReadSources(folder));
        if (!results.SettingsHistory.Any(batch => batch.Suite == hash))
            Context.Print($"The suite or lab.json of {lab} has changed since {results.Folder} was graded. If the change should count, run its 'labs batch' with --regrade.");
    }

    // Records the path of the totals in a lab's results folder, so that the lab's next batch can warn that they have become out of date.
    private void RegisterTotals(ResultsFolder results, UserPath totals)
    {
        try
        {
            // A shared lock is enough, because no grades are changed. Taking it throws if a conflicting command is using the folder.
            using var folderLock = new ResultsLock(results.Folder, isShared: true);
            new OutputLog(results).RecordTotalsFile(totals);
        }
        catch (Exception error) when (error is GraderException or InputException)
        {
            Context.Print($"{results.Folder} can't be written, so its next batch won't say if these totals become out of date.");
        }
    }

    // GradeFile is null without --grade-file.
    private sealed record Totals(IReadOnlyList<CourseLab> Labs, CourseGradebook Gradebook, FilledGradeFile? GradeFile);
}
