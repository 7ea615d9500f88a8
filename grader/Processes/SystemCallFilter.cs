using System.Runtime.InteropServices;

namespace Labs.Grader.Processes;

/// <summary>The part of the sandbox that uses Linux's seccomp: it refuses the system calls that Landlock doesn't cover.</summary>
/// <remarks>They start programs, open sockets, or change the mode, owner, times or attributes of a file.</remarks>
internal static class SystemCallFilter
{
    // Operations of a filter in <linux/bpf_common.h>.
    private const ushort Load = 0x20;
    private const ushort And = 0x54;
    private const ushort JumpIfEqual = 0x15;
    private const ushort JumpIfAtLeast = 0x35;
    private const ushort Return = 0x06;

    // Positions in struct seccomp_data. Each argument has 8 bytes, of which the first 4 are the lower half.
    private const uint CallAt = 0;
    private const uint ProcessorAt = 4;
    private const uint ArgumentsAt = 16;

    // The calls of x64 with 32-bit pointers have other numbers, from here on.
    private const uint OtherCalls = 0x40000000;

    // Arguments of socket.
    private const uint Internet = 2;
    private const uint Internet6 = 10;
    private const uint TypeBits = 0xF;
    private const uint StreamType = 1;
    private const uint TcpProtocol = 6;

    // Requests of ioctl that change the attributes of a file: FS_IOC_SETFLAGS and FS_IOC_FSSETXATTR.
    private const uint SetFlags = 0x40086602;
    private const uint SetAttributes = 0x401C5820;

    private const nint SetFilter = 1;
    private const nint AllThreads = 1;

    private static readonly Instruction Allow = new(Return, 0, 0, 0x7FFF0000);

    // The call fails with EPERM.
    private static readonly Instruction Refuse = new(Return, 0, 0, 0x00050001);

    // These have the same numbers on all processors: io_uring_setup, which would bypass the filter; fchmodat2; setxattrat;
    // removexattrat; file_setattr.
    private static readonly uint[] RefusedEverywhere = [425, 452, 463, 466, 469];

    private static readonly Processor X64 = new(0xC000003E, Seccomp: 317, Socket: 41, Control: 16,
    [
        59, 322, // execve, execveat
        53, // socketpair
        90, 91, 268, // chmod, fchmod, fchmodat
        92, 93, 94, 260, // chown, fchown, lchown, fchownat
        132, 235, 261, 280, // utime, utimes, futimesat, utimensat
        188, 189, 190, 197, 198, 199, // three forms each of setxattr and removexattr
    ]);

    private static readonly Processor Arm64 = new(0xC00000B7, Seccomp: 277, Socket: 198, Control: 29,
    [
        221, 281, // execve, execveat
        199, // socketpair
        52, 53, // fchmod, fchmodat
        54, 55, // fchownat, fchown
        88, // utimensat
        5, 6, 7, 14, 15, 16, // three forms each of setxattr and removexattr
    ]);

    /// <summary>Installs the filter, which can't be removed.</summary>
    /// <param name="allowsTcp">Whether TCP sockets remain allowed.</param>
    /// <param name="isForAllThreads">Whether to filter all threads of the process, or only the current one.</param>
    /// <returns>Whether the kernel and the processor support it.</returns>
    public static bool TryInstall(bool allowsTcp, bool isForAllThreads)
    {
        var processor = RuntimeInformation.ProcessArchitecture switch { Architecture.X64 => X64, Architecture.Arm64 => Arm64, _ => null };
        if (processor is null) return false;
        var instructions = Instructions(processor, allowsTcp).ToArray();
        var pinned = GCHandle.Alloc(instructions, GCHandleType.Pinned);
        var filter = new Filter((ushort)instructions.Length, pinned.AddrOfPinnedObject());
        long result = Install(processor.Seccomp, SetFilter, isForAllThreads ? AllThreads : 0, ref filter);
        pinned.Free();
        return result == 0;
    }

    private static List<Instruction> Instructions(Processor processor, bool allowsTcp)
    {
        List<Instruction> filter = [Read(ProcessorAt), .. RefuseUnless(processor.Id)];
        filter.AddRange([Read(CallAt), new(JumpIfAtLeast, 0, 1, OtherCalls), Refuse]);
        foreach (uint call in processor.Refused) filter.AddRange(If(call, Refuse));
        foreach (uint call in RefusedEverywhere) filter.AddRange(If(call, Refuse));
        filter.AddRange(If(processor.Control, [Argument(1), .. If(SetFlags, Refuse), .. If(SetAttributes, Refuse), Allow]));
        filter.AddRange(If(processor.Socket, allowsTcp ? OnlyTcp() : [Refuse]));
        filter.Add(Allow);
        return filter;
    }

    private static Instruction[] OnlyTcp() =>
    [
        Argument(0), .. RefuseUnless(Internet, Internet6),
        Argument(1), new(And, 0, 0, TypeBits), .. RefuseUnless(StreamType),
        Argument(2), .. RefuseUnless(0, TcpProtocol),
        Allow,
    ];

    private static Instruction Read(uint position) => new(Load, 0, 0, position);

    private static Instruction Argument(uint index) => Read(ArgumentsAt + (8 * index));

    // These two test the value that was read last.
    private static Instruction[] If(uint value, params Instruction[] then) => [new(JumpIfEqual, 0, (byte)then.Length, value), .. then];

    private static Instruction[] RefuseUnless(params uint[] values) =>
        [.. values.Select((value, index) => new Instruction(JumpIfEqual, (byte)(values.Length - index), 0, value)), Refuse];

    [DllImport("libc", EntryPoint = "syscall")]
    private static extern long Install(nint number, nint operation, nint flags, ref Filter filter);

    // The id of a kind of processor in <linux/audit.h>, and its numbers of system calls.
    private sealed record Processor(uint Id, nint Seccomp, uint Socket, uint Control, uint[] Refused);

    // A jump skips one of two numbers of instructions.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Operation, byte SkipIfTrue, byte SkipIfFalse, uint Value);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Filter(ushort Length, nint Instructions);
}
