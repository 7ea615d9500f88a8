using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Appends each finished trial of a grading to a file, so that a grading that was killed can resume without repeating its
/// trials.</summary>
/// <remarks>
/// <para>The file's first line is the grading's <i>identity</i>: the settings that determine a trial's result. It keeps one grading from
/// using the results of another. Each further line is a <see cref="JournalEntry"/>:</para>
/// <code>
/// labs-journal/1 raft suite HASH framework 1.18.0 seed SEED of HASH with HASH limit SECONDS
/// {"Scenario":"NAME","Trial":0,"IsAgain":false,"Result":{...}}
/// {"Scenario":"NAME","Tri       (killed here: a line without a line break is cut off when the journal is resumed)
/// </code>
/// <para>Labs may be upgraded before a grading resumes. So the stored identity is compared with the current one:</para>
/// <list type="bullet">
/// <item>They are equal: all trials are kept.</item>
/// <item>An earlier release graded the same lab, seeds and submission: most trials are kept if nothing else differs, and each seed still
/// gives the same trial. Otherwise the file is emptied.</item>
/// <item>Anything else: the constructor throws. A batch then starts the journal afresh, whereas a user must remove <c>--resume</c>.</item>
/// </list>
/// <para>Old journals must stay readable. Never rename a property that is in the JSON, including those of <see cref="TrialResult"/>. A new
/// property has its default value in old lines; if that could change a grade, extend <c>mayBeOutdated</c> in <see cref="Load"/>.
/// <c>EarlierGradingTests</c> loads old journals, and <c>ShardTests</c> tests resuming and damaged files.</para>
/// <para>Any thread may call <see cref="Find"/> and <see cref="Store"/>.</para>
/// </remarks>
internal sealed class TrialJournal : IDisposable
{
    private readonly Lock _lock = new();

    // Filled only by the constructor, so reading it needs no lock.
    private readonly Dictionary<(string Scenario, int Trial, bool IsAgain), TrialResult> _loaded = [];

    private readonly FileStream _file;
    private readonly string _path;

    /// <summary>Opens a journal, or starts a new one.</summary>
    /// <param name="identity">The grading's identity, as one line.</param>
    /// <param name="resume">Whether to load the trials in the file. If false, they are erased.</param>
    /// <param name="isOwnFile">True if Labs has chosen the path, and false if the user has. A user may name the wrong file by mistake, so
    /// that file is changed only if it looks like a journal.</param>
    /// <exception cref="InputException">The file is not a journal, is damaged, belongs to another grading, or is in use.</exception>
    /// <exception cref="GraderException">The file can't be written.</exception>
    public TrialJournal(UserPath path, string identity, bool resume, bool isOwnFile = false)
    {
        _path = path;
        // Two gradings would overwrite each other's lines, and only FileShare.None keeps a second one out. Without a buffer, each line
        // reaches the operating system at once, and so survives if this process is killed.
        _file = InputException.WrapFileErrors(
            $"the journal {path} can't be opened",
            () => new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0));

