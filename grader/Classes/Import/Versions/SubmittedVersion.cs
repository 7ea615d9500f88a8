using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>One set of source files that could be graded as a student's solution, with its names and the evidence of when it was handed
/// in.</summary>
/// <remarks>
/// <para>A student may have several uploads, folders and commits. This record gives them all one shape, so that they can be compared. It
/// only carries facts: <see cref="VersionTimes"/> decides which time counts. A version is created in one of three ways:</para>
/// <list type="number">
/// <item><see cref="SubmissionOpener"/> finds it in the <i>download</i>, the platform's export of the class, and sets <see cref="Git"/> and
/// <see cref="OverrideRows"/>. An <i>attempt</i>, the files that were handed in together, has a version for each folder with
/// sources.</item>
/// <item><see cref="CloneCommits"/> later derives a version from each other commit of a clone, on demand.</item>
/// <item><see cref="WorkArchive"/> restores the work that earlier runs saw. Only these versions have a <see cref="PastRecord"/>.</item>
/// </list>
/// <para>The dangerous edits are those to the names. Later runs find work by the names that earlier runs have stored:</para>
/// <code>
/// name            example                  stored in
/// Label           lab.zip                  decisions.csv, attempts.csv
/// Hash            3f2a91c...               each result, attempts.csv, times.csv
/// LabelWithHash   lab.zip~3f2a91c          decisions.csv
/// Fingerprint     usually the ResultKey    versions.csv
/// ResultKey       usually the Hash         memory only, except as the Fingerprint
/// </code>
/// <para><c>StoredAttemptsTests</c> and <c>StoredVersionsTests</c> check that the files of earlier releases still match.</para>
/// <para>The inherited members, such as <c>Hash</c>, <c>Files</c> and <c>IsEmpty</c>, describe the sources themselves. <c>Refusal</c> is
/// null unless the sources can't be read.</para>
/// </remarks>
internal sealed record SubmittedVersion : InspectedSources
{
    /// <summary>The number of digits to which a hash is shortened in a name such as <c>lab.zip~3f2a91c</c>.</summary>
    public const int IdLength = 7;

    /// <summary>Creates a version from the result of inspecting its sources, or from null if they were not read.</summary>
    public SubmittedVersion(string label, UserPath path, InspectedSources? found = null)
        : base(found ?? new InspectedSources()) => (Label, Path) = (label, path);

    // Names.

    /// <summary>The name in messages and in <c>decisions.csv</c>: <c>lab.zip</c>, or <c>lab.zip/old</c> if the attempt has several
    /// versions.</summary>
    public string Label { get; }

    /// <summary>A name that still identifies these sources after a new upload has reused the label: <c>lab.zip~3f2a91c</c>.</summary>
    /// <remarks>Work that is gone from the download already has this name as its label.</remarks>
    public string LabelWithHash => PastRecord is { IsMissingFromDownload: true } ? Label : NameWithHash(Label, Hash);

    /// <summary>The key under which the grading result is cached: the hash, so that equal sources are graded once, or the label if the
    /// sources were not read.</summary>
    public string ResultKey => Hash.Length > 0 ? Hash : Label;

    /// <summary>The key by which a run tells new sources from those that earlier runs saw (<see cref="VersionRounds"/>).</summary>
    /// <remarks>Committed sources use a key from Git, because computing the hash would mean reading the files of every commit. A
    /// <c>Snapshot</c> is the group of commits that have exactly these sources, and is null if the sources are not committed.</remarks>
    public string Fingerprint => Git?.Value.Snapshot?.Fingerprint ?? ResultKey;

    // Where the version comes from.

    /// <summary>The folder or archive with the sources. If it is a copy, it may not be written until grading begins.</summary>
    public UserPath Path { get; }

    /// <summary>The number of later attempts; 0 in the latest one. The versions of one attempt share it.</summary>
    public int AttemptsAgo { get; init; }

    /// <summary>The attempt's files and folders at the top of the download.</summary>
    public IReadOnlyList<Upload> Uploads { get; init; } = [];

