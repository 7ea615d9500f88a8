using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>A file that stores each finished trial of a grading as a line, so that a grading can resume after it was killed.</summary>
/// <remarks>The first line identifies the grading.</remarks>
internal sealed class TrialJournal : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Scenario, int Trial, bool IsAgain), TrialResult> _known = [];
    private readonly FileStream _file;
    private readonly string _path;

    /// <summary>Opens a journal, or starts a new one.</summary>
    /// <param name="identity">The grading's identity, as one line.</param>
    /// <param name="resume">Whether to keep the trials in the file.</param>
    /// <param name="isOwnFile">Whether Labs has chosen the path, so that the file can't be one that the user has named by mistake.</param>
    /// <exception cref="InputException">The file belongs to another grading, or another process uses it.</exception>
    /// <exception cref="GraderException">The file can't be written.</exception>
    public TrialJournal(UserPath path, string identity, bool resume, bool isOwnFile = false)
    {
        _path = path;
        // Two gradings would overwrite each other's lines, and any other mode of sharing would let a second one in.
        _file = InputException.OnFileError(
            $"the journal {path} can't be opened",
            () => new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0));

        try
        {
            if (!_file.CanSeek || !(isOwnFile || IsJournal(identity) || HasOnlyZeros()))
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

    /// <summary>Whether the trials have shorter limits than in the grade, so that those killed at a limit are not stored.</summary>
    public bool IsForPreview { get; set; }

    /// <summary>A sentence for the user if the file was written by an earlier release; otherwise null.</summary>
    public string? Notice { get; private set; }

    /// <summary>Finds the result of a finished trial; null if there is none.</summary>
    public TrialResult? Find(TrialRequest trial, bool isRepeat) =>
        _known.GetValueOrDefault((trial.Scenario, trial.Number, isRepeat)) is { } result && result.Seed == trial.Seed ? result : null;

    /// <summary>Stores a finished trial.</summary>
    /// <exception cref="GraderException">The file can't be written.</exception>
    public void Keep(TrialRequest trial, bool isRepeat, TrialResult result)
    {
        if (IsForPreview && (KilledOrDied.Is(result) || HostMeter.HasEnded(result))) return;
        // A submission's output may be long, and is not part of the grade.
        var entry = new JournalEntry(trial.Scenario, trial.Number, isRepeat, result with { Console = "" });
        string line = JsonSerializer.Serialize(entry, JournalJson.Default.JournalEntry);
        lock (_lock)
            Append(line);
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    // All journals begin with the same word, which may be incomplete if the grader was killed.
    private bool IsJournal(string identity)
    {
        byte[] wanted = Encoding.UTF8.GetBytes(identity.Split(' ')[0]);
        byte[] start = new byte[Math.Min(wanted.Length, _file.Length)];
        _file.ReadExactly(start);
        _file.Position = 0;
        return wanted.AsSpan().StartsWith(start);
    }

    // Some file systems leave such a file after a power failure. It has no complete line, so it starts again.
    private bool HasOnlyZeros()
    {
        byte[]? content = InputFile.ReadAtMost(_file, InputFile.BytesMax);
        _file.Position = 0;
        return content?.All(value => value == 0) == true;
    }

    // An incomplete last line comes from a grader that was killed, and is ignored.
    private bool Load(UserPath path, string identity)
    {
        byte[] content = new byte[_file.Length];
        _file.ReadExactly(content);
        int complete = content.AsSpan().LastIndexOf((byte)'\n') + 1;
        string[] lines = Encoding.UTF8.GetString(content, 0, complete).Split('\n');
        bool isKept = complete > 0 && CanKeep(new JournalIdentity(lines[0]), new JournalIdentity(identity));
        _file.SetLength(isKept ? complete : 0);
        _file.Position = _file.Length;
        if (!isKept) return false;
        foreach (string line in lines.Skip(1).SkipLast(1))
        {
            var entry = Read(path, line);
            // Earlier releases stored some unchecked trials as passes, and stored neither their cause nor the dimensions of large ones.
            bool isDoubtful = entry.Result.HasEndedEarly()
                || entry.Result is { Verdict: Verdict.Inconclusive } or { Run.Search.IsLarge: true } or { Run.Advice: not null };
            if (lines[0] != identity && isDoubtful) continue;
            _known[(entry.Scenario, entry.Trial, entry.IsAgain)] = entry.Result;
        }

        return true;
    }

    private bool CanKeep(JournalIdentity stored, JournalIdentity current)
    {
        if (stored == current) return true;
        string? release = stored.Release;
        if (release is null || release == current.Release)
            throw new InputException($"{_path} is the journal of another grading; remove --resume to start again");
        if (Release.IsLater(release))
            throw new InputException($"{_path} is a journal of the later release {release}; resume with that release, or remove --resume to start again");
        if (!stored.HasSameSubject(current))
            throw new InputException($"{_path} is the journal of another grading, by release {release}; remove --resume to start again");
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

    // A full disk is not the student's fault.
    private void Append(string line)
    {
        long end = _file.Position;
        try
        {
            _file.Write(Encoding.UTF8.GetBytes(line + "\n"));
        }
        catch (IOException error)
        {
            // An incomplete line in the middle would make the rest of the file useless.
            _file.SetLength(end);
            _file.Position = end;
            throw new GraderException($"the journal {_path} can't be written: {error.Message}; solve this, then continue with --resume");
        }
    }
}

/// <summary>A finished trial, as a line of a journal.</summary>
/// <param name="Trial">The trial's number in its scenario, from 0.</param>
/// <param name="IsAgain">Whether it repeats an earlier trial to check that the result is the same.</param>
internal sealed record JournalEntry(string Scenario, int Trial, bool IsAgain, TrialResult Result);

/// <summary>JSON types of a journal's lines.</summary>
[JsonSerializable(typeof(JournalEntry))]
internal sealed partial class JournalJson : JsonSerializerContext;

/// <summary>The first line of a journal, as <see cref="GradeRequest.Identity"/> of any release wrote it.</summary>
/// <param name="Line">The format, the lab, and then settings, each after a word that names it.</param>
internal sealed record JournalIdentity(string Line)
{
    /// <summary>The release that wrote the line; null if the line is damaged.</summary>
    public string? Release => After("framework") is { } release && Testing.Release.IsVersion(release) ? release : null;

    private (string? Lab, string? Seeds, string? Submission) Subject =>
        (After("labs-journal/1"), After("set") ?? After("seed"), After("of"));

    /// <summary>Whether both lines have the same lab, seeds and submission.</summary>
    public bool HasSameSubject(JournalIdentity other) => Subject == other.Subject;

    /// <summary>Whether both lines have the same settings, including the suite.</summary>
    public bool DiffersOnlyInRelease(JournalIdentity other) =>
        Line.Replace($" framework {Release} ", $" framework {other.Release} ", StringComparison.Ordinal) == other.Line;

    private string? After(string word) => Line.Split(' ').SkipWhile(one => one != word).ElementAtOrDefault(1);
}
