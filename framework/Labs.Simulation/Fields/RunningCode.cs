namespace Labs.Simulation;

/// <summary>All that is known of the code that runs in the current turn.</summary>
internal sealed class RunningCode
{
    private readonly List<object?> _arguments = [];
    private string? _method;

    /// <summary>The number of the turn's first event, if it has one.</summary>
    public int FirstEvent { get; private set; }

    /// <summary>The await after which the turn began; null if it began otherwise, or has called a contract's method since.</summary>
    public SourceLine? ResumedAt { get; private set; }

    public void BeginTurn(int nextEvent)
    {
        FirstEvent = nextEvent;
        ResumedAt = null;
        _method = null;
    }

    public void Resume(SourceLine line) => ResumedAt ??= line;

    public void BeginCall(string method)
    {
        ResumedAt = null;
        _method = method;
        _arguments.Clear();
    }

    public void AddArgument(object? value) => _arguments.Add(value);

    /// <summary>Describes the turn's last call of a contract's method; returns null if there was none.</summary>
    public string? Call() => _method is null ? null : $"{_method}({string.Join(", ", _arguments.Select(Describe))})";

    private static string Describe(object? argument)
    {
        if (argument is null)
            return "null";
        if (FieldText.IsBuffer(argument.GetType()))
            return FieldText.OfBytes(FieldText.BytesOf(argument));
        return FieldText.IsScalar(argument.GetType()) ? FieldText.OfScalar(argument) : "...";
    }
}
