using System.Security.Cryptography;
using System.Text;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Tells whether a student has begun a lab, by comparing the lab's files with the hashes of its skeleton (the starter
/// code).</summary>
/// <remarks>
/// <para>In the handout, which is the repository that students get, each lab has a listing with one hash per line. A source file or a
/// student's test whose hash is not listed must have been changed or added. File names don't matter, and a deletion goes unnoticed. Every
/// <c>lab</c> parameter here is the path of the lab's folder.</para>
/// <para><c>labs/BegunLabs.targets</c> makes the same check in MSBuild, so the two must agree on the format and on which files count.
/// MSBuild can only hash raw bytes, so each file is listed twice: with LF and with CRLF line endings.</para>
/// </remarks>
internal static class Skeleton
{
    /// <summary>The name of the listing in a lab's folder.</summary>
    public const string FileName = "skeleton.sha256";

    /// <summary>Returns the text of the listing for the lab's current files.</summary>
    /// <remarks>Latin-1 maps each byte to one character and back, so only the line endings change, whatever a file's real
    /// encoding.</remarks>
    public static string Listing(string lab) => string.Concat(
        from file in FilesOf(lab)
        let text = Encoding.Latin1.GetString(File.ReadAllBytes(file)).Replace("\r\n", "\n", StringComparison.Ordinal)
        from variant in (string[])[text, text.Replace("\n", "\r\n", StringComparison.Ordinal)]
        select $"{HashOf(Encoding.Latin1.GetBytes(variant))}\n");

    /// <summary>Whether the student has changed or added a source file or a test; null if the lab has no listing, because it is not from a
    /// handout.</summary>
    public static bool? IsBegun(string lab) => HasChangedFile(lab, FilesOf(lab));

    /// <summary>Whether <c>my-tests</c>, the folder for the student's own tests, holds nothing but the handout's examples; false if the lab
    /// has no listing.</summary>
    public static bool HasOnlyExamples(string lab) => HasChangedFile(lab, FilesOf(lab, [MyTests.Folder])) == false;

    private static bool? HasChangedFile(string lab, IEnumerable<string> files)
    {
        string listing = Path.Combine(lab, FileName);
        if (!File.Exists(listing)) return null;
        var originalHashes = File.ReadLines(listing).ToHashSet();
        return files.Any(file => !originalHashes.Contains(HashOf(File.ReadAllBytes(file))));
    }

    private static IEnumerable<string> FilesOf(string lab) => FilesOf(lab, ["src", MyTests.Folder]);

    // Lists the C# files and the saved test plans in the given subfolders of the lab, recursively and in a fixed order. MyTests.FilesIn
    // works for any folder, and skips hidden files and build output.
    private static IEnumerable<string> FilesOf(string lab, string[] folders) =>
        from folder in folders
        from file in MyTests.FilesIn(Path.Combine(lab, folder), ".cs", PlanFile.Extension)
        select Path.Combine(lab, folder, file);

    private static string HashOf(byte[] content) => Convert.ToHexString(SHA256.HashData(content));
}
