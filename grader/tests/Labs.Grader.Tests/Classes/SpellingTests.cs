using System.Globalization;
using CsCheck;
using Labs.Grader.Classes;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Tests that what an instructor types is understood or refused, and never taken for something else.</summary>
public sealed class SpellingTests : IDisposable
{
    private const string Refused = "refused";

    // Deleting a folder for each spelling would take longer than the checks.
    private readonly ScratchFolder _folder = new();

    [TestCase("2", "of 2 days", "Extra days (week 2)|Extension (week 1)|Tage (3. Woche)|第三周延期|Extension W4|2nd week extension")]
    [TestCase("2", "of 2 days", "Extra days this week|Weekly extra days|Slip days (24h each)|Extension (max. 5 days)|Extension?")]
    [TestCase("2", "of 2 days", "Deadline extension|Extension of the due date|Fristverlängerung|Extension (days or date)|Extension #2")]
    [TestCase("2", "of 2 hours", "ExtraHours|extension_hours|Zusatzstunden|Extension [h]|Verlängerung in Std.|延期小时数|Lab 2 hours")]
    [TestCase("2", "of 2 hours", "Extra hours (week 2)|Extra hours (raft D)|Extension in hours (max. 2 weeks)|Heures d'extension")]
    [TestCase("2", "of 14 days", "Extension (weeks)|Extension (week)|Extension (wks)|Extra week|延期周数|延期（周）")]
    [TestCase("2", Refused, "Extension (days/hours)|Extension this week|Extension w/ note|48h extension|3-day extension|Std extension")]
    [TestCase("2", Refused, "Extension (working days)|Werktage|Extension (months)|Extension (%)|Half days|Number of extensions")]
    [TestCase("2", Refused, "Extended until|Extension date|New deadline|Due date|Verlängert bis|延期至|Extension (weeks 3-4)")]
    [TestCase("1", Refused, "Extension?|Extension (yes/no)")]
    [TestCase("2 days", "of 2 days", "Extra hours|Extended until|Extension (days/hours)|Extra days (incl. weekends)")]
    [TestCase("2 days", Refused, "Extension (business days)|Extra days (excl. weekends)|Wochentage")]
    [TestCase("18h", Refused, "Extended until")]
    [TestCase("46313", "until 2026-10-18 23:59", "Extended until|Extension|Extra days")]
    [TestCase("43200", Refused, "Extension (minutes)|Extension (seconds)")]
    public void A_heading_gives_a_number_only_a_unit_that_it_clearly_names(string cell, string meaning, string headings) =>
        Assert.That(headings.Split('|').Where(heading => ExtensionOf(heading, cell) != meaning), Is.Empty);

    [TestCase("Extension", "1.5|1,5|1.50|+1.5|1.5 d|36 Std.|1.5E+00", "of 36 hours")]
    [TestCase("Extension", "10.5 days|10,5", "of 252 hours")]
    [TestCase("Extra days", "1.2|1.2 days", "of 28.8 hours")]
    [TestCase("Extra hours", "10.25", "of 10.25 hours")]
    [TestCase("Extension", "-|---|—|0|0,0|0 days|no|(none)|Nein.|N/A|./.", "")]
    [TestCase("Extension", "18.10.|18.10|2.11|10.18|10.25|20.5|18,10|2.|918|1018|20261018|18/10|18.10. 12 Uhr", Refused)]
    [TestCase("Extra days", "18.10.|18.10|10.25|1.000|1,000|1 1/2|2-3|-2|50%|1:30|2 days 3 hours", Refused)]
    [TestCase("Extension", "✓|?|??|½|²|+|*|×|no?|1.30h|2026-10-15 +2|Monday 2026-10-18", Refused)]
    public void A_cell_is_read_whole_or_refused(string heading, string cells, string meaning) =>
        Assert.That(cells.Split('|').Where(cell => ExtensionOf(heading, cell) != meaning), Is.Empty);

    [TestCase("Extension,Unit", "48,h", "of 2 days")]
    [TestCase("Extra hours,Unit", "2,days", "of 2 days")]
    [TestCase("Unit,Extension", "hours,48", "of 2 days")]
    [TestCase("Extension,Unit", "2,CS451", "of 2 days")]
    [TestCase("Extension,Sex", "2,w", "of 2 days")]
    [TestCase("Extension,Unit", "48,ore", Refused)]
    [TestCase("Extension,Unit", "2,working days", Refused)]
    [TestCase("Unit,Extension", "months,2", Refused)]
    [TestCase("Unit,Extension", "Werktage,2", Refused)]
    [TestCase("Extension,Room,Unit", "2,H1,month(s)", Refused)]
    [TestCase("Unit,Extension", "Networks,2", "of 2 days")]
    public void A_unit_in_its_own_column_is_never_skipped(string headings, string cells, string meaning) =>
        Assert.That(OrRefused(() => string.Concat(Read($"login,{headings}\nana,{cells}").Members[0].Extensions)), Is.EqualTo(meaning));

