using System.Diagnostics;

namespace Labs.Simulation;

/// <summary>Reads the text of an exception, which may come from a student's code.</summary>
/// <remarks>If a student has defined the exception's type, that code may throw, or return another text each time. So the text is read only
/// once.</remarks>
internal static class ExceptionText
{
    private const int CharactersMax = 20_000;

    public static string Message(Exception error) => Read(error, static thrown => thrown.Message);

    /// <summary>Returns the exception's type, message and stack trace.</summary>
    public static string WithStackTrace(Exception error) =>
        StudentFrames.WithoutInternals(Read(error, FromWhereItWasThrown));

    /// <summary>Shortens the text of a failure, which may contain a student's values.</summary>
    /// <remarks>The end stays, because it says what to do.</remarks>
    public static string Shorten(string text) => text.Length <= CharactersMax
        ? text
        : $"{text[..(CharactersMax / 2)]} ... {text[^(CharactersMax / 2)..]}";

    // If the base library cancels a wait, it puts the stack of the code that cancels before that of the await. That code is not at fault.
    private static string FromWhereItWasThrown(Exception error)
    {
        string text = error.ToString();
        for (var inner = error; inner is not null; inner = inner.InnerException)
        {
            if (inner.GetType().Assembly == typeof(object).Assembly && inner is OperationCanceledException { StackTrace: { } whole })
                text = text.Replace(whole, new StackTrace(inner, fNeedFileInfo: true).ToString().TrimEnd(), StringComparison.Ordinal);
        }

        return text;
    }

    private static string Read(Exception error, Func<Exception, string?> read)
    {
        try
        {
            var text = read(error) ?? "";
            return text.Length <= CharactersMax ? text : text[..CharactersMax];
        }
        catch (Exception other)
        {
            return $"(its Message property threw {other.GetType().Name})";
        }
    }
}
