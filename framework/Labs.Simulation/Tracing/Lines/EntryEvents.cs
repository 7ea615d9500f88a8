namespace Labs.Simulation;

/// <summary>Turns the suite's calls of a submission's methods into events.</summary>
/// <remarks>Woven code begins each method of a contract with <see cref="Begin"/>. If that returns true, it calls <see cref="Add"/> for each
/// argument that is plain data, and then <see cref="End"/>, which records an event such as <c>Get(key: "a")</c>. A method can't see who
/// calls it. So a caller in a submission announces its call just before, and a call that nobody has announced is the suite's.</remarks>
internal sealed class EntryEvents(Kernel kernel)
{
    private readonly List<string> _arguments = [];

    // The call that has begun last.
    private string _methodName = "";
    private CallKind _kind;

    // The argument of Announce, until it is consumed or forgotten.
    private string? _announced;

    private enum CallKind
    {
        FromSuite,
        FromOtherLab,
        Hidden,
    }

    /// <summary>Whether the last call that has begun is one of this method, and is shown as coming from another lab's solution.</summary>
    public bool IsFromOtherLab(string methodName) => _kind == CallKind.FromOtherLab && _methodName == methodName;

    /// <summary>Announces a call that the submission makes itself, or that another event already shows.</summary>
    /// <param name="method">With <c>Apply</c>, the next call is hidden if its method has that name. With <c>Raft:Apply</c>, it is hidden
    /// only if the method is in the caller's assembly, <c>Raft</c>. In any other assembly, it is shown as a call from another lab.</param>
    public void Announce(string method) => _announced = method;

    /// <summary>Drops an announcement that no call has consumed, for example because the called method is the suite's.</summary>
    public void ForgetAnnouncement() => _announced = null;

    /// <summary>Begins a call, and returns whether it is shown. A call that only reads the node's state is not.</summary>
    /// <param name="method">The method with its assembly, such as <c>Raft:Apply</c>.</param>
    public bool Begin(string method)
    {
        if (kernel.IsOver || kernel.ActingNode is null)
            return false;
        _methodName = WithoutAssembly(method);
        _kind = KindOf(method, _methodName);
        ForgetAnnouncement();
        _arguments.Clear();
        return _kind != CallKind.Hidden;
    }

    public void Add(string name, object? value)
    {
        // Texts and bytes look as they do in messages, so that a search finds both.
        string text = value is string or byte[] or ReadOnlyMemory<byte> ? Content.Describe([value]) : ValueText.Of(value);
        _arguments.Add($"{name}: {text}");
    }

    public void End()
    {
        string text = $"{_methodName}({string.Join(", ", _arguments)})";
        var entry = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), kernel.Current!.Node.Address, EventKind.Enter, text);
        var variant = _kind == CallKind.FromOtherLab ? EventVariant.FromOtherLab : EventVariant.None;
        kernel.Trace.Record(entry with { Variant = variant, Type = _methodName, Value = text });
    }

    private CallKind KindOf(string method, string methodName)
    {
        if (_announced == method || _announced == methodName)
            return CallKind.Hidden;
        bool isAnnouncedByOtherAssembly = _announced is not null && WithoutAssembly(_announced) == methodName;
        return isAnnouncedByOtherAssembly ? CallKind.FromOtherLab : CallKind.FromSuite;
    }

    private static string WithoutAssembly(string method) => method[(method.LastIndexOf(':') + 1)..];
}
