using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>One version of a student's work that may be graded, with its sources, its names, and the evidence of when it was handed
/// in.</summary>
/// <remarks>
/// <para>A submission can have several versions, of which one finally counts. They come from three places:</para>
/// <list type="bullet">
/// <item>The <i>download</i>, the platform's export of the class. Each <i>attempt</i> (the files that were handed in together) has a
/// version for each folder with sources.</item>
/// <item>A Git clone's history (<see cref="IsCommitNotCheckedOut"/>).</item>
/// <item>The records of earlier runs (<see cref="PastRecord"/>).</item>
/// </list>
/// <para>The base record describes the sources: the <c>Hash</c> of their contents, the <c>Sources</c> and <c>Files</c> themselves, or a
/// <c>Refusal</c> that says why they can't be read.</para>
/// <para>This record only carries the possible submission times; <see cref="VersionTimes"/> decides between them. An <i>override</i>, a
/// time that the instructor has entered in <c>decisions.csv</c>, replaces all other evidence (see <see cref="TimeOverride"/>). Without
/// one, the order of precedence is the roster's time, <see cref="At"/>, a receipt's time, and the commit's date.</para>
/// </remarks>
internal sealed record SubmittedVersion : InspectedSources
{
    /// <summary>The number of digits to which a hash is shortened in a name such as <c>lab.zip~3f2a91c</c>.</summary>
    public const int IdLength = 7;

    /// <summary>Creates a version from the result of inspecting its sources, or from null if they were not read.</summary>
    public SubmittedVersion(string label, UserPath path, InspectedSources? found = null)
        : base(found ?? new InspectedSources()) => (Label, Path) = (label, path);

    // Names. A typical version has the Label 'lab.zip', the Hash '3f2a91c...', and the LabelWithHash 'lab.zip~3f2a91c'. Its ResultKey is
    // the hash, and so is its Fingerprint unless the sources are committed to a Git clone.

    /// <summary>The name in messages and in <c>decisions.csv</c>: <c>lab.zip</c>, or <c>lab.zip/old</c> if the attempt has several
    /// versions.</summary>
    public string Label { get; }

    /// <summary>A name that still identifies these sources after a new upload has reused the label: <c>lab.zip~3f2a91c</c>.</summary>
    /// <remarks>Work that is gone from the download already has this name as its label.</remarks>
    public string LabelWithHash => PastRecord is { IsMissingFromDownload: true } ? Label : NameWithHash(Label, Hash);

    /// <summary>The key under which the grading result is cached: the hash, so that equal sources are graded once, or the label if the
    /// sources were not read.</summary>
    public string ResultKey => Hash.Length > 0 ? Hash : Label;

    /// <summary>Identifies the sources in <see cref="VersionRounds"/>, the record of what earlier runs saw. Unlike the hash, a commit's
    /// fingerprint is known without reading its files.</summary>
    /// <remarks>A <c>Snapshot</c> is the group of commits that have exactly these sources; it is null if they are not committed.</remarks>
    public string Fingerprint => Git?.Value.Snapshot?.Fingerprint ?? ResultKey;

    // Where the version comes from.

    /// <summary>The folder or archive with the sources. It may be a planned copy, which doesn't exist until grading begins.</summary>
    public UserPath Path { get; }

    /// <summary>The number of later attempts; 0 in the latest one. The versions of one attempt share it.</summary>
    public int AttemptsAgo { get; init; }

    /// <summary>The attempt's files and folders at the top of the download.</summary>
    public IReadOnlyList<Upload> Uploads { get; init; } = [];

    /// <summary>The names of these files and folders.</summary>
    public IEnumerable<string> Entries => Uploads.Select(upload => upload.Entry.Name);

    /// <summary>Reads the student's folder or archive again, and returns true if it no longer contains these sources. It always returns
    /// false for an attempt that was not read in place.</summary>
    public Func<bool> CheckIfChanged { get; init; } = () => false;

    /// <summary>The commit and history of the Git clone; null if the sources are not in a clone.</summary>
    /// <remarks>The first use of the value runs Git. That includes uses through <see cref="Fingerprint"/> and
    /// <see cref="IsCloneWithoutLab"/>.</remarks>
    public Lazy<CloneState>? Git { get; init; }

    /// <summary>Whether the sources are from a commit that is not checked out.</summary>
    public bool IsCommitNotCheckedOut { get; init; }

    /// <summary>Whether this is a clone without any sources of the lab, as when the student never pulled the update that adds it.</summary>
    public bool IsCloneWithoutLab => IsEmpty && Git?.Value.History is not null;

    /// <summary>What earlier runs have recorded about this version; null unless <see cref="WorkArchive"/> has supplied it.</summary>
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

    /// <summary>Whether a result is from release 1.0.0, which recorded no hash if a submission could not be run.</summary>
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
