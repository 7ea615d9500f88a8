using System.Diagnostics;
using System.Globalization;
using System.Text;
using Labs.Simulation;

namespace Labs.Grader.Classes;

/// <summary>Runs Git commands on a student's clone without trusting the clone's configuration.</summary>
/// <remarks>A student controls <c>.git/config</c>, and some Git settings start programs. So <c>GIT_DIR</c> is not the clone's own
/// <c>.git</c>, but a scratch folder with a copy of the clone's references and a minimal configuration, while the objects and the working
/// tree are read in place. A change must not let the student's settings take effect.</remarks>
internal sealed class CloneGit
{
    // The student also controls the number and size of the files in '.git'. Files beyond these limits are silently skipped.
    private const int ReferenceFilesMax = 10_000;
    private const int FileBytesMax = 16 * 1024 * 1024;

    // The file name for the copy of the clone's 'config'. Git doesn't load a file of this name, but FindUpstream can query it.
    private const string SettingsCopy = "settings";

    private readonly string _folder;
    private readonly string _scratch;
    private readonly string _objects;

    /// <summary>Sets up the scratch repository for a clone.</summary>
    /// <param name="folder">The root of the clone, which contains a folder or a file named <c>.git</c>.</param>
    /// <param name="scratch">An empty folder, which the caller must delete afterwards.</param>
    /// <exception cref="IOException">The clone can't be read.</exception>
    public CloneGit(string folder, string scratch)
    {
        _folder = folder;
        _scratch = scratch;
        _objects = CopyReferences(folder, scratch);
    }

    /// <summary>Whether the clone lacks its older commits.</summary>
    public bool IsShallow => File.Exists(Path.Combine(_scratch, "shallow"));

    /// <summary>Runs a Git command, and returns its nonempty lines of output, each split at spaces and tabs.</summary>
    /// <param name="mayFail">Whether to ignore a nonzero exit code.</param>
    /// <exception cref="IOException">The command timed out, or it failed and <paramref name="mayFail"/> is false.</exception>
    public string[][] Run(string[] arguments, string input = "", bool mayFail = false)
    {
        string[] lines = Encoding.UTF8.GetString(OutputOf(arguments, input, mayFail))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return [.. lines.Select(line => line.Split(' ', '\t'))];
    }

    /// <summary>Returns the upstream of the checked-out branch, such as <c>refs/remotes/origin/main</c>; null if there is none.</summary>
    public string? FindUpstream()
    {
        if (Run(["symbolic-ref", "--quiet", "--short", "HEAD"], mayFail: true) is not [[var branch]]) return null;
        // For example, merge = 'refs/heads/main' and remote = 'origin' give 'refs/remotes/origin/main'.
        return Setting("merge")?.Replace("refs/heads/", $"refs/remotes/{Setting("remote")}/", StringComparison.Ordinal);

        string? Setting(string name)
        {
            string[] query = ["config", "--no-includes", "--file", Path.Combine(_scratch, SettingsCopy), $"branch.{branch}.{name}"];
            return Run(query, mayFail: true) is [[var value]] ? value : null;
        }
    }

    /// <summary>Runs <c>git log</c>, and returns up to <paramref name="count"/> commits, the latest first, but no parent before its
    /// children.</summary>
    /// <remarks>A damaged history gives a shorter list instead of an error. The list also ends before the first commit with an unusable
    /// date.</remarks>
    public List<GitCommit> Log(int count, string[] arguments)
    {
        List<GitCommit> commits = [];
        // The format is: the revision from which Git reached the commit, its id, its tree, committer date, author date, and parents.
        string[] log = ["log", $"-{count}", "--date-order", "--no-show-signature", "--format=%S %H %T %cI %aI %P", .. arguments, "--"];
        foreach (string[] line in Run(log, mayFail: true))
        {
            if (line is not [var tip, var id, var tree, var committed, var written, .. var parents]) break;
            if (TimeOf(committed) is not { } at) break;
            var writtenAt = TimeOf(written) ?? at;
            commits.Add(new GitCommit(tip, id, tree, at, writtenAt < at ? writtenAt : at, parents));
        }

        return commits;
    }

