using CsCheck;
using Labs.Grader.Classes;
using NodaTime;

namespace Labs.Grader.Tests;

/// <summary>Tests how many points a late submission loses.</summary>
public sealed class DeadlineTests
{
    private const string Due = "2026-10-15 23:59 +02:00";

    [TestCase("", "2026-10-16 23:59 +02:00", 0, 1, 85)]
    [TestCase(", 10% a day", "2026-10-15 21:59 Z", 0, 0, 85)]
    [TestCase(", 10% a day", "2026-10-15 23:59:59 +02:00", 0, 0, 85)]
    [TestCase(", 10% a day", "2026-10-16 00:00 +02:00", 0, 1, 77)]
    [TestCase("; 10 % per day; 1 free day", "2026-10-17 23:59 +02:00", 0, 2, 77)]
    [TestCase(", 10% a day, 3 days", "2026-10-19 00:00 +02:00", 0, 4, 0)]
    [TestCase("\n10%/day\n# after that nothing\nat most 3 days\n", "2026-10-19 00:00 +02:00", 1, 3, 60)]
    [TestCase(", 10% a day", "2026-10-12 12:00", 3, 0, 85)]
    [TestCase(", 12.5% a day", "2026-10-17 12:00", 0, 2, 64)]
    [TestCase(", 1% an hour", "2026-10-16 09:00", 0, 1, 77)]
    [TestCase(", 1% an hour, 1 free day", "2026-10-17 00:30", 0, 2, 85)]
    [TestCase(", 1 point an hour, 1 free day", "2026-10-18 02:30", 1, 2, 82)]
    [TestCase(", 20%, 1 free day", "2026-10-16 12:00", 0, 1, 85)]
    [TestCase(", 10% a day, 15 minutes grace", "2026-10-16 00:14:59", 0, 0, 85)]
    [TestCase(", 10% a day, grace period of 15 min", "2026-10-16 00:15", 0, 1, 77)]
    [TestCase(", 60% a day", "2026-10-18 00:00 +02:00", 0, 3, 0)]
    [TestCase(", 10 points a day", "2026-10-17 12:00", 0, 2, 65)]
    [TestCase(", 20%", "2026-10-19 12:00", 0, 4, 68)]
    [TestCase(", 30% a day, at most 50%", "2026-10-19 12:00", 0, 4, 43)]
    [TestCase(", 1 point an hour, at most 5 points", "2026-10-19 12:00", 0, 4, 80)]
    public void Each_started_day_counts_as_a_full_day_late(string terms, string handedIn, int extraDays, int days, int score)
    {
        var deadline = Deadline.Read(Due + terms) with { ExtraDays = extraDays };

        var at = Moment.Parse(handedIn).ToInstant(deadline.Zone);

        Assert.That((deadline.DaysLate(at), deadline.ScoreAfterPenalty(85, at)), Is.EqualTo((days, (decimal)score)));
    }

    [Test]
    public void Shared_late_days_add_to_the_free_days()
    {
        var deadline = Deadline.Read($"{Due}, 10 points a day, 1 free day").WithLateDays(2);

        var fourthDay = Moment.Parse("2026-10-19 12:00").ToInstant(deadline.Zone);

        Assert.That(deadline.ScoreAfterPenalty(85, fourthDay), Is.EqualTo(75));
    }

    [TestCase("10% a day", 0)]
    [TestCase("1% an hour", 10)]
    public void A_late_period_has_an_hour_only_if_the_penalty_is_by_the_hour(string penalty, int hour)
    {
        var deadline = Deadline.Read($"{Due}, {penalty}");

        var at = Moment.Parse("2026-10-16 09:00").ToInstant(deadline.Zone);

        Assert.That(deadline.LatePeriodOf(at), Is.EqualTo(new LatePeriod(1, hour)));
    }

    [TestCase("2026-10-24 23:59 Europe/Berlin", "2026-10-25 23:59 +01:00", 1)]
    [TestCase("2026-10-24 23:59 Europe/Berlin", "2026-10-26 00:00 +01:00", 2)]
    [TestCase("2026-10-24 23:59 +02:00", "2026-10-25 23:59 +01:00", 2)]
    [TestCase("2026-03-28 23:59 Europe/Berlin", "2026-03-30 00:59 +02:00", 1)]
    public void A_late_day_follows_the_clocks_of_a_named_zone_but_never_has_less_than_24_hours(string due, string handedIn, int days) =>
        Assert.That(Deadline.Read(due).DaysLate(Moment.Parse(handedIn).ToInstant(DateTimeZone.Utc)), Is.EqualTo(days));