        try
        {
            // Refuse a pipe, which can't be truncated, and a user's file that holds something else. These checks only read the file.
            if (!_file.CanSeek || !(isOwnFile || StartsLikeJournal(identity) || HasOnlyZeros()))
                throw new InputException($"{path} is not a journal and was not changed; name another file");
            if (!resume) _file.SetLength(0);
            if (!Load(path, identity)) Append(identity);
        }
        catch (IOException error)
        {
            _file.Dispose();
            throw new InputException($"the journal {path} can't be used: {error.Message}");
        }
        catch
        {
            _file.Dispose();
            throw;
        }
    }

    /// <summary>Whether the trials belong to a <i>preview</i>, a quick grading with a shorter time limit that shares the full grading's
    /// journal.</summary>
    /// <remarks>Both gradings use the identity of the full one, with its limit. That is safe because a preview doesn't store a trial that a
    /// limit has ended: the full grading runs that trial again.</remarks>
    public bool IsForPreview { get; set; }

    /// <summary>If an earlier release began the file, a sentence that tells the user whether its trials were kept; otherwise
    /// null.</summary>
    public string? Notice { get; private set; }

    /// <summary>Returns the result that the file held for a trial when it was opened; null if there was none with the trial's
    /// seed.</summary>
    /// <param name="isRepeat">Whether to look for the second run that some trials get, to check that they are deterministic.</param>
    public TrialResult? Find(TrialRequest trial, bool isRepeat) =>
        _loaded.GetValueOrDefault((trial.Scenario, trial.Number, isRepeat)) is { } result && result.Seed == trial.Seed ? result : null;

    /// <summary>Stores a finished trial.</summary>
    /// <exception cref="GraderException">The file can't be written.</exception>
    public void Store(TrialRequest trial, bool isRepeat, TrialResult result)
    {
        // A limit ends a trial in two ways: its process is killed or dies, or the trial sees that time or memory is running out, and stops.
        if (IsForPreview && (AbortedTrials.IsAborted(result) || HostMeter.HasEndedEarly(result))) return;
        // A submission's output may be long, and is not part of the grade.
        var entry = new JournalEntry(trial.Scenario, trial.Number, isRepeat, result with { Console = "" });
        string line = JsonSerializer.Serialize(entry, JournalJson.Default.JournalEntry);
        lock (_lock)
            Append(line);
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    // All journals begin with the same word, the name of the format. If the grader was killed, the file may have only a prefix of it.
    private bool StartsLikeJournal(string identity)
    {
        byte[] formatName = Encoding.UTF8.GetBytes(identity.Split(' ')[0]);
        byte[] start = new byte[Math.Min(formatName.Length, _file.Length)];
        _file.ReadExactly(start);
        _file.Position = 0;
        return formatName.AsSpan().StartsWith(start);
    }

    // Some file systems leave a file full of zero bytes after a power failure. It has no complete line, so Load empties it.
    private bool HasOnlyZeros()
    {
        byte[]? content = InputFile.ReadAtMost(_file, InputFile.BytesMax);
        _file.Position = 0;
        return content?.All(value => value == 0) == true;
    }

    // Loads the stored trials, and cuts off an incomplete last line. If there is no complete line, or the trials are outdated, it empties
    // the file and returns false.
    private bool Load(UserPath path, string identity)
    {
        byte[] content = new byte[_file.Length];
        _file.ReadExactly(content);
        int completeLength = content.AsSpan().LastIndexOf((byte)'\n') + 1;
        string[] lines = Encoding.UTF8.GetString(content, 0, completeLength).Split('\n');
        bool isKept = completeLength > 0 && CanKeepOrThrow(new JournalIdentity(lines[0]), new JournalIdentity(identity));
        _file.SetLength(isKept ? completeLength : 0);
        _file.Position = _file.Length;
        if (!isKept) return false;
        // Skip the identity, and the empty string after the last line break.
        foreach (string line in lines.Skip(1).SkipLast(1))
        {
            var entry = Read(path, line);
            // Even with the same trials, some earlier releases judged or stored these results differently, so they run again:
            // - A stress test that stopped before its checks, for any reason (not only the limits in Store): some were stored as passes.
            // - A trial that broke a rule which only gives a warning (Advice): likewise.
            // - A trial that neither passed nor failed (Inconclusive): the cause, which the score now depends on, was not stored.
            // - Any other stress test (IsLarge): its kind, such as many repetitions or long texts, was not stored.
            // This applies to every earlier release. Notice doesn't mention these reruns.
            bool mayBeOutdated = entry.Result.HasEndedEarly()
                || entry.Result is { Verdict: Verdict.Inconclusive } or { Run.Search.IsLarge: true } or { Run.Advice: not null };
            // CanKeepOrThrow has accepted the first line, so it can differ from the identity only in the release.
            if (lines[0] != identity && mayBeOutdated) continue;
            _loaded[(entry.Scenario, entry.Trial, entry.IsAgain)] = entry.Result;
        }

        return true;
    }

    // Applies the three cases in the class's comment: returns true to keep the trials, returns false to empty the file, or throws. In the
    // second case, that of an earlier release, it also sets Notice.
    private bool CanKeepOrThrow(JournalIdentity stored, JournalIdentity current)
    {
        if (stored == current) return true;
        string? release = stored.Release;
        if (release is null || release == current.Release)
            throw new InputException($"{_path} is the journal of another grading; remove --resume to start again");
        if (Release.IsNewerThanCurrent(release))
            throw new InputException($"{_path} is a journal of the later release {release}; resume with that release, or remove --resume to start again");
        // The release is an earlier one. The subject is what was graded: the lab, the seeds and the submission.
        if (!stored.HasSameSubject(current))
            throw new InputException($"{_path} is the journal of another grading, by release {release}; remove --resume to start again");
        // HasSameTrials: a seed gives the same trial in that release as in this one.
        bool isKept = Release.HasSameTrials(release) && stored.DiffersOnlyInRelease(current);
        Notice = isKept
            ? $"Release {release} began this journal. Its trials are the same in this release, so they are kept."
            : $"Release {release} began this journal, and its suite or its trials differ from this release's, so all trials run again.";
        return isKept;
    }

    private static JournalEntry Read(UserPath path, string line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, JournalJson.Default.JournalEntry) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw new InputException($"{path} is damaged; remove --resume to start again");
        }
    }

    // A failed write throws GraderException and not InputException, because a full disk is not the student's fault.
    private void Append(string line)
    {
        long end = _file.Position;
        try
        {
            _file.Write(Encoding.UTF8.GetBytes(line + "\n"));
        }
        catch (IOException error)
        {
            // Remove what was written, because an incomplete line in the middle would make the rest of the file useless.
            _file.SetLength(end);
            _file.Position = end;
            throw new GraderException($"the journal {_path} can't be written: {error.Message}; solve this, then continue with --resume");
        }
    }
}

