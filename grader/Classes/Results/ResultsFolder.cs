using System.Text;
using Labs.Grader.Files;
using Labs.Runtime;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Reads and writes the folder with the results of a <i>batch</i>: the grading of one lab for a whole class by <c>labs
/// batch</c>.</summary>
/// <remarks>
/// <para>The folder holds the settings of the batch, a <see cref="SubmissionFolder"/> for each submission, and the files for the
/// instructor, such as the <see cref="Gradebook"/>, the learning platform's <see cref="GradeFile"/> and web pages.
/// <see cref="ResultsLayout"/> defines the names.</para>
/// <para>Four rules apply to any change:</para>
/// <list type="bullet">
/// <item>A batch may be killed at any moment, and then resumes from this folder. So write every file atomically, to a temporary file that
/// is then renamed.</item>
/// <item>Several machines may each grade a <i>shard</i> (a part of the class) into the same folder at the same time. A file that more than
/// one of them may write needs <see cref="WriteShared"/>.</item>
/// <item>Each file keeps the rule of its <see cref="FileRole"/>. <see cref="Write(string, byte[])"/> sees to that.</item>
/// <item>Later releases must still be able to read the folder.</item>
/// </list>
/// </remarks>
internal sealed class ResultsFolder(UserPath path)
{
    private IReadOnlyList<BatchSettings>? _cachedSettingsHistory;

    public UserPath Folder => path;

    public ResultsLayout Layout { get; } = new(path);

    /// <summary>Writes the outputs, which an instructor may edit, although runs write them anew.</summary>
    public ResultsOutput Output =>
        LazyInitializer.EnsureInitialized(ref field, () => new(this, (name, content) => Replace(name, content), Change));

    /// <summary>Keeps conflicting commands out of the folder, at the latest from the first write on; null outside a batch.</summary>
    public ResultsLock? Lock { get; init; }

    /// <summary>Whether the folder already has the results of a batch.</summary>
    public bool HasBatch => File.Exists(Path.Combine(path, ResultsLayout.SettingsFile));

    /// <summary>The settings of the batch: one entry for each release and each version of the suite that has run it.</summary>
    /// <exception cref="InputException">The file with the settings is damaged.</exception>
    public IReadOnlyList<BatchSettings> SettingsHistory =>
        _cachedSettingsHistory ?? (HasBatch ? _cachedSettingsHistory = ReadSettingsHistory() : []);

    /// <summary>Creates the folder and records the settings of a new batch, or checks that the folder's existing batch may be
    /// resumed.</summary>
    /// <remarks>This doesn't compare the settings with those of an existing batch; see <see cref="SettingsHistory"/>.</remarks>
    /// <param name="settings">The first line of a new batch's settings file, as <see cref="BatchSettings"/> formats it.</param>
    /// <exception cref="InputException">The folder has unrelated files, or has a batch although <paramref name="resume"/> is
    /// false.</exception>
    public void Open(string settings, bool resume)
    {
        // List the folder before testing HasBatch. In the other order, another shard could write the settings in between, and they would
        // look like an unrelated file.
        // The folder still counts as empty with temporary files, with hidden files (the macOS Finder adds one to each folder it shows), and
        // with the files that a dry run or the instructor may put there before the grading.
        bool isEmpty = InputException.WrapFileErrors($"{path} can't be written", () => Directory.CreateDirectory(path)
            .EnumerateFileSystemInfos().Select(entry => entry.Name)
            .Where(name => !MovedFile.IsNewName(name))
            .All(name => ResultsLayout.IsTemporaryFile(name) || name.StartsWith('.') || ResultsLayout.IsAllowedBeforeGrading(name)));
        // A batch copies students' sources into a subfolder. If a subfolder of that name exists without the grader's list of its copies, it
        // is somebody else's, and must not be written to.
        isEmpty &= !Layout.HasUnlistedCopies;
        bool hasBatch = HasBatch;
        if (hasBatch && !resume) throw new InputException($"{path} already contains results; add --resume to continue with them");
        if (!hasBatch && !isEmpty) throw new InputException($"{path} contains other files; name an empty folder for the results");
        if (!hasBatch) WriteShared(ResultsLayout.SettingsFile, $"{settings}\n");
    }

