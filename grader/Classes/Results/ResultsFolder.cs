using System.Text;
using Labs.Grader.Files;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The folder into which <c>labs batch</c> writes the results of a class.</summary>
/// <remarks>
/// <para>It has the settings of the batch, a folder for each submission (<see cref="SubmissionFolder"/>), and the files for the instructor:
/// the <see cref="Gradebook"/>, the learning platform's <see cref="GradeFile"/>, and web pages, which <c>Pages</c> makes from
/// <c>.liquid</c> templates. <see cref="ResultsLayout"/> has the names of the main files.</para>
/// <para>A change must preserve this: this class writes each file atomically, because a batch may be killed at any moment and then resumes
/// from this folder. Several machines may each grade a <i>share</i> of the class into the same folder, and a later release must still be
/// able to read it.</para>
/// </remarks>
internal sealed class ResultsFolder(UserPath path)
{
    private IReadOnlyList<BatchSettings>? _batches;

    /// <summary>The folder's path.</summary>
    public UserPath Folder => path;

    /// <summary>The names in the folder.</summary>
    public ResultsLayout Layout { get; } = new(path);

    /// <summary>The lock of the batch that uses the folder; null for other users.</summary>
    public ResultsLock? Lock { get; init; }

    /// <summary>Whether the folder already has the results of a batch.</summary>
    public bool HasBatch => File.Exists(Path.Combine(path, ResultsLayout.SettingsFile));

    /// <summary>The settings of the batch: one entry for each release and each version of the suite that has run it.</summary>
    /// <exception cref="InputException">The file with the settings is damaged.</exception>
    public IReadOnlyList<BatchSettings> Batches => _batches ?? (HasBatch ? _batches = ReadBatches() : []);

    /// <summary>Starts a new batch, unless the folder has one.</summary>
    /// <param name="settings">The settings of a new batch, as one line.</param>
    /// <param name="resume">Whether to keep existing results.</param>
    /// <exception cref="InputException">The folder has other files, or has results although none should be kept.</exception>
    public void Open(string settings, bool resume)
    {
        // This comes before the search for the settings, because another share may write them at the same time. Hidden files don't
        // count: the Finder of macOS adds one to each folder that it shows.
        bool isEmpty = InputException.OnFileError($"{path} can't be written", () => Directory.CreateDirectory(path)
            .EnumerateFileSystemInfos().Select(entry => entry.Name)
            .All(name => ResultsLayout.IsPart(name) || name.StartsWith('.') || ResultsLayout.IsEarly(name)));
        isEmpty &= !Layout.HasUnlistedCopies;
        bool hasBatch = HasBatch;
        if (hasBatch && !resume) throw new InputException($"{path} already contains results; add --resume to continue with them");
        if (!hasBatch && !isEmpty) throw new InputException($"{path} contains other files; name an empty folder for the results");
        if (!hasBatch) WriteShared(ResultsLayout.SettingsFile, $"{settings}\n");
    }

    /// <summary>Refuses a record that has lost its content, as after a power failure. Labs never writes one without a header.</summary>
    /// <exception cref="InputException">A record is empty, or has only zero bytes.</exception>
    public void RefuseEmptyRecords()
    {
        var files = ResultsLayout.Records.Select(name => ResultsLayout.Find(path, name));
        if (files.FirstOrDefault(file => File.Exists(file) && InputFile.Read(file).All(value => value == 0)) is { } empty)
            throw new InputException($"{empty} is damaged: it has no content; restore it from a backup, or delete it to go on without what it recorded");
    }

    /// <summary>Records that another release or another version of the suite continues the batch.</summary>
    public void Add(BatchSettings settings) => WriteShared(ResultsLayout.SettingsFile, $"{string.Join('\n', Batches.Append(settings))}\n");

    /// <summary>Returns the folder of a submission.</summary>
    public SubmissionFolder Of(ClassSubmission submission) => new(this, submission.Name);

    /// <summary>Lists the names of all submissions that have a result, including those that are no longer in the class.</summary>
    public IEnumerable<string> Graded() => HasBatch
        ? new DirectoryInfo(path).EnumerateDirectories().Select(folder => folder.Name).Where(Layout.HasResult).Order(StringComparer.Ordinal)
        : [];

    /// <summary>Writes a file atomically. The next run overwrites the incomplete file of a grader that was killed.</summary>
    public void Write(string name, Action<Stream> write) => Write(ResultsLayout.Find(path, name), write, WholeFile.PartEnding);

    /// <inheritdoc cref="Write(string, Action{Stream})"/>
    public void Write(string name, byte[] content) => Write(name, stream => stream.Write(content));

    /// <inheritdoc cref="Write(string, Action{Stream})"/>
    public void Write(string name, string text) => Write(name, Encoding.UTF8.GetBytes(text));

    /// <summary>Writes a file that several shares may write at the same time.</summary>
    public void WriteShared(string name, string text)
    {
        Write(ResultsLayout.Find(path, name), stream => stream.Write(Encoding.UTF8.GetBytes(text)), ending: null);
        _batches = null;
    }

    /// <summary>Reads the gradebook of the last complete run; returns null if there is none.</summary>
    public string? LastGradebook() => path.Combine(ResultsLayout.GradebookName) is var file && File.Exists(file)
        ? TextDecoder.Decode(InputFile.Read(file), file.Encoding).Text
        : null;

    /// <summary>Names the platforms' grade files in the folder that this run doesn't write, one sentence each.</summary>
    public IEnumerable<string> OutdatedGradeFiles(FilledGradeFile? filled) => GradeSheet.FileNames
        .Where(name => name != filled?.Name && File.Exists(path.Combine(name)))
        .Select(name => $"{name} is from an earlier run; add --grade-file FILE to fill it with the current points.");

    /// <summary>Deletes incomplete files of a grader that was killed.</summary>
    public void Tidy()
    {
        foreach (string part in Directory.EnumerateFiles(path, $"*{WholeFile.PartEnding}")) File.Delete(part);
    }

    private BatchSettings[] ReadBatches()
    {
        var file = path.Combine(ResultsLayout.SettingsFile);
        var lines = InputFile.ReadText(file).Split('\n').Where(line => line.Trim().Length > 0).Select(BatchSettings.Parse).ToList();
        return lines.Count > 0 && !lines.Contains(null)
            ? [.. lines.OfType<BatchSettings>()]
            : throw new InputException($"{file} is damaged, or from a later release; restore it, or name a new folder for the results. {ResultsLayout.CopyAdvice}");
    }

    private void Write(UserPath file, Action<Stream> write, string? ending)
    {
        Lock?.BeginWriting();
        ResultsLayout.Change($"{file} can't be written", () => OutputFile.Replace(file, part => Fill(part, file, write), ending));
    }

    // A power failure can empty a file that was renamed before its content was on the disk. Flushing is slow, so it is only done for the
    // files that a resumed batch can't make again.
    private static void Fill(FileStream part, UserPath file, Action<Stream> write)
    {
        write(part);
        if (!ResultsLayout.Records.Append(ResultsLayout.SettingsFile).Contains(Path.GetFileName(file), StringComparer.OrdinalIgnoreCase))
            return;

        part.Flush();
        DiskFlush.Flush(part.SafeFileHandle, file);
    }
}
