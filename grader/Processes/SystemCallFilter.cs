using System.Runtime.InteropServices;

namespace Labs.Grader.Processes;

/// <summary>The part of the sandbox that uses Linux's seccomp to refuse system calls that <see cref="Landlock"/> doesn't cover:
/// starting programs, opening sockets, and changing the mode, owner, times or attributes of a file.</summary>
/// <remarks>
/// <para>A seccomp filter is a small program in classic BPF, which the kernel runs on every system call. The program loads the call's
/// number or an argument into its accumulator, compares the value, and skips forward until it returns a verdict. This filter is a denylist:
/// a refused call fails with EPERM, and other calls are allowed.</para>
/// <para>Most system calls have different numbers on x64 and Arm64 (see <c>asm/unistd.h</c>), so a new entry usually belongs in both
/// tables. Arm64 lacks old calls such as <c>chmod</c>, so its table is shorter. The filter also applies to the .NET runtime, so it
/// must not refuse a call that the runtime needs.</para>
/// </remarks>
internal static class SystemCallFilter
{
    // From <linux/bpf_common.h>.
    private const ushort Load = 0x20; // BPF_LD | BPF_W | BPF_ABS
    private const ushort And = 0x54; // BPF_ALU | BPF_AND | BPF_K
    private const ushort JumpIfEqual = 0x15; // BPF_JMP | BPF_JEQ | BPF_K
    private const ushort JumpIfAtLeast = 0x35; // BPF_JMP | BPF_JGE | BPF_K
    private const ushort Return = 0x06; // BPF_RET | BPF_K

    // From <linux/seccomp.h>; see seccomp(2). Each argument takes 8 bytes. The filter loads only the first 4, which are the lower half.
    private const uint NrOffset = 0; // offsetof(struct seccomp_data, nr)
    private const uint ArchOffset = 4; // offsetof(struct seccomp_data, arch)
    private const uint ArgsOffset = 16; // offsetof(struct seccomp_data, args)
    private const nint SetModeFilter = 1; // SECCOMP_SET_MODE_FILTER
    private const nint FilterFlagTsync = 1; // SECCOMP_FILTER_FLAG_TSYNC
    private const uint RetAllow = 0x7FFF0000; // SECCOMP_RET_ALLOW
    private const uint RetErrnoEperm = 0x00050001; // SECCOMP_RET_ERRNO | EPERM

    // From <linux/audit.h>.
    private const uint AuditArchX64 = 0xC000003E; // AUDIT_ARCH_X86_64
    private const uint AuditArchArm64 = 0xC00000B7; // AUDIT_ARCH_AARCH64

    // The x32 ABI offers the same calls under numbers with this bit, which would bypass the lists below.
    private const uint X32SyscallBit = 0x40000000; // __X32_SYSCALL_BIT

    // Arguments of socket(2).
    private const uint AfInet = 2; // AF_INET
    private const uint AfInet6 = 10; // AF_INET6
    private const uint SockTypeMask = 0xF; // SOCK_TYPE_MASK
    private const uint SockStream = 1; // SOCK_STREAM
    private const uint IpProtoTcp = 6; // IPPROTO_TCP

    // Requests of ioctl(2) that change the attributes of a file.
    private const uint IocSetFlags = 0x40086602; // FS_IOC_SETFLAGS
    private const uint IocFsSetXattr = 0x401C5820; // FS_IOC_FSSETXATTR

    private static readonly Instruction Allow = new(Return, SkipIfTrue: 0, SkipIfFalse: 0, RetAllow);
    private static readonly Instruction Refuse = new(Return, SkipIfTrue: 0, SkipIfFalse: 0, RetErrnoEperm);

    // These calls have the same numbers on all architectures. io_uring is refused because its operations would bypass the filter.
    private static readonly uint[] RefusedOnAllArchitectures =
    [
        425, // io_uring_setup
        452, // fchmodat2
        463, 466, // setxattrat, removexattrat
        469, // file_setattr
    ];

    private static readonly SyscallTable X64 = new(AuditArchX64, Seccomp: 317, Socket: 41, Ioctl: 16,
    [
        59, 322, // execve, execveat
        53, // socketpair
        90, 91, 268, // chmod, fchmod, fchmodat
        92, 93, 94, 260, // chown, fchown, lchown, fchownat
        132, 235, 261, 280, // utime, utimes, futimesat, utimensat
        188, 189, 190, // setxattr, lsetxattr, fsetxattr
        197, 198, 199, // removexattr, lremovexattr, fremovexattr
    ]);

