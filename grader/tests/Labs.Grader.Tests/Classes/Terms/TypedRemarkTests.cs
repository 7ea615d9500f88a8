using System.IO.Compression;
using System.Net;
using System.Security;
using System.Text;
using System.Text.RegularExpressions;
using CsCheck;
using Labs.Reporting;

namespace Labs.Grader.Tests.Terms;

/// <summary>Follows random remarks from the saved table to each file that a student gets.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class TypedRemarkTests
{
    private const string Escape = "\u001b[2J", Reversal = "\u202e";

    private static readonly string[] Pieces =
    [
        "resent = true;", "for (int i = 0; i < n; i++) { Get(key); }", "\t", "    ", " ", "Style | 3", "a,b,c", "\"", "\"Neat\"", "\";\"",
        "\",\"", "Don't call Get(key)", "# Title", "- item", "1. first", "> quote", "**bold** _x_ `code` ```", "[link](https://a.example)",
        "<script>alert(1)</script>", "</blockquote>", "&amp; &#64;", @"a\n\*", "@ben", "=SUM(A1)", "##[error]", "sep=;", "_x000D_",
        "می\u200cخواهم", "\u200fسلام", "👩\u200d💻", "❤\ufe0f", "🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f",
        "Grüße", "很好", "\uf0b7", "\ufffd", Escape, Reversal,
    ];

    // Code has the same separators in each line, which is what makes it look like a table.
    private static readonly Gen<string> Line =
        Gen.Int[0, Pieces.Length - 1].Array[0, 4].Select(picks => string.Concat(picks.Select(pick => Pieces[pick])));

    private static readonly Gen<string> Remark = Gen.Select(Line, Line.Array[0, 3], Gen.Int[1, 12], (repeated, others, times) =>
        string.Join('\n', [.. Enumerable.Repeat($"{repeated}.", times), .. others, "End"]));

    [Test]
    public void Any_text_of_a_cell_reaches_each_report_as_it_was_typed([Values(",", ";", "\t", "|", "xlsx")] string form) => Seeded.Check(
        Gen.Select(Remark.Array[2], Gen.Bool, Gen.Bool),
        given =>
        {
            var (remarks, isMoodle, hasAllColumns) = given;
            string[] uploads = isMoodle
                ? ["Ana Roth_70_assignsubmission_file/Server.cs", "Ben Ito_71_assignsubmission_file/Server.cs"]
                : ["rothana_11_501_Server.cs", "itoben_12_502_lab.zip/Server.cs"];
            using var course = new OneStudent { HasPenalty = false };
            course.Folder.Write("roster.csv", "login,name,canvas id\nana,Ana Roth,11\nben,Ben Ito,12\n");
            course.Download([.. uploads.Select(upload => (upload, 99))]);
            string[] between = hasAllColumns ? ["add", "set", "reason", "scenario"] : [];
            string[] empty = [.. between.Select(_ => "")];
            Save(course, form, [["student", .. between, "remark"], ["ana", .. empty, remarks[0]], ["ben", .. empty, remarks[1]]]);

            course.Run("--feedback", "back");

            foreach (var (name, remark) in ((string[])["ana", "ben"]).Zip(remarks))
            {
                var files = FilesOf(course, name);
                Assert.That(files, Has.Count.EqualTo(isMoodle ? 3 : name == "ana" ? 4 : 5));
                foreach (var (path, text) in files) AssertShows(path, text, remark);
            }
        },
        count: 4);

    [Test]
    public void Any_text_of_a_cell_is_read_back_with_each_separator() => Seeded.Check(
        Gen.Select(Remark.Array[1, 4], Gen.Char[",;\t|"], Gen.Bool), given =>
        {
            string[][] rows = [["student", "remark"], .. given.Item1.Select(remark => new[] { "ana", remark })];
            string text = given.Item3 ? CsvFile.Write(rows, given.Item2) : CsvFile.WriteMinimallyQuoted(rows, given.Item2, "\r\n");

            Assert.That(Files.Table.Parse("t.csv", Encoding.UTF8.GetBytes(text)).Rows.Select(row => row.Cells), Is.EqualTo(rows));
        });

    private static void AssertShows(string path, string report, string typed)
    {
        string[] lines = typed.Replace("\u001b", @"\u{1b}", StringComparison.Ordinal)
            .Replace(Reversal, @"\u{202e}", StringComparison.Ordinal).Split('\n');
        string after = report[(report.IndexOf(ReportText.RemarkHeading, StringComparison.Ordinal) + ReportText.RemarkHeading.Length)..];
        var shown = Path.GetExtension(path) switch
        {
            ".html" => WebUtility.HtmlDecode(after.Split('>', 3)[2].Split('<')[0]).Split('\n'),
            ".md" => after.Split("\n\n")[1].Split('\n').Select(Rendered),
            _ => after.Split('\n').Skip(1).Take(lines.Length).Select(line => line.Length < 2 ? line : line[2..]),
        };
        // Markdown has no way to begin a line with a tab.
        var expected = path.EndsWith(".md", StringComparison.Ordinal)
            ? lines.Select(line => Regex.Replace(line, @"(?<=^[ \t]*)\t", "    "))
            : lines;
        Assert.That(shown.Select(line => line.TrimEnd()), Is.EqualTo(expected.Select(line => line.TrimEnd())), path);
    }

    // Any punctuation mark without an escape could be markup, and any white space at the start could make the line code.
    private static string Rendered(string markdown)
    {
        const string Escaped = @"\\(?<mark>[!-~])|&(nbsp|amp|lt|#64);";
        string line = markdown[2..].TrimEnd();
        Assert.That(Regex.Replace(line, Escaped, "x"), Does.Not.Match(@"^[ \t]|[!-+\--/:<-@\[-`{-~]"));
        return Regex.Replace(line, Escaped, match => match.Groups["mark"].Success
            ? match.Groups["mark"].Value
            : WebUtility.HtmlDecode(match.Value).Replace('\u00a0', ' '));
    }

    // The instructor zips the feedback's folders for Moodle, so they are what its archive has.
    private static List<(string Path, string Text)> FilesOf(OneStudent course, string login)
    {
        string gradebook = course.Folder.Read("out/gradebook.csv"), canvas = $"{course.Folder.Path}/back/canvas-comments.zip";
        string name = SampleGradebook.Column(gradebook, "student")[SampleGradebook.Column(gradebook, "login").IndexOf(login)];
        List<(string, string)> files =
        [
            .. Directory.GetFiles($"{course.Folder.Path}/back/{name}").Append($"{course.Folder.Path}/out/{name}/report.txt")
                .Select(path => (path, File.ReadAllText(path))),
        ];
        if (!File.Exists(canvas)) return files;

        using var archive = ZipFile.OpenRead(canvas);
        var comment = archive.Entries.Single(entry => entry.Name.StartsWith(name, StringComparison.Ordinal));
        using var inner = comment.Name.EndsWith(".zip", StringComparison.Ordinal) ? new ZipArchive(comment.Open()) : null;
        foreach (var entry in inner?.Entries.ToArray() ?? [comment])
        {
            using var reader = new StreamReader(entry.Open());
            files.Add((entry.Name, reader.ReadToEnd()));
        }

        return files;
    }

    // A spreadsheet quotes only the cells that need it. In a workbook, it writes a control character as a code such as _x001B_.
    private static void Save(OneStudent course, string form, string[][] rows)
    {
        if (form != "xlsx")
        {
            course.Folder.Write("out/adjustments.csv", CsvFile.WriteMinimallyQuoted(rows, form[0], "\r\n"));
            return;
        }

        var xml = rows.Select(row => $"<row>{string.Concat(row.Select(Cell))}</row>");
        Directory.CreateDirectory($"{course.Folder.Path}/out");
        File.WriteAllBytes($"{course.Folder.Path}/out/adjustments.xlsx", TableTests.Book(string.Concat(xml)));

        static string Cell(string text) => "<c t='inlineStr'><is><t xml:space='preserve'>"
            + Regex.Replace(SecurityElement.Escape(text), "_(?=x000D_)|\u001b", match => $"_x{(int)match.Value[0]:X4}_") + "</t></is></c>";
    }
}
