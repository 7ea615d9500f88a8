using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Defines the names in a results folder, to which a <i>batch</i> (the grading of a whole class for one lab) writes, and
/// recognizes such folders.</summary>
/// <remarks>
/// <para>The folder has one subfolder per submission beside the files named here, so no submission may take one of these names. The results
/// folder may itself lie among the submissions, where it must not be mistaken for a student's work.</para>
/// <para>A new file must be added to the first of these lists that fits, each of which is included in the next: <c>ToCopy</c>,
/// <c>AllowedBeforeGrading</c>, <c>Reserved</c>. If the file can't be regenerated, also add it to <see cref="IrreplaceableFiles"/>.</para>
/// </remarks>
/// <param name="path">The results folder.</param>
internal sealed partial class ResultsLayout(UserPath path)
{
    /// <summary>The name of the table that shows which submission counts for whom.</summary>
    public const string Matching = "matching.csv";

    /// <summary>The name of the file with the instructor's manual changes to scores.</summary>
    public const string Adjustments = "adjustments.csv";

    /// <summary>The name of the adjustments file if a spreadsheet program has saved it as a workbook.</summary>
    public const string AdjustmentsWorkbook = "adjustments.xlsx";

    /// <summary>The gradebook's name.</summary>
    public const string GradebookName = "gradebook.csv";

    /// <summary>The name of the file with the settings of the batch.</summary>
    public const string SettingsFile = "batch.txt";

    /// <summary>The name of the result in a submission's folder.</summary>
    public const string ResultName = "result.json";

    /// <summary>The name of the file that ties each submission time from the roster or the instructor to the sources it was given
    /// for.</summary>
    public const string Times = "times.csv";

    /// <summary>The name of the file that records which versions of a student's work existed when the instructor chose among
    /// them.</summary>
    public const string Versions = "versions.csv";

    /// <summary>The name of the file that records every attempt seen so far, including those that later downloads have replaced.</summary>
    public const string Attempts = "attempts.csv";

    /// <summary>The name of the file that says what the gradebook was computed from.</summary>
    public const string Inputs = "inputs.csv";

    /// <summary>The name of the file that lists what was made from the results outside this folder, such as feedback for
    /// students.</summary>
    public const string Outputs = "outputs.csv";

    /// <summary>The name of the file with the command-line options that the folder remembers for later runs.</summary>
    public const string Options = "options.csv";

    /// <summary>The name of the file with options that an earlier run had and a later one omitted, which are kept for a warning.</summary>
    public const string Dropped = "dropped.csv";

    /// <summary>The name of the HTML page with the results of the class.</summary>
    public const string PageName = "index.html";

    // How many levels of folders ContainsOnlyResults examines, and the size from which it doesn't read a settings file.
    private const int DepthMax = 4;
    private const int SettingsBytesMax = 10_000;

    private const string CopiesName = "submissions";

    // What the instructor must carry over when grading the same class into a new folder.
    private static readonly string[] ToCopy = [Decisions.FileName, Adjustments, AdjustmentsWorkbook, Times, Versions, Attempts, CopiesName];

    // What a results folder may contain before its first batch. A dry run, which matches submissions but grades nothing, writes there too.
    private static readonly string[] AllowedBeforeGrading = [Matching, Options, Dropped, .. ToCopy];

    // All of the batch's own names. GradeSheet.FileNames are the grade files to import into a learning platform.
    private static readonly string[] Reserved =
        [SettingsFile, Inputs, Outputs, PageName, GradebookName, .. GradeSheet.FileNames, .. AllowedBeforeGrading];

    /// <summary>The tables whose content no later run can reconstruct.</summary>
    /// <remarks>To protect them against a power failure, they are flushed to the disk when written, and an empty table is refused as
    /// damaged.</remarks>
    public static IReadOnlyList<string> IrreplaceableFiles { get; } =
        [Decisions.FileName, Adjustments, Times, Versions, Attempts, Options, Dropped, Outputs];

    /// <summary>The sentence, without its full stop, to append to any message that advises grading the class into a new folder.</summary>
    public static string CopyAdvice =>
        $"To keep your answers and the replaced attempts, first copy these into the new folder, if they exist: {string.Join(", ", ToCopy)}";

    /// <summary>The folder for copies of sources: earlier attempts, Git commits, and submissions that can't be read in place.</summary>
    public UserPath CopiesFolder => path.Combine(CopiesName);

