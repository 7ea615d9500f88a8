using System.Security.Cryptography;

namespace Labs.Grader.Submissions;

/// <summary>The files that a lab's skeleton had in earlier releases. A student who still has them has not begun the lab.</summary>
/// <remarks>A lab lists them as <c>sha256sum</c> prints them for files with LF.</remarks>
internal static class FormerSkeletons
{
    public const string FileName = "former-skeletons.txt";

    /// <summary>Returns the key of each listed file; none if the lab has no list.</summary>
    public static IEnumerable<string> KeysOf(LabCatalog catalog, string lab)
    {
        string list = Path.Combine(catalog.LabsFolder, lab, FileName);
        return File.Exists(list) ? File.ReadAllLines(list).Where(line => line is not ("" or ['#', ..])) : [];
    }

    /// <summary>Returns a file's line in such a list. It depends on the name and the content, but not on the folder or line ends.</summary>
    public static string KeyOf(SourceFile file) =>
        $"{Convert.ToHexStringLower(SHA256.HashData(SourceHash.WithUnixLineEnds(file.Content)))}  {Path.GetFileName(file.Path)}";
}
