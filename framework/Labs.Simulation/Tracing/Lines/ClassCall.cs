namespace Labs.Simulation;

/// <summary>A call in progress from one class of the submission to another, or to a <i>contract</i> (an interface of the lab).</summary>
/// <remarks>
/// <para>The line that sends a request is often not the line that the student cares about. For example, a lock class calls a key/value
/// client, and the client sends the request. This record lets the request's event name the lock's line too, as
/// <see cref="TraceEvent.Outer"/>.</para>
/// <para>The calls in progress form a stack. In a traced run, instrumentation in the submission pushes a call with <see cref="Begin"/>, and
/// pops it with <see cref="End"/> as soon as the callee has returned its task.</para>
/// </remarks>
/// <param name="Line">The line that makes the call.</param>
/// <param name="Text">The method and its arguments, for a call of a contract whose arguments are plain values; otherwise null.</param>
/// <param name="Parent">The enclosing call; null for the outermost call.</param>
internal sealed record ClassCall(SourceLine Line, CallText? Text, ClassCall? Parent)
{
    // The top of the stack. An AsyncLocal flows across the callee's awaits, so the callee still sees this call after the caller has popped
    // it. A request that is resent later therefore still knows its caller.
    private static readonly AsyncLocal<ClassCall?> Innermost = new();

    private SourceLine OutermostLine { get; } = Parent?.OutermostLine ?? Line;

    public static void Begin(SourceLine line, CallText? text) => Innermost.Value = new ClassCall(line, text, Innermost.Value);

    public static void End() => Innermost.Value = Innermost.Value?.Parent;

    /// <summary>Empties the stack when an exception is thrown, because the exception may skip the <see cref="End"/> of any call.</summary>
    public static void Abandon() => Innermost.Value = null;

    /// <summary>Returns the origin of a request that is being sent, including what the calls in progress say about it.</summary>
    /// <param name="acting">The <i>acting</i> line: the submission's last line that the instrumentation has reported as about to have an
    /// effect, such as sending. It is null if there is none.</param>
    public static Origin? OriginOfRequest(Origin? acting)
    {
        if (Innermost.Value is not { } call)
            return acting;

        // Just before a call of a contract, the instrumentation reports the calling line as acting. If another line is acting by now, that
        // line is in the callee. Only the submission is instrumented, so the callee must be the student's own code.
        bool isSentByStudentsCallee = acting is not null && acting.Line != call.Line;
        if (isSentByStudentsCallee)
            return acting! with { Outer = call.OutermostLine };

        // Otherwise the suite (the lab's tests) implements the callee, and sends the request on the student's behalf. The report then shows
        // the student's call instead of the request, but only if it has the call's text.
        if (call.Text is null)
            return acting;
        return new Origin(call.Line, acting?.Caller) { Outer = call.Parent?.OutermostLine, SuiteCall = call.Text };
    }
}

/// <summary>A call of a contract's method with its argument values, which a report prints like source code: <c>GetAsync("a")</c>.</summary>
internal sealed record CallText(string Method, object?[] Arguments)
{
    // OfPlainData runs none of the submission's code, so formatting can't change the run.
    public override string ToString() => $"{Method}({string.Join(", ", Arguments.Select(ValueText.OfPlainData))})";
}
