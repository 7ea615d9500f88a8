namespace Labs.Grader.Processes;

/// <summary>Recognizes the exceptions that say that a file of the grader or of .NET is missing, damaged or blocked.</summary>
internal static class LoadError
{
    public static bool Is(Exception error) => error switch
    {
        FileLoadException or BadImageFormatException or DllNotFoundException => true,
        FileNotFoundException { FileName: { } name } => name.Contains(", Version=", StringComparison.Ordinal),
        _ => error.InnerException is { } inner && Is(inner),
    };
}
