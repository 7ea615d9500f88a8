using Labs.Grader.Classes;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Warns an instructor whose <c>labs batch</c> command (which grades a whole class) leaves out options that affect scores,
/// although an earlier run had them.</summary>
/// <remarks>
/// <para>A results folder remembers the options of its last run, and a command that resumes that run reuses them. But a command that is
/// typed in full, with the lab and the submissions and without <c>--resume</c> or the like, uses only its own options. For example:</para>
/// <list type="number">
/// <item>The instructor checks a dry run with <c>--deadline</c>.</item>
/// <item>The instructor types the real command in full, but forgets that option. Nobody gets a late penalty.</item>
/// </list>
/// <para>Such a <i>dropped</i> option is not applied. But the results folder keeps it in a separate file, and every run warns until the
/// option is <i>settled</i>: given again, or switched off with <c>--forget</c>.</para>
/// </remarks>
internal sealed class DroppedOptions
{
    private const string Secret = "seed-secret";

    // The options that are worth a warning. Like all stored names, these have no leading dashes.
    private static readonly string[] ScoringOptions =
        ["deadline", "roster", "roster-column", "roster-sheet", "grade-file", "grade-column", "teams", "attempts", Secret];

    private readonly UserPath _folder;
    private readonly IReadOnlyList<StoredOption> _given;
    private readonly StoredOption[] _dropped;

    /// <summary>Finds the options that this run drops, and those that earlier runs dropped and that are still missing.</summary>
    /// <param name="folder">The results folder.</param>
    /// <param name="last">The options of the last run. Null if there was no run for this lab; then nothing counts as dropped.</param>
    /// <param name="given">The options of this run.</param>
    /// <param name="forget">The values of <c>--forget</c>.</param>
    /// <exception cref="InputException">The folder's file of dropped options is damaged.</exception>
    public DroppedOptions(UserPath folder, IEnumerable<StoredOption>? last, IReadOnlyList<StoredOption> given, IEnumerable<string> forget)
    {
        _folder = folder;
        _given = given;
        HashSet<string> settled = [.. given.Select(option => option.Name), .. forget.Select(name => name.TrimStart('-'))];
        // --seed is the alternative to --seed-secret, so giving it counts as a deliberate change.
        if (given.Any(option => option.Name == "seed")) settled.Add(Secret);
        var earlier = last?.Concat(StoredOption.ReadAll(folder, ScoringOptions, fileName: ResultsLayout.Dropped)) ?? [];
        // Settling an option, such as --roster, also settles the options that depend on it, such as --roster-sheet. PrerequisiteOf maps
        // 'roster-sheet' to 'roster', and an independent option to itself.
        _dropped =
        [
            .. earlier.Where(option => ScoringOptions.Contains(option.Name)
                    && !settled.Overlaps([option.Name, RememberedOptions.PrerequisiteOf(option.Name)]))
                .DistinctBy(option => (option.Name, option.Value)),
        ];
    }

    /// <summary>Stores the dropped options in the results folder, or deletes their file if there are none.</summary>
    public void Save()
    {
        var file = ResultsLayout.PathOf(_folder, ResultsLayout.Dropped);
        if (_dropped.Length > 0) StoredOption.WriteAll(_folder, _dropped, fileName: ResultsLayout.Dropped);
        else ResultsLayout.RunFileChange(problem: $"{file} can't be deleted", () => File.Delete(file));
    }

    /// <summary>Returns the lines of the warning, with the command that restores the options; empty if no option was dropped.</summary>
    /// <param name="download">The path of the submissions, as the user would type it.</param>
    /// <param name="hasResults">Whether the folder has results after this run.</param>
    public IReadOnlyList<string> Warning(string lab, string download, bool hasResults)
    {
        if (_dropped.Length == 0) return [];
        string[] names = [.. _dropped.Select(option => RememberedOptions.PrerequisiteOf(option.Name)).Distinct()];
        // Given only a results folder, 'labs batch' resumes with the remembered options. Shown is the path as the user typed it.
        string resume = $"labs batch {Quote(_folder.Shown)}";
        string repair = $"To apply what is missing: {resume} {RememberedOptions.Format(_dropped)}";
        // The trials' seeds are derived from the secret, and can't change once a folder has results. So restoring a dropped secret takes a
        // new folder. CopyAdvice tells the instructor which files to take along.
        if (hasResults && names.Contains(Secret))
        {
            string newFolder = Quote(Path.TrimEndingDirectorySeparator(_folder.Shown) + "-secret");
            repair = $"Secret seeds need a new folder. {ResultsLayout.CopyAdvice}. Then run: "
                + $"labs batch {lab} {Quote(download)} --out {newFolder} {RememberedOptions.Format(_given.Concat(_dropped))}";
        }

        return
        [
            $"Warning: the class is graded without {string.Join(" and ", names.Select(name => $"--{name}"))}, which an earlier run had.",
            repair,
            "If you left an option out on purpose, resume once with --forget and the option's name.",
        ];
    }

    private static string Quote(string path) => ShellWord.Quote(PlainText.Line(path));
}
