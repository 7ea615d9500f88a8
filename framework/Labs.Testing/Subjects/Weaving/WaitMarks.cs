using Labs.Framework;
using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Chooses the instrumentation that lets a report say where a submission's code is waiting, and for what.</summary>
/// <remarks>
/// <para>When a run gets stuck, a waiting async method has no stack to inspect, and a task doesn't reveal what it stands for. So the code
/// announces its waits through inserted calls to <see cref="SourceMarks"/>, the <i>marks</i>. For example, <c>await Task.Delay(...)</c>
/// gets three marks:</para>
/// <code>
/// task = Task.Delay(...);  Delays(task);                        1. label the task as a delay
/// Awaits(task, file, line);  awaiter = task.GetAwaiter();       2. the wait begins
/// Resumes(file, line);  awaiter.GetResult();                    3. the wait ends
/// </code>
/// <para>Marks must leave the stack as the original code expects it, so a mark that needs the top value takes a copy with
/// <see cref="Dup"/>. <see cref="MarkSite.MarkCall"/> then emits just the call, whereas <see cref="MarkSite.MarkCallWithLine"/> first
/// pushes the file and the line. Check a change with <c>WeavingTests</c> and <c>StallTests</c>.</para>
/// </remarks>
internal static class WaitMarks
{
    private const string Tasks = "System.Threading.Tasks";
    private const string Channels = "System.Threading.Channels";

    /// <summary>Returns the IL to insert before and after each site that waits, resumes, or creates something to wait for.</summary>
    /// <param name="sites">All calls, <c>new</c>s and reads of static fields, in the order of the code, before any has been marked.</param>
    public static Dictionary<MarkSite, (Instruction[] Before, Instruction[] After)> FindAll(MarkSite[] sites) => sites
        .Select((site, i) => (site, Marks: MarksFor(site, previous: i > 0 ? sites[i - 1] : null)))
        .Where(wait => wait.Marks is not ([], []))
        .ToDictionary();

    // Matches the called method as (namespace, type, name), and returns two empty arrays if it needs no marks. Students may not use
    // ConfigureAwait, so its awaiters have no cases.
    private static (Instruction[] Before, Instruction[] After) MarksFor(MarkSite site, MarkSite? previous)
    {
        if (site.Instruction.Operand is not MethodReference method)
            return ([], []);
        // A call with the prefix "constrained." has an address on the stack instead of the object, so a mark can't copy the object.
        bool hasNoPrefix = site.Instruction.Previous?.OpCode.OpCodeType != OpCodeType.Prefix;
        var type = method.DeclaringType.GetElementType();
        return (type.Namespace, type.Name.Split('`')[0], method.Name) switch
        {
            (Tasks, nameof(Task), nameof(Task.GetAwaiter)) when hasNoPrefix =>
                ([Dup(), .. site.MarkCallWithLine(nameof(SourceMarks.Awaits))], []),

            // In "await reader.ReadAsync()", the call just before GetAwaiter made the ValueTask. So the previous site tells what is
            // awaited: an item of a channel, free space in a full channel, or a timer's tick. If the code stores the ValueTask and makes
            // another call before awaiting it, the wait is missed or mislabeled.
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when CallsChannel(previous, "ChannelReader`1") =>
                (site.MarkCallWithLine(nameof(SourceMarks.AwaitsChannel)), []),
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when CallsChannel(previous, "ChannelWriter`1") =>
                (site.MarkCallWithLine(nameof(SourceMarks.AwaitsRoom)), []),
            (Tasks, nameof(ValueTask), nameof(Task.GetAwaiter)) when UsesPeriodicTimer(previous) =>
                (site.MarkCallWithLine(nameof(SourceMarks.AwaitsTick)), []),

            (Tasks, nameof(Task), nameof(Task.Delay)) => ([], [Dup(), site.MarkCall(nameof(SourceMarks.Delays))]),

            // Lets a report point out an abandoned earlier read of the same channel, which would swallow the item.
            (Channels, "ChannelReader", "ReadAsync") when hasNoPrefix => (ChannelReadMark(site, method), []),

            // Lets a report point out an item that the channel refused. The mark gets TryWrite's result, and ignores successes.
            (Channels, "ChannelWriter", "TryWrite") when !IsSignal(method) =>
                ([], [Dup(), .. site.MarkCallWithLine(nameof(SourceMarks.Wrote))]),

            // Unlike the other marks, Resumes matters in untraced runs too: it counts towards a limit that stops endless loops.
            ("System.Runtime.CompilerServices", "TaskAwaiter" or "ValueTaskAwaiter", "GetResult") =>
                (site.MarkCallWithLine(nameof(SourceMarks.Resumes)), []),

            (Tasks, nameof(Task), nameof(Task.WhenAll) or nameof(Task.WhenAny)) =>
                ([], CombinedTaskMark(site, isAll: method.Name == nameof(Task.WhenAll))),
            // The code takes the task of a TaskCompletionSource (a promise). If it returns the task without awaiting it, this line counts
            // as the place of the wait.
            (Tasks, nameof(TaskCompletionSource), "get_Task") => ([], [Dup(), .. site.MarkCallWithLine(nameof(SourceMarks.Promises))]),

            // SourceMarks.Enters(lock, task, file, line) needs the lock after the call, so copy the lock beforehand. The mark returns the
            // task, which puts it back on the stack.
            (_, _, nameof(AsyncLock.EnterAsync)) when hasNoPrefix && type.FullName == typeof(AsyncLock).FullName =>
                ([Dup()], site.MarkCallWithLine(nameof(SourceMarks.Enters))),
            _ => ([], []),
        };
    }

    private static Instruction Dup() => Instruction.Create(OpCodes.Dup);

    private static bool CallsChannel(MarkSite? site, string channelEnd) =>
        site?.Instruction.Operand is MethodReference { DeclaringType: { Namespace: Channels } type } && type.Name == channelEnd;

    private static bool UsesPeriodicTimer(MarkSite? site) =>
        site?.Instruction.Operand is MethodReference { DeclaringType.FullName: "System.Threading.PeriodicTimer" };

    // Whether the channel holds Booleans or numbers. Such a channel usually just wakes a loop, and is meant to reject a second signal. So
    // its failed writes aren't worth showing.
    private static bool IsSignal(MethodReference write) =>
        write.DeclaringType is GenericInstanceType { GenericArguments: [{ IsPrimitive: true }] };

    // The mark needs the reader, which is below the cancellation token on the stack. So the token is moved to a local for a moment.
    private static Instruction[] ChannelReadMark(MarkSite site, MethodReference read)
    {
        var token = site.Body.AddVariable(read.Parameters[0].ParameterType);
        var mark = site.MarkCallWithLine(nameof(SourceMarks.Reads));
        return [Instruction.Create(OpCodes.Stloc, token), Dup(), .. mark, Instruction.Create(OpCodes.Ldloc, token)];
    }

    // In C#: SourceMarks.Combines(task, isAll), which labels the task as a WhenAll or a WhenAny.
    private static Instruction[] CombinedTaskMark(MarkSite site, bool isAll) =>
    [
        Dup(),
        Instruction.Create(OpCodes.Ldc_I4, isAll ? 1 : 0),
        site.MarkCall(nameof(SourceMarks.Combines)),
    ];
}
