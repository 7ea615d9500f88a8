namespace Labs.Simulation;

/// <summary>A call that one class of the submission has made of another class, or of a contract, and whose code is running now.</summary>
/// <param name="Line">The line that has made the call.</param>
/// <param name="Text">The call with its arguments, if it is a contract's and they are plain values; otherwise null.</param>
/// <param name="Parent">The call inside which it was made; null if there is none.</param>
internal sealed record ClassCall(SourceLine Line, CallText? Text, ClassCall? Parent)
{
    // The base library carries it across the awaits of the called method, so a resend still knows its caller.
    private static readonly AsyncLocal<ClassCall?> Running = new();

    private SourceLine Outermost { get; } = Parent?.Outermost ?? Line;

    public static void Begin(SourceLine line, CallText? text) => Running.Value = new ClassCall(line, text, Running.Value);

    public static void End() => Running.Value = Running.Value?.Parent;

    /// <summary>Forgets all running calls, because an exception may leave any of them without its <see cref="End"/>.</summary>
    public static void Abandon() => Running.Value = null;

    /// <summary>Adds the running call to the origin of a request.</summary>
    /// <param name="acting">The last line of the submission that has acted; null if none has.</param>
    public static Origin? OriginOfRequest(Origin? acting)
    {
        if (Running.Value is not { } call)
            return acting;
        if (acting is not null && acting.Line != call.Line)
            return acting with { Outer = call.Outermost };
        if (call.Text is null)
            return acting;
        // No line of the submission has acted since the call, so the suite sends this request.
        return new Origin(call.Line, acting?.Caller) { Outer = call.Parent?.Outermost, SuiteCall = call.Text };
    }
}

/// <summary>A call of a contract's method, as the submission has written it.</summary>
internal sealed record CallText(string Method, object?[] Arguments)
{
    public override string ToString() => $"{Method}({string.Join(", ", Arguments.Select(ValueText.OfData))})";
}
