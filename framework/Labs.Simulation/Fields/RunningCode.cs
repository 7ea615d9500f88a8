namespace Labs.Simulation;

/// <summary>Tracks how the student's currently running code was entered, so that a failure report can label the field changes it
/// makes.</summary>
/// <remarks>A <i>turn</i> is a node's code from one <c>await</c> to the next. Its changes are labeled with the method of the lab's contract
/// that was called last, as in <c>Put("k", "v")</c>, or else with the line at which the turn resumed.</remarks>
internal sealed class RunningCode
{
    private readonly List<object?> _arguments = [];

    /// <summary>The contract method that was called last in this turn; null if there is none.</summary>
    public string? Method { get; private set; }

    /// <summary>The number of the turn's first trace event. If the turn records none, a later event gets this number.</summary>
    public int FirstEvent { get; private set; }

    /// <summary>The line from which the turn continues, such as an <c>await</c>; null if unknown. Calling a contract method clears
    /// it.</summary>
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

    // Returns null for an argument that is neither null, bytes nor a scalar, because formatting it could run the submission's code.
    private static string? Describe(object? argument)
    {
        if (argument is null)
            return ValueText.Null;
        if (FieldText.IsBuffer(argument.GetType()))
            return FieldText.OfCommand(FieldText.BytesOf(argument));
        return FieldText.IsScalar(argument.GetType()) ? FieldText.OfScalar(argument) : null;
    }
}
