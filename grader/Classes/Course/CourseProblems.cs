namespace Labs.Grader.Classes;

/// <summary>Collects all that keeps <c>labs course</c> from adding up, so that the instructor can mend it in one round.</summary>
internal sealed class CourseProblems
{
    private readonly List<string> _messages = [];

    /// <summary>Adds a problem, with its fix.</summary>
    public void Add(string message)
    {
        if (!_messages.Contains(message)) _messages.Add(message);
    }

    /// <summary>Reads some input. If the input is refused, this adds the problem, and returns null.</summary>
    public T? Try<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (InputException error)
        {
            Add(error.Message);
            return null;
        }
    }

    /// <exception cref="InputException">There are problems.</exception>
    public void ThrowIfAny()
    {
        if (_messages is [var only]) throw new InputException(only);
        if (_messages.Count > 1) throw new InputException(string.Join("\n  - ", _messages.Prepend("settle these points first:")));
    }
}
