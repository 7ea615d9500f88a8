using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>One state of a student's work that may count: its sources, its names, and the evidence of when it was handed in.</summary>
/// <remarks>
/// <para>There are three kinds. <see cref="SubmissionOpener"/> makes a version for each folder with sources in each attempt of the
/// download. <see cref="CloneCommits"/> makes one for a commit that is not checked out (<see cref="IsOtherCommit"/>). And
/// <see cref="StoredWork"/> supplies the work that an earlier run has seen (<see cref="Recorded"/>). The facts about the sources are
/// inherited from <see cref="Inspection"/>.</para>
/// <para>A version only carries times, and <see cref="VersionTimes"/> weighs them. A time override replaces all other evidence;
/// <see cref="VersionOverrides"/> decides which override applies. Without one, the roster's time comes first, then <see cref="At"/>, then a
/// receipt's time, and last the commit's date in Git.</para>
/// </remarks>
internal sealed record SubmittedVersion : Inspection
{
    /// <summary>The number of a hash's digits in a name.</summary>
    public const int IdLength = 7;

    /// <summary>Makes a version with what was found when it was opened.</summary>
    public SubmittedVersion(string label, UserPath path, Inspection? found = null)
        : base(found ?? new Inspection()) => (Label, Path) = (label, path);

    // Its names. For example: the label 'lab.zip', the hash '3f2a91c...', and the lasting name 'lab.zip~3f2a91c'. The hash is also the
    // result's key and, except for a commit, the fingerprint.

    /// <summary>The name for messages and decisions: <c>lab.zip</c>, or <c>lab.zip/old</c> if the attempt has several versions.</summary>
    public string Label { get; }

    /// <summary>The name that stays unique after a new upload has replaced it, such as <c>lab.zip~3f2a91c</c>.</summary>
    /// <remarks>Work that is gone from the download has this name as its label.</remarks>
    public string LastingName => Recorded is { IsGone: true } ? Label : NameWithHash(Label, Hash);

    /// <summary>The key of its result: the hash, which equal sources share, or the label if the sources were not read.</summary>
    public string ResultKey => Hash.Length > 0 ? Hash : Label;

    /// <summary>Identifies the sources in <see cref="SeenWork"/>. Unlike the hash, a commit has it without being opened.</summary>
    public string Fingerprint => Git?.Value.Snapshot?.Fingerprint ?? ResultKey;

    // Where it comes from.

    /// <summary>The folder or archive with the sources. It may be a copy, which exists only once the batch has begun.</summary>
    public UserPath Path { get; }

    /// <summary>The number of later attempts; 0 in the latest one. The versions of one attempt share it.</summary>
    public int AttemptsAgo { get; init; }

    /// <summary>The attempt's files and folders at the top of the download.</summary>
    public IReadOnlyList<Upload> Uploads { get; init; } = [];

    /// <summary>The names of these files and folders.</summary>
    public IEnumerable<string> Entries => Uploads.Select(upload => upload.Entry.Name);

    /// <summary>Reads a student's own folder or archive again, and returns whether it now lacks these sources.</summary>
    public Func<bool> CheckIfChanged { get; init; } = () => false;

    /// <summary>The state of the clone; null if the sources are not in a clone. The first use of its value starts Git, also through
    /// <see cref="Fingerprint"/> or <see cref="IsCloneWithoutLab"/>.</summary>
    public Lazy<CloneState>? Git { get; init; }

    /// <summary>Whether the sources are from a commit that is not checked out.</summary>
    public bool IsOtherCommit { get; init; }

    /// <summary>Whether it is a clone without any sources of the lab, as when the student never took the update that has it.</summary>
    public bool IsCloneWithoutLab => IsEmpty && Git?.Value.History is not null;

    /// <summary>What earlier runs have recorded about it; null unless <see cref="StoredWork"/> has supplied this version.</summary>
    public RecordedWork? Recorded { get; init; }

    /// <summary>The result that stands in for its sources if these are gone, as before release 1.14.0; null for most.</summary>
    public LabResult? StandInResult => Sources.Count == 0 && Refusal is null ? Recorded?.Result : null;

    // What the download says about its time.

    /// <summary>The time of the attempt; null if the download has none.</summary>
    public Moment? At { get; init; }

    /// <summary>Whether Canvas, which gives no times, marks any file of the attempt as late; null for other platforms.</summary>
    public bool? IsLate => Uploads.Max(upload => upload.Canvas?.IsLate) ?? Recorded?.IsLate;

    /// <summary>Whether the download has its time, or says whether it is late.</summary>
    public bool IsTimedByDownload => At is not null || IsLate is not null;

    // What the instructor says about its time. OverrideAssigner sets these for the versions of the download.

    /// <summary>The time in <c>decisions.csv</c> that is for this version; null for most.</summary>
    public Moment? TimeOverride { get; init; }

    /// <summary>What the row of <see cref="TimeOverride"/> names. It means nothing without an override.</summary>
    public OverrideKind OverrideKind { get; init; }

    /// <summary>The override in the submission's row, if its target is an attempt that the download has lost; null for most.</summary>
    /// <remarks>It doesn't apply to this version. <see cref="TimeDoubts"/> uses it to ask about the version's time.</remarks>
    public Moment? OverrideOfReplaced { get; init; }

    /// <summary>Whether an override needs a row such as <c>lab.zip</c>, because the row <c>ana</c> is for another attempt.</summary>
    /// <remarks><see cref="VersionOverrides"/> and <see cref="VersionTimes"/> use it to name the row for this version's time.</remarks>
    public bool OverrideNeedsOwnRow { get; init; }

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

    /// <summary>Whether a result is for these sources. Releases before 1.2.0 had other hashes, and 1.0.0 sometimes had none.</summary>
    public bool IsSourceOf(LabResult result)
    {
        if (result.SubmissionHash == Hash) return true;

        // Those releases never graded a commit that was not checked out.
        if (IsOtherCommit || result.Framework == Release.Current) return false;
        return LacksHash(result) || (Refusal is null && SourceHash.Former(Files).Contains(result.SubmissionHash));
    }
}
