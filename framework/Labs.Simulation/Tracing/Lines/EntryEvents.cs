namespace Labs.Simulation;

/// <summary>Turns the suite's calls of a submission's methods into events. They are not part of the trace hash.</summary>
internal sealed class EntryEvents
{
    private readonly List<string> _arguments = [];
    private string _method = "";
    private EventVariant _variant;
    private string? _leftOut;

    /// <summary>Whether the solution of another lab has made the last call, and it was one of this method.</summary>
    public bool IsFromOtherLab(string method) => _variant == EventVariant.FromOtherLab && _method == method;

    /// <summary>Leaves out the next call if it is one of this method: the submission makes it, or another event shows it.</summary>
    /// <param name="method">The method's name. After the name of an assembly and a colon, it counts only in that assembly.</param>
    public void LeaveOut(string? method) => _leftOut = method;

    /// <summary>Begins a call, and returns whether it is shown. A call that only reads the node's state is not.</summary>
    public bool Begin(Kernel kernel, string method)
    {
        if (kernel.IsOver || kernel.Current is not { IsAlive: true, IsTester: false, Guard.IsInspected: false })
            return false;
        _method = WithoutAssembly(method);
        bool isShown = _leftOut != method && _leftOut != _method;
        _variant = isShown && WithoutAssembly(_leftOut ?? "") == _method ? EventVariant.FromOtherLab : EventVariant.None;
        _leftOut = null;
        _arguments.Clear();
        return isShown;
    }

    public void Add(string name, object? value)
    {
        // Texts and bytes look as they do in messages, so that a search finds both.
        string text = value is string or byte[] or ReadOnlyMemory<byte> ? Content.Describe([value]) : ValueText.Of(value);
        _arguments.Add($"{name}: {text}");
    }

    public void End(Kernel kernel)
    {
        string text = $"{_method}({string.Join(", ", _arguments)})";
        var entry = TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), kernel.Current!.Node.Address, EventKind.Enter, text);
        kernel.Trace.Record(entry with { Variant = _variant, Type = _method, Value = text });
    }

    private static string WithoutAssembly(string method) => method[(method.LastIndexOf(':') + 1)..];
}
