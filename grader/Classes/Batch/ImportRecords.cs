namespace Labs.Grader.Classes;

/// <summary>Writes what a run has seen of a class into the results folder, and adds its questions to <c>decisions.csv</c>.</summary>
/// <remarks>Later runs depend on these records, because the next download may differ. So a batch writes them before its first trial,
/// unless it grades only a share. A dry run with a results folder writes them, too. After the grading, a batch writes them again, because
/// results can raise questions and settle times.</remarks>
internal sealed class ImportRecords(ClassImport import, CourseRules rules, ResultsFolder results)
{
    /// <summary>Writes the table of the matching, and the records of the versions, times and attempts.</summary>
    /// <exception cref="InputException">The folder has no batch, but other files.</exception>
    public void Write(ImportReport report)
    {
        OutputFile.CreateFolder(results.Folder);
        RefuseOtherFiles();

        // The instructor may have edited the file during the grading.
        var decisions = Decisions.ReadToCompare(results.Folder);
        results.Write(ResultsLayout.Versions, rules.Seen.ToCsv(import.Listing.Submissions, decisions));
        results.Write(MatchingTable.FileName, report.Table.Write(report.Facts));
        if (new TimeBindingsWriter(rules.TimeBindings).ToCsv(report.Rows) is { } times) results.Write(ResultsLayout.Times, times);
        if (rules.Stored is { } stored)
            results.Write(ResultsLayout.Attempts, new AttemptLogWriter(stored.Log).ToCsv(report.Rows, rules.MaxScore));

        if (!File.Exists(ResultsLayout.Find(results.Folder, ResultsLayout.Adjustments)))
            results.Write(ResultsLayout.Adjustments, AdjustmentFile.Empty);

        var aboutLateDays = report.Rows.SelectMany(row => row.Grades).Select(grade => grade.OpenLateDays?.Question).OfType<OpenQuestion>();
        if (decisions.ToCsv(report.Questions.Concat(aboutLateDays)) is { } changed) results.Write(Decisions.FileName, changed);
    }

    private void RefuseOtherFiles()
    {
        var files = new DirectoryInfo(results.Folder).EnumerateFileSystemInfos();
        bool hasOthers = files.Any(file => !file.Name.StartsWith('.') && !ResultsLayout.IsReserved(file.Name));
        if (!results.HasBatch && (hasOthers || results.Layout.HasUnlistedCopies))
            throw new InputException($"{results.Folder} contains other files; name an empty folder for the results");
    }
}