/// <summary>A finished trial, as a line of a journal.</summary>
/// <param name="Trial">The trial's number in its scenario, from 0.</param>
/// <param name="IsAgain">The stored name of <c>isRepeat</c>: whether this is a second run that checks the trial's determinism.</param>
internal sealed record JournalEntry(string Scenario, int Trial, bool IsAgain, TrialResult Result);

/// <summary>JSON types of a journal's lines.</summary>
[JsonSerializable(typeof(JournalEntry))]
internal sealed partial class JournalJson : JsonSerializerContext;

/// <summary>
/// Parses the first line of a journal, which <see cref="GradeRequest.JournalHeader"/> of this or another release has written.
/// </summary>
/// <remarks>A value is found by the first occurrence of the word before it. So a new setting in that line must not use one of these words.
/// If every grading writes the new setting, no older journal matches any more, and its trials run again.</remarks>
/// <param name="Line">Names and values, separated by spaces; <see cref="TrialJournal"/> has an example. The hash after <c>of</c> is the
/// submission's. With secret seeds, <c>secret seed set</c> replaces <c>seed</c>.</param>
internal sealed record JournalIdentity(string Line)
{
    /// <summary>The release that wrote the line; null if the line is damaged.</summary>
    public string? Release => After("framework") is { } release && Testing.Release.IsVersion(release) ? release : null;

    private (string? Lab, string? Seeds, string? Submission) Subject =>
        (After("labs-journal/1"), After("set") ?? After("seed"), After("of"));

    /// <summary>Whether both lines have the same lab, seeds and submission.</summary>
    public bool HasSameSubject(JournalIdentity other) => Subject == other.Subject;

    /// <summary>Whether the two lines are equal apart from the release, so that even the suite and the limits are the same.</summary>
    public bool DiffersOnlyInRelease(JournalIdentity other) =>
        Line.Replace($" framework {Release} ", $" framework {other.Release} ", StringComparison.Ordinal) == other.Line;

    private string? After(string word) => Line.Split(' ').SkipWhile(token => token != word).ElementAtOrDefault(1);
}
