using System.Security.Cryptography;
using System.Text;

namespace Labs.Grader.Submissions;

/// <summary>Identifies one build of the grader by the files that affect compile results, so that another build's results are not
/// reused.</summary>
/// <remarks>A rebuild may replace the files while a process runs. <see cref="HasChanged"/> detects that cheaply, from
/// timestamps.</remarks>
internal sealed class GraderFingerprint(string folder)
{
    /// <summary>The files of the running grader.</summary>
    public static GraderFingerprint Current { get; } = new(AppContext.BaseDirectory);

    /// <summary>The files' paths and modification times when this object was created, as text for comparing.</summary>
    public string Times { get; } = TimesIn(folder);

    /// <summary>Whether a file has been added, rewritten or deleted since this object was created.</summary>
    public bool HasChanged => TimesIn(folder) != Times;

    /// <summary>A hash of the files' content and of the .NET runtime's version, computed on first use.</summary>
    public byte[] Hash => field ??= SHA256.HashData(
    [
        .. PathsIn(folder).SelectMany(path => SHA256.HashData(File.ReadAllBytes(path))),
        .. Encoding.UTF8.GetBytes($"{Environment.Version}"),
    ]);

    // The grader's assemblies, and the text files that list banned and allowed APIs. Third-party libraries are covered by labs.deps.json,
    // which names their versions.
    private static IEnumerable<string> PathsIn(string folder) => ((string[])["labs.dll", "Labs.*.dll", "labs.deps.json", "*.txt"])
        .SelectMany(pattern => Folders.FilesIn(folder, pattern))
        .Order(StringComparer.Ordinal);

    private static string TimesIn(string folder) =>
        string.Join('\n', PathsIn(folder).Select(path => $"{path} {File.GetLastWriteTimeUtc(path).Ticks}"));
}
