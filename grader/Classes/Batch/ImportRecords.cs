using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Records in the results folder what a run has seen of a class, and adds the run's questions for the instructor to
/// <c>decisions.csv</c>.</summary>
/// <remarks>
/// <para>The next download from the learning platform may lack work that this one has, so later runs depend on these records:</para>
/// <list type="bullet">
/// <item><c>attempts.csv</c> lists the uploads (<see cref="AttemptLog"/>).</item>
/// <item><c>times.csv</c> keeps a newer upload from inheriting an older one's time (<see cref="TimeBindings"/>).</item>
/// <item><c>versions.csv</c> shows whether work arrived after the instructor chose a version (<see cref="VersionRounds"/>).</item>
/// </list>
/// <para>A batch may be killed, so it writes the records before its first trial. It writes them again after the grading, because results
/// can raise questions and settle times. A batch with <c>--shard</c> doesn't write the records, but any dry run with a results folder
/// does.</para>
/// </remarks>
internal sealed class ImportRecords(ClassImport import, CourseRules rules, ResultsFolder results)
{
    /// <summary>Writes the records and the <see cref="MatchingTable"/>, and prepares the two files that the instructor edits,
    /// <c>adjustments.csv</c> and <c>decisions.csv</c>.</summary>
    /// <exception cref="InputException">The folder has no batch yet, but contains unrelated files.</exception>
    public void Write(ImportReport report)
    {
        OutputFile.CreateFolder(results.Folder);
        RefuseOtherFiles();

        // Read decisions.csv again, because the instructor may have edited it during the grading, and those edits must not be lost.
        // ReadToCompare is the variant that needs no deadline to parse the file's dates.
        var decisions = Decisions.ReadToCompare(results.Folder);
        // Each ToCsv merges this run's records with those of earlier runs, and returns the file's whole text. Null means: don't write.
        results.Write(ResultsLayout.Versions, rules.Seen.ToCsv(import.Listing.Submissions, decisions));
        if (new TimeBindingsWriter(rules.TimeBindings).ToCsv(report.Rows) is { } times) results.Write(ResultsLayout.Times, times);
        if (rules.Stored is { } stored)
            results.Write(ResultsLayout.Attempts, new AttemptLogWriter(stored.Log).ToCsv(report.Rows, rules.MaxScore));

        results.Write(ResultsLayout.Adjustments, AdjustmentFile.Empty);

        // Also add the questions that matter only if "labs course" later spends the term's free late days on this lab.
        var aboutLateDays = report.Rows.SelectMany(row => row.Grades).Select(grade => grade.OpenLateDays?.Question).OfType<OpenQuestion>();
        results.Ask(decisions, [.. report.Questions, .. aboutLateDays]);
        results.Write(MatchingTable.FileName, report.Table.Write(report.Facts));
    }

    // A new batch must not write into a folder that is used for something else. Hidden files, the batch's own file names and
    // moved files are allowed; an earlier dry run may have written those.
    private void RefuseOtherFiles()
    {
        var files = new DirectoryInfo(results.Folder).EnumerateFileSystemInfos();
        bool hasOthers =
            files.Any(file => !file.Name.StartsWith('.') && !ResultsLayout.IsReserved(file.Name) && !MovedFile.IsNewName(file.Name));
        // HasUnlistedCopies finds a folder that has the name reserved for copies of uploads, but that no run of Labs has created.
        if (!results.HasBatch && (hasOthers || results.Layout.HasUnlistedCopies))
            throw new InputException($"{results.Folder} contains other files; name an empty folder for the results");
    }
}
