using System.ComponentModel;
using System.Diagnostics;
using Labs.Grader.Terminal;

namespace Labs.Grader.Updating;

/// <summary>A shallow clone of a Git repository in a temporary folder, from which <c>labs update</c> reads a new release of the course.
/// Disposing it deletes the folder.</summary>
internal sealed class GitClone : IDisposable
{
    // If the grader runs inside a Git hook, these environment variables point to the student's repository. The clone must not inherit them,
    // or Git would write there.
    private static readonly string[] RepositoryVariables =
        ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY", "GIT_COMMON_DIR"];

    private readonly DirectoryInfo _folder = Folders.CreateTemporary("labs-update-");

    public string Folder => _folder.FullName;

    /// <summary>Clones the latest commit into <see cref="Folder"/>. Git runs with the user's settings and terminal, so it can ask for a
    /// password.</summary>
    /// <param name="url">The URL or absolute path.</param>
    /// <param name="name">The repository's name in messages.</param>
    /// <param name="branch">The branch or tag; null for the default branch.</param>
    /// <exception cref="InputException">Git is not installed, or has failed.</exception>
    public void Fetch(string url, string name, string? branch, CommandContext context)
    {
        context.Error.WriteLine($"Fetching {name} ...");
        try
        {
            if (Run(url, branch, context) != 0)
                throw new InputException($"{name} can't be cloned; Git says why above. You can also download the handout, and name the archive");
        }
        catch (Win32Exception)
        {
            throw new InputException("git is not installed, or not in PATH; install it, or download the handout and name the archive");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        try
        {
            Folders.Delete(Folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A virus scanner may have a file open. That is not a reason to give up the update.
        }
    }

    private int Run(string url, string? branch, CommandContext context)
    {
        // Without --no-local, Git would ignore --depth when it clones a local path.
        List<string> arguments = ["-c", "advice.detachedHead=false", "clone", "--quiet", "--no-local", "--depth=1"];
        if (context.IsErrorOnTerminal) arguments.Add("--progress");
        if (branch is not null) arguments.Add($"--branch={branch}");
        var start = new ProcessStartInfo("git", [.. arguments, "--", url, Folder]) { UseShellExecute = false };
        foreach (string variable in RepositoryVariables) start.Environment.Remove(variable);
        using var git = Process.Start(start)!;
        // On macOS, killing a process tree can hang, so kill only Git itself there. Its children receive the user's Ctrl-C anyway.
        using (context.Cancel.Register(() => git.Kill(entireProcessTree: !OperatingSystem.IsMacOS()))) git.WaitForExit();
        context.Cancel.ThrowIfCancellationRequested();
        return git.ExitCode;
    }
}
