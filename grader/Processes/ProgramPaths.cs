using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Labs.Grader.Processes;

/// <summary>The files and folders that each process of the grader reads on Linux, whatever its work is.</summary>
internal static class ProgramPaths
{
    // A path that this system lacks is ignored.
    private static readonly string[] OfSystem =
    [
        // Libraries, and how they are found.
        "/lib", "/lib64", "/usr/lib", "/usr/lib64", "/usr/local/lib", "/nix/store", "/gnu/store", "/etc/ld.so.cache", "/etc/dotnet",
        // The settings of OpenSSL, but not the keys beside them.
        "/etc/ssl/openssl.cnf", "/etc/pki/tls/openssl.cnf", "/etc/pki/tls/openssl.d", "/etc/crypto-policies", "/usr/share/crypto-policies",
        "/etc/localtime", "/usr/share/zoneinfo", "/dev/null", "/dev/random", "/dev/urandom",
        // The process itself, and the processors and the memory that it may use.
        "/proc/self", "/proc/cpuinfo", "/proc/meminfo", "/proc/stat", "/proc/sys/crypto", "/proc/sys/vm",
        "/sys/devices/system", "/sys/fs/cgroup", "/sys/kernel/mm",
    ];

    /// <summary>All paths; none on other systems.</summary>
    public static IReadOnlyList<string> All => field ??= OperatingSystem.IsLinux()
        ? [.. OfSystem, AppContext.BaseDirectory, Environment.ProcessPath!, .. OfDotnet(), .. LoadedLibraries()]
        : [];

    /// <summary>Lists the assemblies of the grader's program and of the runtime.</summary>
    public static IEnumerable<string> Assemblies() => ((string[])[AppContext.BaseDirectory, RuntimeEnvironment.GetRuntimeDirectory()])
        .SelectMany(folder => Directory.EnumerateFiles(folder, "*.dll"));

    /// <summary>Returns the path that makes a file readable in each sandbox; null if there is none.</summary>
    public static string? Covering(string file) => All.FirstOrDefault(path => RealPath.IsIn(file, path));

    // Only parts of .NET's folder, because it may have been unpacked into a folder with other files.
    private static IEnumerable<string> OfDotnet()
    {
        string runtime = RuntimeEnvironment.GetRuntimeDirectory();
        string?[] roots =
        [
            Path.GetFullPath(Path.Combine(runtime, "../../..")),
            Path.GetFileName(Environment.ProcessPath) == "dotnet" ? Path.GetDirectoryName(Environment.ProcessPath) : null,
            Environment.GetEnvironmentVariable("DOTNET_ROOT"),
        ];
        return roots.OfType<string>().Where(Path.IsPathFullyQualified).Distinct()
            .SelectMany(root => (string[])[Path.Combine(root, "host"), Path.Combine(root, "shared")])
            .Append(runtime);
    }

    // Conda, Homebrew and Snap have libraries in other places. A child process needs the same ones as this process.
    private static IEnumerable<string> LoadedLibraries()
    {
        // This loads OpenSSL.
        _ = SHA256.HashData([]);
        return File.ReadLines("/proc/self/maps")
            .Select(line => line.IndexOf('/', StringComparison.Ordinal) is >= 0 and var start ? line[start..] : "")
            .Where(path => path.EndsWith(".so", StringComparison.Ordinal) || path.Contains(".so.", StringComparison.Ordinal))
            .Distinct();
    }
}