    [TestCase("3 mins 20 secs late", ExpectedResult = 3)]
    [TestCase("1 Sek. verspätet", ExpectedResult = 0)]
    [TestCase("1 year 2 days late", ExpectedResult = null)]
    public double? A_delay_is_read_in_whole_minutes(string remark) => Extension.SumIn(remark)?.TotalMinutes;

    [TestCase("9 marraskuuta 2026 23:59", ExpectedResult = 1)]
    [TestCase("9 November 2026 11:59 PM", ExpectedResult = 0)]
    [TestCase("-", ExpectedResult = 0)]
    public int A_due_date_in_Moodle_that_cannot_be_read_is_a_question(string due) => Read(
        "Identifier,Full name,Email address,Status,Alkaen,Palautettava,Viimeistään,Grade,Maximum Grade,"
        + "Grade can be changed,Last modified (submission),Last modified (grade)\n"
        + $"Participant 501,Ana Roth,ana@uni.example,Submitted for grading,-,{due},-,,30.00,Yes,7 November 2026 10:00 AM,-\n")
        .Members[0].UnreadExtensions.Count;

    [Test]
    public void A_refusal_has_the_line_the_two_meanings_and_the_fix() => Assert.That(
        () => Read("login,extension\nana,\nben,18.10"),
        Throws.TypeOf<InputException>().With.Message.Contains(
            "roster.csv, line 3: the extension of ben can't be read: '18.10' may be a date or a number of days; add the unit, "));

    [TestCase("Purdue ID|PURDUE ID|Residue", false)]
    [TestCase("Due|New due|NewDue|due_on|newduedate", true)]
    public void Due_suggests_an_extension_only_at_the_start_of_a_word(string headings, bool suggests) =>
        Assert.That(headings.Split('|').Select(RosterWords.SuggestsExtension), Is.All.EqualTo(suggests));

    [TestCase("extra days=Proroga (ore)", "'Proroga (ore)' as extra days (plain numbers count as days)")]
    [TestCase("extra days=Mehr Stunden", "'Mehr Stunden' as extra days (plain numbers count as hours)")]
    [TestCase("submitted=Pacific time", "'Pacific time' as submitted (plain times are in the deadline's zone)")]
    public void The_batch_says_what_it_assumes(string option, string fact) =>
        Assert.That(Read($"login,{option.Split('=')[1]}\nana,", option).Facts.Single(), Does.Contain(fact));

    [TestCase("submitted", "no|none|0|FALSE|?|-", "")]
    [TestCase("submitted", "✓|yes|1", Refused)]
    [TestCase("Submitted (UTC−5)|Submitted (UTC - 5)|Submitted (-05:00)|Submitted CDT", "2026-10-15 09:00", "2026-10-15 09:00 -05:00")]
    [TestCase("Submitted (UTC+5.5)|Submitted [IST]|Submitted (CET+1)", "2026-10-15 09:00", Refused)]
    public void A_time_is_read_with_the_whole_zone_of_its_heading(string headings, string cells, string meaning)
    {
        var times =
            from heading in headings.Split('|')
            from cell in cells.Split('|')
            select OrRefused(() => $"{Read($"login,{heading}\nana,{cell}", $"submitted={heading}").Members[0].HandedInAt}");

        Assert.That(times, Is.All.EqualTo(meaning));
    }

    [TestCase("student,add,set,reason\nana,,+3,why", "line 2: '+3' in 'set' may be the new points or points to add; ")]
    [TestCase("student,add (%),reason\nana,10,why", "line 1: 'add (%)' asks for percentages, ")]
    [TestCase("student,add,reason\nana,1.000.50,why", "line 2: '1.000.50' is not a number of points; ")]
    public void An_adjustment_with_two_meanings_is_refused(string table, string message)
    {
        using var folder = new ScratchFolder();
        folder.Write("adjustments.csv", table);

        Assert.That(() => AdjustmentFile.ReadFromFolder(folder.Path), Throws.TypeOf<InputException>().With.Message.Contains(message));
    }

    [Test]
    public void An_adjustment_cites_its_own_file()
    {
        var table = Files.Table.Parse("", "student,add,reason\nana,1,Bonus"u8.ToArray());

        var file = AdjustmentFile.Read("out/adjustments.xlsx", table);

        Assert.That(file.Rows.Single().Fact, Is.EqualTo("1 point added: Bonus (adjustments.xlsx, line 2)"));
    }

