using System.Diagnostics;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes an exception thrown by a lab's test code (its <i>suite</i>), with enough context to tell who is at fault.</summary>
/// <remarks>The cause may be a bug in the suite, or an unexpected value from the submission. This class doesn't decide which, and the
/// exception costs the scenario's points either way. But the description shows a reader where the suite threw. If that code never throws
/// with a correct solution, the submission is the likely cause.</remarks>
internal static class SuiteErrors
{
    private const string PlaceKey = "Labs.Place";
    private const int FramesMax = 3;

    /// <summary>Attaches to an exception what the suite was doing, such as <c>the view 'leader'</c>, for <see cref="Describe"/> to
    /// print.</summary>
    /// <remarks>The text is stored in the innermost exception, so that is the exception to pass to <see cref="Describe"/>. The first text
    /// wins, because it comes from the handler nearest to the throw.</remarks>
    public static void AttachContext(Exception error, string place) => error.GetBaseException().Data[PlaceKey] ??= place;

    /// <summary>Describes an exception in one line, with its context and the source lines of its innermost stack frames.</summary>
    public static string Describe(Exception error)
    {
        string place = error.Data[PlaceKey] is string noted ? $" in {noted}" : "";
        string message = error.Message.ReplaceLineEndings(" ").TrimEnd('.');
        var lines = new StackTrace(error, fNeedFileInfo: true).GetFrames()
            // Despite its name, this keeps the suite's frames too. It drops those of .NET and of the framework.
            .Where(StudentFrames.IsStudentFrame)
            .Select(LineOf)
            .OfType<string>()
            .Take(FramesMax)
            .ToList();
        string at = lines.Count == 0 ? "" : $", at {string.Join(", from ", lines)}";
        return $"the suite threw an exception{place}; {error.GetType().Name}: {message}{at}";
    }

    // In optimized code, a frame may have no line number. The functions that a lab declares are short, so the method's first line will do.
    private static string? LineOf(StackFrame frame) =>
        frame.GetFileName() is { } file ? FileAndLine(file, frame.GetFileLineNumber()) : FirstLineOf(frame.GetMethod()!);

    // Reads a method's first line from the PDB file next to its assembly; null if that is not possible.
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
            .Select(point => FileAndLine(reader.GetString(reader.GetDocument(point.Document).Name), point.StartLine))
            .FirstOrDefault();
    }

    // A full path would make the report depend on the machine.
    private static string FileAndLine(string file, int line) => $"{file.Split('/', '\\')[^1]}:{line}";
}