    [TestCase("2026-10-15, 18:00, 10% a day", "2026-10-15 18:00", 10)]
    [TestCase("Oct 15, 2026 11:59pm, 12.5% a day", "2026-10-15 23:59", 12.5)]
    [TestCase("15.10.2026 23:59, 12,5 % a day", "2026-10-15 23:59", 12.5)]
    [TestCase("2026-10-15 23:59,10% a day", "2026-10-15 23:59", 10)]
    [TestCase("2026-10-15 23:59，10％ a day", "2026-10-15 23:59", 10)]
    [TestCase("2026-10-15 23:59, 10% a day, Asia/Shanghai", "2026-10-15 23:59 +08:00", 10)]
    [TestCase("2026-10-15 23:59 UTC, -2,5% a day", "2026-10-15 23:59 +00:00", 2.5)]
    [TestCase("-0,5 points a day; 2026-10-15 23:59", "2026-10-15 23:59", 0.5)]
    [TestCase("2026-10-15 23:59 UTC-5,10% a day, at most 12,5%", "2026-10-15 23:59 -05:00", 10)]
    [TestCase("2026-10-15 23:59, -05, 10% a day", "2026-10-15 23:59 -05:00", 10)]
    public void Commas_may_be_part_of_the_date_or_of_a_number(string text, string due, double percent) =>
        Assert.That((Deadline.Read(text).Due.ToString(), (double)Deadline.Read(text).Cost.Amount), Is.EqualTo((due, percent)));

    [TestCase("36h", "2026-10-17 11:59", 0)]
    [TestCase("1.5", "2026-10-17 12:00", 1)]
    [TestCase("2026-10-18", "2026-10-19 08:00", 1)]
    [TestCase("2026-10-01", "2026-10-15 23:59", 0)]
    public void An_extension_moves_the_deadline_but_never_to_an_earlier_time(string extension, string handedIn, int days)
    {
        var deadline = Deadline.Read(Due).WithExtensions([Extension.Parse(extension)]);

        Assert.That(deadline.DaysLate(Moment.Parse(handedIn).ToInstant(deadline.Zone)), Is.EqualTo(days));
    }

    [TestCase("", false)]
    [TestCase(", 10% a day", true)]
    [TestCase(", 0 days", true)]
    public void A_cost_or_a_last_day_is_a_penalty(string terms, bool hasPenalty) =>
        Assert.That(Deadline.Read(Due + terms).HasPenalty, Is.EqualTo(hasPenalty));

    [Test]
    public void The_deadline_is_explained_to_students_in_full_sentences() => Assert.That(
        Deadline.Read(Due + ", 10% a day, 2 free, 5 days").ToString(),
        Is.EqualTo("The lab was due 2026-10-15 23:59 +02:00. Each day late costs 10 % of the points after the first 2 days; after 5 days no points are left."));

    [TestCase("", ". Late submissions keep their points.")]
    [TestCase(", 0 days, 5 minutes grace", ", with 5 minutes of grace. Late submissions get no points.")]
    [TestCase(", 1 point an hour, at most 5 points", ". Each hour late costs 1 point, but at most 5 points in all.")]
    public void The_explanation_has_only_the_rules_that_were_given(string terms, string ending) =>
        Assert.That(Deadline.Read(Due + terms).ToString(), Is.EqualTo($"The lab was due {Due}{ending}"));

    [Test]
    public void An_extension_of_whole_days_follows_the_clocks()
    {
        var deadline = Deadline.Read("2026-10-24 23:59 Europe/Berlin").WithExtensions([Extension.Parse("1")]);

        Assert.That(deadline.End, Is.EqualTo(new DateTimeOffset(2026, 10, 25, 23, 59, 0, TimeSpan.FromHours(1))));
    }

