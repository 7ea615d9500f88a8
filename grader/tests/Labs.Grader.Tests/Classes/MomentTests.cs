using CsCheck;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests the spellings of times in deadlines, rosters and exports.</summary>
public sealed class MomentTests
{
    [TestCase("Oct 17 at 9:30am", "2026-10-15", "2026-10-17 09:30")]
    [TestCase("Oct 17 at 11pm", "2026-10-15", "2026-10-17 23:00")]
    [TestCase("Oct  7 at  9:05pm", "2031-10-15", "2031-10-07 21:05")]
    [TestCase("Oct 17 at 12am", "2026-10-15", "2026-10-17 00:00")]
    [TestCase("Sat Oct 17 by 11:59pm", "2026-10-15", "2026-10-17 23:59")]
    [TestCase("17 Oct at 21:30", "2026-10-15", "2026-10-17 21:30")]
    [TestCase("Oct 17 at 9:30am UTC", "2026-10-15", "2026-10-17 09:30 +00:00")]
    [TestCase("Jan 2 at 9:30am", "2026-12-31", "2027-01-02 09:30")]
    [TestCase("Dec 31 at 11pm", "2027-01-02", "2026-12-31 23:00")]
    [TestCase("Feb 29 at 1pm", "2028-02-27", "2028-02-29 13:00")]
    [TestCase("Oct 17, 2025 at 9:30am", "2026-10-15", "2025-10-17 09:30")]
    [TestCase("Oct 17 at 9:30am LATE", "2026-10-15", "2026-10-17 09:30")]
    [TestCase("Submitted: Oct 17 at 11pmLate", "2026-10-15", "2026-10-17 23:00")]
    [TestCase("17 Oct 2025 at 21:30 (late)", "2026-10-15", "2025-10-17 21:30")]
    public void A_time_from_Canvas_gets_the_year_that_is_nearest_to_the_deadline(string text, string deadline, string time) =>
        Assert.That($"{Moment.Parse(text, deadline: Moment.Parse(deadline))}", Is.EqualTo(time));

    [TestCase("Feb 29 at 1pm", "2027-02-27", "there is no day")]
    [TestCase("Oct 17 at 9", "2026-10-15", "'9'")]
    [TestCase("Oct 17 at 9am EXCUSED", "2026-10-15", "'EXCUSED'")]
    [TestCase("Oct 17", "2026-10-15", "has no date with a year")]
    [TestCase("Oct 17 at 11pm", null, "has no year, and no deadline shows it")]
    public void A_time_without_a_year_is_otherwise_refused(string text, string? deadline, string message) => Assert.That(
        () => Moment.Parse(text, deadline: deadline is null ? null : Moment.Parse(deadline)),
        Throws.TypeOf<FormatException>().With.Message.Contains(message));

    [TestCase("2026-10-15", "2026-10-15 23:59")]
    [TestCase("2026-10-15 11:59 PM", "2026-10-15 23:59")]
    [TestCase("2026-10-15 12:05 a.m.", "2026-10-15 00:05")]
    [TestCase("2026-10-5 9:05", "2026-10-05 09:05")]
    [TestCase("2026-10-15 24:00", "2026-10-16 00:00")]
    [TestCase("2026/10/9 9:05", "2026-10-09 09:05")]
    [TestCase("2026-10-15-21-10-05", "2026-10-15 21:10")]
    [TestCase("2026-10-15 noon", "2026-10-15 12:00")]
    [TestCase("Oct 15, 2026 11:59pm", "2026-10-15 23:59")]
    [TestCase("October 15th, 2026 at 5pm", "2026-10-15 17:00")]
    [TestCase("Oct 14, 2026 930 AM", "2026-10-14 09:30")]
    [TestCase("Oct 15, 2026 1024 PM", "2026-10-15 22:24")]
    [TestCase("Oct 15, 2026 11 PM", "2026-10-15 23:00")]
    [TestCase("Thursday, 15 October 2026, 9:10\u202FPM", "2026-10-15 21:10")]
    [TestCase("Donnerstag, 15. Oktober 2026, 21:10", "2026-10-15 21:10")]
    [TestCase("jueves, 15 de octubre de 2026, 21:10", "2026-10-15 21:10")]
    [TestCase("jeudi 15 oct. 2026 à 21h10", "2026-10-15 21:10")]
    [TestCase("15-Oct-26 21:10", "2026-10-15 21:10")]
    [TestCase("5.10.2026 23.59 Uhr", "2026-10-05 23:59")]
    [TestCase("10/17/26 9:00", "2026-10-17 09:00")]
    [TestCase("17/10/2026 09:00:30", "2026-10-17 09:00")]
    [TestCase("2026年10月15日 23：59", "2026-10-15 23:59")]
    [TestCase("2026年10月15日 星期四 下午9:10", "2026-10-15 21:10")]
    [TestCase("46310.875", "2026-10-15 21:00")]
    [TestCase("2026-10-15T21:59:30Z", "2026-10-15 21:59 +00:00")]
    [TestCase("2026-10-15T21:59:30-07:00", "2026-10-15 21:59 -07:00")]
    [TestCase("2026-10-15 21:59:30.123456789 -0700", "2026-10-15 21:59 -07:00")]
    [TestCase("Thu Oct 15 21:10:05 2026 +0200", "2026-10-15 21:10 +02:00")]
    [TestCase("2026-10-15 21:59:00 UTC", "2026-10-15 21:59 +00:00")]
    [TestCase("2026-10-15 23:59 asia/shanghai", "2026-10-15 23:59 +08:00")]
    [TestCase("2026-10-15 23:59 (America/New York)", "2026-10-15 23:59 -04:00")]
    [TestCase("2026-10-15 23:59 CEST", "2026-10-15 23:59 +02:00")]
    [TestCase("2026-10-25 02:30 CET", "2026-10-25 02:30 +01:00")]
    [TestCase("2026-12-15 23:59 PT", "2026-12-15 23:59 -08:00")]
    [TestCase("2026-10-15 AoE", "2026-10-15 23:59 -12:00")]
    [TestCase("2026-10-15 23:59 UTC+8", "2026-10-15 23:59 +08:00")]
    [TestCase("2026-10-15 23:59 GMT+5:30", "2026-10-15 23:59 +05:30")]
    [TestCase("2026-10-15 23:59 +08", "2026-10-15 23:59 +08:00")]
    [TestCase("2026-10-15 +08:00", "2026-10-15 23:59 +08:00")]
    [TestCase("2026-10-15T02:00-05:00", "2026-10-15 02:00 -05:00")]
    [TestCase("Do, 15.10.26, 24:00 Uhr", "2026-10-16 00:00")]
    public void Times_are_read_as_people_and_exports_write_them(string text, string moment) =>
        Assert.That(Moment.Parse(text).ToString(), Is.EqualTo(moment));

