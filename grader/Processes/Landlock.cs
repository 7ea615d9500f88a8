using System.Runtime.InteropServices;
using Labs.Reporting;

namespace Labs.Grader.Processes;

/// <summary>The part of the sandbox that limits access to files, TCP ports and signals, using Linux's Landlock.</summary>
/// <remarks>
/// <para>Landlock lets an unprivileged thread give up rights for good. The thread creates a <i>ruleset</i> that names the rights to deny
/// (the <i>handled</i> rights), adds <i>rules</i> that allow them again for certain paths and ports, and applies the ruleset to itself.
/// Threads that already exist are not affected; <see cref="ProcessSandbox"/> deals with those.</para>
/// <para>Landlock's ABI has grown from version to version, and a kernel rejects a ruleset with rights that it doesn't know. So this class
/// requests only what the running kernel supports. Instead of failing, it returns the active protections as <see cref="SandboxFeatures"/>
/// flags. The grader trusts these flags, so never return one whose rights are not all denied.</para>
/// </remarks>
internal static class Landlock
{
    // The C library has no functions for these system calls. Their numbers are the same on all architectures.
    private const nint SysCreateRuleset = 444; // __NR_landlock_create_ruleset
    private const nint SysAddRule = 445; // __NR_landlock_add_rule
    private const nint SysRestrictSelf = 446; // __NR_landlock_restrict_self

    // From <fcntl.h>.
    private const int OpenCloseOnExec = 0x80000; // O_CLOEXEC
    private const int OpenPath = 0x200000; // O_PATH
    private const int OpenNonBlock = 0x800; // O_NONBLOCK

    // From <linux/landlock.h>; see landlock(7).
    private const uint CreateRulesetVersion = 1; // LANDLOCK_CREATE_RULESET_VERSION
    private const nint RulePathBeneath = 1; // LANDLOCK_RULE_PATH_BENEATH
    private const nint RuleNetPort = 2; // LANDLOCK_RULE_NET_PORT
    private const ulong FsWriteFile = 1 << 1; // LANDLOCK_ACCESS_FS_WRITE_FILE
    private const ulong FsReadFile = 1 << 2; // LANDLOCK_ACCESS_FS_READ_FILE
    private const ulong FsReadDir = 1 << 3; // LANDLOCK_ACCESS_FS_READ_DIR
    private const ulong FsRemoveDir = 1 << 4; // LANDLOCK_ACCESS_FS_REMOVE_DIR
    private const ulong FsRemoveFile = 1 << 5; // LANDLOCK_ACCESS_FS_REMOVE_FILE
    private const ulong FsMakeChar = 1 << 6; // LANDLOCK_ACCESS_FS_MAKE_CHAR
    private const ulong FsMakeDir = 1 << 7; // LANDLOCK_ACCESS_FS_MAKE_DIR
    private const ulong FsMakeReg = 1 << 8; // LANDLOCK_ACCESS_FS_MAKE_REG
    private const ulong FsMakeSock = 1 << 9; // LANDLOCK_ACCESS_FS_MAKE_SOCK
    private const ulong FsMakeFifo = 1 << 10; // LANDLOCK_ACCESS_FS_MAKE_FIFO
    private const ulong FsMakeBlock = 1 << 11; // LANDLOCK_ACCESS_FS_MAKE_BLOCK
    private const ulong FsMakeSym = 1 << 12; // LANDLOCK_ACCESS_FS_MAKE_SYM
    private const ulong FsRefer = 1 << 13; // LANDLOCK_ACCESS_FS_REFER
    private const ulong FsTruncate = 1 << 14; // LANDLOCK_ACCESS_FS_TRUNCATE
    private const ulong NetBindTcp = 1 << 0; // LANDLOCK_ACCESS_NET_BIND_TCP
    private const ulong NetConnectTcp = 1 << 1; // LANDLOCK_ACCESS_NET_CONNECT_TCP
    private const ulong ScopeAbstractUnixSocket = 1 << 0; // LANDLOCK_SCOPE_ABSTRACT_UNIX_SOCKET
    private const ulong ScopeSignal = 1 << 1; // LANDLOCK_SCOPE_SIGNAL

