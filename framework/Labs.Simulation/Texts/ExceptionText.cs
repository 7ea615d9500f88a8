using System.Diagnostics;

namespace Labs.Simulation;

/// <summary>Safely gets the text of an exception for a failure report, even if a student has defined the exception's type.</summary>
/// <remarks>A student's override of <c>Message</c> or <c>ToString</c> may throw, return a huge text, or return a different text each time.
/// So each method reads the text only once, limits its length, and returns a placeholder if reading throws.</remarks>
internal static class ExceptionText
{
    private const int CharactersMax = 20_000;

    public static string Message(Exception error) => Read(error, static thrown => thrown.Message);

    /// <summary>Returns the exception's type, message and stack trace, without the simulator's frames and the framework's file
    /// paths.</summary>
    public static string WithStackTrace(Exception error) =>
        StudentFrames.WithoutInternals(Read(error, WithoutCancellerFrames));

    /// <summary>Cuts the middle out of an overlong failure text, which may quote a student's values.</summary>
    /// <remarks>The end is kept, because it tells the student what to do.</remarks>
    public static string Shorten(string text) => text.Length <= CharactersMax
        ? text
        : $"{text[..(CharactersMax / 2)]} ... {text[^(CharactersMax / 2)..]}";

    // Like ToString, with one correction. When .NET cancels a wait, it prepends the stack of the cancelling code to the exception's
    // StackTrace property, although that code is not at fault. A StackTrace object made from the exception has only the frames from the
    // await on, so its text is used instead.
    private static string WithoutCancellerFrames(Exception error)
    {
        string text = error.ToString();
        for (var inner = error; inner is not null; inner = inner.InnerException)
        {
            // Only for .NET's own exception types. A student's subclass could override StackTrace.
            if (inner.GetType().Assembly == typeof(object).Assembly && inner is OperationCanceledException { StackTrace: { } fullTrace })
                text = text.Replace(fullTrace, new StackTrace(inner, fNeedFileInfo: true).ToString().TrimEnd(), StringComparison.Ordinal);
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
        catch (Exception readError)
        {
            return $"(its Message property threw {readError.GetType().Name})";
        }
    }
}
