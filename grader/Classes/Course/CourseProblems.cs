namespace Labs.Grader.Classes;

/// <summary>Collects the errors in the input of <c>labs course</c>, so that the instructor sees them all at once instead of one per
/// run.</summary>
internal sealed class CourseProblems
{
    private readonly List<string> _messages = [];

    /// <summary>Records a problem, unless it is a duplicate. The message should also say how to fix the problem.</summary>
    public void Add(string message)
    {
        if (!_messages.Contains(message)) _messages.Add(message);
    }

    /// <summary>Returns the result of <paramref name="read"/>. If that throws an <see cref="InputException"/>, records its message and
    /// returns null.</summary>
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

    /// <summary>Throws a single <see cref="InputException"/> that lists all recorded problems, if there are any.</summary>
    public void ThrowIfAny()
    {
        if (_messages is [var only]) throw new InputException(only);
        if (_messages.Count > 1) throw new InputException(string.Join("\n  - ", _messages.Prepend("settle these points first:")));
    }
}
