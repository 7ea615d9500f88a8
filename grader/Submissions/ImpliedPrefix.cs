namespace Labs.Grader.Submissions;

/// <summary>The names that the paths in a submitted folder lack, because they are at the end of the folder's own path.</summary>
/// <remarks>If <c>labs/raft/src</c> is submitted, the names are <c>raft</c> and <c>src</c>. So its file <c>Raft.cs</c> has the <i>extended
/// path</i> <c>raft/src/Raft.cs</c>, which shows the lab.</remarks>
internal sealed record ImpliedPrefix(IReadOnlyList<string> Names)
{
    /// <summary>The prefix of an archive, and of a folder whose path shows no lab.</summary>
    public static readonly ImpliedPrefix None = new([]);

    /// <summary>Finds the prefix of a folder, given the names of all labs.</summary>
    public static ImpliedPrefix Of(string folder, IReadOnlyList<string> labs)
    {
        string name = Path.GetFileName(folder);
        string parent = Path.GetFileName(Path.GetDirectoryName(folder)) ?? "";
        if (labs.Contains(name)) return new([name]);
        return SourceLayout.LabFolders.Contains(name) && labs.Contains(parent) ? new([parent, name]) : None;
    }

    /// <summary>Removes the prefix from an extended path.</summary>
    public string ToSubmittedPath(IEnumerable<string> extendedPath) => string.Join('/', extendedPath.Skip(Names.Count));

    /// <summary>Finds an extended path on the disk. If <c>labs/kv-raft/src</c> is submitted, the extended path <c>raft</c> leads to
    /// <c>labs/raft</c>.</summary>
    public string ToDiskPath(string submittedFolder, IEnumerable<string> extendedPath) =>
        Path.GetFullPath(Path.Combine([submittedFolder, .. Names.Select(_ => ".."), .. extendedPath]));
}