    /// <summary>Whether <see cref="CopiesFolder"/> exists without the file <see cref="Attempts"/>.</summary>
    /// <remarks>Before the first batch, this means that the grader didn't create that folder, and must not write into it.</remarks>
    public bool HasUnlistedCopies => Path.Exists(CopiesFolder) && !File.Exists(PathOf(path, Attempts));

    /// <summary>Whether a file may already exist when a new batch starts, because a dry run writes it or the instructor copies it
    /// in.</summary>
    public static bool IsAllowedBeforeGrading(string name) => AllowedBeforeGrading.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the path of a file in a results folder, whether or not it exists.</summary>
    /// <remarks>Tables that an instructor may edit and save are matched in any letter case, so <c>Decisions.CSV</c> is found too.</remarks>
    /// <exception cref="InputException">Two files match, with names that differ only in case.</exception>
    public static UserPath PathOf(UserPath folder, string name)
    {
        if (!(IsAllowedBeforeGrading(name) || name == Inputs) || !Directory.Exists(folder)) return folder.Combine(name);
        var files = new DirectoryInfo(folder).EnumerateFiles(name, new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive });
        string[] names = [.. files.Select(file => file.Name).Order(StringComparer.Ordinal)];
        return names.Length < 2
            ? folder.Combine(names.FirstOrDefault(name))
            : throw new InputException($"{folder} has {string.Join(" and ", names)}, whose names differ only in case; keep one of them");
    }

    /// <summary>Whether a submission's folder with this name would collide with one of the batch's own files.</summary>
    public static bool IsReserved(string name) =>
        Reserved.Contains(name, StringComparer.OrdinalIgnoreCase) || IsTemporaryFile(name);

    /// <summary>Whether a name is that of a temporary file, which is renamed once it is completely written.</summary>
    public static bool IsTemporaryFile(string name) => name.EndsWith(AtomicFile.TempExtension, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a name is that of a batch's temporary file. A browser's unfinished download has the same extension.</summary>
    public static bool IsOwnTemporaryFile(string name) => IsTemporaryFile(name) && (name.StartsWith(".labs-", StringComparison.Ordinal)
        || Reserved.Any(own => name.StartsWith($"{own}.", StringComparison.OrdinalIgnoreCase) && own != CopiesName));

    /// <summary>Runs an action that modifies the results folder, and turns a file error into a message that says how to resume.</summary>
    /// <param name="problem">The start of that message, such as "x can't be written".</param>
    /// <exception cref="GraderException">The action fails with a file error.</exception>
    public static void RunFileChange(string problem, Action change)
    {
        try
        {
            change();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Explain returns null unless the disk is full. Either text must end in words that 'with --resume' can follow.
            string cause = FullDisk.Explain(error) ?? $"{error.Message}; solve this, then continue";
            throw new GraderException($"{problem}: {cause} with --resume");
        }
    }

    /// <summary>Whether a submission has a result.</summary>
    public bool HasResult(string submission) => File.Exists(Path.Combine(path, submission, ResultName));

    /// <summary>Whether a folder is the results folder of this or another batch, or contains nothing but such folders.</summary>
    public bool ContainsOnlyResults(string folder) => ContainsOnlyResults(folder, DepthMax);

    /// <summary>Whether the results folder is inside the given folder, at any depth.</summary>
    public bool IsIn(string folder) => RealPath.IsIn(path, folder);

    // Matches the start of the settings file as BatchSettings writes it: 'LAB suite HASH framework ...'.
    [GeneratedRegex(@"^\S+ suite [0-9a-f]+ framework ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SettingsPattern();

    private bool ContainsOnlyResults(string folder, int depthLeft)
    {
        if (depthLeft == 0 || !Directory.Exists(folder)) return false;
        if (RealPath.AreSame(folder, path)) return true;
        try
        {
            // Another batch's folder is recognized by its settings file. But a student's folder may have a file of that name, too, which
            // could be a link or huge. So check what kind of file it is before reading it, and then check its content.
            var settings = new FileInfo(Path.Combine(folder, SettingsFile));
            bool isSmallRegularFile = settings is { Exists: true, LinkTarget: null, Length: > 0 and < SettingsBytesMax };
            if (isSmallRegularFile && SettingsPattern().IsMatch(File.ReadAllText(settings.FullName))) return true;
            string[] entries = [.. Directory.EnumerateFileSystemEntries(folder).Where(entry => !JunkFiles.IsJunk(entry))];
            return entries.Length > 0 && entries.All(entry => ContainsOnlyResults(entry, depthLeft - 1));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
