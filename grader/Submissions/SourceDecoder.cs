using System.Text;
using Labs.Grader.Files;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>Decodes C# files as the student's own build does: by their byte order mark, or else as UTF-8.</summary>
/// <remarks>Invalid bytes are replaced, and not refused, because a comment in a code page must not cost any points. The setting
/// <c>CodePage</c> in <c>Directory.Build.props</c> makes the student's compiler do the same. In a name or a string, the lost characters can
/// cause errors, so this class also has the advice for those cases.</remarks>
internal static class SourceDecoder
{
    /// <summary>Decodes a file.</summary>
    /// <remarks>Its lines end with LF, because a string literal of several lines would otherwise differ between files with the same
    /// hash.</remarks>
    public static SourceText TextOf(SourceFile file)
    {
        var decoded = TextDecoder.Decode(file.Content);
        string text = decoded.Text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        // Bytes in a code page can form one of Unicode's other line breaks by chance, which would end a comment early.
        if (decoded.InvalidLine is not null)
            text = text.Replace('\u0085', Encodings.Invalid).Replace('\u2028', Encodings.Invalid).Replace('\u2029', Encodings.Invalid);
        return SourceText.From(text, decoded.HasMark ? decoded.Encoding : new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
    }

    /// <summary>Returns the advice for the files whose lost characters may matter; null if there are none.</summary>
    /// <remarks>They may matter if the file has an error, or if they are outside its comments.</remarks>
    public static string? AdviceOn(Compilation compilation, IEnumerable<Diagnostic> diagnostics)
    {
        var withErrors = diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error).Select(found => found.Location.SourceTree);
        string[] paths =
        [
            .. from tree in compilation.SyntaxTrees
               where HasLostCharacter(tree.ToString()) && (withErrors.Contains(tree) || HasLostCode(tree))
               select tree.FilePath,
        ];
        if (paths.Length == 0) return null;
        var (verb, files) = paths.Length == 1 ? ("is", "the file") : ("are", "the files");
        return $"{string.Join(", ", paths)} {verb} not valid UTF-8, so some characters were lost. Save {files} as UTF-8.";
    }

    private static bool HasLostCode(SyntaxTree tree) => tree.GetRoot().DescendantTokens().Any(token => HasLostCharacter(token.Text));

    // UTF-16 without a byte order mark is read as UTF-8 with many zeros.
    private static bool HasLostCharacter(string text) => text.AsSpan().ContainsAny(Encodings.Invalid, '\0');
}