    /// <summary>Throws if an input or a record, which no run can regenerate, has lost its content.</summary>
    /// <remarks>A power failure can leave a file empty or filled with zero bytes. Labs always writes at least a header, so such a file is
    /// damaged.</remarks>
    /// <exception cref="InputException">Such a file is empty, or has only zero bytes.</exception>
    public void RefuseEmptyRecords()
    {
        var files = ResultsLayout.NeverEmpty.Select(name => ResultsLayout.PathOf(path, name));
        if (files.FirstOrDefault(file => File.Exists(file) && InputFile.Read(file).All(value => value == 0)) is { } empty)
            throw new InputException($"{empty} is damaged: it has no content; restore it from a backup, or delete it to go on without what it recorded");
    }

    /// <summary>Records that another release or another version of the suite continues the batch.</summary>
    public void AppendSettings(BatchSettings settings) =>
        WriteShared(ResultsLayout.SettingsFile, $"{string.Join('\n', SettingsHistory.Append(settings))}\n");

    public SubmissionFolder FolderOf(ClassSubmission submission) => new(this, submission.Name);

    /// <summary>Lists the names of all submissions that have a result, including those that are no longer in the class.</summary>
    public IEnumerable<string> NamesWithResult() => HasBatch
        ? new DirectoryInfo(path).EnumerateDirectories().Select(folder => folder.Name).Where(Layout.HasResult).Order(StringComparer.Ordinal)
        : [];

    /// <summary>Writes a file as its role demands: an edited output is moved aside first, and an input is only ever created.</summary>
    /// <remarks>Only one process may write this file at a time; otherwise use <see cref="WriteShared"/>.</remarks>
    /// <param name="name">The path relative to the results folder.</param>
    public void Write(string name, byte[] content)
    {
        var role = ResultsLayout.RoleOf(name);
        if (role == FileRole.Output) Output.Write(name, content);
        else if (role == FileRole.Record || !File.Exists(ResultsLayout.PathOf(path, name))) Replace(name, content);
    }

    /// <inheritdoc cref="Write(string, byte[])"/>
    public void Write(string name, string text) => Write(name, Encoding.UTF8.GetBytes(text));

    /// <summary>Atomically writes a record that several shards may write at the same time.</summary>
    public void WriteShared(string name, string text)
    {
        Replace(name, Encoding.UTF8.GetBytes(text), temporarySuffix: null);
        // The file may have been the settings file.
        _cachedSettingsHistory = null;
    }

    /// <summary>Puts the open questions into <c>decisions.csv</c>, in place of the rows that have only text of earlier runs.</summary>
    /// <remarks>Call this before writing <c>matching.csv</c>, which shows that an earlier run has used the folder.</remarks>
    public void Ask(Decisions decisions, IReadOnlyList<OpenQuestion> questions) => Change(ResultsLayout.QuestionsRecord, () =>
    {
        var written = new WrittenList(path.Combine(ResultsLayout.QuestionsRecord));
        bool isOfEarlierRelease = !written.Exists && File.Exists(ResultsLayout.PathOf(path, ResultsLayout.Matching));
        written.Add(questions.SelectMany(question => question.DecisionRowNames.Append(question.Problem)).Select(HashOf));
        if (decisions.ToCsv(questions, IsOwnText) is { } changed) Replace(Decisions.FileName, changed);

        // Releases before 1.23.0 kept no record, so a note in their files shows only if it was added to one of today's questions.
        bool IsOwnText(string text) => written.Contains(HashOf(text))
            || (isOfEarlierRelease && !questions.Any(question => text.Contains(question.Problem, StringComparison.Ordinal)));

        static string HashOf(string text) => SourceHash.Of([SourceFile.OfText("", text.Trim())]);
    });

