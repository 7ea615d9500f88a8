using System.Text;
using System.Web;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>Reconstructs the file names that releases before 1.19.0 gave to a submission, so that its stored hash is still
/// recognized.</summary>
/// <remarks>A file name in a zip archive may be in an unknown code page. <see cref="ZipNames"/> escapes such a name as in a URL, as in
/// <c>B%E4%72.cs</c>, whereas those releases guessed a code page, and got <c>Bär.cs</c>. File names are part of a submission's hash, so
/// work that is already graded would look like a new upload. The guess was not recorded. So the caller tries every candidate, and keeps the
/// names that reproduce a stored hash.</remarks>
internal static class LegacyZipNames
{
    // The code pages that those releases may have guessed.
    private static readonly int[] CodePages =
        [1252, 850, 10000, 1250, 852, 1254, 1257, 1251, 866, 1253, 1255, 1256, Encodings.Gb18030, 950, 932, 949, 437];

    /// <summary>Returns one renaming function for each candidate code page; none if no file name looks escaped.</summary>
    public static IEnumerable<Func<SourceFile, SourceFile>> RenamingsFor(IEnumerable<SourceFile> files) =>
        files.Any(file => file.Path.Contains('%', StringComparison.Ordinal)) ? CodePages.Select(Encodings.Of).Select(RenamingIn) : [];

    // Unescapes a path to its original bytes, and decodes those. Plus signs are escaped first, because URL decoding would turn them into
    // spaces. A submitted path is made safe to print with PlainText.Line before it is hashed, so the same must happen here.
    private static Func<SourceFile, SourceFile> RenamingIn(Encoding encoding) => file => file with
    {
        Path = PlainText.Line(encoding.GetString(HttpUtility.UrlDecodeToBytes(file.Path.Replace("+", "%2B", StringComparison.Ordinal)))),
    };
}
