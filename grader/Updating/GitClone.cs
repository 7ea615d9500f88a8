using System.ComponentModel;
using System.Diagnostics;
using Labs.Grader.Terminal;

namespace Labs.Grader.Updating;

/// <summary>A temporary clone of a repository's latest commit.</summary>
internal sealed class GitClone : IDisposable
{
    // A hook sets these variables, and Git would then write into the student's repository.
    private static readonly string[] Inherited = ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE", "GIT_OBJECT_DIRECTORY", "GIT_COMMON_DIR"];

    private readonly DirectoryInfo _folder = Folders.CreateTemporary("labs-update-");

    public string Folder => _folder.FullName;

    /// <summary>Clones a repository with the user's settings, so Git can ask for a password.</summary>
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
        List<string> arguments = ["-c", "advice.detachedHead=false", "clone", "--quiet", "--no-local", "--depth=1"];
        if (context.IsErrorOnTerminal) arguments.Add("--progress");
        if (branch is not null) arguments.Add($"--branch={branch}");
        var start = new ProcessStartInfo("git", [.. arguments, "--", url, Folder]) { UseShellExecute = false };
        foreach (string variable in Inherited) start.Environment.Remove(variable);
        using var git = Process.Start(start)!;
        // On macOS, killing a tree can hang. Git's own children get the Ctrl-C, too.
        using (context.Cancel.Register(() => git.Kill(entireProcessTree: !OperatingSystem.IsMacOS()))) git.WaitForExit();
        context.Cancel.ThrowIfCancellationRequested();
        return git.ExitCode;
    }
}
