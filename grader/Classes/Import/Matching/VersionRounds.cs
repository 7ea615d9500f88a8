using System.Globalization;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Keeps <c>versions.csv</c>, the record that tells whether a version of a student's work arrived before or after the instructor
/// chose which version counts.</summary>
/// <remarks>
/// <para>Such a choice in <c>decisions.csv</c>, called an <i>answer</i> here, must not silently discard work that arrives later. So
/// versions and answers are dated by a counter, the <i>round</i>, which goes up with each run that finds new versions. An answer covers
/// only the versions up to its own round.</para>
/// <para>A new answer gets the last recorded round, and not the round of the run that first reads it. The instructor may have answered,
/// then downloaded new work, and only then run the grader again.</para>
/// <para>The file has two kinds of row:</para>
/// <code>
/// round,submission,versions,answer,rows
/// 1,ana,0f3c9a71be24 7d41c05e9a88,,
/// 2,ana,c2b7e6104f5d,,
/// 1,,,ana~3f2a91c,1
/// </code>
/// <para>In a row for new work, <c>versions</c> lists a short hash of each version that first appeared in that round. In a row for an
/// answer, <c>answer</c> names the chosen work, and <c>rows</c> counts the rows of <c>decisions.csv</c> that make this choice. Here, Ana's
/// third version is newer than the choice of her commit 3f2a91c.</para>
/// <para>An instance describes earlier runs only, and never changes. Versions that it doesn't know belong to the next round.</para>
/// </remarks>
internal sealed class VersionRounds
{
    private const int KeyLength = 12;

    private static readonly string[] Header = ["round", "submission", "versions", "answer", "rows"];

    // The round in which each version was first seen. Key is the short hash from KeyOf.
    private readonly Dictionary<(string Submission, string Key), int> _roundsByVersion = [];

    // The recorded answers, by the name of the chosen work.
    private readonly Dictionary<string, (int Rows, int Round)> _answers = [];

    // The highest recorded round; 0 if nothing is recorded.
    private int _lastRound;

    /// <summary>The empty record, with which all versions and answers are in round 1, so that the answers cover the current
    /// versions.</summary>
    public static VersionRounds None { get; } = new();

    /// <summary>The names of the submissions that earlier runs have seen.</summary>
    public IEnumerable<string> Submissions => _roundsByVersion.Keys.Select(version => version.Submission).Distinct();

    /// <summary>Makes a record in which the given versions were seen in round 1, for a results folder that predates the file.</summary>
    public static VersionRounds FromFirstRound(IEnumerable<(string Submission, string Fingerprint)> versions)
    {
        var seen = new VersionRounds { _lastRound = 1 };
        foreach (var (submission, fingerprint) in versions) seen._roundsByVersion[(submission.Trim(), KeyOf(fingerprint))] = 1;
        return seen;
    }

    /// <summary>Reads the record of a results folder; returns <see cref="None"/> if the folder has no such file.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public static VersionRounds Read(UserPath folder)
    {
        var path = ResultsLayout.PathOf(folder, ResultsLayout.Versions);
        if (!File.Exists(path)) return None;
        var columns = NamedColumns.Find(Table.Read(path), head => Header.All(name => head.IndexOf(name) is not null)) ?? throw Damaged(1);
        var seen = new VersionRounds();
        foreach (var row in columns.Rows)
        {
            int round = Number(row, "round");
            seen._lastRound = Math.Max(seen._lastRound, round);
            if (columns.UnescapedCell(row, "answer") is { Length: > 0 } answer) seen._answers[answer] = (Number(row, "rows"), round);
            foreach (string key in columns.Cell(row, "versions").Split(' ', StringSplitOptions.RemoveEmptyEntries))
                seen._roundsByVersion[(columns.UnescapedCell(row, "submission"), key)] = round;
        }

        return seen;

        int Number(TableRow row, string column) =>
            ushort.TryParse(columns.Cell(row, column), CultureInfo.InvariantCulture, out ushort number) ? number : throw Damaged(row.Line);

        InputException Damaged(int line) => new(
            $"{path}, line {line}: the file is damaged; restore it, or delete it, and check each 'counts' in {Decisions.FileName} against the latest work");
    }

    /// <summary>Returns the round in which a version was first seen, or the next round if the version is new.</summary>
    /// <param name="fingerprint">Identifies the version's sources; see <see cref="SubmittedVersion.Fingerprint"/>.</param>
    public int RoundOf(string submission, string fingerprint) =>
        _roundsByVersion.GetValueOrDefault((submission.Trim(), KeyOf(fingerprint)), _lastRound + 1);

    /// <summary>Lists the rounds in which new versions of a submission were seen, in order.</summary>
    public IEnumerable<int> RoundsOf(string submission) =>
        _roundsByVersion.Where(version => version.Key.Submission == submission.Trim()).Select(version => version.Value).Distinct().Order();

    /// <summary>Whether an earlier run has seen a version of a submission.</summary>
    public bool WasSeen(string submission, SubmittedVersion version) => RoundOf(submission, version.Fingerprint) <= _lastRound;

    /// <summary>Returns the last round whose versions an answer covers.</summary>
    /// <remarks>When the grader asks again because of newer work, the instructor can stay with the old choice by repeating it in another
    /// row. So an answer with more rows than were recorded counts as new.</remarks>
    public int RoundOf(Decision answer)
    {
        // An answer that is not recorded gets 0 rows here, so it counts as new, too.
        var (rows, round) = _answers.GetValueOrDefault(answer.Submission);
        return answer.ChoiceRows <= rows ? round : Math.Max(_lastRound, 1);
    }

    /// <summary>Returns the file's new text, with the recorded versions, this run's new versions, and the current answers.</summary>
    public string ToCsv(IEnumerable<ClassSubmission> submissions, Decisions decisions)
    {
        var versions = new Dictionary<(string Submission, string Key), int>(_roundsByVersion);
        foreach (var submission in submissions)
        {
            // For a Git clone, ListFingerprints also lists the fingerprint of each commit.
            foreach (string fingerprint in submission.Versions.SelectMany(version => version.ListFingerprints()))
                versions.TryAdd((submission.Name.Trim(), KeyOf(fingerprint)), _lastRound + 1);
        }

        var versionRows =
            from version in versions
            group version.Key.Key by (Round: version.Value, version.Key.Submission) into same
            select new[] { $"{same.Key.Round}", same.Key.Submission, string.Join(' ', same), "", "" };
        var answerRows =
            from answer in decisions.All
            where answer.IsChoice
            select new[] { $"{RoundOf(answer)}", "", "", answer.Submission, $"{answer.ChoiceRows}" };
        // The byte order mark tells Excel the encoding. EscapeFormula keeps it from reading a name as a formula; UnescapedCell undoes that.
        return "\uFEFF" + CsvFile.Write(versionRows.Concat(answerRows).Prepend(Header).Select(row => row.Select(CsvFile.EscapeFormula)));
    }

    // Hashes a fingerprint, which may be any text, into a short key that fits into a list separated by spaces. The keys are stored, so
    // changing this function would make all recorded versions look new.
    private static string KeyOf(string fingerprint) => SourceHash.Of([SourceFile.OfText(path: "", fingerprint)])[..KeyLength];
}
