namespace Labs.Testing;

/// <summary>Helps to link a failure to the section of a lab's Markdown pages that explains the broken rule.</summary>
/// <remarks>Here "handout" means those pages, such as the lab's README, and not the repository that students get.</remarks>
internal static class HandoutLinks
{
    /// <summary>Returns the anchor that GitHub gives a Markdown heading, or null if the line doesn't start with <c>#</c>.</summary>
    /// <remarks>For example, <c>## Part A: Elections</c> gives <c>part-a-elections</c>.</remarks>
    public static string? AnchorOf(string line) => line is ['#', ..]
        ? string.Concat(line.TrimStart('#').Trim().ToLowerInvariant().Where(c => char.IsLetterOrDigit(c) || c is ' ' or '-' or '_'))
            .Replace(' ', '-')
        : null;

    /// <summary>Returns the lab to which a source file belongs, such as <c>raft</c> for
    /// <c>./labs/raft/tests/Rules.cs</c>.</summary>
    public static string LabOf(string path)
    {
        string[] folders = path.Split('/', '\\');
        return folders[Array.LastIndexOf(folders, "labs") + 1];
    }
}
