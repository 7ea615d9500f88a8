using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Labs.Reporting;
using Labs.Simulation;

namespace Labs.Grader.Classes;

/// <summary>Finds the current commit of a student's clone, and the time at which its sources first existed.</summary>
/// <remarks>Git doesn't use the clone's settings, because they could start programs.</remarks>
internal static class Clone
{
    private const int BranchesMax = 200;
    private const int CommitsMax = 200;
    private const int IdLength = 7;
    private const int FilesMax = 10_000;
    private const int BytesMax = 16 * 1024 * 1024;

    /// <summary>Finds the current commit.</summary>
    /// <param name="folder">The clone, which has a folder or a file <c>.git</c>.</param>
    /// <param name="paths">The paths in it whose C# files are graded.</param>
    /// <param name="files">The files that are graded, which have a time only if they are committed.</param>
    public static CloneState HeadOf(string folder, GradedPaths paths, IReadOnlyList<SourceFile> files)
    {
        var scratch = Folders.CreateTemporary("labs-");
        try
        {
            string objects = CopyReferences(folder, scratch.FullName);
            string[] patterns = paths.Pathspecs();
            bool isShallow = File.Exists(Path.Combine(scratch.FullName, "shallow"));
            string[] tree = ["-C", folder, "--work-tree=."];
            return StateOf(
                patterns, files, isShallow, (words, input, mayFail) => Git([.. tree, .. words], input, mayFail, scratch.FullName, objects));
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new CloneState(null, null) { Note = "Git is not installed or can't read the clone, so its time is unknown." };
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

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

    // Git may change the line ends when it stores a file.
    private static bool IsAmong(SourceFile file, HashSet<string> blobs, HashAlgorithmName hash) =>
        new[] { file.Content, [.. file.Content.Where((one, i) => one != '\r' || file.Content.ElementAtOrDefault(i + 1) != '\n')] }
            .Select(content => CryptographicOperations.HashData(hash, [.. Encoding.ASCII.GetBytes($"blob {content.Length}\0"), .. content]))
            .Any(id => blobs.Contains(Convert.ToHexStringLower(id)));

    private static CloneState StateOf(string[] paths, IReadOnlyList<SourceFile> files, bool isShallow, GitCall git)
    {
        string[][] references = git(["show-ref", "--head"], mayFail: true);
        if (references is not [[var commit, "HEAD"], ..])
            return new CloneState(null, null) { Note = "The clone has no commit checked out, or this version of Git can't read it, so its time is unknown." };
        var blobs = git(["ls-tree", "-r", commit]).Select(entry => entry.ElementAtOrDefault(2) ?? "").ToHashSet();
        git(["read-tree", commit]);
        if (!files.All(file => IsAmong(file, blobs, commit.Length == 64 ? HashAlgorithmName.SHA256 : HashAlgorithmName.SHA1))
            || git(["ls-files", "--deleted", "--", .. paths]).Length > 0)
            return new CloneState(commit, null) { Note = "The clone has changes that are not committed, so its time is unknown." };

        // The repository has all labs, so the latest commit may be work on the next one. And a late change may have been undone.
        var changes = Log(CommitsMax, [commit, "--", .. paths]);
        // Another branch may have later work, or the same sources before they were merged as a single commit.
        var others = references.Where(branch => branch.Length == 2 && branch[0] != commit).DistinctBy(branch => branch[0]).Take(BranchesMax)
            .ToList();
        string[] work = changes.Count == 0 ? [.. paths, "*.cs"] : paths;
        var aside = others.Count == 0 ? []
            : Log(CommitsMax, ["--ignore-missing", .. others.Select(one => one[0]), $"^{commit}", "--", .. work]);
        string pairs = string.Concat(changes.Skip(1).Concat(aside).Select(one => $"{one.Id} {commit}\n"));
        var different = git(["diff-tree", "--stdin", "-r", "-s", "--", .. work], pairs).Select(line => line[0]).ToHashSet();
        var first = (changes.Count > 0 ? changes.Concat(aside) : Log(1, ["--no-walk", commit]))
            .Where(one => !different.Contains(one.Id)).MinBy(one => one.At)
            ?? throw new IOException();
        var before = changes.SkipWhile(one => one != first).MaxBy(one => one.At);
        var state = new CloneState(commit, first.At)
        {
            FirstCommit = first.Id[..IdLength],
            Doubt = isShallow && !first.HasParent ? (DateTimeOffset.UnixEpoch, "the clone is shallow, so its sources may be older; run 'git fetch --unshallow' in it")
                : before?.At > first.At ? (before.At, $"that commit builds on one of {Moment.Write(before.At)}")
                : first.WrittenAt < first.At ? (first.WrittenAt, $"that commit was first made {Moment.Write(first.WrittenAt)}, and then amended or rebased")
                : null,
            Earlier = [.. changes.Where(one => different.Contains(one.Id)).Select(one => (one.Id[..IdLength], one.At))],
        };
        // An older branch is usually one that was abandoned.
        if (aside is not [var (tip, id, time, _, _), ..] || !different.Contains(id) || (changes.Count > 0 && time < first.At)) return state;
        string name = PlainText.Line(others.Find(branch => branch[0] == tip)?[1].Split('/', 3)[^1] ?? tip, most: 100);
        return state with
        {
            LaterBranch = name,
            Note = $"The branch {name} has later work on this lab, from {Moment.Write(time)}, which is not graded.",
        };

        List<Change> Log(int count, string[] arguments) =>
        [
            .. git(["log", $"-{count}", "--no-show-signature", "--format=%S %H %cI %aI %P", .. arguments], mayFail: true)
                .TakeWhile(line => line.Length >= 4 && TimeOf(line[2]) is not null)
                .Select(line => new Change(
                    line[0], line[1], TimeOf(line[2])!.Value, TimeOf(line[3]) ?? DateTimeOffset.MaxValue, line.Length > 4)),
        ];
    }

    private static DateTimeOffset? TimeOf(string text) =>
        DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var at) ? at : null;

    // Returns the words of each line.
    private static string[][] Git(string[] arguments, string input, bool mayFail, string scratch, string objects)
    {
        var start = new ProcessStartInfo("git", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.Environment["GIT_DIR"] = scratch;
        start.Environment["GIT_OBJECT_DIRECTORY"] = objects;
        start.Environment["GIT_NO_LAZY_FETCH"] = "1";
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        using (process.StandardInput) process.StandardInput.Write(input);
        bool hasEnded = process.WaitForExit(TimeLimits.Git);
        if (!hasEnded) process.Kill();
        Task.WaitAll(output, error);
        // A comparison that failed would seem to have found no difference.
        if (!hasEnded || (!mayFail && process.ExitCode != 0)) throw new IOException();
        return [.. output.Result.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(line => line.Split(' ', '\t'))];
    }

    private delegate string[][] GitCall(string[] arguments, string input = "", bool mayFail = false);

    // A commit, with the argument from which Git reached it, and the committer's and the author's dates.
    private sealed record Change(string Tip, string Id, DateTimeOffset At, DateTimeOffset WrittenAt, bool HasParent);
}

/// <summary>The commit that a clone has checked out.</summary>
/// <param name="Commit">The commit; null if it is unknown.</param>
/// <param name="At">The date of the first commit that has the graded sources; null if it is unknown.</param>
internal sealed record CloneState(string? Commit, DateTimeOffset? At)
{
    /// <summary>The start of that commit's id.</summary>
    public string FirstCommit { get; init; } = "";

    /// <summary>Another time that the sources may have, with the reason; null if the history leaves no doubt.</summary>
    public (DateTimeOffset At, string Reason)? Doubt { get; init; }

    /// <summary>The commits that have other sources, the latest first.</summary>
    public IReadOnlyList<(string Commit, DateTimeOffset At)> Earlier { get; init; } = [];

    /// <summary>The branch that has later work on the labs; null for most clones.</summary>
    public string? LaterBranch { get; init; }

    /// <summary>A sentence about work that is not graded, or about why the time is unknown; null for most clones.</summary>
    public string? Note { get; init; }
}
