using System.Runtime.InteropServices;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Asks Linux what it offers, without any code of the sandbox.</summary>
internal static class ThisKernel
{
    /// <summary>The parts of the sandbox that must be active here. A separate network is left out, because it depends on rights.</summary>
    public static SandboxFeatures Offers =>
        SandboxFeatures.Memory | SandboxFeatures.Environment | SandboxFeatures.Session
        | (HasFilters ? SandboxFeatures.Programs | SandboxFeatures.Sockets : SandboxFeatures.None)
        | (HasFilters && Landlock >= 3 ? SandboxFeatures.Files : SandboxFeatures.None)
        | (HasFilters || Landlock >= 4 ? SandboxFeatures.Tcp : SandboxFeatures.None)
        | (Landlock >= 1 ? SandboxFeatures.Reads : SandboxFeatures.None)
        | (Landlock >= 6 ? SandboxFeatures.Signals : SandboxFeatures.None);

    /// <summary>The version of Landlock; negative if it is missing or disabled.</summary>
    public static long Landlock => Call(number: 444, 0, 0, flags: 1);

    /// <summary>Whether this process may create a network, which needs CAP_SYS_ADMIN.</summary>
    public static bool AllowsNetworks =>
        File.Exists("/proc/self/ns/net") && (Convert.ToUInt64(Status("/proc/self", "CapEff"), 16) & (1 << 21)) != 0;

    /// <summary>Whether seccomp can filter system calls, on a processor that the grader knows.</summary>
    public static bool HasFilters =>
        Status("/proc/self", "Seccomp_filters") is not null
        && RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.Arm64;

    /// <summary>Reads a value of the status of a process or thread; returns null if there is none.</summary>
    public static string? Status(string folder, string name) =>
        File.ReadLines($"{folder}/status").Select(line => line.Split(':', 2)).FirstOrDefault(parts => parts[0] == name)?[1].Trim();

    [DllImport("libc", EntryPoint = "syscall")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern long Call(nint number, nint rules, nint size, nuint flags);
}
