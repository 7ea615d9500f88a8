using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Hooks that Labs inserts into a student's compiled code, so that a failure report can cite the source line behind each message,
/// save, reply and wait.</summary>
/// <remarks>
/// <para>A stack trace wouldn't do: it lacks inlined methods, and a handler has already returned when its reply is sent. So the code
/// reports its own lines, through calls to these hooks, the <i>marks</i>. Marks record only in a <i>traced</i> run, which keeps events for
/// a report. A <i>contract</i> is an interface that the lab prescribes. A method that implements one contract and calls another
/// becomes:</para>
/// <code>
/// public Task PutAsync(string key)
/// {
///     if (BeginsStep(this, "PutAsync")) StepArgument(key);                    // attributes changes of fields to this call
///     if (BeginsEntry("Kv:PutAsync")) { Argument("key", key); EndsEntry(); }  // the trace event for the call
///     Acts(...); BeginsCall(...); CallsContract("WriteAsync");                // see the table below
///     var task = store.WriteAsync(key);
///     EndsCall(); Asked(task, ...);
///     Exits(task, ...);                                                       // the trace event for the result, once known
///     return task;
/// }
/// </code>
/// <para>The order matters, because these marks only leave a note for whatever comes next. A turn is one pass of the event loop.</para>
/// <code>
/// Mark           Its note is used by                 The note lasts until
/// Acts           the next effect, such as a send     it is used, or Asked, or the end of the turn
/// Calls          the marks inside the called helper  the end of the turn
/// CallsContract  the callee's BeginsEntry            Asked, or the end of the turn, at the latest
/// BeginsCall     the requests that the callee sends  EndsCall, but the callee keeps it across its awaits
/// Completes      the tasks that finish               Completed, or the end of the turn
/// Makes          the sending of that reply object    the object is garbage
/// </code>
/// <para>A mark must not change the run. It must have no overloads, because the code in <c>Labs.Testing/Subjects/Weaving</c> finds it by
/// name. That code pushes the arguments in IL, so the compiler won't notice a changed parameter. Search that folder for
/// <c>nameof(SourceMarks.</c> to find the IL that must match, and then run <c>SourceLineTests</c>.</para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class SourceMarks
{
    /// <summary>The simulator that runs on the calling thread; null unless its run is traced.</summary>
    /// <remarks>Its <c>LineRecorders</c> and <c>WaitRecorders</c> then always exist. Its <c>FieldRecorder</c> exists only if the run also
    /// records the student's fields (the option <c>KeepFields</c>), which a hidden scenario never does.</remarks>
    [field: ThreadStatic]
    internal static Kernel? Kernel { get; set; }

    /// <summary>Marks a line that is about to have a visible effect, such as sending, saving, printing or setting a timer.</summary>
    /// <remarks>If line 10 calls <c>Persist</c>, which saves at line 50, then <see cref="Calls"/> reports line 10, and this mark reports
    /// line 50. Both pass the name of <c>Persist</c>, which links them, so the event for the save cites both lines.</remarks>
    /// <param name="method">The full name of the method that contains the line, with its number of parameters:
    /// <c>Kv.Server.Persist/0</c>.</param>
    public static void Acts(string file, int line, string method) =>
        Kernel?.LineRecorders!.Sources.SetEffectLine(new SourceLine(file, line), method);

    /// <summary>Marks a line that is about to call a helper which has an effect or creates a reply, so that the effect can cite this line
    /// too.</summary>
    /// <param name="method">The helper's full name, as the helper's own marks pass it to <see cref="Acts"/>.</param>
    public static void Calls(string file, int line, string method) =>
        Kernel?.LineRecorders!.Sources.AddCaller(new SourceLine(file, line), method);

    /// <summary>Marks a line that is about to call a task-returning method of another class or of a contract, so that requests which the
    /// callee sends can name this line, even after an await.</summary>
    /// <param name="arguments">Null unless the callee is a contract's method whose arguments are plain values.</param>
    /// <param name="method">The callee's plain name, such as <c>Put</c>, for display.</param>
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

    /// <summary>Marks a line that has created a reply or another object that may be serialized, and attaches the line to that
    /// object.</summary>
    /// <param name="method">The full name of the method that contains the line, as for <see cref="Acts"/>.</param>
    public static void Makes(object? reply, string file, int line, string method)
    {
        if (Kernel is { } kernel && reply is not null)
            kernel.LineRecorders!.RecordCreation(reply, new SourceLine(file, line), method);
    }

    /// <summary>Marks a line that returns a reply, which the server may have stored earlier. Line 0 stands for an unknown line.</summary>
    public static void ReturnsReply(object? reply, string file, int line)
    {
        if (Kernel is { } kernel && reply is not null && line != 0)
            kernel.LineRecorders!.Replies.RecordReturn(reply, new SourceLine(file, line));
    }

    /// <summary>Keeps the next call of a contract's method out of the trace, because the submission makes it, and not the tests.</summary>
    /// <param name="method">The callee, in one of two forms. <c>Put</c> hides the call wherever the callee is. <c>Kv:Put</c> hides it only
    /// if the callee is in the assembly <c>Kv</c>. So with that form, Raft's call of a state machine in another lab's solution is still
    /// shown.</param>
    public static void CallsContract(string method) => Kernel?.LineRecorders!.Entries.ExpectInternalCall(method);

    /// <summary>Tells the recorder of fields that a contract's method begins, so that it can attribute changes of fields to this
    /// call.</summary>
    /// <param name="method">The method's plain name, such as <c>Put</c>.</param>
    /// <returns>Whether the recorder wants the call's arguments. Only then do the calls of <see cref="StepArgument"/> follow.</returns>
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

    /// <summary>Marks a line at which a contract's method returns a value or a task.</summary>
    /// <remarks>A task is always marked, but any other value only if <see cref="BeginsEntry"/> has returned true.</remarks>
    /// <param name="hasResult">False only if the method returns a plain <c>Task</c>.</param>
    /// <param name="method">The returning method's plain name, such as <c>Put</c>.</param>
    public static void Exits(object? result, bool hasResult, string file, int line, string method) =>
        Kernel?.LineRecorders!.Exits.RecordReturn(method, result, hasResult, OriginIfKnown(file, line, containingMethod: ""));

    /// <summary>Marks a line at which a contract's method returns bytes, so that the trace can cite it if other code forwards
    /// them.</summary>
    /// <remarks>It runs even if the call is not shown in the trace. <paramref name="method"/> is as for <see cref="Exits"/>.</remarks>
    public static void ReturnsBytes(ReadOnlyMemory<byte> result, string file, int line, string method) =>
        Kernel?.LineRecorders!.Bytes.Add(result, method, OriginIfKnown(file, line, containingMethod: ""));

    /// <summary>Marks that the submission's call of a contract's method has returned, and drops the notes that the callee hasn't
    /// used.</summary>
    /// <param name="answer">The returned task, whose result is traced once it is known; null if the method returns no task.</param>
    /// <param name="method">The callee's plain name, such as <c>Put</c>.</param>
    public static void Asked(Task? answer, string file, int line, string method) =>
        Kernel?.LineRecorders!.EndContractCall(method, answer, new SourceLine(file, line));

    /// <summary>Marks a line that is about to complete a task, as with <c>SetResult</c>, so that the trace can cite it for the
    /// result.</summary>
    /// <param name="method">As for <see cref="Acts"/>; empty if the line is the return of an async method.</param>
    public static void Completes(string file, int line, string method)
    {
        if (Kernel is not { LineRecorders: { } lines })
            return;
        lines.Tasks.BeginCompletion(OriginIfKnown(file, line, method));
        if (method.Length > 0)
            lines.Replies.RecordCompletion();
    }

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

    /// <summary>Marks a line that is about to await a task, and begins a wait that <see cref="Resumes"/> ends.</summary>
    public static void Awaits(Task? task, string file, int line)
    {
        if (Kernel is not { } kernel || task is not { IsCompleted: false })
            return;
        kernel.WaitRecorders!.Awaits.RecordAwait(task, new SourceLine(file, line));
        kernel.LineRecorders!.Replies.Expect(task);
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
        // Test code is not instrumented, so no Completes reports the tasks that it has completed during the await. Look for them now.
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

    /// <summary>Marks a line that has asked for a lock by calling <c>EnterAsync</c>.</summary>
    /// <param name="turn">That call's task, which completes when the lock is acquired.</param>
    /// <returns>The same task. Passing it to this mark takes it off the IL stack, where the student's code still needs it.</returns>
    public static Task<IDisposable> Enters(AsyncLock gate, Task<IDisposable> turn, string file, int line)
    {
        Kernel?.WaitRecorders!.Targets.AddLockRequest(gate, turn, new SourceLine(file, line));
        return turn;
    }

    // Pairs a line with the line that has called containingMethod. An empty name leaves the caller out. Line 0 stands for an unknown line,
    // and gives null.
    private static Origin? OriginIfKnown(string file, int line, string containingMethod) =>
        line == 0 ? null : Kernel!.LineRecorders!.Sources.OriginOf(new SourceLine(file, line), containingMethod);
}
