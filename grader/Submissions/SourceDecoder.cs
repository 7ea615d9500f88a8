using System.Text;
using Labs.Grader.Files;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>Decodes C# files as the student's own build does: by their byte order mark, or else as UTF-8.</summary>
/// <remarks>Some editors save files in a legacy code page, such as Windows-1252. An accent in a comment must not cost any points, so
/// invalid bytes become U+FFFD instead of causing an error. The setting <c>CodePage</c> in <c>Directory.Build.props</c> makes the student's
/// compiler do the same. In an identifier or a string, such a <i>lost character</i> can break the code, so <see cref="AdviceOn"/> tells the
/// student to save the file as UTF-8.</remarks>
internal static class SourceDecoder
{
    /// <summary>Decodes a file, and converts its line endings to LF.</summary>
    /// <remarks>A submission's hash ignores line endings, so its behavior must not depend on them either. Without the conversion, a
    /// multi-line string literal could differ between two files with the same hash.</remarks>
    public static SourceText TextOf(SourceFile file)
    {
        var decoded = TextDecoder.Decode(file.Content);
        string text = decoded.Text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        // InvalidLine is set if any bytes are invalid, as in a legacy code page. Other bytes may then decode by chance to one of the
        // Unicode characters that C# treats as a line break, which would end a comment early.
        if (decoded.InvalidLine is not null)
            text = text.Replace('\u0085', Encodings.ReplacementChar).Replace('\u2028', Encodings.ReplacementChar)
                .Replace('\u2029', Encodings.ReplacementChar);
        return SourceText.From(text, decoded.HasMark ? decoded.Encoding : new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
    }

    /// <summary>Returns a message that names the files whose lost characters may matter; null if there are no such files.</summary>
    /// <remarks>Lost characters may matter if their file has a compile error, or if they are outside its comments.</remarks>
    public static string? AdviceOn(Compilation compilation, IEnumerable<Diagnostic> diagnostics)
    {
        var failedTrees = diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error).Select(found => found.Location.SourceTree);
        string[] paths =
        [
            .. from tree in compilation.SyntaxTrees
               where HasLostCharacter(tree.ToString()) && (failedTrees.Contains(tree) || HasLostCharacterInCode(tree))
               select tree.FilePath,
        ];
        if (paths.Length == 0) return null;
        var (verb, files) = paths.Length == 1 ? ("is", "the file") : ("are", "the files");
        return $"{string.Join(", ", paths)} {verb} not valid UTF-8, so some characters were lost. Save {files} as UTF-8.";
    }

    // A token's Text excludes the comments around the token.
    private static bool HasLostCharacterInCode(SyntaxTree tree) =>
        tree.GetRoot().DescendantTokens().Any(token => HasLostCharacter(token.Text));

    // NUL counts, too, because UTF-16 without a byte order mark is decoded as UTF-8, which yields many NUL characters.
    private static bool HasLostCharacter(string text) => text.AsSpan().ContainsAny(Encodings.ReplacementChar, '\0');
}
