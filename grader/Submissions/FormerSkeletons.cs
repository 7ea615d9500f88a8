using System.Security.Cryptography;

namespace Labs.Grader.Submissions;

/// <summary>Recognizes the files of a lab's skeleton (its starter code) from earlier releases, so that a student who hands them in
/// unchanged is still reported as not having started the lab.</summary>
/// <remarks>Before editing a skeleton file, the lab's author appends the output of <c>sha256sum FILE.cs</c> to the lab's list, which is the
/// file <see cref="FileName"/>. Each such line is a <i>key</i>. Keys are compared as text, so <see cref="KeyOf"/> must give exactly that
/// output for a file with LF line endings, including the two spaces.</remarks>
internal static class FormerSkeletons
{
    public const string FileName = "former-skeletons.txt";

    /// <summary>Returns the keys in a lab's list, skipping empty lines and <c>#</c> comments; none if the lab has no list.</summary>
    public static IEnumerable<string> KeysOf(LabCatalog catalog, string lab)
    {
        string list = Path.Combine(catalog.LabsFolder, lab, FileName);
        return File.Exists(list) ? File.ReadAllLines(list).Where(line => line is not ("" or ['#', ..])) : [];
    }

    /// <summary>Returns a file's key: the hash of its content with LF line endings, and its name without the folder.</summary>
    public static string KeyOf(SourceFile file) =>
        $"{Convert.ToHexStringLower(SHA256.HashData(SourceHash.WithUnixLineEnds(file.Content)))}  {Path.GetFileName(file.Path)}";
}
