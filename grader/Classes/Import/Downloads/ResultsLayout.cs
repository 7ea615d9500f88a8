using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The names in a folder of results. A download's reader needs them to tell results from submissions.</summary>
internal sealed partial class ResultsLayout(UserPath path)
{
    /// <summary>The name of the table that shows which submission counts for whom.</summary>
    public const string Matching = "matching.csv";

    /// <summary>The name of the file with the instructor's adjustments.</summary>
    public const string Adjustments = "adjustments.csv";

    /// <summary>The name of that file if a spreadsheet has saved it as a workbook.</summary>
    public const string AdjustmentsWorkbook = "adjustments.xlsx";

    /// <summary>The gradebook's name.</summary>
    public const string GradebookName = "gradebook.csv";

    /// <summary>The name of the file with the settings of the batch.</summary>
    public const string SettingsFile = "batch.txt";

    /// <summary>The name of the result in a submission's folder.</summary>
    public const string ResultName = "result.json";

    /// <summary>The name of the file that says which sources each written time is for.</summary>
    public const string Times = "times.csv";

    /// <summary>The name of the file that says which versions each answer is about.</summary>
    public const string Versions = "versions.csv";

    /// <summary>The name of the file with the attempts of all downloads.</summary>
    public const string Attempts = "attempts.csv";

    /// <summary>The name of the file that says what the gradebook was computed from.</summary>
    public const string Inputs = "inputs.csv";

    /// <summary>The name of the file that says what was made from the results, outside their folder.</summary>
    public const string Outputs = "outputs.csv";

    /// <summary>The name of the file with the options that the folder remembers.</summary>
    public const string Options = "options.csv";

    /// <summary>The name of the file with the options that a full command line has dropped.</summary>
    public const string Dropped = "dropped.csv";

    /// <summary>The name of the class's page.</summary>
    public const string PageName = "index.html";

    private const int DepthMax = 4;
    private const int SettingsBytesMax = 10_000;
    private const string CopiesName = "submissions";

    private static readonly string[] ToCopy = [Decisions.FileName, Adjustments, AdjustmentsWorkbook, Times, Versions, Attempts, CopiesName];
    private static readonly string[] Early = [Matching, Options, Dropped, .. ToCopy];

    private static readonly string[] Reserved =
        [SettingsFile, Inputs, Outputs, PageName, GradebookName, .. GradeSheet.FileNames, .. Early];

    /// <summary>The tables with facts that no later run can find out again.</summary>
    public static IReadOnlyList<string> Records { get; } =
        [Decisions.FileName, Adjustments, Times, Versions, Attempts, Options, Dropped, Outputs];

    /// <summary>The sentence that follows each advice to grade the same class into a new folder, without the full stop.</summary>
    public static string CopyAdvice =>
        $"To keep your answers and the replaced attempts, first copy these into the new folder, if they exist: {string.Join(", ", ToCopy)}";

    /// <summary>The folder for copies of attempts, of commits, and of submissions that have no separate folder.</summary>
    public UserPath CopiesFolder => path.Combine(CopiesName);

    /// <summary>Whether that folder exists without the record of its attempts. Before the first batch, it is then someone else's.</summary>
    public bool HasUnlistedCopies => Path.Exists(CopiesFolder) && !File.Exists(Find(path, Attempts));

    /// <summary>Whether a file may be there before the first trial: a dry run writes it, or the instructor copies it.</summary>
    public static bool IsEarly(string name) => Early.Contains(name, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the path of a folder's file. A table that an instructor may save is found in any letter case.</summary>
    /// <exception cref="InputException">Two files have that name.</exception>
    public static UserPath Find(UserPath folder, string name)
    {
        if (!(IsEarly(name) || name == Inputs) || !Directory.Exists(folder)) return folder.Combine(name);
        var files = new DirectoryInfo(folder).EnumerateFiles(name, new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive });
        string[] names = [.. files.Select(file => file.Name).Order(StringComparer.Ordinal)];
        return names.Length < 2
            ? folder.Combine(names.FirstOrDefault(name))
            : throw new InputException($"{folder} has {string.Join(" and ", names)}, whose names differ only in case; keep one of them");
    }

    /// <summary>Whether a student's folder of this name would conflict with a file of the class.</summary>
    public static bool IsReserved(string name) =>
        Reserved.Contains(name, StringComparer.OrdinalIgnoreCase) || IsPart(name);

    /// <summary>Whether a name is that of a file that is still being written.</summary>
    public static bool IsPart(string name) => name.EndsWith(WholeFile.PartEnding, StringComparison.OrdinalIgnoreCase);

    /// <summary>Changes a file of the results, and says how to continue if that fails.</summary>
    /// <exception cref="GraderException">It fails.</exception>
    public static void Change(string problem, Action change)
    {
        try
        {
            change();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            string cause = FullDisk.Explain(error) ?? $"{error.Message}; solve this, then continue";
            throw new GraderException($"{problem}: {cause} with --resume");
        }
    }

    /// <summary>Whether a submission has a result.</summary>
    public bool HasResult(string submission) => File.Exists(Path.Combine(path, submission, ResultName));

    /// <summary>Whether a folder contains only results, of this batch or others.</summary>
    public bool ContainsOnlyResults(string folder) => ContainsOnlyResults(folder, DepthMax);

    /// <summary>Whether the results are inside a folder, directly or deeper.</summary>
    public bool IsIn(string folder) => RealPath.IsIn(path, folder);

    // Has the form of BatchSettings.
    [GeneratedRegex(@"^\S+ suite [0-9a-f]+ framework ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Settings();

    private bool ContainsOnlyResults(string folder, int depth)
    {
        if (depth == 0 || !Directory.Exists(folder)) return false;
        if (RealPath.AreSame(folder, path)) return true;
        try
        {
            // A student's folder may have a file of this name, too, and it may be a link.
            var settings = new FileInfo(Path.Combine(folder, SettingsFile));
            bool isPlain = settings is { Exists: true, LinkTarget: null, Length: > 0 and < SettingsBytesMax };
            if (isPlain && Settings().IsMatch(File.ReadAllText(settings.FullName))) return true;
            string[] entries = [.. Directory.EnumerateFileSystemEntries(folder).Where(entry => !Litter.Is(entry))];
            return entries.Length > 0 && entries.All(entry => ContainsOnlyResults(entry, depth - 1));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
