namespace Labs.Grader;

/// <summary>Recognizes the junk files that editors, file managers and archivers leave behind, so that they can be ignored.</summary>
/// <remarks>Filtering by extension is not enough: the <c>tar</c> of macOS stores the metadata of <c>Server.cs</c> as
/// <c>._Server.cs</c>.</remarks>
internal static class JunkFiles
{
    /// <summary>Whether a file's name is <c>._*</c>, <c>*~</c> (an editor's backup), or that of a file manager's cache.</summary>
    public static bool IsJunk(string path) => Path.GetFileName(path) is ['.', '_', ..] or [.., '~'] or ".DS_Store" or "Thumbs.db";
}
