namespace Labs.Grader;

/// <summary>An error that the user can fix, in the submission, an input file or the command line.</summary>
/// <remarks>The command prints the message without a stack trace, and exits with <see cref="ExitStatus.WrongInput"/>.</remarks>
/// <param name="message">What is wrong, and how to fix it.</param>
internal sealed class InputException(string message) : Exception(message)
{
    /// <summary>Whether the error is that a file's text could not be decoded.</summary>
    /// <remarks>Such a file is intact, and only needs the right encoding. Code that skips or replaces damaged files must let this error
    /// through.</remarks>
    public bool IsAboutEncoding { get; init; }

    /// <summary>Runs code that accesses the user's files, and rethrows its I/O errors as an <see cref="InputException"/>.</summary>
    /// <param name="problem">The words before the system's message, such as <c>FILE can't be read</c>.</param>
    public static T WrapFileErrors<T>(string problem, Func<T> work)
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

    /// <inheritdoc cref="WrapFileErrors{T}"/>
    public static void WrapFileErrors(string problem, Action work) => WrapFileErrors(problem, () =>
    {
        work();
        return true;
    });

    /// <summary>Runs a parser on the user's input, and rethrows its <see cref="FormatException"/> as an
    /// <see cref="InputException"/>.</summary>
    /// <param name="prefix">The text before the parser's message, such as the file's name and a comma.</param>
    public static T WrapFormatErrors<T>(string prefix, Func<T> parse)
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

/// <summary>An error in the grader, a test suite or the machine, not in the submission.</summary>
/// <remarks>The command prints the message, and exits with <see cref="ExitStatus.GraderFailed"/>.</remarks>
internal sealed class GraderException(string message) : Exception(message);
