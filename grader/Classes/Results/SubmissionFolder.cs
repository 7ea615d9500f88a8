using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The folder of one submission in the results: its result, report and pictures.</summary>
internal sealed class SubmissionFolder(ResultsFolder results, string name)
{
    /// <summary>Whether the submission has a result.</summary>
    public bool HasResult => results.Layout.HasResult(name);

    private UserPath Folder => results.Folder.Combine(name);

    /// <summary>Creates the folder, and returns the path of the journal.</summary>
    public string Journal() => Path.Combine(Directory.CreateDirectory(Folder).FullName, "journal.jsonl");

    /// <summary>Reads the result that counts; null if there is none.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public LabResult? Find() => Read(ResultsLayout.ResultName);

    /// <summary>Reads the result of one of several versions; null if it was not graded.</summary>
    /// <inheritdoc cref="Find()"/>
    public LabResult? Find(SubmittedVersion version) => version.Hash.Length == 0 ? null : Read(NameOf(version));

    /// <summary>Reads all results, including those that were replaced. A damaged one is left to the grade that needs it.</summary>
    public IEnumerable<LabResult> FindAll() => Directory.Exists(Folder)
        ? Directory.GetFiles(Folder, "result*.json").Concat(Directory.GetFiles(Folder, "candidate-*.json"))
            .OrderDescending(StringComparer.Ordinal).Select(file => Read(Path.GetFileName(file), mayFail: true)).OfType<LabResult>()
        : [];

    /// <summary>Writes the result of one of several versions.</summary>
    public void Write(SubmittedVersion version, LabResult result) => Write(NameOf(version), result);

    /// <summary>Writes the files of the result that counts.</summary>
    /// <remarks>The result comes last, so it proves that the others exist.</remarks>
    public void Write(LabResult result, StudentReport report, IEnumerable<string> log)
    {
        Write(report);
        results.Write(Path.Combine(name, "log.txt"), string.Join('\n', log) + "\n");
        Write(ResultsLayout.ResultName, result);
    }

    /// <summary>Writes the student's report. In a preview, this may be the folder's first file.</summary>
    public void Write(StudentReport report)
    {
        OutputFile.CreateFolder(Folder);
        results.Write(Path.Combine(name, "report.txt"), stream => TextFile.Write(stream, report));
    }

    /// <summary>Replaces the pictures of the failures.</summary>
    public void WritePictures(IReadOnlyDictionary<string, byte[]> pages)
    {
        foreach (string old in Directory.EnumerateFiles(Folder, "picture-*.html"))
            if (!pages.ContainsKey(Path.GetFileName(old))) File.Delete(old);
        foreach (var (file, page) in pages) Write(file, page);
    }

    /// <summary>Finds the pictures of the failures, by scenario.</summary>
    /// <remarks>Failures with the same cause share a picture.</remarks>
    public IReadOnlyDictionary<string, string> PicturesOf(LabResult result) => FailurePictures.Find(result, Folder);

    private static string NameOf(SubmittedVersion version) => $"candidate-{version.Hash[..16]}.json";

    private void Write(string file, LabResult result)
    {
        KeepCopy(file);
        results.Write(Path.Combine(name, file), stream => ResultFile.Write(stream, result));
    }

    // The copies of result.json are result-1.5.0.json, result-1.5.0-2.json and so on, after the release that graded them.
    private void KeepCopy(string file)
    {
        // Each run tries again to open a submission that can't be opened. Such a result has no verdicts to lose.
        if (Read(file) is not { } old || (old.SubmissionHash.Length == 0 && old.Framework == Release.Current)) return;
        string release = Release.IsVersion(old.Framework) ? old.Framework : "unknown";
        string stem = $"{Path.GetFileNameWithoutExtension(file)}-{release}";
        string copy = $"{stem}.json";
        for (int number = 2; File.Exists(Folder.Combine(copy)); number++) copy = $"{stem}-{number}.json";
        Write(copy, File.ReadAllBytes(Folder.Combine(file)));
    }

    private void Write(string file, byte[] content) => results.Write(Path.Combine(name, file), content);

    private LabResult? Read(string fileName, bool mayFail = false)
    {
        var file = Folder.Combine(fileName);
        if (!File.Exists(file)) return null;
        try
        {
            // The student's folder may have been renamed since.
            return ResultReader.Read(File.ReadAllBytes(file)) with { Submission = name };
        }
        catch (FormatException error)
        {
            return mayFail ? null : throw new InputException($"{file}: {error.Message}; delete it, and it will be created again");
        }
    }
}
