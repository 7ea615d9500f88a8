using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Labs.Grader.Processes;
using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>A per-user disk cache of compile results, so that a command need not compile and check unchanged sources again.</summary>
/// <remarks>
/// <para>Each <see cref="CompileJob"/> gets one file, named after a hash of the job and of the grader's own binaries, so an entry never
/// goes stale. A missing, damaged or unwritable file only costs the time to compile again.</para>
/// <para>A cached result is trusted, and its checksum detects only damage, not forgery. A student who could plant an entry would get
/// forbidden code past the check. So the folder must be private to the user, and callers must not use the cache for a submission if
/// <see cref="MayComeFrom"/> returns true.</para>
/// </remarks>
/// <param name="bytesMax">The total size above which the least recently used entries are deleted.</param>
internal sealed class CompileCache(string folder, long bytesMax = 32 * 1024 * 1024)
{
    /// <summary>The environment variable that moves the cache to an absolute path, or disables it with <c>off</c>.</summary>
    public const string Variable = "LABS_CACHE";

    private const string Extension = ".checked";

    // Operating systems limit the path of a Unix domain socket to a little more than this many bytes.
    private const int SocketPathMax = 100;

    // A grade lists a sandbox feature only if both the compiler's process and the processes that ran the trials had it. On a cache hit no
    // compiler runs, so the result claims every feature, and only the trials' processes count.
    private const SandboxFeatures AllSandboxFeatures = ~SandboxFeatures.None;
    private const UnixFileMode OnlyOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The grader's own binaries, whose hash is part of every key.</summary>
    public GraderFingerprint Fingerprint { get; init; } = GraderFingerprint.Current;

    /// <summary>The socket path of the background compiler (<see cref="CompilerServer"/>) for this build of the grader; null on Windows, or
    /// if the path would be too long.</summary>
    /// <remarks>Windows can't replace or delete a running program, so the grader leaves no background process there.</remarks>
    public string? ServerSocket
    {
        get
        {
            if (OperatingSystem.IsWindows()) return null;
            // The machine's name is included because several machines may share a home folder. Times, the modification times of the
            // grader's files, gives every rebuild a new server. Only 8 bytes of the hash are used, to keep the path short.
            byte[] hash = HMACSHA256.HashData(Fingerprint.Hash, Encoding.UTF8.GetBytes($"{Environment.MachineName} {Fingerprint.Times}"));
            string path = Path.Combine(folder, Convert.ToHexStringLower(hash.AsSpan(0, 8)));
            return Encoding.UTF8.GetByteCount(path) <= SocketPathMax ? path : null;
        }
    }

    /// <summary>Locates the current user's cache; returns null if it is disabled, or if there is no place for it.</summary>
    /// <param name="variable">Looks up an environment variable.</param>
    public static CompileCache? OfUser(Func<string, string?> variable)
    {
        string? caches = variable(Variable) is { Length: > 0 } given ? given : StandardFolder(variable);
        // Requiring an absolute path rejects 'off', and also any other relative path, which could lead into a submission.
        return caches is not null && Path.IsPathFullyQualified(caches) ? new CompileCache(Path.Combine(caches, "checked")) : null;
    }

    /// <summary>Whether the cache lies inside a submission or a repository around it, so that the student may have supplied its
    /// files.</summary>
    /// <remarks>This happens, for example, in a container whose home folder is the student's repository.</remarks>
    /// <param name="submission">The submission's folder.</param>
    /// <param name="labs">The names of the course's labs.</param>
    public bool MayComeFrom(string submission, IReadOnlyList<string> labs) =>
        EnclosingRepositories.Of(submission, labs).Prepend(submission).Any(uploaded => RealPath.IsIn(folder, uploaded));

    /// <summary>Returns the cached result of a job; null if there is no usable entry.</summary>
    public CompileReport? Find(CompileJob job)
    {
        try
        {
            byte[] key = KeyOf(job);
            string path = PathOf(key);
            if (!File.Exists(path) || !IsPrivate()) return null;
            // An entry consists of a checksum, followed by the report as JSON. The checksum is an HMAC, so it covers the key too.
            byte[] file = File.ReadAllBytes(path);
            byte[] content = file[Math.Min(SHA256.HashSizeInBytes, file.Length)..];
            if (!file.AsSpan().StartsWith(HMACSHA256.HashData(key, content))) return null;
            // Trim treats the write time as the time of last use.
            File.SetLastWriteTimeUtc(path, DateTime.UtcNow);
            var report = JsonSerializer.Deserialize(content, CompilerJson.Default.CompileReport);
            return report?.Submission is { } cached ? new CompileReport(cached with { Sandbox = AllSandboxFeatures }) : report;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Caches a job's result if it is a success or a compile error. Other failures, such as running out of time, may depend on the
    /// machine, and are not cached.</summary>
    public void Store(CompileJob job, CompileReport report)
    {
        // Submission is set after a success, and Refused after a compile error.
        bool dependsOnlyOnJob = report.Submission is not null || report.Refused is not null;
        if (!dependsOnlyOnJob) return;
        if (!TryPrepare()) return;
        try
        {
            byte[] key = KeyOf(job);
            byte[] content = JsonSerializer.SerializeToUtf8Bytes(report, CompilerJson.Default.CompileReport);
            byte[] entry = [.. HMACSHA256.HashData(key, content), .. content];
            // Replace writes a temporary file, whose name ends in the last argument, and then renames it. That ending has the extension of
            // an entry, so that Trim eventually deletes the file if this command is killed.
            OutputFile.Replace(PathOf(key), file => file.Write(entry), $".{Path.GetRandomFileName()}{Extension}");
            Trim();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The next command compiles again.
        }
    }

    /// <summary>Creates the folder if it is missing, and returns whether results may be stored there.</summary>
    /// <remarks>The folder must be private. Also, the grader must not have been rebuilt while this command ran, or the new compiler's
    /// results would be stored under the old hash.</remarks>
    public bool TryPrepare()
    {
        try
        {
            if (OperatingSystem.IsWindows()) Directory.CreateDirectory(folder);
            else Directory.CreateDirectory(folder, OnlyOwner);
            return IsPrivate() && !Fingerprint.HasChanged;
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
        HMACSHA256.HashData(Fingerprint.Hash, JsonSerializer.SerializeToUtf8Bytes(job, CompilerJson.Default.CompileJob));

    private string PathOf(byte[] key) => Path.Combine(folder, Convert.ToHexStringLower(key) + Extension);

    // Someone else may have created the folder, for example in /tmp, so accept only mode 700. That also rules out folders that come from
    // Git or from an archive, which others can read.
    // The mode is enough for an ordinary user, who can't open another user's private folder. Root can, so root must also check the owner.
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