    // All the rights to change files that exist in version 1 of the ABI.
    private const ulong FsChangeRights =
        FsWriteFile | FsRemoveDir | FsRemoveFile | FsMakeChar | FsMakeDir | FsMakeReg | FsMakeSock | FsMakeFifo | FsMakeBlock | FsMakeSym;

    /// <summary>Restricts the current thread, and the threads and programs that it starts later, as far as this kernel can.</summary>
    /// <remarks>Reading stays unrestricted if the process would otherwise lose files that it needs.</remarks>
    /// <param name="access">What stays allowed: reading the paths in <c>Readable</c> (everything, if that is null), reading and changing
    /// files in <c>Folder</c>, and using the TCP <c>Ports</c>.</param>
    /// <returns>The active features.</returns>
    public static SandboxFeatures RestrictThread(SandboxAccess access) =>
        Restrict(CanLimitReads(access) ? access : access with { Readable = null });

    /// <summary>Keeps the allowed paths open for the rest of this process's life, even across <c>execv</c>, by deliberately leaking their
    /// descriptors.</summary>
    /// <remarks>A rule is attached to an inode, not to a path. In <c>/proc</c>, and on Windows drives under WSL, a path keeps its inode
    /// only while it is open, so its rule could otherwise stop working. Call this before <see cref="RestrictThread"/>.</remarks>
    public static void HoldPaths(SandboxAccess access)
    {
        foreach (string path in access.Readable ?? []) _ = Open(path, OpenPath);
        if (access.Folder is { } folder) _ = Open(folder, OpenPath);
    }

    // On some file systems, rules have no effect, so limiting reads would keep the process from loading its own assemblies. A restriction
    // can't be undone, so try it on a throwaway thread, and check that the paths which were readable before still are.
    private static bool CanLimitReads(SandboxAccess access)
    {
        if (access.Readable is null) return false;
        // A folder may open although its files don't, so also check each assembly of the grader and of .NET.
        string[] paths =
            [.. access.Readable.Concat(ProgramPaths.Assemblies()).Append(access.Folder).OfType<string>().Where(CanRead)];
        bool canStillRead = false;
        var thread = new Thread(() => canStillRead = Restrict(access) != SandboxFeatures.None && Array.TrueForAll(paths, CanRead));
        thread.Start();
        thread.Join();
        return canStillRead;
    }

    private static bool CanRead(string path) => Open(path, OpenCloseOnExec | OpenNonBlock) is >= 0 and var file && Libc.Close(file) == 0;

    private static SandboxFeatures Restrict(SandboxAccess access)
    {
        // With this flag, the call creates nothing and returns the ABI version, or -1 if Landlock is unavailable.
        long version = QueryVersion(SysCreateRuleset, attributes: 0, size: 0, CreateRulesetVersion);
        if (version < 1) return SandboxFeatures.None;
        var (denied, active) = RightsToDeny(version, limitsReads: access.Readable is not null);
        // Older kernels know only the first fields of the struct: version 4 added HandledAccessNet, and version 6 added Scoped.
        nint size = sizeof(ulong) * version switch { >= 6 => 3, >= 4 => 2, _ => 1 };
        long ruleset = CreateRuleset(SysCreateRuleset, ref denied, size, flags: 0);
        if (ruleset < 0) return SandboxFeatures.None;
        AllowAccess((nint)ruleset, denied, access);
        bool isApplied = RestrictSelf(SysRestrictSelf, (nint)ruleset, flags: 0) == 0;
        _ = Libc.Close((int)ruleset);
        return isApplied ? active : SandboxFeatures.None;
    }

