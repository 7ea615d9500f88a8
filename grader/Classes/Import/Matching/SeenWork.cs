using System.Globalization;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Remembers in which round a results folder first saw each version, and which round each answer is about.</summary>
/// <remarks>A run that finds new versions begins a new round. An answer is about the last round before it is first read, because the
/// instructor may answer, then download new work, and only then resume. The file has a row for a submission's new versions in each round,
/// and a row for each answer.</remarks>
internal sealed class SeenWork
{
    private const int KeyLength = 12;

    private static readonly string[] Header = ["round", "submission", "versions", "answer", "rows"];

    private readonly Dictionary<(string Submission, string Key), int> _versions = [];
    private readonly Dictionary<string, (int Rows, int Round)> _answers = [];
    private int _lastRound;

    /// <summary>The record of a folder that has seen nothing, so that its answers are about the current versions.</summary>
    public static SeenWork None { get; } = new();

    /// <summary>The names of the submissions that were seen.</summary>
    public IEnumerable<string> Submissions => _versions.Keys.Select(version => version.Submission).Distinct();

    /// <summary>Makes the record of a folder that has seen some sources in its first round.</summary>
    public static SeenWork Of(IEnumerable<(string Submission, string Fingerprint)> versions)
    {
        var seen = new SeenWork { _lastRound = 1 };
        foreach (var (submission, fingerprint) in versions) seen._versions[(submission.Trim(), KeyOf(fingerprint))] = 1;
        return seen;
    }

    /// <summary>Reads the record of a results folder.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static SeenWork Read(UserPath folder)
    {
        var path = ResultsLayout.Find(folder, ResultsLayout.Versions);
        if (!File.Exists(path)) return None;
        var columns = NamedColumns.Find(Table.Read(path), head => Header.All(name => head.IndexOf(name) is not null)) ?? throw Damaged(1);
        var seen = new SeenWork();
        foreach (var row in columns.Rows)
        {
            int round = Number(row, "round");
            seen._lastRound = Math.Max(seen._lastRound, round);
            if (columns.Text(row, "answer") is { Length: > 0 } answer) seen._answers[answer] = (Number(row, "rows"), round);
            foreach (string key in columns.Cell(row, "versions").Split(' ', StringSplitOptions.RemoveEmptyEntries))
                seen._versions[(columns.Text(row, "submission"), key)] = round;
        }

        return seen;

        int Number(TableRow row, string column) =>
            ushort.TryParse(columns.Cell(row, column), CultureInfo.InvariantCulture, out ushort number) ? number : throw Damaged(row.Line);

        InputException Damaged(int line) => new(
            $"{path}, line {line}: the file is damaged; restore it, or delete it, and check each 'counts' in {Decisions.FileName} against the latest work");
    }

    /// <summary>Returns the round in which some sources of a submission were first seen.</summary>
    public int RoundOf(string submission, string fingerprint) =>
        _versions.GetValueOrDefault((submission.Trim(), KeyOf(fingerprint)), _lastRound + 1);

    /// <summary>Whether an earlier run has seen a version of a submission.</summary>
    public bool Has(string submission, SubmittedVersion version) => RoundOf(submission, version.Fingerprint) <= _lastRound;

    /// <summary>Returns the round that an answer is about. One more row with the same name renews the answer.</summary>
    public int RoundOf(Decision answer)
    {
        // A new or renewed answer is about the last round.
        var (rows, round) = _answers.GetValueOrDefault(answer.Submission);
        return answer.ChoiceRows <= rows ? round : Math.Max(_lastRound, 1);
    }

    /// <summary>Returns the file's text, with the recorded versions, those of this run, and all answers.</summary>
    public string ToCsv(IEnumerable<ClassSubmission> submissions, Decisions decisions)
    {
        var versions = new Dictionary<(string Submission, string Key), int>(_versions);
        foreach (var submission in submissions)
        {
            foreach (string fingerprint in submission.Versions.SelectMany(version => version.ListFingerprints()))
                versions.TryAdd((submission.Name.Trim(), KeyOf(fingerprint)), _lastRound + 1);
        }

        var ofVersions =
            from version in versions
            group version.Key.Key by (Round: version.Value, version.Key.Submission) into same
            select new[] { $"{same.Key.Round}", same.Key.Submission, string.Join(' ', same), "", "" };
        var ofAnswers =
            from answer in decisions.All
            where answer.IsChoice
            select new[] { $"{RoundOf(answer)}", "", "", answer.Submission, $"{answer.ChoiceRows}" };
        return "\uFEFF" + CsvFile.Write(ofVersions.Concat(ofAnswers).Prepend(Header).Select(row => row.Select(CsvFile.Plain)));
    }

    private static string KeyOf(string fingerprint) => SourceHash.Of([SourceFile.OfText("", fingerprint)])[..KeyLength];
}
