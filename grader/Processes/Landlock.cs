using System.Runtime.InteropServices;
using Labs.Reporting;

namespace Labs.Grader.Processes;

/// <summary>The part of the sandbox that uses Linux's Landlock: for reading and changing files, TCP ports and signals.</summary>
internal static class Landlock
{
    // The C library has no functions for these system calls. Their numbers are the same on all processors.
    private const nint CreateRuleset = 444;
    private const nint AddRule = 445;
    private const nint RestrictSelf = 446;

    private const uint AskVersion = 1;

    // Flags of open.
    private const int CloseOnRestart = 0x80000;
    private const int PathOnly = 0x200000;
    private const int NonBlocking = 0x800;

    // Types of rules in <linux/landlock.h>.
    private const nint BelowFolder = 1;
    private const nint OnPort = 2;

    // Access rights in <linux/landlock.h>: reading; listing; writing, removing and creating; moving; truncating.
    private const ulong ReadFiles = 0x4;
    private const ulong ListFolders = 0x8;
    private const ulong ChangeFiles = 0x1FF2;
    private const ulong MoveFiles = 0x2000;
    private const ulong CutFiles = 0x4000;
    private const ulong BindAndConnect = 3;
    private const ulong SocketsAndSignals = 3;

    /// <summary>Restricts the current thread, and the threads and programs that it starts, as far as this kernel can.</summary>
    /// <param name="access">The access that remains allowed.</param>
    /// <returns>The active features.</returns>
    public static SandboxFeatures RestrictThread(SandboxAccess access) =>
        Restrict(CanLimitReads(access) ? access : access with { Readable = null });

    /// <summary>Keeps the readable paths open for the rest of this process's life, also through a restart.</summary>
    /// <remarks>A rule belongs to an inode. In <c>/proc</c>, and on the drives of Windows under WSL, a path keeps its inode only while it
    /// is open.</remarks>
    public static void HoldPaths(SandboxAccess access)
    {
        foreach (string path in access.Readable ?? []) _ = OpenFile(path, PathOnly);
        if (access.Folder is { } folder) _ = OpenFile(folder, PathOnly);
    }

    // On a file system whose rules don't work, the process couldn't load its own program. A thread that ends tries the rules first.
    // A folder may open although its files don't.
    private static bool CanLimitReads(SandboxAccess access)
    {
        if (access.Readable is null) return false;
        string[] paths =
            [.. access.Readable.Concat(ProgramPaths.Assemblies()).Append(access.Folder).OfType<string>().Where(CanRead)];
        bool works = false;
        var thread = new Thread(() => works = Restrict(access) != SandboxFeatures.None && Array.TrueForAll(paths, CanRead));
        thread.Start();
        thread.Join();
        return works;
    }

    private static bool CanRead(string path) => OpenFile(path, CloseOnRestart | NonBlocking) is >= 0 and var file && Libc.Close(file) == 0;

    private static SandboxFeatures Restrict(SandboxAccess access)
    {
        long version = Ask(CreateRuleset, 0, 0, AskVersion);
        if (version < 1) return SandboxFeatures.None;
        var (active, rules) = (SandboxFeatures.None, new Ruleset { FileAccess = ChangeFiles });
        if (access.Readable is not null) (rules.FileAccess, active) = (rules.FileAccess | ReadFiles | ListFolders, SandboxFeatures.Reads);
        if (version >= 2) rules.FileAccess |= MoveFiles;
        if (version >= 3) (rules.FileAccess, active) = (rules.FileAccess | CutFiles, active | SandboxFeatures.Files);
        if (version >= 4) (rules.Network, active) = (BindAndConnect, active | SandboxFeatures.Tcp);
        if (version >= 6) (rules.Scopes, active) = (SocketsAndSignals, active | SandboxFeatures.Signals);
        nint size = version >= 6 ? 3 * sizeof(ulong) : version >= 4 ? 2 * sizeof(ulong) : sizeof(ulong);
        long handle = Create(CreateRuleset, ref rules, size, 0);
        if (handle < 0) return SandboxFeatures.None;
        AllowAccess((nint)handle, rules, access);
        bool isApplied = Apply(RestrictSelf, (nint)handle, 0) == 0;
        _ = Libc.Close((int)handle);
        return isApplied ? active : SandboxFeatures.None;
    }

    // If a path or port can't be allowed, it stays blocked, and the code that needs it reports the error.
    private static void AllowAccess(nint ruleset, Ruleset rules, SandboxAccess access)
    {
        if (access.Folder is { } folder) AllowPath(ruleset, folder, rules.FileAccess);
        // The kernel refuses the right to list a file.
        foreach (string path in access.Readable ?? [])
            AllowPath(ruleset, path, Directory.Exists(path) ? ReadFiles | ListFolders : ReadFiles);
        foreach (int port in rules.Network == 0 ? [] : access.Ports)
        {
            var on = new PortRule { Access = rules.Network, Port = (ulong)port };
            _ = Allow(AddRule, ruleset, OnPort, ref on, 0);
        }
    }

    private static void AllowPath(nint ruleset, string path, ulong rights)
    {
        var below = new FolderRule { Access = rights, Folder = OpenFile(path, PathOnly | CloseOnRestart) };
        if (below.Folder < 0) return;
        _ = Allow(AddRule, ruleset, BelowFolder, ref below, 0);
        _ = Libc.Close(below.Folder);
    }

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Ask(nint number, nint rules, nint size, nuint flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Create(nint number, ref Ruleset rules, nint size, nuint flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Apply(nint number, nint handle, nuint flags);

    [DllImport("libc", EntryPoint = "open", CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    private static extern int OpenFile([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Allow(nint number, nint ruleset, nint kind, ref FolderRule rule, nint flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Allow(nint number, nint ruleset, nint kind, ref PortRule rule, nint flags);

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private struct FolderRule
    {
        public ulong Access;
        public int Folder;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct PortRule
    {
        public ulong Access;
        public ulong Port;
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct Ruleset
    {
        public ulong FileAccess;
        public ulong Network;
        public ulong Scopes;
    }
}
