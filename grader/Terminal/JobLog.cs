using Labs.Reporting;

namespace Labs.Grader.Terminal;

/// <summary>The log of a GitHub Actions job, with annotations at the lines of the code.</summary>
internal static class JobLog
{
    /// <summary>Whether the command runs in a job of GitHub.</summary>
    public static bool IsOn(CommandContext context) => context.Variable("GITHUB_ACTIONS") == "true";

    /// <summary>Writes the annotations if the process runs in a GitHub Actions job.</summary>
    /// <param name="root">The folder to which the paths in the report are relative; null if the sources are not in a folder.</param>
    public static void Annotate(CommandContext context, StudentReport report, string? root)
    {
        if (!IsOn(context)) return;
        Annotations.Write(WindowWriter.Beneath(context.Output), report, root is null ? null : InRepository(context, root));
    }

    // GitHub expects paths relative to the repository's root, which may be in any folder.
    private static string? InRepository(CommandContext context, string folder)
    {
        string? top = folder;
        while (top is not null && !Path.Exists(Path.Combine(top, ".git"))) top = Path.GetDirectoryName(top);
        string? workspace = context.Variable("GITHUB_WORKSPACE");
        top ??= string.IsNullOrEmpty(workspace) ? context.Folder : workspace;
        string path = Path.GetRelativePath(top, folder).Replace(Path.DirectorySeparatorChar, '/');
        bool isOutside = Path.IsPathRooted(path) || path.Split('/')[0] == "..";
        return isOutside ? null : path == "." ? "" : path;
    }
}
