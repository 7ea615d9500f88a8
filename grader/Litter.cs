namespace Labs.Grader;

/// <summary>The files that editors, file managers and archivers leave behind.</summary>
/// <remarks>The <c>tar</c> of macOS stores a file <c>._NAME</c> beside each file, so a search by extension finds it, too.</remarks>
internal static class Litter
{
    /// <summary>Whether a file is litter.</summary>
    public static bool Is(string path) => Path.GetFileName(path) is ['.', '_', ..] or [.., '~'] or ".DS_Store" or "Thumbs.db";
}
