using Labs.Framework;
using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Chooses the calls of <see cref="SourceMarks"/> that tell a report what a submission's code waits for.</summary>
/// <remarks>For example, <c>await task</c> gets <c>SourceMarks.Awaits(task, file, line)</c> before its <c>GetAwaiter</c>, and
/// <c>SourceMarks.Resumes(file, line)</c> before its <c>GetResult</c>. <see cref="Dup"/> gives a mark a copy of the stack's top.</remarks>
internal static class WaitMarks
{
    private const string Tasks = "System.Threading.Tasks";
    private const string Channels = "System.Threading.Channels";

    /// <summary>Returns the marks of each site at which code waits or continues, or that makes a thing for which it waits.</summary>
    public static Dictionary<MarkSite, (Instruction[] Before, Instruction[] After)> FindAll(MarkSite[] sites) => sites
        .Select((site, i) => (site, Marks: Around(site, previous: i > 0 ? sites[i - 1] : null)))
        .Where(wait => wait.Marks is not ([], []))
        .ToDictionary();

    // The previous site tells what a ValueTask comes from.
    private static (Instruction[] Before, Instruction[] After) Around(MarkSite site, MarkSite? previous)
    {
        if (site.Instruction.Operand is not MethodReference method)
            return ([], []);
        // A constrained call has an address on the stack instead of the task.
        bool isPlain = site.Instruction.Previous?.OpCode.OpCodeType != OpCodeType.Prefix;
        var type = method.DeclaringType.GetElementType();
        return (type.Namespace, type.Name.Split('`')[0], method.Name) switch
        {
            (Tasks, nameof(Task), nameof(Task.GetAwaiter)) when isPlain => ([Dup(), .. site.CallWithLine(nameof(SourceMarks.Awaits))], []),
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when Uses(previous, "ChannelReader`1") =>
                (site.CallWithLine(nameof(SourceMarks.AwaitsChannel)), []),
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when Uses(previous, "ChannelWriter`1") =>
                (site.CallWithLine(nameof(SourceMarks.AwaitsRoom)), []),
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when UsesPeriodicTimer(previous) =>
                (site.CallWithLine(nameof(SourceMarks.AwaitsTick)), []),
            (Tasks, nameof(Task), nameof(Task.Delay)) => ([], [Dup(), site.Call(nameof(SourceMarks.Delays))]),
            (Channels, "ChannelReader", "ReadAsync") when isPlain => (Reads(site, method), []),
            (Channels, "ChannelWriter", "TryWrite") when !IsSignal(method) =>
                ([], [Dup(), .. site.CallWithLine(nameof(SourceMarks.Wrote))]),
            ("System.Runtime.CompilerServices", "TaskAwaiter" or "ValueTaskAwaiter", "GetResult") =>
                (site.CallWithLine(nameof(SourceMarks.Resumes)), []),
            (Tasks, nameof(Task), nameof(Task.WhenAll) or nameof(Task.WhenAny)) =>
                ([], Combines(site, method.Name == nameof(Task.WhenAll))),
            (Tasks, nameof(TaskCompletionSource), "get_Task") => ([], [Dup(), .. site.CallWithLine(nameof(SourceMarks.Promises))]),
            (_, _, nameof(AsyncLock.EnterAsync)) when isPlain && type.FullName == typeof(AsyncLock).FullName =>
                ([Dup()], site.CallWithLine(nameof(SourceMarks.Enters))),
            _ => ([], []),
        };
    }

    private static Instruction Dup() => Instruction.Create(OpCodes.Dup);

    private static bool Uses(MarkSite? site, string channelEnd) =>
        site?.Instruction.Operand is MethodReference { DeclaringType: { Namespace: Channels } type } && type.Name == channelEnd;

    private static bool UsesPeriodicTimer(MarkSite? site) =>
        site?.Instruction.Operand is MethodReference { DeclaringType.FullName: "System.Threading.PeriodicTimer" };

    // A channel of Booleans or numbers usually only wakes a loop, and is meant to refuse a second signal.
    private static bool IsSignal(MethodReference write) =>
        write.DeclaringType is GenericInstanceType { GenericArguments: [{ IsPrimitive: true }] };

    // The reader lies below the cancellation token on the stack.
    private static Instruction[] Reads(MarkSite site, MethodReference read)
    {
        var token = site.Body.AddVariable(read.Parameters[0].ParameterType);
        var mark = site.CallWithLine(nameof(SourceMarks.Reads));
        return [Instruction.Create(OpCodes.Stloc, token), Dup(), .. mark, Instruction.Create(OpCodes.Ldloc, token)];
    }

    private static Instruction[] Combines(MarkSite site, bool isAll) =>
    [
        Dup(),
        Instruction.Create(OpCodes.Ldc_I4, isAll ? 1 : 0),
        site.Call(nameof(SourceMarks.Combines)),
    ];
}