    /// <summary>Runs a Git command, and returns its raw standard output.</summary>
    /// <inheritdoc cref="Run"/>
    public byte[] OutputOf(string[] arguments, string input = "", bool mayFail = false)
    {
        var start = new ProcessStartInfo("git", ["-C", _folder, "--work-tree=.", .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.Environment["GIT_DIR"] = _scratch;
        start.Environment["GIT_OBJECT_DIRECTORY"] = _objects;
        // Keep Git from going to the network for objects that a partial clone lacks.
        start.Environment["GIT_NO_LAZY_FETCH"] = "1";
        using var process = Process.Start(start)!;
        using var printed = new MemoryStream();
        // Serve all three pipes concurrently, so that Git can't block on a full pipe.
        var output = process.StandardOutput.BaseStream.CopyToAsync(printed);
        var error = process.StandardError.ReadToEndAsync();
        var written = WriteAsync(process.StandardInput, input);
        bool hasEnded = process.WaitForExit(TimeLimits.Git);
        if (!hasEnded) process.Kill();
        Task.WaitAll(output, error);
        written.GetAwaiter().GetResult();
        // A failure must not pass for empty output, or a comparison that failed would seem to have found no difference.
        if (!hasEnded || (!mayFail && process.ExitCode != 0)) throw new IOException($"git {arguments[0]} failed");
        return printed.ToArray();
    }

    // Writes the input and closes the pipe. A long input can fill the pipe, so this is asynchronous, and the time limit applies meanwhile.
    private static async Task WriteAsync(StreamWriter pipe, string input)
    {
        await using (pipe) await pipe.WriteAsync(input).ConfigureAwait(false);
    }

    // A student can give a commit any date. The year 9999 is rejected, because counting late days from there could overflow.
    private static DateTimeOffset? TimeOf(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var at) && at.Year < DateTime.MaxValue.Year ? at : null;

    // Turns the scratch folder into a repository with the clone's references. Its configuration keeps only the clone's hash algorithm and
    // reference format. Returns the path of the clone's object folder.
    private static string CopyReferences(string folder, string scratch)
    {
        // Usually '.git' is the Git folder (gitDir). In a submodule or a linked worktree, it is a file with the text 'gitdir: PATH'.
        string gitDir = Path.GetFullPath(Path.Combine(folder, ".git"));
        if (File.Exists(gitDir))
            gitDir = Path.GetFullPath(Text(gitDir).Replace("gitdir:", "", StringComparison.Ordinal).Trim(), Path.GetFullPath(folder));
        // A linked worktree has its own HEAD, but shares the rest with the repository that its file 'commondir' names. Without that file,
        // Text returns "", so commonDir is gitDir.
        string commonDir = Path.GetFullPath(Text(Path.Combine(gitDir, "commondir")).Trim(), gitDir);
        bool isReftable = Directory.Exists(Path.Combine(commonDir, "reftable"));
        // Reftable is Git's binary alternative to one file per reference. It stores HEAD in the table, too. So refuse a linked worktree,
        // for which the shared table would give the commit of another worktree.
        if (isReftable && File.Exists(Path.Combine(gitDir, "commondir"))) throw new IOException();
        Directory.CreateDirectory(Path.Combine(scratch, "refs"));
        var files = ((string[])["refs/heads", "refs/remotes", "reftable"]).Select(name => Path.Combine(commonDir, name))
            .Where(Directory.Exists)
            .SelectMany(Folders.FilesWithoutLinks).Take(ReferenceFilesMax)
            .Concat([Path.Combine(commonDir, "packed-refs"), Path.Combine(commonDir, "shallow")]);
        foreach (string file in files) Copy(file, Path.Combine(scratch, Path.GetRelativePath(commonDir, file)));
        Copy(Path.Combine(gitDir, "HEAD"), Path.Combine(scratch, "HEAD"));
        string settings = Text(Path.Combine(commonDir, "config"));
        File.WriteAllText(Path.Combine(scratch, SettingsCopy), settings);
        File.WriteAllText(
            Path.Combine(scratch, "config"),
            "[core]\nrepositoryformatversion = 1\n[extensions]\n"
            + (settings.Contains("objectformat = sha256", StringComparison.OrdinalIgnoreCase) ? "objectformat = sha256\n" : "")
            + (isReftable ? "refstorage = reftable\n" : ""));
        return Path.Combine(commonDir, "objects");
    }

    // Only regular files are read, because a link could lead anywhere, and a named pipe could block forever. A pipe has the length 0.
    private static bool IsSafeToRead(string path) =>
        new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 and < FileBytesMax };

    private static string Text(string path) => IsSafeToRead(path) ? File.ReadAllText(path) : "";

    private static void Copy(string from, string to)
    {
        if (!IsSafeToRead(from)) return;
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        File.WriteAllBytes(to, File.ReadAllBytes(from));
    }
}
