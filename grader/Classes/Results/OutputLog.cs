using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Keeps <c>outputs.csv</c>, the list of what was made from a lab's results, so that a later run can warn the instructor about
/// outputs that it makes stale.</summary>
/// <remarks>The column <c>file</c> has the path of a feedback folder or of a table of the term's totals, relative to the results folder.
/// For totals, <c>gradebook_hash</c> is the hash of the gradebook from which they were computed. For a feedback folder it is empty, which
/// is how the two kinds of rows are told apart.</remarks>
internal sealed class OutputLog(ResultsFolder results)
{
    /// <summary>Records a folder with reports for the students.</summary>
    public void RecordFeedbackFolder(UserPath folder) => Add(folder, hash: "");

    /// <summary>Records a file of totals, which were computed from the current gradebook.</summary>
    public void RecordTotalsFile(UserPath file) => Add(file, HashOf(results.LastGradebook() ?? ""));

    /// <summary>Returns a warning for each recorded output that still exists and is out of date.</summary>
    /// <remarks>Totals are out of date if the gradebook has changed. A feedback folder is out of date unless this run rewrites
    /// it.</remarks>
    /// <param name="gradebook">The text of the new gradebook.</param>
    /// <param name="feedback">The feedback folder that this run writes; null for none.</param>
    public IEnumerable<string> StaleWarnings(string gradebook, UserPath? feedback)
    {
        string[] current = [HashOf(gradebook), HashOf(Gradebook.InFormerOrder(gradebook))];
        foreach (var (name, hash) in Read())
        {
            var path = results.Folder.Resolve(name);
            if (hash.Length == 0 && name != feedback?.RelativeTo(results.Folder) && Directory.Exists(path))
                yield return $"{path} has old reports from an earlier run; delete it, or renew it with --feedback.";
            if (hash.Length > 0 && !current.Contains(hash) && File.Exists(path))
                yield return $"{path} is out of date until you run 'labs course' again, and so is any grade file beside it.";
        }
    }

    private static string HashOf(string gradebook) => SourceHash.Of([SourceFile.OfText("", gradebook)]);

    private void Add(UserPath path, string hash)
    {
        string name = path.RelativeTo(results.Folder);
        var outputs = Read().Where(output => output.Name != name).Append((Name: name, Hash: hash));
        var rows = outputs.Select(output => new[] { CsvFile.EscapeFormula(output.Name), output.Hash });
        results.Write(ResultsLayout.Outputs, CsvFile.Write(rows.Prepend(["file", "gradebook_hash"])));
    }

    private IEnumerable<(string Name, string Hash)> Read()
    {
        var path = results.Folder.Combine(ResultsLayout.Outputs);
        if (!File.Exists(path)) return [];
        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("gradebook_hash") is not null)
            ?? throw new InputException($"{path} is damaged: it has no column 'gradebook_hash'; restore it, or delete it");
        return columns.Rows.Select(row => (columns.UnescapedCell(row, "file"), columns.Cell(row, "gradebook_hash")));
    }
}