    [Test]
    public void Any_spelling_of_a_duration_gives_that_duration_or_a_refusal()
    {
        var units = Gen.OneOf<(int Minutes, string Word)>(
            (1, "minutes"), (60, "hours"), (60, "Stunden"), (1440, "days"), (10_080, "weeks"));
        var headings = Gen.OneOf("Extension ({0})", "Extra {0} (week 2)", "Week 3: extension in {0}", "{0}, lab 2", "Extra {0} (max. 48h)");
        var numbers = Gen.OneOf("0.##", "0.00", "+0.##", "#,##0.##", "0.000", "0.0000E+00");
        int read = 0;
        Seeded.Check(Gen.Select(Gen.Int[1, 200], units, headings, numbers, Gen.OneOf('.', ','), Gen.Bool), sample =>
        {
            var (quarters, unit, heading, form, mark, isUnitInCell) = sample;
            decimal count = quarters / 4m;
            string number = count.ToString(form, CultureInfo.InvariantCulture).Replace('.', mark);
            string column = string.Format(CultureInfo.InvariantCulture, heading, isUnitInCell ? "days" : unit.Word);

            var extension = Extension.TryParse(isUnitInCell ? $"{number} {unit.Word}" : number, column);

            Assert.That(extension, Is.Null.Or.EqualTo(new Extension(TimeSpan.FromMinutes((long)Math.Ceiling(count * unit.Minutes)))));
            read += extension is null ? 0 : 1;
        });
        Assert.That(read, Is.GreaterThan(150));
    }

    [Test]
    public void Any_spelling_of_a_date_gives_that_date_or_a_refusal()
    {
        var forms = Gen.OneOf(
            "d.M.", "dd.MM.", "dd.MM", "d/M", "M/d", "M-d", "MMdd", "ddMM", "yyyyMMdd", "ddMMyy", "MMM d", "d MMMM", "d.", "M月d日",
            "d.M.yyyy", "dd.MM.yy", "d/M/yyyy", "M/d/yyyy", "yyyy.M.d.", "ddd d MMM yyyy", "yyyy-MM-dd");
        var headings = Gen.OneOf("Extension", "Verlängerung", "Extended until");
        int read = 0;
        Seeded.Check(Gen.Select(Gen.Int[0, 364], forms, headings), sample =>
        {
            var (days, form, heading) = sample;
            var date = new DateOnly(2026, 1, 1).AddDays(days);
            string text = date.ToString(form, CultureInfo.InvariantCulture);

            var extension = Extension.TryParse(text, heading);

            Assert.That(extension?.ToString(), Is.Null.Or.EqualTo($"until {date:yyyy-MM-dd} 23:59"), text);
            read += extension is null ? 0 : 1;
        });
        Assert.That(read, Is.GreaterThan(50));
    }

    [Test]
    public void Any_spelling_of_a_penalty_gives_that_deadline_or_a_refusal()
    {
        var zones = Gen.OneOf("", " UTC", " GMT", " UTC-5", " +02:00", " Asia/Tokyo");
        var commas = Gen.OneOf(", ", ",", "; ", " ", "\n", "、");
        var units = Gen.OneOf("% a day", " %", " points a day", " pts/h");
        int read = 0;
        Seeded.Check(Gen.Select(zones, commas, Gen.OneOf("", "-", "−", "–"), Gen.Int[1, 60], Gen.OneOf('.', ','), units), sample =>
        {
            var (zone, comma, sign, quarters, mark, unit) = sample;
            string amount = PointsText.Format(quarters / 4m);
            string meant = Deadline.Read($"2026-10-15 23:59{zone}, {amount}{unit}").ToString();
            string text = $"2026-10-15 23:59{zone}{comma}{sign}{amount.Replace('.', mark)}{unit}";

            string found = OrRefused(() => Deadline.Read(text).ToString());

            Assert.That(found, Is.EqualTo(meant).Or.EqualTo(Refused), text);
            read += found == Refused ? 0 : 1;
        });
        Assert.That(read, Is.GreaterThan(150));
    }

    [Test]
    public void Any_cells_under_any_heading_give_a_roster_or_a_message_with_the_line()
    {
        var piece = Gen.OneOf(
            "0", "2", "18", "10", "2026", "46313", ".", ",", ":", "-", "+", "/", " ", " ", "(", ")", "?", "%", "✓", "½", "٣", "E", "h",
            "no", "week", "days", "until", "UTC", "Oct", "pm", "周", "2026-10-15", "23:59");
        var text = piece.Array[0, 5].Select(pieces => string.Concat(pieces));
        Seeded.Check(
            Gen.Select(Gen.OneOf("extra days", "submitted"), text, text),
            sample =>
            {
                var (field, remark, cell) = sample;
                try
                {
                    Assert.That(Read($"login\tx {remark}\nana\t{cell}", $"{field}=x {remark}").Members, Has.Count.EqualTo(1));
                }
                catch (InputException error)
                {
                    Assert.That(error.Message, Does.Contain("roster.csv").And.Contain("line"));
                }
            },
            count: 500);
    }

    public void Dispose() => _folder.Dispose();

    private string ExtensionOf(string heading, string cell)
    {
        string table = CsvFile.Write([["login", heading], ["ana", cell]]);
        return OrRefused(() => string.Concat(Read(table, $"extra days={heading}").Members[0].Extensions));
    }

    private static string OrRefused(Func<string> read)
    {
        try
        {
            return read();
        }
        catch (InputException)
        {
            return Refused;
        }
    }

    private Roster Read(string text, params string[] columns)
    {
        string path = Path.Combine(_folder.Path, $"{Guid.NewGuid():N}-roster.csv");
        File.WriteAllText(path, text);
        return RosterFile.Read(path, RosterOptions.Parse(columns));
    }
}
