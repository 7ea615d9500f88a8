using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader.Submissions;

/// <summary>The files of the grader that determine the compiler's answers. A build may replace them while a process runs.</summary>
internal sealed class ProgramFiles(string folder)
{
    public static ProgramFiles Own { get; } = new(AppContext.BaseDirectory);

    /// <summary>The paths and times that the files had when this object was created.</summary>
    public string Times { get; } = TimesIn(folder);

    /// <summary>Whether a file has been written or deleted since then.</summary>
    public bool HaveChanged => TimesIn(folder) != Times;

    /// <summary>A hash of the files' content and of the runtime's version.</summary>
    public byte[] Hash => field ??= SHA256.HashData(
    [
        .. PathsIn(folder).SelectMany(path => SHA256.HashData(File.ReadAllBytes(path))),
        .. Encoding.UTF8.GetBytes($"{Environment.Version}"),
    ]);

    // The code and the lists of rules. The list of dependencies stands for the other libraries.
    private static IEnumerable<string> PathsIn(string folder) => ((string[])["labs.dll", "Labs.*.dll", "labs.deps.json", "*.txt"])
        .SelectMany(pattern => Folders.FilesIn(folder, pattern))
        .Order(StringComparer.Ordinal);

    private static string TimesIn(string folder) =>
        string.Join('\n', PathsIn(folder).Select(path => $"{path} {File.GetLastWriteTimeUtc(path).Ticks}"));
}
