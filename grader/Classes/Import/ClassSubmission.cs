using System.Collections.Frozen;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>All that one student or group has handed in.</summary>
/// <param name="Name">The submission's name. The results have a folder of the same name.</param>
/// <param name="Candidates">The versions that may count: the latest attempt first, and in each attempt the usual folder first.</param>
internal sealed record ClassSubmission(string Name, IReadOnlyList<SubmittedVersion> Candidates)
{
    /// <summary>The version that counts if nothing speaks against it.</summary>
    public SubmittedVersion First => Candidates[0];

    /// <summary>The authors, as the download names them.</summary>
    public IReadOnlyList<Person> Authors { get; init; } = [Person.Called(Name)];

    /// <summary>Why the instructor must confirm the submission, such as a name with two readings; null for most.</summary>
    public string? Doubt { get; init; }

    /// <summary>The names of the submission's files and folders at the top of the download.</summary>
    public IEnumerable<string> Entries => Candidates.SelectMany(version => version.Entries).Distinct();

    /// <summary>The decision that has chosen an attempt or a folder; null for most.</summary>
    public Decision? Choice { get; init; }

    /// <summary>The versions that this decision leaves out.</summary>
    public IReadOnlyList<SubmittedVersion> SetAside { get; init; } = [];

    /// <summary>The attempt that the time beside its name is for; null if nothing speaks against the usual one.</summary>
    public OverrideTarget? OverrideTarget { get; init; }

    /// <summary>All versions, whether or not they may count.</summary>
    public IEnumerable<SubmittedVersion> Versions => Candidates.Concat(SetAside);

    /// <summary>The labels of all versions, including those that a decision leaves out.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>All names by which a decision can refer to the submission.</summary>
    public IEnumerable<string> Names => Entries.Prepend(Name).Concat(Candidates.Select(version => version.Label)).Distinct();

    /// <summary>Whether the submission has nothing but the skeleton.</summary>
    public bool IsUnchanged => Candidates.All(version => version.IsUnchanged);

    /// <summary>Whether the submission may have work, which it hasn't if it is the skeleton or has no sources.</summary>
    public bool MayHaveWork => !IsUnchanged && !First.IsEmpty;
}

/// <summary>A version of a submission that may count: one folder with sources, in one attempt.</summary>
internal sealed record SubmittedVersion : Inspection
{
    /// <summary>The number of a hash's digits in a name.</summary>
    public const int IdLength = 7;

    /// <summary>Makes a version with what was found when it was opened.</summary>
    public SubmittedVersion(string label, UserPath path, Inspection? found = null)
        : base(found ?? new Inspection()) => (Label, Path) = (label, path);

    /// <summary>The name for messages and decisions: the entry of the download, and the folder in it if it has several.</summary>
    public string Label { get; }

    /// <summary>The name that it keeps after a new upload has replaced it.</summary>
    public string LastingName => Recorded is { IsGone: true } ? Label : NameWithHash(Label, Hash);

    /// <summary>The folder or archive with the sources. It may be a copy, which exists only once the batch has begun.</summary>
    public UserPath Path { get; }

    /// <summary>The number of later attempts.</summary>
    public int AttemptsAgo { get; init; }

    /// <summary>The attempt's files and folders at the top of the download.</summary>
    public IReadOnlyList<Upload> Uploads { get; init; } = [];

    /// <summary>The names of these files and folders.</summary>
    public IEnumerable<string> Entries => Uploads.Select(upload => upload.Entry.Name);

    /// <summary>Whether the platform marks the attempt as late; null if it has no such mark.</summary>
    public bool? IsLate => Uploads.Max(upload => upload.Canvas?.IsLate) ?? Recorded?.IsLate;

    /// <summary>The time of the attempt, if the download has it.</summary>
    public Moment? At { get; init; }

    /// <summary>The time that the instructor has decided, which replaces all others.</summary>
    public Moment? TimeOverride { get; init; }

    /// <summary>What ties that time to it.</summary>
    public OverrideKind OverrideKind { get; init; }

    /// <summary>The time beside the submission's name if that is for an attempt that this one has replaced; null for most.</summary>
    public Moment? OverrideOfReplaced { get; init; }

    /// <summary>Whether the download has its time, or says whether it is late.</summary>
    public bool IsTimedByDownload => At is not null || IsLate is not null;

    /// <summary>Whether its time goes beside its label, because a time beside the submission's name is for another attempt.</summary>
    public bool HasOwnRow { get; init; }

    /// <summary>The state of the clone, which is read when it is first needed; null if the sources are not in a clone.</summary>
    public Lazy<CloneState>? Git { get; init; }

