using System.Text;
using System.Web;
using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Submissions;

/// <summary>Lists the names that a release before 1.19.0 may have given to files whose names <see cref="ZipNames"/> has escaped.</summary>
/// <remarks>Those releases guessed a code page for such names, and the names are part of a submission's hash. Without its old names, a
/// stored submission would look like a new upload. A caller tries each code page, and the stored hash shows which one was used.</remarks>
internal static class FormerNames
{
    private static readonly int[] CodePages =
        [1252, 850, 10000, 1250, 852, 1254, 1257, 1251, 866, 1253, 1255, 1256, Encodings.Gb18030, 950, 932, 949, 437];

    /// <summary>Returns a function that renames a file for each code page; none if no name is escaped.</summary>
    public static IEnumerable<Func<SourceFile, SourceFile>> For(IEnumerable<SourceFile> files) =>
        files.Any(file => file.Path.Contains('%', StringComparison.Ordinal)) ? CodePages.Select(Encodings.Of).Select(RenamingIn) : [];

    // In a URL, a plus sign stands for a space.
    private static Func<SourceFile, SourceFile> RenamingIn(Encoding encoding) => file => file with
    {
        Path = PlainText.Line(encoding.GetString(HttpUtility.UrlDecodeToBytes(file.Path.Replace("+", "%2B", StringComparison.Ordinal)))),
    };
}
