using System.Text.RegularExpressions;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>Finds the C# samples on the course's pages, which students may paste into their work.</summary>
internal static partial class PageSamples
{
    /// <summary>Reads the samples on the pages in <c>labs/</c> and in each lab's folder.</summary>
    /// <remarks>A handout and the installed tool have these pages in the same places as a clone.</remarks>
    /// <exception cref="InputException">A page can't be read.</exception>
    public static IReadOnlyList<SourceFile> Of(LabCatalog catalog) =>
    [
        .. from folder in catalog.Labs().Select(lab => Path.Combine(catalog.LabsFolder, lab)).Prepend(catalog.LabsFolder)
           from page in Folders.FilesIn(folder, "*.md")
           let content = InputException.WrapFileErrors($"{page} can't be read", () => File.ReadAllBytes(page))
           from Match sample in Sample().Matches(new SourceFile(page, content).Text())
           select SourceFile.OfText(page, sample.Groups["code"].Value),
    ];

    // A fenced block of Markdown that names C# as its language.
    [GeneratedRegex(
        @"(?<fence>```+|~~~+) *(csharp|cs|c#)(?!\S)[^\n]*\n(?<code>.*?)\k<fence>",
        RegexOptions.Singleline | RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Sample();
}