    /// <summary>What earlier runs have recorded about it; null unless <see cref="StoredWork"/> has supplied this version.</summary>
    public RecordedWork? Recorded { get; init; }

    /// <summary>The result that stands in for its sources if these are gone, as before release 1.14.0; null for most.</summary>
    public LabResult? OnlyResult => Sources.Count == 0 && Refusal is null ? Recorded?.Result : null;

    /// <summary>Whether the sources are from a commit that is not checked out.</summary>
    public bool IsOtherCommit { get; init; }

    /// <summary>Whether it is a clone without any sources of the lab, as when the student never took the update that has it.</summary>
    public bool IsCloneWithoutLab => IsEmpty && Git?.Value.History is not null;

    /// <summary>The key of its result, which versions with the same sources share.</summary>
    public string Key => Hash.Length > 0 ? Hash : Label;

    /// <summary>A text that identifies the sources, and that a commit has without being opened.</summary>
    public string Fingerprint => Git?.Value.Snapshot?.First.Sources ?? Key;

    /// <summary>Reads a student's own folder or archive again, and returns whether it now lacks these sources.</summary>
    public Func<bool> HasChanged { get; init; } = () => false;

    /// <summary>Returns a name such as <c>lab.zip~3f2a91c</c>.</summary>
    public static string NameWithHash(string name, string hash) => $"{name.Trim()}~{hash[..Math.Min(hash.Length, IdLength)]}";

    /// <summary>Lists the fingerprint of these sources, and then that of each commit of their clone.</summary>
    public IEnumerable<string> ListSources()
    {
        var commits = Git?.Value.History?.Snapshots.Select(snapshot => snapshot.First.Sources) ?? [];
        return commits.Prepend(Fingerprint);
    }

    /// <summary>Whether a result is for these sources. Older releases had other hashes for them, and 1.0.0 sometimes had none.</summary>
    public bool IsSourceOf(LabResult result)
    {
        if (result.SubmissionHash == Hash) return true;
        if (IsOtherCommit || result.Framework == Release.Current) return false;
        return LacksHash(result) || (Refusal is null && SourceHash.Former(Files).Contains(result.SubmissionHash));
    }

    /// <summary>Whether a result is from release 1.0.0, which recorded no hash if a submission could not be run.</summary>
    public static bool LacksHash(LabResult result) => result is { SubmissionHash: "", Framework: "1.0.0" };
}

/// <summary>The facts about a version that an earlier run has seen.</summary>
/// <param name="Result">Its latest result; null if it was never graded.</param>
internal sealed record RecordedWork(LabResult? Result)
{
    /// <summary>Whether it is no longer among the attempts and folders of the download.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether Canvas marked it as late; null if its time is known, or if it had no such mark.</summary>
    public bool? IsLate { get; init; }

    /// <summary>Whether a decision leaves it out.</summary>
    public bool IsIgnored { get; init; }

    /// <summary>Whether it is an upload that a later one has replaced, and so may still count.</summary>
    public bool MayCount { get; init; }

    /// <summary>Whether it counts only if the instructor says so.</summary>
    public bool NeedsAnswer { get; init; }

    /// <summary>The decision that it counts; null for most.</summary>
    public Decision? Choice { get; init; }
}

/// <summary>The facts about a version of a submission that are known without compiling it.</summary>
internal record Inspection
{
    /// <summary>The reason why the sources can't be opened; null if they can.</summary>
    public string? Refusal { get; init; }

    /// <summary>The hash of the sources, as in a result; empty if they were not read.</summary>
    public string Hash { get; init; } = "";

    /// <summary>The sources that were hashed, by lab. A batch grades these, whatever happens to their folder.</summary>
    public IReadOnlyDictionary<string, SubmissionSources> Sources { get; init; } = FrozenDictionary<string, SubmissionSources>.Empty;

    /// <summary>The files of the graded lab, and of the labs that it builds on.</summary>
    public IReadOnlyList<SourceFile> Files => [.. Sources.Values.SelectMany(sources => sources.Files)];

    /// <summary>The names of the lab's files, without their folders.</summary>
    public IReadOnlySet<string> FileNames { get; init; } = FrozenSet<string>.Empty;

    /// <summary>Whether it is certain that there are no sources, so that a refusal hides none.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>Whether the attempt has several folders with sources, which may be copies.</summary>
    public bool HasSeveralFolders { get; init; }

    /// <summary>Whether all files are those of the skeleton.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>Whether there may be any sources beside the skeleton.</summary>
    public bool MayHaveWork => !IsUnchanged && !IsEmpty;

    /// <summary>Whether another folder of the attempt has the same right to count.</summary>
    public bool IsTied { get; init; }

    /// <summary>The paths of the attempt's other C# files, without those of the course and without exact copies.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];
}
