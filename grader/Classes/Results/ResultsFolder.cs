using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The folder with the results of a class.</summary>
/// <remarks>Each file is written atomically, even if the grader is killed.</remarks>
/// <param name="path">The folder.</param>
internal sealed partial class ResultsFolder(UserPath path)
{
    /// <summary>The gradebook's name.</summary>
    public const string GradebookName = "gradebook.csv";

    private const string SettingsFile = "batch.txt";
    private const string ResultName = "result.json";
    private const int DepthMax = 4;
    private const int SettingsBytesMax = 10_000;
    private const string CopiesName = "submissions";

    // The files that may be there before the first trial: a dry run writes them, or the instructor copies them from another batch.
    private static readonly string[] Early = ["matching.csv", "decisions.csv", .. AdjustmentFile.Names];

    private static readonly string[] Reserved = [SettingsFile, "index.html", GradebookName, CopiesName, .. GradeFile.Names, .. Early];

    private IReadOnlyList<BatchSettings>? _batches;

    /// <summary>The folder's path.</summary>
    public UserPath Folder => path;

    /// <summary>The folder for copies of submissions that have no separate folder.</summary>
    public UserPath CopiesFolder => path.Combine(CopiesName);

    /// <summary>Whether the folder already has the results of a batch.</summary>
    public bool HasBatch => File.Exists(Path.Combine(path, SettingsFile));

    /// <summary>The settings of the batch: one entry for each release and each version of the suite that has run it.</summary>
    /// <exception cref="InputException">The file with the settings is damaged.</exception>
    public IReadOnlyList<BatchSettings> Batches => _batches ?? (HasBatch ? _batches = ReadBatches() : []);

    /// <summary>Starts a new batch, unless the folder has one.</summary>
    /// <param name="settings">The settings of a new batch, as one line.</param>
    /// <param name="resume">Whether to keep existing results.</param>
    /// <exception cref="InputException">The folder has other files, or has results although none should be kept.</exception>
    public void Open(string settings, bool resume)
    {
        var file = path.Combine(SettingsFile);
        try
        {
            Directory.CreateDirectory(path);
            // This comes before the search for the settings, because another share may write them at the same time. Hidden files don't
            // count: the Finder of macOS adds one to each folder that it shows.
            bool isEmpty = Directory.EnumerateFileSystemEntries(path)
                .All(entry => IsPart(entry) || Path.GetFileName(entry).StartsWith('.') || Early.Contains(Path.GetFileName(entry)));
            if (!File.Exists(file))
            {
                if (!isEmpty) throw new InputException($"{path} contains other files; name an empty folder for the results");
                WriteSettings($"{settings}\n");
            }
            else if (!resume)
            {
                throw new InputException($"{path} already contains results; add --resume to continue with them");
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"{path} can't be written: {error.Message}");
        }
    }

    /// <summary>Records that another release or another version of the suite continues the batch.</summary>
    public void Add(BatchSettings settings) => WriteSettings($"{string.Join('\n', Batches.Append(settings))}\n");

    /// <summary>Keeps a copy of a student's result, which another release is about to replace.</summary>
    public void KeepCopy(Student student, LabResult result)
    {
        if (!Release.IsVersion(result.Framework)) return;
        byte[] content = File.ReadAllBytes(Path.Combine(path, student.Name, ResultName));
        Write(Path.Combine(student.Name, $"result-{result.Framework}.json"), content);
    }

    /// <summary>Whether a folder contains only results, of this batch or others.</summary>
    public bool ContainsOnlyResults(string folder) => ContainsOnlyResults(folder, DepthMax);

    /// <summary>Whether the results are inside a folder, directly or deeper.</summary>
    public bool IsIn(string folder)
    {
        char end = Path.DirectorySeparatorChar;
        return $"{RealPath.Of(path)}{end}".StartsWith($"{RealPath.Of(folder)}{end}", StringComparison.Ordinal);
    }

    /// <summary>Returns a student's folder, and creates it if needed.</summary>
    public UserPath FolderOf(Student student) => Directory.CreateDirectory(Path.Combine(path, student.Name)).FullName;

    /// <summary>Whether a student has a result.</summary>
    public bool Has(Student student) => File.Exists(Path.Combine(path, student.Name, ResultName));

    /// <summary>Reads a student's result; null if there is none.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public LabResult? Find(Student student)
    {
        var file = path.Combine(student.Name, ResultName);
        if (!File.Exists(file)) return null;
        try
        {
            // The student's folder may have been renamed since.
            return ResultReader.Read(File.ReadAllBytes(file)) with { Submission = student.Name };
        }
        catch (FormatException error)
        {
            throw new InputException($"{file}: {error.Message}; delete it, and it will be created again");
        }
    }

    /// <summary>Whether a student's folder of this name would conflict with a file of the class.</summary>
    public static bool IsReserved(string name) =>
        Reserved.Contains(name, StringComparer.OrdinalIgnoreCase) || IsPart(name);

