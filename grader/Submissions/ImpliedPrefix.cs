namespace Labs.Grader.Submissions;

/// <summary>The last folder names of a submitted folder's own path, which tell which lab its files belong to.</summary>
/// <remarks>The grader recognizes a lab's sources by paths such as <c>raft/src/Raft.cs</c>. But if a user submits the folder
/// <c>labs/raft/src</c>, the file's path within the submission is just <c>Raft.cs</c>. So the search prepends the missing names, here
/// <c>raft</c> and <c>src</c>, to every path. The result is called the <i>extended path</i>.</remarks>
internal sealed record ImpliedPrefix(IReadOnlyList<string> Names)
{
    /// <summary>The empty prefix, for an archive or for a folder whose path doesn't end in a lab.</summary>
    public static readonly ImpliedPrefix None = new([]);

    /// <summary>Returns the prefix of a lab's folder (<c>raft</c>) or of one of its standard subfolders (<c>raft/src</c>), and
    /// <see cref="None"/> for any other folder.</summary>
    /// <param name="folder">A full path without a trailing separator.</param>
    /// <param name="labs">The names of all labs.</param>
    public static ImpliedPrefix Of(string folder, IReadOnlyList<string> labs)
    {
        string name = Path.GetFileName(folder);
        string parent = Path.GetFileName(Path.GetDirectoryName(folder)) ?? "";
        if (labs.Contains(name)) return new([name]);
        return SourceLayout.LabFolders.Contains(name) && labs.Contains(parent) ? new([parent, name]) : None;
    }

    /// <summary>Converts an extended path back to a path within the submitted folder, by removing the prefix.</summary>
    public string ToSubmittedPath(IEnumerable<string> extendedPath) => string.Join('/', extendedPath.Skip(Names.Count));

    /// <summary>Converts an extended path to a full path, which may lie outside the submitted folder.</summary>
    /// <remarks>For example, if <c>labs/kv-raft/src</c> is submitted, the extended path <c>raft</c> leads to <c>labs/raft</c>.</remarks>
    public string ToDiskPath(string submittedFolder, IEnumerable<string> extendedPath) =>
        Path.GetFullPath(Path.Combine([submittedFolder, .. Names.Select(_ => ".."), .. extendedPath]));
}