    /// <summary>The names of the <see cref="Uploads"/>, such as <c>lab.zip</c>.</summary>
    public IEnumerable<string> Entries => Uploads.Select(upload => upload.Entry.Name);

    /// <summary>Reads the student's folder or archive again, and returns true if it no longer contains these sources. It always returns
    /// false unless the attempt is a single folder or archive on the disk.</summary>
    public Func<bool> CheckIfChanged { get; init; } = () => false;

    /// <summary>The commit and history of the Git clone; null if the sources are not in a clone.</summary>
    /// <remarks>The first use of the value runs Git. That includes uses through <see cref="Fingerprint"/> and
    /// <see cref="IsCloneWithoutLab"/>.</remarks>
    public Lazy<CloneState>? Git { get; init; }

    /// <summary>Whether the sources are from a commit that is not checked out.</summary>
    public bool IsCommitNotCheckedOut { get; init; }

    /// <summary>Whether this is a clone without any sources of the lab, as when the student never pulled the update that adds it.</summary>
    public bool IsCloneWithoutLab => IsEmpty && Git?.Value.History is not null;

    /// <summary>What earlier runs have recorded about this version; null for a version that comes straight from the download or a
    /// clone.</summary>
    /// <remarks>If the download still has the recorded work, the record is put on a copy of the downloaded version, and only adds a result.
    /// If the work is gone, the record also stands in for the upload, in <see cref="LabelWithHash"/> and <see cref="IsLate"/>.</remarks>
    public RecordedWork? PastRecord { get; init; }

    /// <summary>The stored result to use if the sources are lost and so can't be graded again; otherwise null. Releases before 1.14.0 kept
    /// no copies of the sources.</summary>
    public LabResult? StandInResult => Sources.Count == 0 && Refusal is null ? PastRecord?.LatestResult : null;

    // What the download says about the submission time.

    /// <summary>The time of the attempt; null if the download has none.</summary>
    public Moment? At { get; init; }

    /// <summary>Whether Canvas, which gives no times, marks any file of the attempt as late; null for other platforms.</summary>
    public bool? IsLate => Uploads.Max(upload => upload.Canvas?.IsLate) ?? PastRecord?.IsLate;

    /// <summary>Whether the download gives the version's submission time, or at least says whether it is late.</summary>
    public bool IsTimedByDownload => At is not null || IsLate is not null;

    /// <summary>What the instructor says about the submission time of this version's upload.</summary>
    public OverrideRows OverrideRows { get; init; } = OverrideRows.None;

    /// <summary>Returns a name such as <c>lab.zip~3f2a91c</c>.</summary>
    public static string NameWithHash(string name, string hash) => $"{name.Trim()}~{hash[..Math.Min(hash.Length, IdLength)]}";

    /// <summary>Whether a result has no hash because the grader's release (<c>Framework</c>) was 1.0.0, which recorded none if a submission
    /// could not be run.</summary>
    public static bool LacksHash(LabResult result) => result is { SubmissionHash: "", Framework: "1.0.0" };

    /// <summary>Lists the fingerprint of these sources, and then that of each commit of their clone.</summary>
    public IEnumerable<string> ListFingerprints()
    {
        var ofCommits = Git?.Value.History?.AllSnapshots.Select(snapshot => snapshot.Fingerprint) ?? [];
        return ofCommits.Prepend(Fingerprint);
    }

    /// <summary>Whether a stored result was graded from these sources.</summary>
    /// <remarks>Equal hashes usually decide. But releases before 1.2.0 computed the hash differently, and 1.0.0 sometimes recorded
    /// none.</remarks>
    public bool IsSourceOf(LabResult result)
    {
        if (result.SubmissionHash == Hash) return true;

        // The rest recognizes results of those old releases, which graded only the sources that were checked out.
        if (IsCommitNotCheckedOut || result.Framework == Release.Current) return false;
        return LacksHash(result) || (Refusal is null && SourceHash.FormerHashesOf(Files).Contains(result.SubmissionHash));
    }
}
