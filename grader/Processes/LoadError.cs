namespace Labs.Grader.Processes;

/// <summary>Recognizes exceptions which mean that a file of the grader or of .NET is missing, damaged or blocked, so that code which
/// catches all exceptions doesn't blame a broken installation on a submission.</summary>
internal static class LoadError
{
    public static bool Is(Exception error) => error switch
    {
        FileLoadException or BadImageFormatException or DllNotFoundException => true,
        // A missing assembly is reported by its full name, as in "System.Linq, Version=...", and an ordinary file by its path.
        FileNotFoundException { FileName: { } name } => name.Contains(", Version=", StringComparison.Ordinal),
        _ => error.InnerException is { } inner && Is(inner),
    };
}
