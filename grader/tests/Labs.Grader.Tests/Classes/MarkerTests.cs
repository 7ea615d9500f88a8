using CsCheck;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests that the text of a roster is read, refused or shown, and never dropped in silence.</summary>
/// <remarks>A random cell of a random roster gets a marker. All students are on time, for whom the checklist quotes the least.</remarks>
[Parallelizable(ParallelScope.Children)]
public sealed class MarkerTests : IDisposable
{
    // A marker with a digit can be an id. One with a space can be a remark. One that is a duration can be an extension.
    private static readonly Gen<string> Markers = Gen.OneOf("zq7marker", "zq marker", "4711h", "zq excused");

    // The batch is told to ignore 'Notes' and 'Year'. These and the last three columns are not read.
    private static readonly (string Heading, Func<int, string> Cell)[] Columns =
    [
        ("name", i => $"Given{(char)('a' + i)} Family"),
        ("email", i => $"s{i}@north.example"),
        ("section", i => i % 2 == 0 ? "A" : "B"),
        ("Team", i => $"Team {i / 2}"),
        ("Extension", i => i % 3 == 0 ? "2" : ""),
        ("submitted", _ => "2026-10-15 10:00"),
        ("Notes", i => i == 0 ? "prefers email" : ""),
        ("Year", _ => "third"),
        ("Major", _ => "Physics"),
        ("Bonus", _ => ""),
        ("", _ => ""),
    ];

    private static readonly Gen<Layout> Layouts = Gen.Select(
        Gen.Shuffle(Columns, 0, Columns.Length), Gen.Int[0, Columns.Length], Gen.Int[1, 4], Gen.Int[0, 2],
        (others, loginAt, students, titleRows) => new Layout(others, loginAt, students, titleRows));

    private static readonly Gen<Mark> Marks = Gen.Select(
        Markers, Gen.Int[0, 99], Gen.Int[0, 99], Gen.Enum<Place>(), (text, row, column, place) => new Mark(text, row, column, place));

    // Deleting a folder for each sample would take longer than the checks.
    private readonly ScratchFolder _folder = new();

    private enum Place
    {
        Student,
        EmptyRow,
        RepeatedHeader,
        RepeatedStudent,
    }

    [Test]
    public void A_marker_in_any_cell_is_read_refused_or_shown()
    {
        int refused = 0, skipped = 0, quoted = 0;

        Seeded.Check(Gen.Select(Layouts, Marks), Check, count: 1600);

        Assert.That(new[] { refused, skipped, quoted }, Is.All.GreaterThan(150));

        void Check((Layout Layout, Mark Mark) sample)
        {
            var (rows, isInFullColumn) = RowsOf(sample.Layout, sample.Mark);
            string text = string.Join('\n', rows.Select(cells => string.Join(',', cells))), marker = sample.Mark.Text;
            try
            {
                var roster = Read(System.Text.Encoding.UTF8.GetBytes(text));
                string quotes = Quotes(roster);
                if (!isInFullColumn || marker.EndsWith("excused", StringComparison.Ordinal))
                    Assert.That(AllThatIsReadOrShown(roster, quotes), Does.Contain(marker.Replace("4711h", "4711")), text);
                if (roster.SkippedText().Any(line => line.Contains(marker))) skipped++;
                if (quotes.Contains(marker)) quoted++;
            }
            catch (InputException error)
            {
                Assert.That(error.Message, Does.Match(@"roster\.csv(, lines? \d| has no)"), text);
                refused++;
            }
        }
    }

    [Test]
    public void A_marker_in_any_cell_of_another_sheet_is_shown() => Seeded.Check(Gen.Select(Layouts, Marks, Gen.Bool), sample =>
    {
        var (layout, mark, isHidden) = sample;
        // The class is larger than the sheet, so none of the sheet's columns is full.
        string students = string.Concat(Enumerable.Range(0, 6).Select(i => $"/s{i}|{Columns[0].Cell(i)}"));
        string sheet = string.Join('/', RowsOf(layout, mark).Rows.Select(cells => string.Join('|', cells)));

        var roster = Read(TwoSheets.Of($"login|name{students}", sheet, isHidden));

        Assert.That(Quotes(roster), Does.Contain(mark.Text), sheet);
    }, count: 300);

    public void Dispose() => _folder.Dispose();

    // In a column that all of three or more students have filled, only an excuse is quoted for a student who was on time.
    private static (List<string[]> Rows, bool IsInFullColumn) RowsOf(Layout layout, Mark mark)
    {
        var columns = layout.Others.ToList();
        columns.Insert(layout.LoginAt % (columns.Count + 1), ("login", i => $"s{i}"));
        string[] header = [.. columns.Select(one => one.Heading)];
        List<string[]> rows = [.. new[] { ["Distributed systems"], Array.Empty<string>() }.Take(layout.TitleRows), header];
        rows.AddRange(Enumerable.Range(0, layout.Students).Select(i => columns.Select(one => one.Cell(i)).ToArray()));
        string[] marked = mark.Place switch
        {
            Place.Student => rows[^(1 + (mark.Row % layout.Students))],
            Place.EmptyRow => Array.ConvertAll(header, _ => ""),
            Place.RepeatedHeader => [.. header],
            _ => [.. header.Select(heading => heading == "login" ? "s0" : "")],
        };
        if (mark.Place != Place.Student) rows.Insert(mark.Row % (rows.Count + 1), marked);
        marked[mark.Column % header.Length] = mark.Text;
        bool isOfStudent = mark.Place is Place.Student or Place.RepeatedStudent;
        return (rows, isOfStudent && layout.Students > 2 && header[mark.Column % header.Length] is "Major" or "Year");
    }

    private Roster Read(byte[] content)
    {
        string path = Path.Combine(_folder.Path, $"{Guid.NewGuid():N}-roster.csv");
        File.WriteAllBytes(path, content);
        return RosterFile.Read(path, RosterOptions.Parse(["ignore=Notes", "ignore=Year"]));
    }

    private static string Quotes(Roster roster) => string.Join('\n', new UnreadQuotes(
        roster, losingPoints: new HashSet<string>(), withScore: roster.Members.Select(student => student.Login).ToHashSet()).Lines());

    // Facts has the headings.
    private static string AllThatIsReadOrShown(Roster roster, string quotes) => string.Join('\n', [
        .. roster.SkippedText(), .. roster.Facts, quotes,
        .. from student in roster.Members.SelectMany(member => member.Rows())
           select $"{student.Login} {student.Name} {student.Email} {student.Section} {student.Group} "
               + string.Join(' ', student.Extensions),
    ]);

    private sealed record Layout((string Heading, Func<int, string> Cell)[] Others, int LoginAt, int Students, int TitleRows);

    private sealed record Mark(string Text, int Row, int Column, Place Place);
}
