using Labs.Grader.Classes;
using Labs.Grader.Commands;
using Labs.Grader.Files;
using Labs.Grader.Terminal;
using Labs.Testing;
using NUnit.Framework;

namespace Labs.Pages.Tests;

/// <summary>A small, untidy class with the lab <c>echo</c>, which the real commands grade and check for copies.</summary>
/// <remarks>Bo is late. Cy and Dev are a team from two sections, and Dev loses points. Gen has submitted, but is excused. Ana and Łucja
/// form a team that has handed in the same files twice, and Gen has copied them. Jiří's archive is damaged, and Zoë's work has no
/// time. Hana and Niamh have submitted nothing, but Niamh's score was set.</remarks>
internal sealed class GradedClass : IDisposable
{
    // This would be markup if a page did not escape it.
    private const string Hostile = "<img src=x onerror=document.title='pwned'>";

    // Long enough for a copy of it to be listed.
    private const string Right = """
        var seen = new List<char>();

        foreach (char one in text) { if (one > 3) seen.Add(one); else seen.Clear(); }
        int[] widths = [.. text.Split(' ').Select(word => word.Length * 2 + 1)];
        for (int at = widths.Length; at-- > 1;) (widths[at], widths[0]) = (widths[0], widths[at] % 7);
        string mood = widths switch { [] => "quiet", [< 5, ..] => "short", _ => "long" };
        if (mood is not ("quiet" or "short") && seen.Count >= widths.Sum() << 4) node.Log(mood);
        return string.Concat(seen);
        """;

    private const string Throws = "throw new InvalidOperationException(\"no echo\");";

    private readonly string _folder = Directory.CreateTempSubdirectory("labs-pages-").FullName;

    public GradedClass()
    {
        foreach (string login in (string[])["aroth", "lwozniak", "gito"]) HandIn(login, Right);
        foreach (string login in (string[])["bberg", "zyoung"]) HandIn(login, "return node.Id == 0 ? text : \"no\";");
        HandIn("cchen", "return node.Id == 0 ? \"no\" : text;");
        HandIn("efaure", Throws);
        HandIn("mpark", $"if (node.Id == 1) return text; {Throws}");
        Write("class/jnovak.zip", "not an archive");
        Write("roster.csv", $"""
            login,name,section,group,submitted,email,student number
            zyoung,Zoë Young,Tuesday,,,u1@example.edu,77101
            aroth,Ana Roth,Monday,Team 2,2026-10-15 18:20,u2@example.edu,77102
            lwozniak,Łucja Woźniak,Tuesday,Team 2,2026-10-15 18:30,u3@example.edu,77103
            bberg,Bo Berg,Monday,,2026-10-17 09:30,u4@example.edu,77104
            cchen,Cy Chen,Monday,Team 10,2026-10-15 20:00,u5@example.edu,77105
            ddesai,Dev Desai,Tuesday,Team 10,2026-10-15 20:00,u6@example.edu,77106
            efaure,Émile Faure,Tuesday,,2026-10-15 21:10,u7@example.edu,77107
            gito,Gen Ito,Tuesday,,2026-10-15 12:00,u8@example.edu,77108
            hkim,Hana Kim,Tuesday,,,u9@example.edu,77109
            jnovak,Jiří Novák,Monday,,2026-10-15 22:00,u10@example.edu,77110
            mpark,Min {Hostile},Monday,,2026-10-15 11:45,u11@example.edu,77111
            noshea,Niamh O’Shea,Monday,,,u12@example.edu,77112
            """);
        Write("results/adjustments.csv", """
            student,add,set,reason
            ddesai,-0.5,,Missed the demo.
            gito,,excused,In hospital.
            noshea,,4,Handed in on paper.
            """);
        Run("batch", "echo", "class", "--out", "results", "--roster", "roster.csv", "--teams", "yes", "--trials", "4", "--jobs", "2",
            "--deadline", "2026-10-15 23:59 UTC, 1 point a day, 3 days");
        Run("copies", "results", "--out", "copies");
    }

    public string PathOf(string path) => Path.Combine(_folder, path);

    public string UrlOf(string path) => new Uri(PathOf(path)).AbsoluteUri;

    /// <summary>Reads the rows of the gradebook, each as a function from a heading to the cell.</summary>
    public List<Func<string, string>> Gradebook()
    {
        var columns = NamedColumns.Find(Table.Read(PathOf("results/gradebook.csv")), _ => true)!;
        return [.. columns.Rows.Select(row => (Func<string, string>)(heading => columns.Cell(row, heading)))];
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void HandIn(string login, string say) => Write($"class/{login}/echo/src/Theirs.cs", $$"""
        using Labs.Echo;
        using Labs.Framework;

        public sealed class Theirs(INode node) : IEcho
        {
            public string Say(string text)
            {
                node.Log(text);
                {{say}}
            }
        }
        """);

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        File.WriteAllText(PathOf(path), text);
    }

    private void Run(params string[] arguments)
    {
        string root = Path.Combine(Repository.RootAbove(AppContext.BaseDirectory)!, "grader", "tests");
        using var printed = new StringWriter();
        var output = TextWriter.Synchronized(printed);
        int status = CommandLine.Run(
            arguments, new CommandContext(TextReader.Null, output, output, _folder, name => name == "LABS_ROOT" ? root : null));
        Assert.That(status, Is.AtMost(1), printed.ToString());
    }
}
