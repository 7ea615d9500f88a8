using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Hooks through which a submission reports the source lines at which it sends, saves, replies, returns and waits, so that a
/// failure report can cite those lines.</summary>
/// <remarks>
/// <para>Labs rewrites (<i>weaves</i>) a submission's compiled code to call these hooks, the <i>marks</i>. A stack trace wouldn't do: it
/// lacks inlined methods, and a handler has already returned when its reply is sent. The weavers in <c>Labs.Testing</c> find a mark by name
/// and push its arguments in IL. So a mark must have no overloads, and the compiler won't notice if its parameters change.</para>
/// <para>Marks record only in a <i>traced</i> run, which keeps events for a report, and they must not change that run. The kernel's
/// <c>LineRecorders</c> and <c>WaitRecorders</c> exist in every traced run, and <c>FieldRecorder</c> only in some.</para>
/// <para>Many marks only leave a <i>hint</i>, such as "line 50 is about to save", which the next effect or mark consumes. So their order
/// matters, and most hints expire at the end of the simulator's current event.</para>
/// <para>A lab's <i>contract</i> is the set of interfaces through which the submission and the tests call each other. A student's method
/// that implements one of them, and calls another, is woven like this:</para>
/// <code>
/// public Task PutAsync(string key)
/// {
///     if (BeginsStep(this, "PutAsync")) StepArgument(key);                    // lets field changes be attributed to this call
///     if (BeginsEntry("Kv:PutAsync")) { Argument("key", key); EndsEntry(); }  // the trace event for the call
///     Acts(...); BeginsCall(...); CallsContract("WriteAsync");                // hints for what the callee does
///     var task = store.WriteAsync(key);
///     EndsCall(); Asked(task, ...);                                           // drops the unused hints
///     Exits(task, ...);                                                       // the trace event for the result, once known
///     return task;
/// }
/// </code>
/// <para>An await is marked by <see cref="Awaits"/> or one of its variants before it, and by <see cref="Resumes"/> after it.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SourceMarks
{
    /// <summary>The simulator that runs on the calling thread; null unless its run is traced.</summary>
    [field: ThreadStatic]
    internal static Kernel? Kernel { get; set; }

    /// <summary>Marks a line that is about to have a visible effect, such as sending, saving, printing or setting a timer.</summary>
    /// <remarks><paramref name="method"/> names the method that contains the line, by which its caller is looked up. For example, line 10
    /// calls <c>Persist</c>, which saves at line 50. <see cref="Calls"/> reports line 10 under the name of <c>Persist</c>, and this mark
    /// then reports line 50 under the same name. The event for the save cites both lines.</remarks>
    public static void Acts(string file, int line, string method) =>
        Kernel?.LineRecorders!.Sources.SetEffectLine(new SourceLine(file, line), method);

    /// <summary>Marks a line that is about to call <paramref name="method"/>, a helper that has an effect or creates a reply. The effect's
    /// trace event can then name this line too.</summary>
    public static void Calls(string file, int line, string method) =>
        Kernel?.LineRecorders!.Sources.AddCaller(new SourceLine(file, line), method);

    /// <summary>Marks a line that is about to call a task-returning method of another class or of a contract, so that requests which the
    /// callee sends can name this line, even after an await.</summary>
    /// <remarks><paramref name="arguments"/> is null unless the callee is a contract's method whose arguments are plain values.</remarks>
    public static void BeginsCall(object?[]? arguments, string file, int line, string method)
    {
        // ClassCall keeps a stack of the calls in progress, which flows across the callee's awaits. EndsCall pops this entry.
        if (Kernel is not null)
            ClassCall.Begin(new SourceLine(file, line), arguments is null ? null : new CallText(method, arguments));
    }

    /// <summary>Marks that the method of <see cref="BeginsCall"/> has returned its task.</summary>
    public static void EndsCall()
    {
        if (Kernel is not null)
            ClassCall.End();
    }

    /// <summary>Marks a line of <paramref name="method"/> that has created a reply, or an object that may be serialized. The line is
    /// attached to the object, which is sent only later.</summary>
    public static void Makes(object? reply, string file, int line, string method)
    {
        if (Kernel is { } kernel && reply is not null)
            kernel.LineRecorders!.RecordCreation(reply, new SourceLine(file, line), method);
    }

    /// <summary>Marks that the submission itself is about to call a contract's method. Unlike a call from the tests, such a call normally
    /// stays out of the trace.</summary>
    /// <param name="method">A plain name, such as <c>Put</c>, always hides the call. <c>Kv:Put</c> hides it only if the callee is in the
    /// assembly <c>Kv</c>, so a call into another lab's solution is still shown.</param>
    public static void CallsContract(string method) => Kernel?.LineRecorders!.Entries.ExpectInternalCall(method);

    /// <summary>Marks the start of a contract's method, whoever has called it, for the recorder of fields. That recorder divides a node's
    /// execution into <i>steps</i>, and compares the node's fields before and after each.</summary>
    /// <returns>Whether a new step begins. Only then do the calls of <see cref="StepArgument"/> follow.</returns>
    public static bool BeginsStep(object target, string method) => Kernel?.FieldRecorder?.BeginCall(target, method) == true;

    /// <summary>Marks an argument of the method of <see cref="BeginsStep"/>.</summary>
    public static void StepArgument(object? value) => Kernel?.FieldRecorder?.AddArgument(value);

    /// <summary>Marks the start of a contract's method, for a trace event such as <c>Put(key: "a")</c>.</summary>
    /// <param name="method">The method's name, prefixed with its assembly, such as <c>Kv:Put</c>.</param>
    /// <returns>Whether the call is shown in the trace. Only then do <see cref="Argument"/> and <see cref="EndsEntry"/> follow.</returns>
    public static bool BeginsEntry(string method)
    {
        if (Kernel is not { LineRecorders: { } lines })
            return false;
        // Returned bytes are attributed to LastMade, the last line that Makes has reported. That line must not be from an earlier call.
        lines.Bytes.LastMade = null;
        return lines.Entries.Begin(method);
    }

    /// <summary>Marks an argument of the method of <see cref="BeginsEntry"/>.</summary>
    public static void Argument(string name, object? value) => Kernel?.LineRecorders!.Entries.AddArgument(name, value);

    /// <summary>Marks that all arguments have been passed to <see cref="Argument"/>, and records the call's trace event.</summary>
    public static void EndsEntry() => Kernel?.LineRecorders!.Entries.End();

    /// <summary>Marks a line at which a contract's method returns a value or a task. A task is always marked, but any other value only
    /// if <see cref="BeginsEntry"/> has returned true.</summary>
    /// <remarks><paramref name="hasResult"/> says whether the method's signature declares a result, which a plain <c>Task</c> doesn't. The
    /// line is 0 if it is unknown.</remarks>
    public static void Exits(object? result, bool hasResult, string file, int line, string method) =>
        Kernel?.LineRecorders!.Exits.RecordReturn(method, result, hasResult, OriginIfKnown(file, line, method: ""));

    /// <summary>Marks a line at which a contract's method returns bytes, even if the call is not shown in the trace. If other code forwards
    /// these bytes, the trace can then name the line that produced them.</summary>
    public static void ReturnsBytes(ReadOnlyMemory<byte> result, string file, int line, string method) =>
        Kernel?.LineRecorders!.Bytes.Add(result, method, OriginIfKnown(file, line, method: ""));

    /// <summary>Marks that a line's call of a contract's method has returned. <paramref name="answer"/> is the returned task, or null if
    /// the method returns no task.</summary>
    public static void Asked(Task? answer, string file, int line, string method) =>
        Kernel?.LineRecorders!.EndContractCall(method, answer, new SourceLine(file, line));

    /// <summary>Marks a line of <paramref name="method"/> that is about to complete a task, as with <c>SetResult</c>.</summary>
    /// <remarks>Tasks that finish between this mark and <see cref="Completed"/> are attributed to the line.</remarks>
    public static void Completes(string file, int line, string method) =>
        Kernel?.LineRecorders!.Tasks.BeginCompletion(OriginIfKnown(file, line, method));

    /// <summary>Marks that the line of <see cref="Completes"/> has completed its task.</summary>
    public static void Completed() => Kernel?.LineRecorders!.Tasks.EndCompletion();

    /// <summary>Marks a line that is about to read from a channel, to detect an abandoned earlier read that would swallow the
    /// item.</summary>
    public static void Reads(object? reader, string file, int line)
    {
        if (Kernel is { } kernel && reader is not null)
            kernel.LineRecorders!.Channels.RecordRead(reader, new SourceLine(file, line));
    }

    /// <summary>Marks a line that has called a channel's <c>TryWrite</c>, whose result is <paramref name="isTaken"/>. Only failures are
    /// recorded.</summary>
    public static void Wrote(bool isTaken, string file, int line)
    {
        if (!isTaken)
            Kernel?.LineRecorders!.Channels.RecordFailedWrite(new SourceLine(file, line));
    }

    /// <summary>Marks a line that is about to await a task.</summary>
    public static void Awaits(Task? task, string file, int line)
    {
        if (Kernel is { } kernel && task is { IsCompleted: false })
            kernel.WaitRecorders!.Awaits.RecordAwait(task, new SourceLine(file, line));
    }

    /// <summary>Marks a line that is about to await an item from a channel.</summary>
    public static void AwaitsChannel(string file, int line) =>
        Kernel?.WaitRecorders!.Awaits.RecordAwait(WaitTarget.Item, new SourceLine(file, line));

    /// <summary>Marks a line that is about to await a write to a channel, which may be full.</summary>
    public static void AwaitsRoom(string file, int line) =>
        Kernel?.WaitRecorders!.Awaits.RecordAwait(WaitTarget.Room, new SourceLine(file, line));

    /// <summary>Marks a line that is about to await the next tick of a <see cref="PeriodicTimer"/>.</summary>
    public static void AwaitsTick(string file, int line) =>
        Kernel?.WaitRecorders!.Awaits.RecordAwait(WaitTarget.Tick, new SourceLine(file, line));

    /// <summary>Marks a task that <c>Task.Delay</c> has returned, so that a report can say what an await of the task is waiting
    /// for.</summary>
    public static void Delays(Task task) => Kernel?.WaitRecorders!.Targets.SetDescription(task, EventVariant.ForDelay, "a delay");

    /// <summary>Marks a line that continues after an await.</summary>
    /// <remarks>Unlike the other marks, this one also has an effect in untraced runs: it counts towards a limit that stops endless
    /// loops.</remarks>
    public static void Resumes(string file, int line)
    {
        StepBudget.CountAwait();
        if (Kernel is not { } kernel)
            return;
        // The suite has no marks, so look now for tasks that it has completed during the await.
        kernel.LineRecorders!.Tasks.Resume();
        kernel.FieldRecorder?.Resume(file, line);
        kernel.WaitRecorders!.Awaits.RecordResume(file, line);
    }

    /// <summary>Marks a line that has read the task of a <see cref="TaskCompletionSource"/>. If the method returns that task without any
    /// await, the line counts as the place of the wait.</summary>
    public static void Promises(Task task, string file, int line) =>
        Kernel?.WaitRecorders!.Awaits.RecordPromise(task, new SourceLine(file, line));

    /// <summary>Marks a task that <c>Task.WhenAll</c> or <c>Task.WhenAny</c> has returned.</summary>
    public static void Combines(Task task, bool isAll) =>
        Kernel?.WaitRecorders!.Targets.SetDescription(task, isAll ? EventVariant.ForAll : EventVariant.ForAny,
            isAll ? "Task.WhenAll" : "Task.WhenAny");

    /// <summary>Marks a line that has called <c>EnterAsync</c> on a lock. <paramref name="turn"/> is that call's task, which completes when
    /// the lock is acquired, and is returned unchanged.</summary>
    public static Task<IDisposable> Enters(AsyncLock gate, Task<IDisposable> turn, string file, int line)
    {
        Kernel?.WaitRecorders!.Targets.AddLockRequest(gate, turn, new SourceLine(file, line));
        return turn;
    }

    // Pairs a line with the line that has called its method. Returns null for line 0, which the weaver passes if it doesn't know the line.
    // 'method' names the method that contains the line, or is empty if no caller is wanted.
    private static Origin? OriginIfKnown(string file, int line, string method) =>
        line == 0 ? null : Kernel!.LineRecorders!.Sources.OriginOf(new SourceLine(file, line), method);
}
