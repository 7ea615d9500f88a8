namespace Labs.Grader.Classes;

/// <summary>A commit of a student's Git clone, with the dates and fingerprints from which the grader works out when the work was
/// done.</summary>
/// <remarks>Commits with equal fingerprints have the same graded files. The fingerprints are filled in by
/// <see cref="CommitGraph"/>.</remarks>
/// <param name="Tip">The revision passed to <c>git log</c> from which Git reached this commit, which identifies its branch.</param>
/// <param name="Id">The commit's hash.</param>
/// <param name="Tree">The hash of its root tree.</param>
/// <param name="At">The committer date.</param>
/// <param name="WrittenAt">The author date, or the committer date if that is earlier. The author date survives an amend or a
/// rebase.</param>
/// <param name="Parents">The ids of its parents.</param>
internal sealed record GitCommit(
    string Tip, string Id, string Tree, DateTimeOffset At, DateTimeOffset WrittenAt, IReadOnlyList<string> Parents)
{
    /// <summary>A placeholder parent for all older commits that were not read, as in a shallow clone.</summary>
    public static readonly GitCommit Missing = new("", "missing", "", DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch, []);

    /// <summary>The abbreviated hash.</summary>
    public string ShortId => Id[..7];

    /// <summary>The name of the unmerged branch that contains the commit; null if the commit is HEAD or an ancestor of HEAD.</summary>
    public string? Branch { get; init; }

    /// <summary>Whether this is the checked-out commit or one of its ancestors.</summary>
    public bool IsInHeadHistory => Branch is null;

    /// <summary>A hash of the graded files, including those of the labs that the graded lab builds on. Without <see cref="HasLab"/>, it is
    /// unique to the commit.</summary>
    public string Fingerprint { get; init; } = "";

    /// <summary>A hash of only the graded lab's own files; null if the lab's folder has none.</summary>
    public string? LabFingerprint { get; init; }

    /// <summary>Whether the commit has any graded C# files in the lab's folder.</summary>
    public bool HasLab => LabFingerprint is not null;

    /// <summary>Whether the known history is cut off at this commit, because one of its parents is missing.</summary>
    public bool IsCut => Parents.Contains(Missing.Id);
}