    /// <summary>Writes a student's files.</summary>
    /// <remarks>The result comes last, so it proves that the others exist.</remarks>
    public void Write(Student student, LabResult result, StudentReport report, IReadOnlyList<string> log)
    {
        using var json = new MemoryStream();
        ResultFile.Write(json, result);
        Write(student, report);
        Write(Path.Combine(student.Name, "log.txt"), string.Join('\n', log) + "\n");
        Write(Path.Combine(student.Name, ResultName), json.ToArray(), OutputFile.PartEnding);
    }

    /// <summary>Replaces the pictures of a submission's failures.</summary>
    public void WritePictures(Student student, IReadOnlyDictionary<string, byte[]> pages)
    {
        foreach (string old in Directory.EnumerateFiles(FolderOf(student), "picture-*.html"))
            if (!pages.ContainsKey(Path.GetFileName(old))) File.Delete(old);
        foreach (var (name, page) in pages) Write(Path.Combine(student.Name, name), page);
    }

    /// <summary>Finds the pictures of a submission's failures, by scenario.</summary>
    /// <remarks>Failures with the same cause share a picture.</remarks>
    public IReadOnlyDictionary<string, string> PicturesOf(Student student, LabResult result)
    {
        string folder = Path.Combine(path, student.Name);
        var causes = FailurePictures.Choose(result)
            .Select(chosen => (Cause: FailureCause.Of(chosen.Value), File: Path.Combine(folder, FailurePictures.NameOf(chosen.Key))))
            .Where(chosen => File.Exists(chosen.File))
            .ToDictionary(chosen => chosen.Cause, chosen => chosen.File);
        return result.Tests
            .SelectMany(test => test.Failures, (test, failure) => (test.Name, File: causes.GetValueOrDefault(FailureCause.Of(failure))))
            .Where(found => found.File is not null)
            .DistinctBy(found => found.Name)
            .ToDictionary(found => found.Name, found => found.File!);
    }

    /// <summary>Writes the student's report, unless it is up to date.</summary>
    public void Write(Student student, StudentReport report)
    {
        using var text = new MemoryStream();
        TextFile.Write(text, report);
        string name = Path.Combine(student.Name, "report.txt");
        var file = path.Combine(name);
        if (!File.Exists(file) || !File.ReadAllBytes(file).AsSpan().SequenceEqual(text.ToArray())) Write(name, text.ToArray());
    }

    /// <summary>Writes a file atomically.</summary>
    public void Write(string name, string text) => Write(name, Encoding.UTF8.GetBytes(text));

    /// <inheritdoc cref="Write(string, string)"/>
    public void Write(string name, byte[] content) => Write(name, content, OutputFile.PartEnding);

    /// <summary>Reads the gradebook of the last complete run; returns null if there is none.</summary>
    public string? LastGradebook() => Path.Combine(path, GradebookName) is var file && File.Exists(file) ? File.ReadAllText(file) : null;

    /// <summary>Deletes incomplete files of a grader that was killed.</summary>
    public void Tidy()
    {
        foreach (string part in Directory.EnumerateFiles(path, $"*{OutputFile.PartEnding}")) File.Delete(part);
    }

    // Has the form of BatchSettings.
    [GeneratedRegex(@"^\S+ suite [0-9a-f]+ framework ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Settings();

    private static bool IsPart(string name) => name.EndsWith(OutputFile.PartEnding, StringComparison.OrdinalIgnoreCase);

    private BatchSettings[] ReadBatches()
    {
        var file = path.Combine(SettingsFile);
        var lines = InputFile.ReadText(file).Split('\n').Where(line => line.Trim().Length > 0).Select(BatchSettings.Parse).ToList();
        return lines.Count > 0 && !lines.Contains(null)
            ? [.. lines.OfType<BatchSettings>()]
            : throw new InputException($"{file} is damaged, or from a later release; restore it, or name another folder for the results");
    }

    // Several shares may write the file at the same time.
    private void WriteSettings(string lines)
    {
        Write(SettingsFile, Encoding.UTF8.GetBytes(lines), $".{Path.GetRandomFileName()}{OutputFile.PartEnding}");
        _batches = null;
    }

    private bool ContainsOnlyResults(string folder, int depth)
    {
        if (depth == 0 || !Directory.Exists(folder)) return false;
        if (RealPath.Of(folder) == RealPath.Of(path)) return true;
        try
        {
            // A student's folder may have a file of this name, too, and it may be a link.
            var settings = new FileInfo(Path.Combine(folder, SettingsFile));
            bool isPlain = settings is { Exists: true, LinkTarget: null, Length: > 0 and < SettingsBytesMax };
            if (isPlain && Settings().IsMatch(File.ReadAllText(settings.FullName))) return true;
            string[] entries = Directory.GetFileSystemEntries(folder);
            return entries.Length > 0 && entries.All(entry => ContainsOnlyResults(entry, depth - 1));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Write(string name, byte[] content, string ending)
    {
        var file = path.Combine(name);
        try
        {
            OutputFile.Replace(file, content, ending);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new GraderException($"{file} can't be written: {error.Message}; solve this, then continue with --resume");
        }
    }
}
