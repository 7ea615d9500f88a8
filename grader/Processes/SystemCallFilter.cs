using System.Runtime.InteropServices;

namespace Labs.Grader.Processes;

/// <summary>The part of the sandbox that uses Linux's seccomp: it refuses the system calls that Landlock doesn't cover.</summary>
/// <remarks>They start programs, open sockets, or change the mode, owner, times or attributes of a file.</remarks>
internal static class SystemCallFilter
{
    // From <linux/bpf_common.h>.
    private const ushort Load = 0x20; // BPF_LD | BPF_W | BPF_ABS
    private const ushort And = 0x54; // BPF_ALU | BPF_AND | BPF_K
    private const ushort JumpIfEqual = 0x15; // BPF_JMP | BPF_JEQ | BPF_K
    private const ushort JumpIfAtLeast = 0x35; // BPF_JMP | BPF_JGE | BPF_K
    private const ushort Return = 0x06; // BPF_RET | BPF_K

    // From <linux/seccomp.h>; see seccomp(2). Each argument has 8 bytes, of which the first 4 are the lower half.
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

    private static readonly Instruction Allow = new(Return, 0, 0, RetAllow);
    private static readonly Instruction Refuse = new(Return, 0, 0, RetErrnoEperm);

    // These have the same numbers on all processors. io_uring would bypass the filter.
    private static readonly uint[] RefusedEverywhere =
    [
        425, // io_uring_setup
        452, // fchmodat2
        463, 466, // setxattrat, removexattrat
        469, // file_setattr
    ];

    private static readonly Processor X64 = new(AuditArchX64, Seccomp: 317, Socket: 41, Ioctl: 16,
    [
        59, 322, // execve, execveat
        53, // socketpair
        90, 91, 268, // chmod, fchmod, fchmodat
        92, 93, 94, 260, // chown, fchown, lchown, fchownat
        132, 235, 261, 280, // utime, utimes, futimesat, utimensat
        188, 189, 190, // setxattr, lsetxattr, fsetxattr
        197, 198, 199, // removexattr, lremovexattr, fremovexattr
    ]);

    private static readonly Processor Arm64 = new(AuditArchArm64, Seccomp: 277, Socket: 198, Ioctl: 29,
    [
        221, 281, // execve, execveat
        199, // socketpair
        52, 53, // fchmod, fchmodat
        54, 55, // fchownat, fchown
        88, // utimensat
        5, 6, 7, // setxattr, lsetxattr, fsetxattr
        14, 15, 16, // removexattr, lremovexattr, fremovexattr
    ]);

    /// <summary>Installs the filter, which can't be removed.</summary>
    /// <param name="isForAllThreads">Whether to filter all threads of the process, or only the current one.</param>
    /// <returns>Whether the kernel and the processor support it.</returns>
    public static bool TryInstall(bool allowsTcp, bool isForAllThreads)
    {
        var processor = RuntimeInformation.ProcessArchitecture switch { Architecture.X64 => X64, Architecture.Arm64 => Arm64, _ => null };
        if (processor is null) return false;
        var instructions = Instructions(processor, allowsTcp).ToArray();
        var pinned = GCHandle.Alloc(instructions, GCHandleType.Pinned);
        var filter = new Filter((ushort)instructions.Length, pinned.AddrOfPinnedObject());
        long result = Syscall(processor.Seccomp, SetModeFilter, isForAllThreads ? FilterFlagTsync : 0, ref filter);
        pinned.Free();
        return result == 0;
    }

    private static List<Instruction> Instructions(Processor processor, bool allowsTcp)
    {
        List<Instruction> filter = [Read(ArchOffset), .. RefuseUnless(processor.Id)];
        filter.AddRange([Read(NrOffset), new(JumpIfAtLeast, 0, 1, X32SyscallBit), Refuse]);
        foreach (uint call in processor.Refused) filter.AddRange(If(call, Refuse));
        foreach (uint call in RefusedEverywhere) filter.AddRange(If(call, Refuse));
        filter.AddRange(If(processor.Ioctl, [Argument(1), .. If(IocSetFlags, Refuse), .. If(IocFsSetXattr, Refuse), Allow]));
        filter.AddRange(If(processor.Socket, allowsTcp ? OnlyTcp() : [Refuse]));
        filter.Add(Allow);
        return filter;
    }

    private static Instruction[] OnlyTcp() =>
    [
        Argument(0), .. RefuseUnless(AfInet, AfInet6),
        Argument(1), new(And, 0, 0, SockTypeMask), .. RefuseUnless(SockStream),
        Argument(2), .. RefuseUnless(0, IpProtoTcp),
        Allow,
    ];

    private static Instruction Read(uint position) => new(Load, 0, 0, position);

    private static Instruction Argument(uint index) => Read(ArgsOffset + (8 * index));

    // These two test the value that was read last.
    private static Instruction[] If(uint value, params Instruction[] then) => [new(JumpIfEqual, 0, (byte)then.Length, value), .. then];

    private static Instruction[] RefuseUnless(params uint[] values) =>
        [.. values.Select((value, index) => new Instruction(JumpIfEqual, (byte)(values.Length - index), 0, value)), Refuse];

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Syscall(nint number, nint operation, nint flags, ref Filter filter);

    // The id of a kind of processor in <linux/audit.h>, and its numbers of system calls.
    private sealed record Processor(uint Id, nint Seccomp, uint Socket, uint Ioctl, uint[] Refused);

    // struct sock_filter: code, jt, jf, k
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Operation, byte SkipIfTrue, byte SkipIfFalse, uint Value);

    // struct sock_fprog: len, filter
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Filter(ushort Length, nint Instructions);
}
