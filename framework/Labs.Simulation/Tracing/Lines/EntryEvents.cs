namespace Labs.Simulation;

/// <summary>Adds a trace event, such as <c>Get(key: "a")</c>, when the suite calls the submission, so that a report shows what the
/// student's code was asked to do.</summary>
/// <remarks>
/// <para>Instrumentation starts each method that implements one of the lab's interfaces with a call of <see cref="Begin"/>. If that returns
/// true, it calls <see cref="AddArgument"/> for each argument that is plain data, and then <see cref="End"/>, which records the
/// event.</para>
/// <para>The submission also calls its interface methods itself, and such calls should mostly stay out of the trace. But a method can't see
/// who calls it. So the instrumentation <i>announces</i> each such call with <see cref="ExpectInternalCall"/>, and an unannounced call is
/// taken to come from the suite (the lab's tests).</para>
/// </remarks>
internal sealed class EntryEvents(Kernel kernel)
{
    private readonly List<string> _arguments = [];

    // The method and the kind of the most recent call. They stay set after End, for IsFromOtherLab.
    private string _methodName = "";
    private CallKind _kind;

    // The method name that was passed to ExpectInternalCall; null if no call is announced.
    private string? _announced;

    private enum CallKind
    {
        FromSuite,
        // The caller is another lab's solution, as when Raft applies a command to a key/value server.
        FromOtherLab,
        Hidden,
    }

    /// <summary>Whether the most recent call was to this method, and its caller was another lab's solution.</summary>
    public bool IsFromOtherLab(string methodName) => _kind == CallKind.FromOtherLab && _methodName == methodName;

    /// <summary>Announces that the next call of a method is not from the suite, or is already shown by another event.</summary>
    /// <param name="method">A plain name, such as <c>Apply</c>, hides the call. A name prefixed with the caller's assembly, such as
    /// <c>Raft:Apply</c>, hides it only if the callee is in that assembly too. Otherwise it is shown as a call from another lab.</param>
    public void ExpectInternalCall(string method) => _announced = method;

    /// <summary>Drops a pending announcement, so that it can't hide a later call from the suite. An announcement stays pending if, for
    /// example, the callee belongs to the suite, and so never calls <see cref="Begin"/>.</summary>
    public void ForgetExpectedCall() => _announced = null;

    /// <summary>Starts the event for a call, and returns whether the call should be recorded.</summary>
    /// <param name="method">The method's name, prefixed with its assembly, such as <c>Raft:Apply</c>.</param>
    public bool Begin(string method)
    {
        // ActingNode is the live node whose code is running. It is null while the suite merely inspects that node's state.
        if (kernel.IsOver || kernel.ActingNode is null)
            return false;
        _methodName = WithoutAssembly(method);
        _kind = KindOf(method, _methodName);
        ForgetExpectedCall();
        _arguments.Clear();
        return _kind != CallKind.Hidden;
    }

    public void AddArgument(string name, object? value)
    {
        // BoxedValues formats strings and bytes as they appear in messages, so that a search of the trace finds a value in both.
        string text = value is string or byte[] or ReadOnlyMemory<byte> ? BoxedValues.Describe([value]) : ValueText.Of(value);
        _arguments.Add($"{name}: {text}");
    }

    public void End()
    {
        string text = $"{_methodName}({string.Join(", ", _arguments)})";
        var entry = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), kernel.Current!.Node.Address, EventKind.Enter, text);
        var variant = _kind == CallKind.FromOtherLab ? EventVariant.FromOtherLab : EventVariant.None;
        kernel.Trace.Record(entry with { Variant = variant, Type = _methodName, Value = text });
    }

    private CallKind KindOf(string qualifiedName, string methodName)
    {
        if (_announced == qualifiedName || _announced == methodName)
            return CallKind.Hidden;
        bool isAnnouncedByOtherAssembly = _announced is not null && WithoutAssembly(_announced) == methodName;
        return isAnnouncedByOtherAssembly ? CallKind.FromOtherLab : CallKind.FromSuite;
    }

    private static string WithoutAssembly(string method) => method[(method.LastIndexOf(':') + 1)..];
}