    /// <summary>Writes the gradebook and its record.</summary>
    public void WriteGradebook(string text)
    {
        // Without a list of its outputs, an earlier release's gradebook is known to be unedited only if it has today's cells.
        Output.In("").Adopt([new(ResultsLayout.GradebookName, Encoding.UTF8.GetBytes(Gradebook.InFormerOrder(text)))]);
        Write(ResultsLayout.GradebookName, text);
        Write(ResultsLayout.GradebookRecord, text);
    }

    /// <summary>Reads the gradebook as the last complete run wrote it; returns null if there is none.</summary>
    public string? LastGradebook() =>
        ClassChanges.ReadPrevious(Layout.FindUnedited(ResultsLayout.GradebookName) ?? path.Combine(ResultsLayout.GradebookRecord));

    /// <summary>Returns the path of the gradebook, for another command to read.</summary>
    /// <exception cref="InputException">The gradebook was edited. Some of the edits might count, and the next batch would undo
    /// them.</exception>
    public UserPath RequireUneditedGradebook()
    {
        var file = path.Combine(ResultsLayout.GradebookName);
        return Layout.IsEdited(ResultsLayout.GradebookName)
            ? throw new InputException($"{file} is out of date: it was edited, and no edit there counts; enter any new scores in {path.Combine(ResultsLayout.Adjustments)}, and resume its batch, which keeps your file and all results: labs batch {ShellWord.Quote(path.Shown)}")
            : file;
    }

    /// <summary>Returns a warning for each grade file (a table to upload to the learning platform) that is left from an earlier
    /// run.</summary>
    /// <param name="filled">The grade file that this run writes; null for none.</param>
    public IEnumerable<string> OutdatedGradeFiles(FilledGradeFile? filled) => GradeSheet.FileNames
        .Where(name => name != filled?.Name && File.Exists(path.Combine(name)))
        .Select(name => $"{name} is from an earlier run; add --grade-file FILE to fill it with the current points.");

    /// <summary>Deletes the temporary files that a killed grader has left at the top of the folder.</summary>
    public void DeleteTemporaryFiles()
    {
        foreach (string file in Directory.EnumerateFiles(path).Where(file => ResultsLayout.IsOwnTemporaryFile(Path.GetFileName(file))))
            File.Delete(file);
    }

    private BatchSettings[] ReadSettingsHistory()
    {
        var file = path.Combine(ResultsLayout.SettingsFile);
        var lines = InputFile.ReadText(file).Split('\n').Where(line => line.Trim().Length > 0).Select(BatchSettings.Parse).ToList();
        return lines.Count > 0 && !lines.Contains(null)
            ? [.. lines.OfType<BatchSettings>()]
            : throw new InputException($"{file} is damaged, or from a later release; restore it, or name a new folder for the results. {ResultsLayout.CopyAdvice}");
    }

    // With a fixed suffix, the next run overwrites the temporary file that a killed grader has left behind. Null gives a random one.
    private void Replace(string name, byte[] content, string? temporarySuffix = AtomicFile.TempExtension) => Change(name, () =>
    {
        var file = ResultsLayout.PathOf(path, name);
        OutputFile.Replace(file, temporaryFile =>
        {
            temporaryFile.Write(content);
            // A power failure can empty a file that was renamed before its content reached the disk. Flushing prevents that, but is slow,
            // so it is left out for the files that a resumed batch can regenerate.
            if (ResultsLayout.RoleOf(name) == FileRole.Output || !ResultsLayout.IsReserved(name)) return;
            temporaryFile.Flush();
            DiskFlush.Flush(temporaryFile.SafeFileHandle, file);
        }, temporarySuffix);
    });

    private void Change(string name, Action change)
    {
        // Takes the lock if it isn't held yet, which throws if a conflicting command is using the folder.
        Lock?.BeginWriting();
        ResultsLayout.RunFileChange($"{path.Combine(name)} can't be written", change);
    }
}
