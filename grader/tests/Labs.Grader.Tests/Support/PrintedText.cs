namespace Labs.Grader.Tests;

/// <summary>Makes a command's output the same on each system.</summary>
internal static class PrintedText
{
    /// <summary>Writes the paths in a text with slashes.</summary>
    public static string WithSlashes(this string text) => text.Replace(Path.DirectorySeparatorChar, '/');
}
