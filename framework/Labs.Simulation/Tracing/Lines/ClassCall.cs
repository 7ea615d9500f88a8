namespace Labs.Simulation;

/// <summary>A call that one class of the submission has made of another class, or of a contract, and whose code is running now.</summary>
/// <remarks>It lets a report name the line that the student cares about. For example, a lock calls its clerk, and the clerk sends a
/// request. The request's event has the clerk's line, and also the lock's, as <see cref="TraceEvent.Outer"/>. The running calls form a
/// stack, which woven code pushes with <see cref="Begin"/> and pops with <see cref="End"/>.</remarks>
/// <param name="Text">The call with its arguments, if it is a contract's and they are plain values; otherwise null.</param>
/// <param name="Parent">The call inside which it was made; null if there is none.</param>
internal sealed record ClassCall(SourceLine Line, CallText? Text, ClassCall? Parent)
{
    // The base library carries it across the awaits of the called method, so a resend still knows its caller.
    private static readonly AsyncLocal<ClassCall?> Innermost = new();

    private SourceLine OutermostLine { get; } = Parent?.OutermostLine ?? Line;

    public static void Begin(SourceLine line, CallText? text) => Innermost.Value = new ClassCall(line, text, Innermost.Value);

    public static void End() => Innermost.Value = Innermost.Value?.Parent;

    /// <summary>Forgets all running calls, because an exception may leave any of them without its <see cref="End"/>.</summary>
    public static void Abandon() => Innermost.Value = null;

    /// <summary>Adds the running call to the origin of a request.</summary>
    /// <param name="acting">The last line of the submission that has acted; null if none has.</param>
    public static Origin? OriginOfRequest(Origin? acting)
    {
        if (Innermost.Value is not { } call)
            return acting;

        // Woven code marks the line of a contract's call as acting, just before the call. So any other line has acted inside the call.
        bool isSentByCalledCode = acting is not null && acting.Line != call.Line;
        if (isSentByCalledCode)
            return acting! with { Outer = call.OutermostLine };

        // Otherwise the suite sends this request for the call. That can be shown only if the call has a text.
        if (call.Text is null)
            return acting;
        return new Origin(call.Line, acting?.Caller) { Outer = call.Parent?.OutermostLine, SuiteCall = call.Text };
    }
}

/// <summary>A call of a contract's method, as the submission has written it.</summary>
internal sealed record CallText(string Method, object?[] Arguments)
{
    public override string ToString() => $"{Method}({string.Join(", ", Arguments.Select(ValueText.OfData))})";
}