    [Test]
    public void Handing_in_later_never_gives_more_points()
    {
        var rules = Gen.Select(
            Gen.OneOf("2026-10-24 23:59 Europe/Berlin", "2026-03-28 02:30 Europe/Berlin", "2026-10-03 12:00 Australia/Lord_Howe", Due),
            Gen.OneOf("", ", 10% a day", ", 12.5% a day", ", 100% a day", ", 0.75% an hour", ", 2.5 points a day, at most 50%", ", 20%"),
            Gen.OneOf(0, 2),
            Gen.OneOf("", ", 0 days", ", 1 day", ", 4 days"),
            Gen.OneOf("", ", 15 minutes grace", ", 36 hours grace"),
            (due, cost, free, last, grace) => (Text: due + cost + last + grace, FreeDays: free));
        Seeded.Check(Gen.Select(rules, Gen.Int[0, 200], Gen.Int[0, 3], Gen.Int[1, 4000]), sample =>
        {
            var ((rule, freeDays), score, extraDays, seconds) = sample;
            var deadline = Deadline.Read(rule).WithLateDays(freeDays) with { ExtraDays = extraDays };
            var first = deadline.Due.ToInstant(deadline.Zone).AddDays(extraDays).AddSeconds(-seconds);
            decimal[] scores = [.. Enumerable.Range(0, 300).Select(step => deadline.ScoreAfterPenalty(score, first.AddMinutes(step * 37)))];
            Assert.That(scores.Zip(scores.Skip(1)).All(pair => pair.Second <= pair.First && pair.Second >= 0), Is.True, rule);
            Assert.That(scores[0], Is.EqualTo(score), rule);
        });
    }

    [Test]
    public void Any_text_gives_a_deadline_or_a_message()
    {
        var word = Gen.OneOf(
            "2026-10-15", "9999-12-31", "31.2.26", "Oct", "15", "2026", "24:00", "23:59", "99", "pm", "+14", "-", ":", "UTC", "EST", "年", "%", "a day",
            "days", "grace", "46310", ",", ", ", " ", " ", "\n", "#", ".", "/", "٣", "\uD800");
        Seeded.Check(
            word.Array[0, 9].Select(words => string.Concat(words)),
            text =>
            {
                try
                {
                    Assert.That(Deadline.Read(text).ToString(), Does.StartWith("The lab was due "));
                }
                catch (InputException error)
                {
                    Assert.That(error.Message, Does.Contain("; ").Or.Contain("as in "));
                }
            },
            count: 1000);
    }

    [TestCase("10/11/2026", "'10/11/2026' may begin with the day or with the month; ")]
    [TestCase("2026-10-15, 25:00", "'25:00' is not a time of day; ")]
    [TestCase(Due + ", half", "'half' is not a rule for late submissions; write '10% a day', ")]
    [TestCase(Due + ", 10% a day, 1% an hour", "'10% a day' and '1% an hour' are rules for the same thing; ")]
    [TestCase(Due + " 10% a day", $"'{Due} 10% a day' needs a comma between the date and each rule")]
    [TestCase(Due + ", 110% a day", "a penalty can't be 110 %; ")]
    [TestCase(Due + ", 2 free days, 0 days", "'2 free days' can never be spent, because work gets no points after '0 days'; ")]
    [TestCase(Due + ", 10% a day, 3 free days, 2 days", "'3 free days' can never be spent, because work gets no points after '2 days'; ")]
    [TestCase(Due + ", 1 free day", "'1 free day' can never be spent, because no late day has a penalty; ")]
    [TestCase(Due + ", 2 free days, 5 days", "'2 free days' can never be spent, because no late day has a penalty; ")]
    [TestCase(Due + ", at most 50%", "'at most' limits a penalty; ")]
    [TestCase("2026年10月15日 晚上12点 Asia/Shanghai", "'晚上12点' may be in the night before or after that day; ")]
    [TestCase("2026-10-15 23:59 -2,5% a day", "the comma in '-2,5' may be a decimal comma; ")]
    [TestCase("2026-10-15 23:59, ,5% a day", "the comma in ',5' may be a decimal comma; ")]
    [TestCase("2026-10-15 23:59 UTC, -10", "'-10' may be a penalty or a part of the time; ")]
    [TestCase("2026-10-15, 0.25", "'0.25' may be a penalty or a part of the time; ")]
    public void An_ambiguous_date_or_rule_is_refused(string rule, string message) =>
        Assert.That(() => Deadline.Read(rule), Throws.TypeOf<InputException>().With.Message.StartsWith($"--deadline: {message}"));
}
