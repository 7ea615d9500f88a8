namespace Labs.Grader;

/// <summary>An error in the submission, an input file or the command line.</summary>
/// <param name="message">What is wrong, and how to fix it.</param>
internal sealed class InputException(string message) : Exception(message)
{
    /// <summary>Whether a file could not be decoded. Such a file is not damaged, so it must not be skipped or replaced.</summary>
    public bool IsAboutEncoding { get; init; }

    /// <summary>Does some work with the user's files, and reports an error of the file system as the user's error.</summary>
    /// <param name="problem">The words before the system's message, such as <c>FILE can't be read</c>.</param>
    public static T OnFileError<T>(string problem, Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new InputException($"{problem}: {error.Message}");
        }
    }

    /// <inheritdoc cref="OnFileError{T}"/>
    public static void OnFileError(string problem, Action work) => OnFileError(problem, () =>
    {
        work();
        return true;
    });

    /// <summary>Parses the user's input, and reports a <see cref="FormatException"/> as the user's error.</summary>
    /// <param name="prefix">The text before the parser's message, such as the file's name and a comma.</param>
    /// <param name="parse">The parser.</param>
    public static T OnFormatError<T>(string prefix, Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (FormatException error)
        {
            throw new InputException(prefix + error.Message);
        }
    }
}

/// <summary>An error in the grader or a suite, not in the submission.</summary>
internal sealed class GraderException(string message) : Exception(message);
