using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Labs.Grader.Processes;
using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>The compiler's answers to earlier commands of this user, with one file for each job.</summary>
/// <remarks>A file's name is a hash of the job and of the grader's program, so a file is never out of date. A missing, damaged or
/// unwritable file only costs the time to compile. But an answer is trusted: a student who could plant one would have forbidden code pass
/// the check. So the folder must be private to the user, and callers must not use a cache that <see cref="CameWith"/> a
/// submission.</remarks>
/// <param name="bytesMax">The size above which the files that were used longest ago are deleted.</param>
internal sealed class CheckCache(string folder, long bytesMax = 32 * 1024 * 1024)
{
    /// <summary>The environment variable that names another folder for the cache, or turns it off.</summary>
    public const string Variable = "LABS_CACHE";

    private const string Extension = ".checked";

    // Systems limit the path of a socket to a little more than this number of bytes.
    private const int SocketPathMax = 100;

    // No compiler runs for a kept answer, so it must not lower the features of the sandbox that the command's workers have.
    private const SandboxFeatures AllSandboxFeatures = ~SandboxFeatures.None;
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The grader whose answers these are.</summary>
    public ProgramFiles Program { get; init; } = ProgramFiles.Own;

    /// <summary>The path at which the <see cref="CompilerServer"/> of this program listens; null if it can't have one.</summary>
    /// <remarks>On Windows, a running program can't be replaced or deleted, so no process stays.</remarks>
    public string? ServerSocket
    {
        get
        {
            if (OperatingSystem.IsWindows()) return null;
            // Several machines may share a home folder.
            byte[] hash = HMACSHA256.HashData(Program.Hash, Encoding.UTF8.GetBytes($"{Environment.MachineName} {Program.Times}"));
            string path = Path.Combine(folder, Convert.ToHexStringLower(hash.AsSpan(0, 8)));
            return Encoding.UTF8.GetByteCount(path) <= SocketPathMax ? path : null;
        }
    }

    /// <summary>Finds the user's cache; returns null if there is no place for one, or if it is turned off.</summary>
    public static CheckCache? OfUser(Func<string, string?> variable)
    {
        string? caches = variable(Variable) is { Length: > 0 } given ? given : StandardFolder(variable);
        // This refuses 'off', and other relative paths, which could lead into a submission.
        return caches is not null && Path.IsPathFullyQualified(caches) ? new CheckCache(Path.Combine(caches, "checked")) : null;
    }

    /// <summary>Whether the cache lies in a submission, or in a repository that contains the submission.</summary>
    /// <remarks>This happens, for example, in a container that has the student's repository as its home folder.</remarks>
    /// <param name="submission">The submission's folder.</param>
    /// <param name="labs">The names of the course's labs.</param>
    public bool CameWith(string submission, IReadOnlyList<string> labs) =>
        EnclosingRepositories.Of(submission, labs).Prepend(submission).Any(uploaded => RealPath.IsIn(folder, uploaded));

    /// <summary>Returns the answer to a job; null if it has not been kept.</summary>
    public CompileReport? Find(CompileJob job)
    {
        try
        {
            byte[] key = KeyOf(job);
            string path = PathOf(key);
            if (!File.Exists(path) || !IsPrivate()) return null;
            // A file has a checksum, and then the answer as JSON.
            byte[] file = File.ReadAllBytes(path);
            byte[] content = file[Math.Min(SHA256.HashSizeInBytes, file.Length)..];
            if (!file.AsSpan().StartsWith(HMACSHA256.HashData(key, content))) return null;
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            var report = JsonSerializer.Deserialize(content, CompilerJson.Default.CompileReport);
            return report?.Submission is { } kept ? new CompileReport(kept with { Sandbox = AllSandboxFeatures }) : report;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Keeps the answer to a job, unless the machine or its limits have decided it.</summary>
    public void Keep(CompileJob job, CompileReport report)
    {
        bool dependsOnlyOnJob = report.Submission is not null || report.Refused is not null;
        if (!dependsOnlyOnJob) return;
        if (!TryPrepare()) return;
        try
        {
            byte[] key = KeyOf(job);
            byte[] content = JsonSerializer.SerializeToUtf8Bytes(report, CompilerJson.Default.CompileReport);
            byte[] signed = [.. HMACSHA256.HashData(key, content), .. content];
            // With this extension, what a killed command leaves is deleted like any old file.
            OutputFile.Replace(PathOf(key), file => file.Write(signed), $".{Path.GetRandomFileName()}{Extension}");
            Trim();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The next command compiles again.
        }
    }

    /// <summary>Creates the folder if it is missing, and returns whether it can be used.</summary>
    /// <remarks>It can't if the grader was rebuilt while this command ran: a new compiler's answers don't belong to the old hash.</remarks>
    public bool TryPrepare()
    {
        try
        {
            if (OperatingSystem.IsWindows()) Directory.CreateDirectory(folder);
            else Directory.CreateDirectory(folder, OnlyOwner);
            return IsPrivate() && !Program.HaveChanged;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string? StandardFolder(Func<string, string?> variable)
    {
        if (variable("XDG_CACHE_HOME") is { Length: > 0 } caches) return Path.Combine(caches, "labs");
        if (OperatingSystem.IsWindows()) return variable("LOCALAPPDATA") is { } local ? Path.Combine(local, "labs") : null;
        return variable("HOME") is { } home ? Path.Combine(home, OperatingSystem.IsMacOS() ? "Library/Caches" : ".cache", "labs") : null;
    }

    private byte[] KeyOf(CompileJob job) =>
        HMACSHA256.HashData(Program.Hash, JsonSerializer.SerializeToUtf8Bytes(job, CompilerJson.Default.CompileJob));

    private string PathOf(byte[] key) => Path.Combine(folder, Convert.ToHexStringLower(key) + Extension);

    // Someone else may have made the folder, for example in /tmp. Git and archives create folders that others can read.
    // Only root can open such a folder of another user.
    private bool IsPrivate() => OperatingSystem.IsWindows()
        || ((File.GetUnixFileMode(folder) & ~UnixFileMode.SetGroup) == OnlyOwner
            && (!Environment.IsPrivilegedProcess || FileOwner.IsRoot(folder)));

    private void Trim()
    {
        long bytes = 0;
        foreach (var file in new DirectoryInfo(folder).GetFiles($"*{Extension}").OrderByDescending(file => file.LastWriteTimeUtc))
        {
            bytes += file.Length;
            if (bytes > bytesMax) file.Delete();
        }
    }
}