    [TestCase("10/11/2026", "'10/11/2026' may begin with the day or with the month; ")]
    [TestCase("Oct 15 23:59", "'Oct 15 23:59' has no date with a year; ")]
    [TestCase("2200-01-01", "the year of '2200-01-01' is not from 1970 to 2199; ")]
    [TestCase("2026-02-30", "there is no day '2026-02-30'; ")]
    [TestCase("2026-10-15 25:00", "'25:00' is not a time of day; ")]
    [TestCase("2026-10-15 midnight", "'midnight' may be the start or the end of the day; ")]
    [TestCase("2026-10-15 23:59 CST", "'CST' stands for several time zones; ")]
    [TestCase("2026-10-15 23:59 EST", "'EST' is not in force on that day, when America/New_York has EDT; ")]
    [TestCase("2026-10-15 23:59 America/Boston", "'America/Boston' is not a time of day or a time zone; write a name such as ")]
    [TestCase("2026-10-15 23:59 Pacific Time", "'Pacific Time' is not a time of day or a time zone; write a name such as ")]
    [TestCase("2026-10-15 23:59 +25", "no time zone has the offset '+25'; ")]
    [TestCase("Friday, 15 October 2026", "2026-10-15 is a Thursday, but 'Friday' is another weekday; ")]
    [TestCase("2026年10月15日 周四晚8点", "'周四晚' is not a time of day or a time zone; ")]
    [TestCase("2026年10月15日 上午12点", "'上午12点' may be noon or midnight; ")]
    [TestCase("2026-10-15 9:00-11:00", "'9:00-11:00' may be a range of times; ")]
    [TestCase("2026-10-15-12:00", "'-12:00' after a date may be days, a time of day or a time zone; ")]
    [TestCase("2026-10-15 UTC - 05:00", "'UTC 05:00' is not a time of day or a time zone; ")]
    public void A_message_names_the_part_that_is_wrong(string text, string message) =>
        Assert.That(() => Moment.Parse(text), Throws.TypeOf<FormatException>().With.Message.StartsWith(message));

    [TestCase("17/10/2026", "2026-11-10 23:59")]
    [TestCase("10/17/2026", "2026-10-11 23:59")]
    [TestCase("2026-10-17", null)]
    public void Another_date_of_the_column_settles_the_order_of_day_and_month(string other, string? moment) =>
        Assert.That(Moment.TryParse("10/11/2026", Moment.InferDateOrder(["10/11/2026", other, ""]))?.ToString(), Is.EqualTo(moment));

    [Test]
    public void A_time_that_was_written_is_read_back()
    {
        string[] forms = ["yyyy-MM-dd HH:mm zzz", "dddd, d MMMM yyyy, h:mm tt zzz", "MMM d, yyyy hmm tt zzz", "d.M.yyyy H:mm:ss zzz"];
        Seeded.Check(Gen.Select(Gen.Int[0, 20_000_000], Gen.Int[-48, 56], Gen.OneOf(forms)), sample =>
        {
            var (minutes, quarters, form) = sample;
            var time = new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.FromMinutes(15 * quarters)).AddMinutes(minutes);
            Assert.That(Moment.Parse(time.ToString(form, null)), Is.EqualTo(Moment.Of(time)));
        });
    }
}
