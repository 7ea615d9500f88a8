using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Labs.Grader.Processes;

/// <summary>Lists the files and folders that any process of the grader must be able to read on Linux in order to run at all.</summary>
/// <remarks>The sandbox forbids reading everything else, apart from the files of the process's particular job. A folder includes all that
/// is below it, and a submission can read these paths too. So keep each entry as narrow as possible.</remarks>
internal static class ProgramPaths
{
    // A path that this system lacks is ignored.
    private static readonly string[] SystemPaths =
    [
        // Shared libraries, and the files that say where libraries and .NET are installed.
        "/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/local/lib", "/nix/store", "/gnu/store", "/etc/ld.so.cache", "/etc/dotnet",
        // The settings of OpenSSL, but not the private keys beside them.
        "/etc/ssl/openssl.cnf", "/etc/pki/tls/openssl.cnf", "/etc/pki/tls/openssl.d", "/etc/crypto-policies", "/usr/share/crypto-policies",
        // Time zones, and harmless devices.
        "/etc/localtime", "/usr/share/zoneinfo", "/dev/null", "/dev/random", "/dev/urandom",
        // Information about the process itself, and about the processors and memory available to it.
        "/proc/self", "/proc/cpuinfo", "/proc/meminfo", "/proc/stat", "/proc/sys/crypto", "/proc/sys/vm",
        "/sys/devices/system", "/sys/fs/cgroup", "/sys/kernel/mm",
    ];

    /// <summary>The paths that every sandboxed process may read; empty on systems other than Linux.</summary>
    public static IReadOnlyList<string> All => field ??= OperatingSystem.IsLinux()
        ? [.. SystemPaths, AppContext.BaseDirectory, Environment.ProcessPath!, .. DotnetFolders(), .. LoadedLibraries()]
        : [];

    /// <summary>Lists the assemblies of the grader's program and of the runtime.</summary>
    public static IEnumerable<string> Assemblies() => ((string[])[AppContext.BaseDirectory, RuntimeEnvironment.GetRuntimeDirectory()])
        .SelectMany(folder => Directory.EnumerateFiles(folder, "*.dll"));

    /// <summary>Returns the entry of <see cref="All"/> that exposes a file to every sandboxed process; null if there is none.</summary>
    /// <remarks>Symbolic links are resolved before the paths are compared.</remarks>
    public static string? Covering(string file) => All.FirstOrDefault(path => RealPath.IsIn(file, path));

    // Allow only the needed subfolders of .NET's installation, because .NET may have been unpacked into a folder that holds other files.
    private static IEnumerable<string> DotnetFolders()
    {
        string runtime = RuntimeEnvironment.GetRuntimeDirectory();
        string?[] roots =
        [
            // The runtime is in <root>/shared/Microsoft.NETCore.App/<version>.
            Path.GetFullPath(Path.Combine(runtime, "../../..")),
            Path.GetFileName(Environment.ProcessPath) == "dotnet" ? Path.GetDirectoryName(Environment.ProcessPath) : null,
            Environment.GetEnvironmentVariable("DOTNET_ROOT"),
        ];
        return roots.OfType<string>().Where(Path.IsPathFullyQualified).Distinct()
            .SelectMany(root => (string[])[Path.Combine(root, "host"), Path.Combine(root, "shared")])
            .Append(runtime);
    }

    // Conda, Homebrew and Snap keep shared libraries in unusual places. A child needs the same libraries as this process, so list those
    // that are mapped into this process.
    private static IEnumerable<string> LoadedLibraries()
    {
        // OpenSSL is loaded on first use. Force that, so that it appears in the list.
        _ = SHA256.HashData([]);
        // A line that describes a mapped file ends with the file's absolute path.
        return File.ReadLines("/proc/self/maps")
            .Select(line => line.IndexOf('/', StringComparison.Ordinal) is >= 0 and var start ? line[start..] : "")
            .Where(path => path.EndsWith(".so", StringComparison.Ordinal) || path.Contains(".so.", StringComparison.Ordinal))
            .Distinct();
    }
}
