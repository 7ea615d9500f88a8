using System.Diagnostics;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes an exception of a suite. Its cause may be a bug in the suite, or a wrong value of the submission.</summary>
/// <remarks>Such an exception costs the scenario's points. If a check has never thrown on a correct solution, the submission is the likely
/// cause.</remarks>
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
            .Where(StudentFrames.Has)
            .Select(LineOf)
            .OfType<string>()
            .Take(FramesMax)
            .ToList();
        string at = lines.Count == 0 ? "" : $", at {string.Join(", from ", lines)}";
        return $"the suite threw an exception{place}; {error.GetType().Name}: {message}{at}";
    }

    // In optimized code, a frame may have no line. A declared call is short, so its first line serves as well.
    private static string? LineOf(StackFrame frame) =>
        frame.GetFileName() is { } file ? Place(file, frame.GetFileLineNumber()) : FirstLineOf(frame.GetMethod()!);

    private static string? FirstLineOf(MethodBase method)
    {
        var assembly = method.Module.Assembly;
        string symbols = assembly.IsDynamic ? "" : Path.ChangeExtension(assembly.Location, ".pdb");
        // A method that was generated at run time has no type, and no symbols.
        if (method.DeclaringType is null || !File.Exists(symbols))
            return null;
        using var provider = MetadataReaderProvider.FromPortablePdbStream(File.OpenRead(symbols));
        var reader = provider.GetMetadataReader();
        var handle = MetadataTokens.MethodDefinitionHandle(method.MetadataToken);
        return reader.GetMethodDebugInformation(handle).GetSequencePoints()
            .Where(point => !point.IsHidden)
            .Select(point => Place(reader.GetString(reader.GetDocument(point.Document).Name), point.StartLine))
            .FirstOrDefault();
    }

    // A full path would make the report depend on the machine.
    private static string Place(string file, int line) => $"{file.Split('/', '\\')[^1]}:{line}";
}
