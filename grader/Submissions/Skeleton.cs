using System.Security.Cryptography;
using System.Text;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The hashes of the student's files as they were handed out, which show whether a lab is begun.</summary>
/// <remarks><c>labs/BegunLabs.targets</c> reads them, too. It can only hash bytes, so each file is listed with both line ends.</remarks>
internal static class Skeleton
{
    /// <summary>The name of the file in a handout's lab.</summary>
    public const string FileName = "skeleton.sha256";

    /// <summary>Returns the file's text for a lab's folder.</summary>
    public static string Listing(string lab) => string.Concat(
        from file in FilesOf(lab)
        let text = Encoding.Latin1.GetString(File.ReadAllBytes(file)).Replace("\r\n", "\n", StringComparison.Ordinal)
        from form in (string[])[text, text.Replace("\n", "\r\n", StringComparison.Ordinal)]
        select $"{HashOf(Encoding.Latin1.GetBytes(form))}\n");

    /// <summary>Whether the student has changed or added a file in a lab's folder; null if the folder is not from a handout.</summary>
    public static bool? IsBegun(string lab) => HasOwnFile(lab, FilesOf(lab));

    /// <summary>Whether a lab's folder is from a handout, and the student has not changed or added a test there.</summary>
    public static bool HasOnlyExamples(string lab) => HasOwnFile(lab, FilesOf(lab, [MyTests.Folder])) == false;

    private static bool? HasOwnFile(string lab, IEnumerable<string> files)
    {
        string listing = Path.Combine(lab, FileName);
        if (!File.Exists(listing)) return null;
        var original = File.ReadLines(listing).ToHashSet();
        return files.Any(file => !original.Contains(HashOf(File.ReadAllBytes(file))));
    }

    private static IEnumerable<string> FilesOf(string lab) => FilesOf(lab, ["src", MyTests.Folder]);

    private static IEnumerable<string> FilesOf(string lab, string[] folders) =>
        from folder in folders
        from file in MyTests.FilesIn(Path.Combine(lab, folder), ".cs", PlanFile.Extension)
        select Path.Combine(lab, folder, file);

    private static string HashOf(byte[] content) => Convert.ToHexString(SHA256.HashData(content));
}
