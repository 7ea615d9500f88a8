using System.Diagnostics;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes an exception of a suite. Its cause may be a bug in the suite, or a wrong value of the submission.</summary>
internal static class SuiteErrors
{
    private const string PlaceKey = "Labs.Place";
    private const int FramesMax = 3;

    /// <summary>Adds what the suite was doing to an exception, such as <c>the view 'leader'</c>. The innermost note stays.</summary>
    public static void NotePlace(Exception error, string place) => error.GetBaseException().Data[PlaceKey] ??= place;

    /// <summary>Describes an exception in one line, with the suite's lines that threw it.</summary>
    public static string Describe(Exception error)
    {
        string place = error.Data[PlaceKey] is string noted ? $" in {noted}" : "";
        string message = error.Message.ReplaceLineEndings(" ").TrimEnd('.');
        var lines = new StackTrace(error, fNeedFileInfo: true).GetFrames()
            .Where(frame => StudentFrames.Has(frame) && frame.GetFileName() is not null)
            .Select(LineOf)
            .Take(FramesMax)
            .ToList();
        string at = lines.Count == 0 ? "" : $", at {string.Join(", from ", lines)}";
        return $"the suite threw an exception{place}; {error.GetType().Name}: {message}{at}";
    }

    // A full path would make the report depend on the machine.
    private static string LineOf(StackFrame frame) => $"{frame.GetFileName()!.Split('/', '\\')[^1]}:{frame.GetFileLineNumber()}";
}
