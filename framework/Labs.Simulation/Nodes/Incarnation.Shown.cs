namespace Labs.Simulation;

/// <content>The state that the node's own code adds to the trace.</content>
internal sealed partial class Incarnation
{
    private OrderedDictionary<string, Func<object?>>? _shown;

    /// <summary>Whether the node's code shows any state.</summary>
    internal bool ShowsState => _shown is not null;

    /// <summary>Whether the suite is only reading the node's state.</summary>
    internal bool IsInspected => _isInspected;

    public void Show(string name, Func<object?> read)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(read);
        CheckUser();
        if (IsOnThread() && Kernel.Trace.IsKept)
            (_shown ??= new(StringComparer.Ordinal))[name] = read;
    }

    /// <summary>Reads the state that the node's code shows.</summary>
    public IEnumerable<StateValue> ShownState() =>
        [.. _shown!.ToArray().Select(part => new StateValue(part.Key, Read(part.Value), StateRole.Own))];

    private string Read(Func<object?> read)
    {
        try
        {
            return Inspect(read, static read => ValueText.Of(read()))!;
        }
        catch (Exception error)
        {
            return $"({(error is FailureException ? "not shown, because reading it has an effect" : $"threw {error.GetType().Name}")})";
        }
    }
}
