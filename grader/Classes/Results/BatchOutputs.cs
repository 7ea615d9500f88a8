using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Records the feedback folders and totals that were made from a batch, so that a later run can name the old ones.</summary>
internal sealed class BatchOutputs(ResultsFolder results)
{
    /// <summary>Records a feedback folder.</summary>
    public void AddFeedback(UserPath folder) => Add(folder, hash: "");

    /// <summary>Records a file of totals, which were computed from the current gradebook.</summary>
    public void AddTotals(UserPath file) => Add(file, HashOf(results.LastGradebook() ?? ""));

    /// <summary>Names the outputs that are out of date, one message each.</summary>
    /// <param name="gradebook">The new gradebook.</param>
    /// <param name="feedback">The feedback folder that this run writes; null for none.</param>
    public IEnumerable<string> Outdated(string gradebook, UserPath? feedback)
    {
        foreach (var (name, hash) in Read())
        {
            var path = results.Folder.Resolve(name);
            if (hash.Length == 0 && name != feedback?.RelativeTo(results.Folder) && Directory.Exists(path))
                yield return $"{path} has old reports from an earlier run; delete it, or renew it with --feedback.";
            if (hash.Length > 0 && hash != HashOf(gradebook) && File.Exists(path))
                yield return $"{path} is out of date until you run 'labs course' again, and so is any grade file beside it.";
        }
    }

    private static string HashOf(string gradebook) => SourceHash.Of([SourceFile.OfText("", gradebook)]);

    private void Add(UserPath path, string hash)
    {
        string name = path.RelativeTo(results.Folder);
        var outputs = Read().Where(output => output.Name != name).Append((Name: name, Hash: hash));
        var rows = outputs.Select(output => new[] { CsvFile.Plain(output.Name), output.Hash });
        results.Write(ResultsLayout.Outputs, CsvFile.Write(rows.Prepend(["file", "gradebook_hash"])));
    }

    private IEnumerable<(string Name, string Hash)> Read()
    {
        var path = results.Folder.Combine(ResultsLayout.Outputs);
        if (!File.Exists(path)) return [];
        var columns = NamedColumns.Find(Table.Read(path), head => head.IndexOf("gradebook_hash") is not null)
            ?? throw new InputException($"{path} is damaged: it has no column 'gradebook_hash'; restore it, or delete it");
        return columns.Rows.Select(row => (columns.Text(row, "file"), columns.Cell(row, "gradebook_hash")));
    }
}
