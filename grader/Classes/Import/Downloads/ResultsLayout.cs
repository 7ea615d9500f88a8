using System.Text.RegularExpressions;
using Labs.Grader.Files;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Defines the names and the <see cref="FileRole"/> of the files in a results folder, to which a <i>batch</i> (the grading of a
/// whole class for one lab) writes, and recognizes such folders.</summary>
/// <remarks>The folder has one subfolder per submission beside the files named here, so no submission may take one of these names. The
/// results folder may itself lie among the submissions, where it must not be mistaken for a student's work.</remarks>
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

    /// <summary>The name of the record of the last gradebook, which serves if the gradebook itself was edited.</summary>
    public const string GradebookRecord = ".labs-gradebook";

    /// <summary>The name of the record of the texts that Labs has written into the decisions.</summary>
    public const string QuestionsRecord = ".labs-questions";

    // How many levels of folders ContainsOnlyResults examines, and the size from which it doesn't read a settings file.
    private const int DepthMax = 4;
    private const int SettingsBytesMax = 10_000;

    private const string CopiesName = "submissions";

    private static readonly OwnFile[] OwnFiles =
    [
        new(Decisions.FileName, FileRole.Input, Since.EarlierFolder),
        new(Adjustments, FileRole.Input, Since.EarlierFolder),
        new(AdjustmentsWorkbook, FileRole.Input, Since.EarlierFolder),
        new(Times, FileRole.Record, Since.EarlierFolder),
        new(Versions, FileRole.Record, Since.EarlierFolder),
        new(Attempts, FileRole.Record, Since.EarlierFolder),
        new(CopiesName, FileRole.Output, Since.EarlierFolder),
        new(Matching, FileRole.Output, Since.DryRun),
        new(Options, FileRole.Record, Since.DryRun),
        new(Dropped, FileRole.Record, Since.DryRun),
        new(QuestionsRecord, FileRole.Record, Since.DryRun, MayBeEmpty: true),
        new(SettingsFile, FileRole.Record, Since.Grading, MayBeEmpty: true),
        new(Inputs, FileRole.Record, Since.Grading, MayBeEmpty: true),
        new(Outputs, FileRole.Record, Since.Grading),
        new(GradebookRecord, FileRole.Record, Since.Grading, MayBeEmpty: true),
        new(GradebookName, FileRole.Output, Since.Grading),
        new(PageName, FileRole.Output, Since.Grading),
        .. GradeSheet.FileNames.Select(name => new OwnFile(name, FileRole.Output, Since.Grading)),
    ];

    // From when on a folder may have a file. The instructor copies some files from an earlier folder when grading a class anew.
    private enum Since
    {
        EarlierFolder,
        DryRun,
        Grading,
    }

    /// <summary>The inputs and records that would silently change scores if they were taken for empty tables after a power
    /// failure.</summary>
    public static IEnumerable<string> NeverEmpty =>
        OwnFiles.Where(file => file is { Role: not FileRole.Output, MayBeEmpty: false }).Select(file => file.Name);

    /// <summary>The sentence, without its full stop, to append to any message that advises grading the class into a new folder.</summary>
    public static string CopyAdvice =>
        "To keep your answers and the replaced attempts, first copy these into the new folder, if they exist: "
        + string.Join(", ", OwnFiles.Where(file => file.Since == Since.EarlierFolder).Select(file => file.Name));

    /// <summary>The folder for sources: earlier attempts, Git commits, and submissions that can't be read in place.</summary>
    public CopiesFolder Copies { get; } = new(path.Combine(CopiesName));

    /// <summary>Whether the folder for <see cref="Copies"/> exists without the file <see cref="Attempts"/>.</summary>
    /// <remarks>Before the first batch, this means that the grader didn't create that folder, and must not write into it.</remarks>
    public bool HasUnlistedCopies => Path.Exists(Copies.Folder) && !File.Exists(PathOf(path, Attempts));

    /// <summary>Returns the role of a file that Labs writes, by its path within the results folder.</summary>
    /// <remarks>In a subfolder, the records are the JSON files and the hidden lists.</remarks>
    public static FileRole RoleOf(string file) => Find(file)?.Role
        ?? (Path.GetExtension(file) is ".json" or ".jsonl" || Path.GetFileName(file).StartsWith('.') ? FileRole.Record : FileRole.Output);

    /// <summary>Whether a file may already exist when a new batch starts, because a dry run writes it or the instructor copies it
    /// in.</summary>
    public static bool IsAllowedBeforeGrading(string name) => Find(name) is { Since: not Since.Grading };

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
    public static bool IsReserved(string name) => Find(name) is not null || IsTemporaryFile(name);

    /// <summary>Whether a name is that of a temporary file, which is renamed once it is completely written.</summary>
    public static bool IsTemporaryFile(string name) => name.EndsWith(AtomicFile.TempExtension, StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether a name is that of a batch's temporary file. A browser's unfinished download has the same extension.</summary>
    public static bool IsOwnTemporaryFile(string name) => IsTemporaryFile(name) && (name.StartsWith(".labs-", StringComparison.Ordinal)
        || OwnFiles.Any(own => name.StartsWith($"{own.Name}.", StringComparison.OrdinalIgnoreCase) && own.Name != CopiesName));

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

    /// <summary>Opens the list of the outputs in a submission's folder, or at the top for an empty name.</summary>
    /// <param name="save">Writes one file; null if the list is only read.</param>
    public OwnedFolder OutputsIn(string subfolder, Action<SourceFile>? save = null) =>
        OwnedFolder.Shared(subfolder.Length == 0 ? path : path.Combine(subfolder), "--out", list: "results", save);

    /// <summary>Whether an output at the top of the folder was edited, and so must not be read.</summary>
    /// <remarks>Releases before 1.22.0 kept no list of their outputs, which therefore count as unedited.</remarks>
    public bool IsEdited(string output) =>
        File.Exists(path.Combine(output)) && OutputsIn("") is var outputs && outputs.IsListed(output) && !outputs.IsOwn(output);

    /// <summary>Returns the path of an output at the top of the folder; null if it is missing or was edited.</summary>
    public UserPath? FindUnedited(string output) => File.Exists(path.Combine(output)) && !IsEdited(output) ? path.Combine(output) : null;

    /// <summary>Whether a submission has a result.</summary>
    public bool HasResult(string submission) => File.Exists(Path.Combine(path, submission, ResultName));

    /// <summary>Whether a folder is the results folder of this or another batch, or contains nothing but such folders.</summary>
    public bool ContainsOnlyResults(string folder) => ContainsOnlyResults(folder, DepthMax);

    /// <summary>Whether the results folder is inside the given folder, at any depth.</summary>
    public bool IsIn(string folder) => RealPath.IsIn(path, folder);

    private static OwnFile? Find(string name) => Array.Find(OwnFiles, file => file.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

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

    // MayBeEmpty means that the file's reader deals with a file that has no content.
    private sealed record OwnFile(string Name, FileRole Role, Since Since, bool MayBeEmpty = false);
}
