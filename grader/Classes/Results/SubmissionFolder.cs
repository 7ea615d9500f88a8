using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Reads and writes one submission's subfolder in the results of a class: its results, report and pictures of failed
/// trials.</summary>
/// <remarks>
/// <para>A submission may have several <i>versions</i>, such as uploads or commits, which may all be graded before one is chosen. The
/// result of such a version is stored in <c>candidate-HASH.json</c>, where HASH is the start of the hash of its sources. The result that
/// counts is in <c>result.json</c>. Sources that can't be opened have an empty hash.</para>
/// <para>A regrade must not destroy an earlier grade, so a result is backed up before it is overwritten. A batch may be killed at any
/// moment, so files are written through <see cref="ResultsFolder"/>, which replaces them atomically.</para>
/// </remarks>
internal sealed class SubmissionFolder(ResultsFolder results, string name)
{
    /// <summary>The name of the instructor's list of the failed trials.</summary>
    public const string LogName = "log.txt";

    private const string ReportName = "report.txt";

    /// <summary>Whether the submission has a result.</summary>
    public bool HasResult => results.Layout.HasResult(name);

    /// <summary>Whether the folder has a report from a release that kept no list of its files.</summary>
    public bool HasUnlistedReport => File.Exists(Folder.Combine(ReportName)) && results.Output.In(name).LacksList;

    private UserPath Folder => results.Folder.Combine(name);

    /// <summary>Returns a report as plain text.</summary>
    public static SourceFile TextOf(StudentReport report) => SourceFile.WrittenBy(ReportName, stream => TextFile.Write(stream, report));

    /// <summary>Creates the folder, and returns the path of the journal, which logs finished trials so that an interrupted grading can
    /// resume.</summary>
    public string PrepareJournalPath() => Path.Combine(Directory.CreateDirectory(Folder).FullName, "journal.jsonl");

    /// <summary>Reads the result that counts; null if there is none.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public LabResult? ReadResult() => Read(ResultsLayout.ResultName);

    /// <summary>Reads the result of a particular version; null if that version was not graded.</summary>
    /// <inheritdoc cref="ReadResult()"/>
    public LabResult? ReadResult(SubmittedVersion version) => version.Hash.Length == 0 ? null : Read(ResultFileNameOf(version));

    /// <summary>Reads all results, including the backups. A current file comes before its own backups.</summary>
    /// <remarks>The descending sort gives that order, because '.' sorts after '-'. Damaged files are skipped. They are reported only when a
    /// grade needs them, by <see cref="ReadResult()"/>.</remarks>
    public IEnumerable<LabResult> ReadAllResults() => Directory.Exists(Folder)
        ? Directory.GetFiles(Folder, "result*.json").Concat(Directory.GetFiles(Folder, "candidate-*.json"))
            .OrderDescending(StringComparer.Ordinal).Select(file => Read(Path.GetFileName(file), skipIfDamaged: true)).OfType<LabResult>()
        : [];

    /// <summary>Writes the result of a particular version.</summary>
    public void Write(SubmittedVersion version, LabResult result) => Write(ResultFileNameOf(version), result);

    /// <summary>Writes the result that counts, with its report and log.</summary>
    /// <remarks>The result must be written last: a resumed batch takes it as proof that the other files exist.</remarks>
    public void Write(LabResult result, StudentReport report, IEnumerable<string> log)
    {
        Write(report);
        results.Write(Path.Combine(name, LogName), string.Join('\n', log) + "\n");
        Write(ResultsLayout.ResultName, result);
    }

    /// <summary>Writes the student's report. It creates the folder, because a preview may write a report before any other file.</summary>
    public void Write(StudentReport report) => Write(ReportName, TextOf(report).Content);

    /// <summary>Takes the folder's report for unedited if it equals this report.</summary>
    public void Recognize(StudentReport report) => results.Output.In(name).Adopt([TextOf(report)]);

    /// <summary>Writes the pictures of failed trials, given as HTML pages by file name, and removes any other pictures.</summary>
    public void WritePictures(IReadOnlyDictionary<string, byte[]> pages)
    {
        foreach (string old in Directory.GetFiles(Folder).Select(file => Path.GetFileName(file)).Where(FailurePictures.IsName))
            if (!pages.ContainsKey(old)) results.Output.Remove(name, old);
        foreach (var (file, page) in pages) Write(file, page);
    }

    /// <summary>Maps the names of the failed scenarios that were drawn to the paths of their pictures.</summary>
    public IReadOnlyDictionary<string, string> PicturesOf(LabResult result) => FailurePictures.Find(result, Folder);

    private static string ResultFileNameOf(SubmittedVersion version) => $"candidate-{version.Hash[..16]}.json";

    private void Write(string file, LabResult result)
    {
        BackUp(file);
        Write(file, SourceFile.WrittenBy(file, stream => ResultFile.Write(stream, result)).Content);
    }

    // Copies a result to a name with the release that graded it: result.json becomes result-1.5.0.json, then result-1.5.0-2.json, etc.
    private void BackUp(string file)
    {
        // Make no backup if this release (Framework) couldn't open the submission. Each run tries to open it again, so backups would pile
        // up, and such a result has no verdicts to lose.
        if (Read(file) is not { } old || (old.SubmissionHash.Length == 0 && old.Framework == Release.Current)) return;
        // Only a well-formed version, such as 1.5.0, goes into the file name.
        string release = Release.IsVersion(old.Framework) ? old.Framework : "unknown";
        string stem = $"{Path.GetFileNameWithoutExtension(file)}-{release}";
        string copy = $"{stem}.json";
        for (int number = 2; File.Exists(Folder.Combine(copy)); number++) copy = $"{stem}-{number}.json";
        Write(copy, File.ReadAllBytes(Folder.Combine(file)));
    }

    private void Write(string file, byte[] content) => results.Write(Path.Combine(name, file), content);

    private LabResult? Read(string fileName, bool skipIfDamaged = false)
    {
        var file = Folder.Combine(fileName);
        if (!File.Exists(file)) return null;
        try
        {
            // The submission's folder may have been renamed since the result was written.
            return ResultReader.Read(File.ReadAllBytes(file)) with { Submission = name };
        }
        catch (FormatException error)
        {
            return skipIfDamaged ? null : throw new InputException($"{file}: {error.Message}; delete it, and it will be created again");
        }
    }
}
