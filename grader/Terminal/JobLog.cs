using Labs.Reporting;

namespace Labs.Grader.Terminal;

/// <summary>Reports failures as annotations when the grader runs in GitHub Actions, so that GitHub shows them beside the student's
/// code.</summary>
/// <remarks>An annotation is a line such as <c>::error file=...,line=...::message</c> in the job's standard output.</remarks>
internal static class JobLog
{
    /// <summary>Whether the command runs in a GitHub Actions job.</summary>
    public static bool IsOn(CommandContext context) => context.Variable("GITHUB_ACTIONS") == "true";

    /// <summary>Writes the annotations if the process runs in a GitHub Actions job.</summary>
    /// <param name="root">The folder to which the paths in the report are relative; null if the sources are not in a folder.</param>
    public static void Annotate(CommandContext context, StudentReport report, string? root)
    {
        if (!IsOn(context)) return;
        // Word wrapping would break an annotation, so InnerWriterOf bypasses the wrapping. Without a folder, annotations name no file.
        Annotations.Write(WindowWriter.InnerWriterOf(context.Output), report, root is null ? null : RelativeToRepository(context, root));
    }

    // GitHub expects paths relative to the repository's root. A job can check the repository out anywhere, so look for .git first, and only
    // then assume the job's workspace. Returns "" for the root itself, and null for a folder outside the repository.
    private static string? RelativeToRepository(CommandContext context, string folder)
    {
        string? repositoryRoot = folder;
        while (repositoryRoot is not null && !Path.Exists(Path.Combine(repositoryRoot, ".git")))
            repositoryRoot = Path.GetDirectoryName(repositoryRoot);
        string? workspace = context.Variable("GITHUB_WORKSPACE");
        repositoryRoot ??= string.IsNullOrEmpty(workspace) ? context.Folder : workspace;
        string path = Path.GetRelativePath(repositoryRoot, folder).Replace(Path.DirectorySeparatorChar, '/');
        bool isOutside = Path.IsPathRooted(path) || path.Split('/')[0] == "..";
        return isOutside ? null : path == "." ? "" : path;
    }
}