    // Chooses the rights to deny under this version of the ABI, and returns the features that they amount to.
    private static (RulesetAttr Denied, SandboxFeatures Active) RightsToDeny(long version, bool limitsReads)
    {
        var denied = new RulesetAttr { HandledAccessFs = FsChangeRights };
        var active = SandboxFeatures.None;
        if (limitsReads)
        {
            denied.HandledAccessFs |= FsReadFile | FsReadDir;
            active |= SandboxFeatures.Reads;
        }

        // "Refer" is the right to move or link a file into another folder. Unlike other rights, it is denied even if it is not handled.
        // Handling it lets a rule allow it in the writable folder.
        if (version >= 2) denied.HandledAccessFs |= FsRefer;
        if (version >= 3)
        {
            // Files count as protected only from this version on, because earlier versions can't forbid truncating them.
            denied.HandledAccessFs |= FsTruncate;
            active |= SandboxFeatures.Files;
        }

        if (version >= 4)
        {
            denied.HandledAccessNet = NetBindTcp | NetConnectTcp;
            active |= SandboxFeatures.Tcp;
        }

        if (version >= 6)
        {
            // This forbids reaching processes outside the sandbox through abstract Unix sockets or signals.
            denied.Scoped = ScopeAbstractUnixSocket | ScopeSignal;
            active |= SandboxFeatures.Signals;
        }

        return (denied, active);
    }

    // Adds the rules. Errors are ignored: the path or port then stays blocked, and the code that needs it reports the problem.
    private static void AllowAccess(nint ruleset, RulesetAttr denied, SandboxAccess access)
    {
        if (access.Folder is { } folder) AllowPath(ruleset, folder, denied.HandledAccessFs);
        // The kernel rejects a rule that grants FsReadDir on anything but a directory.
        foreach (string path in access.Readable ?? [])
            AllowPath(ruleset, path, Directory.Exists(path) ? FsReadFile | FsReadDir : FsReadFile);
        foreach (int port in denied.HandledAccessNet == 0 ? [] : access.Ports)
        {
            var portRule = new NetPortAttr { AllowedAccess = denied.HandledAccessNet, Port = (ulong)port };
            _ = AddPortRule(SysAddRule, ruleset, RuleNetPort, ref portRule, flags: 0);
        }
    }

    private static void AllowPath(nint ruleset, string path, ulong rights)
    {
        var pathRule = new PathBeneathAttr { AllowedAccess = rights, ParentFd = Open(path, OpenPath | OpenCloseOnExec) };
        if (pathRule.ParentFd < 0) return;
        _ = AddPathRule(SysAddRule, ruleset, RulePathBeneath, ref pathRule, flags: 0);
        _ = Libc.Close(pathRule.ParentFd);
    }

    // The variadic syscall(2) is imported once for each list of arguments. Only the number selects the system call.
    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long QueryVersion(nint number, nint attributes, nint size, nuint flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long CreateRuleset(nint number, ref RulesetAttr attributes, nint size, nuint flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long RestrictSelf(nint number, nint ruleset, nuint flags);

    [DllImport("libc", EntryPoint = "open", CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long AddPathRule(nint number, nint ruleset, nint kind, ref PathBeneathAttr rule, nint flags);

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long AddPortRule(nint number, nint ruleset, nint kind, ref NetPortAttr rule, nint flags);

    // struct landlock_path_beneath_attr, which the kernel declares as packed. ParentFd is the file or folder that the rule covers.
    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private struct PathBeneathAttr
    {
        public ulong AllowedAccess;
        public int ParentFd;
    }

    // struct landlock_net_port_attr
    [StructLayout(LayoutKind.Sequential)]
    private struct NetPortAttr
    {
        public ulong AllowedAccess;
        public ulong Port;
    }

    // struct landlock_ruleset_attr
    [StructLayout(LayoutKind.Sequential)]
    private struct RulesetAttr
    {
        public ulong HandledAccessFs;
        public ulong HandledAccessNet;
        public ulong Scoped;
    }
}
