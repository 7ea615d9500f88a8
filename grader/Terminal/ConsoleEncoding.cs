using System.Text;

namespace Labs.Grader.Terminal;

/// <summary>Switches the standard streams to Unicode on Windows, where they default to a legacy code page that lacks most
/// characters.</summary>
internal static class ConsoleEncoding
{
    /// <summary>Uses UTF-16 for streams that are connected to the console, and UTF-8 for files and pipes.</summary>
    public static void Set()
    {
        if (!OperatingSystem.IsWindows()) return;
        // With UTF-16 (Encoding.Unicode), .NET leaves the console's code page alone. UTF-8 would change it for all later programs in this
        // window. The setting affects both output streams, so a redirected stream then gets a writer of its own.
        if (!Console.IsOutputRedirected || !Console.IsErrorRedirected) Console.OutputEncoding = Encoding.Unicode;
        if (Console.IsOutputRedirected) Console.SetOut(Utf8Writer(Console.OpenStandardOutput()));
        if (Console.IsErrorRedirected) Console.SetError(Utf8Writer(Console.OpenStandardError()));
        if (Console.IsInputRedirected) Console.SetIn(new StreamReader(Console.OpenStandardInput()));
        else Console.InputEncoding = Encoding.Unicode;
    }

    // No byte order mark, and LF as the line ending, so that scripts get the same bytes as on Linux.
    private static StreamWriter Utf8Writer(Stream stream) => new(stream, new UTF8Encoding(false)) { AutoFlush = true, NewLine = "\n" };
}
