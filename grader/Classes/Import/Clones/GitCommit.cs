namespace Labs.Grader.Classes;

/// <summary>A commit of a clone.</summary>
/// <param name="Tip">The argument of <c>git log</c> from which Git reached it.</param>
/// <param name="Id">Its hash.</param>
/// <param name="Tree">The hash of all its files.</param>
/// <param name="At">The committer's date.</param>
/// <param name="WrittenAt">The author's date, if that is earlier. It stays when a commit is amended or rebased.</param>
/// <param name="Parents">The hashes of the commits that it builds on.</param>
internal sealed record GitCommit(
    string Tip, string Id, string Tree, DateTimeOffset At, DateTimeOffset WrittenAt, IReadOnlyList<string> Parents)
{
    /// <summary>The stand-in for all commits that a shallow clone lacks.</summary>
    public static readonly GitCommit Missing = new("", "missing", "", DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch, []);

    /// <summary>The start of its hash.</summary>
    public string ShortId => Id[..7];

    /// <summary>The other branch that has it; null if the checked-out commit builds on it.</summary>
    public string? Branch { get; init; }

    /// <summary>Whether it is the checked-out commit, or one that this builds on.</summary>
    public bool IsInHeadHistory => Branch is null;

    /// <summary>The fingerprint of the graded files, including those of lower labs.</summary>
    public string Fingerprint { get; init; } = "";

    /// <summary>The fingerprint of the lab's own files; null if the lab's folder has none.</summary>
    public string? LabFingerprint { get; init; }

    /// <summary>Whether the commit has any graded C# files in the lab's folder.</summary>
    public bool HasLab => LabFingerprint is not null;

    /// <summary>Whether the clone lacks a commit that it builds on.</summary>
    public bool IsCut => Parents.Contains(Missing.Id);
}
