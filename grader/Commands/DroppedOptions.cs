using Labs.Grader.Classes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>The options that decide scores, and that a full <c>batch</c> line has left out after a dry run.</summary>
/// <remarks>They don't apply. But the folder keeps them, and each run warns until the user gives them again or forgets them.</remarks>
internal sealed class DroppedOptions
{
    private const string Secret = "seed-secret";

    private static readonly string[] Names =
        ["deadline", "roster", "roster-column", "roster-sheet", "grade-file", "grade-column", "teams", "attempts", Secret];

    private readonly UserPath _folder;
    private readonly IReadOnlyList<StoredOption> _given;
    private readonly StoredOption[] _dropped;

    /// <summary>Finds the dropped options.</summary>
    /// <param name="folder">The results folder.</param>
    /// <param name="last">The options of the last run; null if there was none for this lab.</param>
    /// <param name="given">The options of this run.</param>
    /// <param name="forget">The names of the options that the user has switched off.</param>
    /// <exception cref="InputException">The folder's file is damaged.</exception>
    public DroppedOptions(UserPath folder, IEnumerable<StoredOption>? last, IReadOnlyList<StoredOption> given, IEnumerable<string> forget)
    {
        _folder = folder;
        _given = given;
        HashSet<string> settled = [.. given.Select(option => option.Name), .. forget.Select(name => name.TrimStart('-'))];
        // A seed replaces the secret.
        if (given.Any(option => option.Name == "seed")) settled.Add(Secret);
        var earlier = last?.Concat(StoredOption.ReadAll(folder, Names, ResultsLayout.Dropped)) ?? [];
        _dropped =
        [
            .. earlier.Where(option => Names.Contains(option.Name)
                    && !settled.Overlaps([option.Name, KeptOptions.PrerequisiteOf(option.Name)]))
                .DistinctBy(option => (option.Name, option.Value)),
        ];
    }

    /// <summary>Stores the dropped options in the folder.</summary>
    public void Save()
    {
        var file = ResultsLayout.Find(_folder, ResultsLayout.Dropped);
        if (_dropped.Length > 0) StoredOption.WriteAll(_folder, _dropped, ResultsLayout.Dropped);
        else ResultsLayout.Change($"{file} can't be deleted", () => File.Delete(file));
    }

    /// <summary>Returns the lines of the warning; none if no option was dropped.</summary>
    /// <param name="download">The submissions, as the user would type their path.</param>
    /// <param name="hasResults">Whether the folder has results after this run, so that its seeds can't change.</param>
    public IReadOnlyList<string> Warning(string lab, string download, bool hasResults)
    {
        if (_dropped.Length == 0) return [];
        string[] names = [.. _dropped.Select(option => KeptOptions.PrerequisiteOf(option.Name)).Distinct()];
        string resume = $"labs batch {Quote(_folder.Shown)}";
        string repair = $"To apply what is missing: {resume} {KeptOptions.Show(_dropped)}";
        if (hasResults && names.Contains(Secret))
        {
            string newFolder = Quote(Path.TrimEndingDirectorySeparator(_folder.Shown) + "-secret");
            repair = $"Secret seeds need a new folder. {ResultsLayout.CopyAdvice}. Then run: "
                + $"labs batch {lab} {Quote(download)} --out {newFolder} {KeptOptions.Show(_given.Concat(_dropped))}";
        }

        return
        [
            $"Warning: the class is graded without {string.Join(" and ", names.Select(name => $"--{name}"))}, which an earlier run had.",
            repair,
            $"To end this warning instead: {resume} {string.Join(' ', names.Select(name => $"--forget {name}"))}",
        ];
    }

    private static string Quote(string path) => ShellWord.Quote(PlainText.Line(path));
}