    private static readonly SyscallTable Arm64 = new(AuditArchArm64, Seccomp: 277, Socket: 198, Ioctl: 29,
    [
        221, 281, // execve, execveat
        199, // socketpair
        52, 53, // fchmod, fchmodat
        54, 55, // fchownat, fchown
        88, // utimensat
        5, 6, 7, // setxattr, lsetxattr, fsetxattr
        14, 15, 16, // removexattr, lremovexattr, fremovexattr
    ]);

    /// <summary>Installs the filter, which can never be removed.</summary>
    /// <param name="allowsTcp">Whether TCP sockets may be created. All other sockets are always refused.</param>
    /// <param name="isForAllThreads">Whether to filter all threads of the process, or only the current one.</param>
    /// <returns>False if the kernel rejects the filter, or the architecture is not supported.</returns>
    public static bool TryInstall(bool allowsTcp, bool isForAllThreads)
    {
        var table = RuntimeInformation.ProcessArchitecture switch { Architecture.X64 => X64, Architecture.Arm64 => Arm64, _ => null };
        if (table is null) return false;
        var instructions = BuildProgram(table, allowsTcp).ToArray();
        var pinned = GCHandle.Alloc(instructions, GCHandleType.Pinned);
        var filter = new Filter((ushort)instructions.Length, pinned.AddrOfPinnedObject());
        long result = Syscall(table.Seccomp, SetModeFilter, isForAllThreads ? FilterFlagTsync : 0, ref filter);
        pinned.Free();
        return result == 0;
    }

    private static List<Instruction> BuildProgram(SyscallTable table, bool allowsTcp)
    {
        // Refuse calls made through another ABI, such as 32-bit x86 or x32, because the tables don't apply to their numbers.
        List<Instruction> filter = [Read(ArchOffset), .. RefuseUnless(table.Id)];
        filter.AddRange([Read(NrOffset), new(JumpIfAtLeast, SkipIfTrue: 0, SkipIfFalse: 1, X32SyscallBit), Refuse]);
        // From here on, the accumulator holds the call's number. A block that loads an argument overwrites the number, so every path
        // through such a block must end in Allow or Refuse.
        foreach (uint call in table.Refused) filter.AddRange(IfEqual(call, Refuse));
        foreach (uint call in RefusedOnAllArchitectures) filter.AddRange(IfEqual(call, Refuse));
        // In ioctl(fd, request, ...), argument 1 is the request.
        filter.AddRange(
            IfEqual(table.Ioctl, [LoadArgument(1), .. IfEqual(IocSetFlags, Refuse), .. IfEqual(IocFsSetXattr, Refuse), Allow]));
        filter.AddRange(IfEqual(table.Socket, allowsTcp ? AllowOnlyTcp() : [Refuse]));
        filter.Add(Allow);
        return filter;
    }

    // Checks the arguments of socket(domain, type, protocol). The mask strips flags such as SOCK_CLOEXEC from the type. Protocol 0 selects
    // the default, which for these sockets is TCP.
    private static Instruction[] AllowOnlyTcp() =>
    [
        LoadArgument(0), .. RefuseUnless(AfInet, AfInet6),
        LoadArgument(1), new(And, SkipIfTrue: 0, SkipIfFalse: 0, SockTypeMask), .. RefuseUnless(SockStream),
        LoadArgument(2), .. RefuseUnless(0, IpProtoTcp),
        Allow,
    ];

    // Loads the 32-bit word at an offset in struct seccomp_data into the accumulator.
    private static Instruction Read(uint offset) => new(Load, SkipIfTrue: 0, SkipIfFalse: 0, offset);

    private static Instruction LoadArgument(uint index) => Read(ArgsOffset + (8 * index));

    // Runs 'then' if the accumulator equals the value, and skips it otherwise. A jump spans at most 255 instructions.
    private static Instruction[] IfEqual(uint value, params Instruction[] then) =>
        [new(JumpIfEqual, SkipIfTrue: 0, SkipIfFalse: (byte)then.Length, value), .. then];

    // Continues if the accumulator equals one of the values: a match jumps over the remaining comparisons and the final Refuse.
    private static Instruction[] RefuseUnless(params uint[] values) =>
        [.. values.Select((value, index) => new Instruction(JumpIfEqual, (byte)(values.Length - index), SkipIfFalse: 0, value)), Refuse];

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Syscall(nint number, nint operation, nint flags, ref Filter filter);

    // One architecture: its id in <linux/audit.h>, its numbers for seccomp, socket and ioctl, and the numbers of the calls to refuse.
    private sealed record SyscallTable(uint Id, nint Seccomp, uint Socket, uint Ioctl, uint[] Refused);

    // struct sock_filter: code, jt, jf, k. The two skips count instructions, and matter only for a jump.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Operation, byte SkipIfTrue, byte SkipIfFalse, uint Value);

    // struct sock_fprog: len, filter
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Filter(ushort Length, nint Instructions);
}
