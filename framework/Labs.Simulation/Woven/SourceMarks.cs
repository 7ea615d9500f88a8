using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Receives the lines at which a submission sends, saves, replies, returns and waits.</summary>
/// <remarks>
/// <para>The weaver adds calls to this class. They record nothing unless the run is traced. A stack trace wouldn't do: it lacks inlined
/// methods, and a handler has already returned when its reply is sent.</para>
/// <para>Many marks only leave a hint in a field, which the next action or mark consumes. So their order matters, and most hints expire
/// with their turn. For example, a student's method of a contract, which calls another contract, is woven like this:</para>
/// <code>
/// public Task PutAsync(string key)
/// {
///     if (BeginsStep(this, "PutAsync")) StepArgument(key);                    // for the record of fields
///     if (BeginsEntry("Kv:PutAsync")) { Argument("key", key); EndsEntry(); }  // the event of the call
///     Acts(...); BeginsCall(...); CallsContract("WriteAsync");                // hints for what the callee does
///     var task = store.WriteAsync(key);
///     EndsCall(); Asked(task, ...);                                           // the hints end
///     Exits(task, ...);                                                       // the event of the result, once there is one
///     return task;
/// }
/// </code>
/// <para>An await is marked by <see cref="Awaits"/> or one of its variants before it, and by <see cref="Resumes"/> after it.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SourceMarks
{
    /// <summary>The kernel of the calling thread; null if its run is untraced.</summary>
    [field: ThreadStatic]
    internal static Kernel? Kernel { get; set; }

    /// <summary>Marks a line of a method that is about to send, save, write, print or set a timer.</summary>
    public static void Acts(string file, int line, string method) => Kernel?.Lines!.Sources.AboutToAct(new SourceLine(file, line), method);

    /// <summary>Marks a line that is about to call a method which acts or makes a reply.</summary>
    public static void Calls(string file, int line, string method) => Kernel?.Lines!.Sources.AddCaller(new SourceLine(file, line), method);

    /// <summary>Marks a line that is about to call a method of another class, or of a contract, which returns a task.</summary>
    public static void BeginsCall(object?[]? arguments, string file, int line, string method)
    {
        if (Kernel is not null)
            ClassCall.Begin(new SourceLine(file, line), arguments is null ? null : new CallText(method, arguments));
    }

    /// <summary>Marks that the method of <see cref="BeginsCall"/> has returned its task.</summary>
    public static void EndsCall()
    {
        if (Kernel is not null)
            ClassCall.End();
    }

    /// <summary>Marks a line of a method that has made a reply, or an object that may be serialized.</summary>
    public static void Makes(object? reply, string file, int line, string method)
    {
        if (Kernel is { } kernel && reply is not null)
            kernel.Lines!.AddMaker(reply, new SourceLine(file, line), method);
    }

    /// <summary>Marks that the submission itself is about to call a method of a lab's contract.</summary>
    /// <param name="method">The method's name. After the name of an assembly and a colon, only a call within that is left out.</param>
    public static void CallsContract(string method) => Kernel?.Lines!.Entries.Announce(method);

    /// <summary>Marks the start of a contract's method for the record of fields, whoever has called it.</summary>
    /// <returns>Whether a step begins. Only then do the calls of <see cref="StepArgument"/> follow.</returns>
    public static bool BeginsStep(object target, string method) => Kernel?.Fields?.BeginCall(target, method) == true;

    /// <summary>Marks an argument of the method of <see cref="BeginsStep"/>.</summary>
    public static void StepArgument(object? value) => Kernel?.Fields?.AddArgument(value);

    /// <summary>Marks the start of a method of a lab's contract.</summary>
    /// <param name="method">The names of its assembly and of the method, with a colon between them.</param>
    /// <returns>Whether the call is an event. Only then do its arguments and <see cref="EndsEntry"/> follow.</returns>
    public static bool BeginsEntry(string method)
    {
        if (Kernel is not { Lines: { } lines })
            return false;
        lines.Bytes.LastMade = null;
        return lines.Entries.Begin(method);
    }

    /// <summary>Marks an argument of the method of <see cref="BeginsEntry"/>.</summary>
    public static void Argument(string name, object? value) => Kernel?.Lines!.Entries.Add(name, value);

    /// <summary>Marks the end of the calls of <see cref="Argument"/>.</summary>
    public static void EndsEntry() => Kernel?.Lines!.Entries.End();

    /// <summary>Marks a line at which a method of a lab's contract returns a value or a task. The line is 0 if it is unknown.</summary>
    public static void Exits(object? result, bool hasResult, string file, int line, string method) =>
        Kernel?.Lines!.Exits.Return(method, result, hasResult, OriginIfKnown(file, line, ""));

    /// <summary>Marks a line at which a method of a lab's contract returns bytes, whoever has called it.</summary>
    public static void ReturnsBytes(ReadOnlyMemory<byte> result, string file, int line, string method) =>
        Kernel?.Lines!.Bytes.Add(result, method, OriginIfKnown(file, line, ""));

    /// <summary>Marks a line that has called a method of a lab's contract, with the task that it got, if any.</summary>
    public static void Asked(Task? answer, string file, int line, string method) =>
        Kernel?.Lines!.EndContractCall(method, answer, new SourceLine(file, line));

    /// <summary>Marks a line of a method that is about to complete a task.</summary>
    public static void Completes(string file, int line, string method) =>
        Kernel?.Lines!.Tasks.BeginCompletion(OriginIfKnown(file, line, method));

    /// <summary>Marks that the line of <see cref="Completes"/> has completed its task.</summary>
    public static void Completed() => Kernel?.Lines!.Tasks.EndCompletion();

    /// <summary>Marks a line that is about to read from a channel.</summary>
    public static void Reads(object? reader, string file, int line)
    {
        if (Kernel is { } kernel && reader is not null)
            kernel.Lines!.Channels.Read(reader, new SourceLine(file, line));
    }

    /// <summary>Marks a line that has tried to write to a channel.</summary>
    public static void Wrote(bool isTaken, string file, int line)
    {
        if (!isTaken)
            Kernel?.Lines!.Channels.Refuse(new SourceLine(file, line));
    }

    /// <summary>Marks a line that is about to await a task.</summary>
    public static void Awaits(Task? task, string file, int line)
    {
        if (Kernel is { } kernel && task is { IsCompleted: false })
            kernel.Waits!.Awaits.Await(task, new SourceLine(file, line));
    }

    /// <summary>Marks a line that is about to await an item from a channel.</summary>
    public static void AwaitsChannel(string file, int line) => Kernel?.Waits!.Awaits.Await(WaitTarget.Item, new SourceLine(file, line));

    /// <summary>Marks a line that is about to await room in a channel.</summary>
    public static void AwaitsRoom(string file, int line) => Kernel?.Waits!.Awaits.Await(WaitTarget.Room, new SourceLine(file, line));

    /// <summary>Marks a line that is about to await the next tick of a <see cref="PeriodicTimer"/>.</summary>
    public static void AwaitsTick(string file, int line) => Kernel?.Waits!.Awaits.Await(WaitTarget.Tick, new SourceLine(file, line));

    /// <summary>Marks a task that <c>Task.Delay</c> has returned.</summary>
    public static void Delays(Task task) => Kernel?.Waits!.Targets.Describe(task, EventVariant.ForDelay, "a delay");

    /// <summary>Marks a line that continues after an await.</summary>
    /// <remarks>Unlike the other marks, it acts in untraced runs, too: it counts towards a limit on endless loops.</remarks>
    public static void Resumes(string file, int line)
    {
        StepBudget.CountAwait();
        if (Kernel is not { } kernel)
            return;
        kernel.Lines!.Tasks.Resume();
        kernel.Fields?.Resume(file, line);
        kernel.Waits!.Awaits.Resume(file, line);
    }

    /// <summary>Marks a line that has taken the task of a <see cref="TaskCompletionSource"/>.</summary>
    public static void Promises(Task task, string file, int line) => Kernel?.Waits!.Awaits.Promise(task, new SourceLine(file, line));

    /// <summary>Marks a task that <c>Task.WhenAll</c> or <c>Task.WhenAny</c> has returned.</summary>
    public static void Combines(Task task, bool isAll) =>
        Kernel?.Waits!.Targets.Describe(task, isAll ? EventVariant.ForAll : EventVariant.ForAny, isAll ? "Task.WhenAll" : "Task.WhenAny");

    /// <summary>Marks a line that has asked for a lock, and returns the task that it got.</summary>
    public static Task<IDisposable> Enters(AsyncLock gate, Task<IDisposable> turn, string file, int line)
    {
        Kernel?.Waits!.Targets.AddLockRequest(gate, turn, new SourceLine(file, line));
        return turn;
    }

    // The weaver passes line 0 if it doesn't know the line.
    private static Origin? OriginIfKnown(string file, int line, string method) =>
        line == 0 ? null : Kernel!.Lines!.Sources.OriginOf(new SourceLine(file, line), method);
}
