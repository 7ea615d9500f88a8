namespace Labs.Simulation;

/// <summary>Tracks how the student's currently running code was entered, so that a failure report can label the field changes it
/// makes.</summary>
/// <remarks>A <i>turn</i> is a node's code from one <c>await</c> to the next. If the turn has called a method of the lab's <i>contract</i>
/// (the interfaces that the student implements), the latest such call is the label, as in <c>Put("k", "v")</c>. Otherwise, the label is the
/// line at which the turn resumed.</remarks>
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

    public void EndCall() => Method = null;

    public void AddArgument(object? value) => _arguments.Add(value);

    /// <summary>Formats the arguments of <see cref="Method"/>; null if there is no method, or if an argument can't be formatted.</summary>
    public string? Arguments()
    {
        if (Method is null)
            return null;
        var texts = _arguments.ConvertAll(Describe);
        return texts.Contains(null) ? null : string.Join(", ", texts);
    }

    // Formats null, bytes, or a scalar such as a number or a string. Returns null for any other argument, because formatting it could run
    // the submission's code.
    private static string? Describe(object? argument)
    {
        if (argument is null)
            return ValueText.Null;
        if (FieldText.IsBuffer(argument.GetType()))
            return FieldText.OfCommand(FieldText.BytesOf(argument));
        return FieldText.IsScalar(argument.GetType()) ? FieldText.OfScalar(argument) : null;
    }
}
