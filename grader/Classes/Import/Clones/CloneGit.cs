using System.Diagnostics;
using System.Globalization;
using System.Text;
using Labs.Simulation;

namespace Labs.Grader.Classes;

/// <summary>Runs Git on a student's clone.</summary>
/// <remarks>Git doesn't use the clone's settings, because they could start programs.</remarks>
internal sealed class CloneGit
{
    private const int FilesMax = 10_000;
    private const int BytesMax = 16 * 1024 * 1024;
    private const string SettingsCopy = "settings";

    private readonly string _folder;
    private readonly string _scratch;
    private readonly string _objects;

    /// <summary>Opens a clone.</summary>
    /// <param name="folder">The clone, which has a folder or a file <c>.git</c>.</param>
    /// <param name="scratch">An empty folder for a copy of the clone's references.</param>
    /// <exception cref="IOException">The clone can't be read.</exception>
    public CloneGit(string folder, string scratch)
    {
        _folder = folder;
        _scratch = scratch;
        _objects = CopyReferences(folder, scratch);
    }

    /// <summary>Whether the clone lacks its older commits.</summary>
    public bool IsShallow => File.Exists(Path.Combine(_scratch, "shallow"));

    /// <summary>Runs a command, and returns the words of each line that it prints.</summary>
    /// <exception cref="IOException">The command took too long, or failed although it must not.</exception>
    public string[][] Run(string[] arguments, string input = "", bool mayFail = false)
    {
        string[] lines = Encoding.UTF8.GetString(OutputOf(arguments, input, mayFail))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return [.. lines.Select(line => line.Split(' ', '\t'))];
    }

    /// <summary>Returns the full name of the branch that the checked-out one pulls from; null if there is none.</summary>
    public string? FindUpstream()
    {
        if (Run(["symbolic-ref", "--quiet", "--short", "HEAD"], mayFail: true) is not [[var branch]]) return null;
        return Setting("merge")?.Replace("refs/heads/", $"refs/remotes/{Setting("remote")}/", StringComparison.Ordinal);

        string? Setting(string name)
        {
            string[] query = ["config", "--no-includes", "--file", Path.Combine(_scratch, SettingsCopy), $"branch.{branch}.{name}"];
            return Run(query, mayFail: true) is [[var value]] ? value : null;
        }
    }

    /// <summary>Lists commits, the latest first. The list ends at the first one without a readable date.</summary>
    public List<GitCommit> Log(int count, string[] arguments)
    {
        List<GitCommit> commits = [];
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

    /// <summary>Runs a command, and returns what it prints.</summary>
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
        start.Environment["GIT_NO_LAZY_FETCH"] = "1";
        using var process = Process.Start(start)!;
        using var printed = new MemoryStream();
        var output = process.StandardOutput.BaseStream.CopyToAsync(printed);
        var error = process.StandardError.ReadToEndAsync();
        var written = WriteAsync(process.StandardInput, input);
        bool hasEnded = process.WaitForExit(TimeLimits.Git);
        if (!hasEnded) process.Kill();
        Task.WaitAll(output, error);
        written.GetAwaiter().GetResult();
        // A comparison that failed would seem to have found no difference.
        if (!hasEnded || (!mayFail && process.ExitCode != 0)) throw new IOException($"git {arguments[0]} failed");
        return printed.ToArray();
    }

    // A long input fills the pipe, and the time limit must apply while it waits.
    private static async Task WriteAsync(StreamWriter pipe, string input)
    {
        await using (pipe) await pipe.WriteAsync(input).ConfigureAwait(false);
    }

    // Counting late days needs room after a date.
    private static DateTimeOffset? TimeOf(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var at) && at.Year < DateTime.MaxValue.Year ? at : null;

    // Makes a repository with the clone's references and formats, but with no other setting. Returns the folder of the objects.
    private static string CopyReferences(string folder, string scratch)
    {
        // In a submodule or a worktree, '.git' is a file that names the folder, and a worktree shares most of that with another.
        string own = Path.GetFullPath(Path.Combine(folder, ".git"));
        if (File.Exists(own))
            own = Path.GetFullPath(Text(own).Replace("gitdir:", "", StringComparison.Ordinal).Trim(), Path.GetFullPath(folder));
        string shared = Path.GetFullPath(Text(Path.Combine(own, "commondir")).Trim(), own);
        bool isReftable = Directory.Exists(Path.Combine(shared, "reftable"));
        // The shared table has the commit of another worktree.
        if (isReftable && File.Exists(Path.Combine(own, "commondir"))) throw new IOException();
        Directory.CreateDirectory(Path.Combine(scratch, "refs"));
        var files = ((string[])["refs/heads", "refs/remotes", "reftable"]).Select(name => Path.Combine(shared, name))
            .Where(Directory.Exists)
            .SelectMany(Folders.FilesWithoutLinks).Take(FilesMax)
            .Concat([Path.Combine(shared, "packed-refs"), Path.Combine(shared, "shallow")]);
        foreach (string file in files) Copy(file, Path.Combine(scratch, Path.GetRelativePath(shared, file)));
        Copy(Path.Combine(own, "HEAD"), Path.Combine(scratch, "HEAD"));
        string settings = Text(Path.Combine(shared, "config"));
        File.WriteAllText(Path.Combine(scratch, SettingsCopy), settings);
        File.WriteAllText(
            Path.Combine(scratch, "config"),
            "[core]\nrepositoryformatversion = 1\n[extensions]\n"
            + (settings.Contains("objectformat = sha256", StringComparison.OrdinalIgnoreCase) ? "objectformat = sha256\n" : "")
            + (isReftable ? "refstorage = reftable\n" : ""));
        return Path.Combine(shared, "objects");
    }

    // A link or a pipe could lead anywhere, or block forever.
    private static bool IsPlain(string path) => new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 and < BytesMax };

    private static string Text(string path) => IsPlain(path) ? File.ReadAllText(path) : "";

    private static void Copy(string from, string to)
    {
        if (!IsPlain(from)) return;
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        File.WriteAllBytes(to, File.ReadAllBytes(from));
    }
}
