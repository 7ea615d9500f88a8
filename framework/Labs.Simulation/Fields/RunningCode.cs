namespace Labs.Simulation;

/// <summary>All that is known of the code that runs in the current turn.</summary>
internal sealed class RunningCode
{
    private readonly List<object?> _arguments = [];

    /// <summary>The last method of a contract that the turn has called; null if there is none.</summary>
    public string? Method { get; private set; }

    /// <summary>The number of the turn's first event, if it has one.</summary>
    public int FirstEvent { get; private set; }

    /// <summary>The await after which the turn began; null if it began otherwise, or has called a contract's method since.</summary>
    public SourceLine? ResumedAt { get; private set; }

    public void BeginTurn(int nextEvent)
    {
        FirstEvent = nextEvent;
        ResumedAt = null;
        Method = null;
    }

    public void Resume(string file, int line) => ResumedAt ??= new SourceLine(file, line);

    public void BeginCall(string method)
    {
        ResumedAt = null;
        Method = method;
        _arguments.Clear();
    }

    public void AddArgument(object? value) => _arguments.Add(value);

    /// <inheritdoc cref="FieldStep.Arguments"/>
    public string? Arguments()
    {
        if (Method is null)
            return null;
        var texts = _arguments.ConvertAll(Describe);
        return texts.Contains(null) ? null : string.Join(", ", texts);
    }

    private static string? Describe(object? argument)
    {
        if (argument is null)
            return ValueText.Null;
        if (FieldText.IsBuffer(argument.GetType()))
            return FieldText.OfCommand(FieldText.BytesOf(argument));
        return FieldText.IsScalar(argument.GetType()) ? FieldText.OfScalar(argument) : null;
    }
}
