using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <content>Parses a deadline.</content>
internal sealed partial record Deadline
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const string Example = "'2026-10-15 23:59 Europe/Berlin, 10% a day, 3 days'";
    private const string Amount = @"(?<amount>[0-9]{1,3}(\.[0-9]{1,2})?) ?((?<percent>%|percent)|points?|pts?)";
    private const int LengthMax = 10_000;

    private static readonly (Regex Form, Func<Deadline, Match, Deadline> Apply)[] Rules =
    [
        (CostRule(), (deadline, rule) => deadline with { Cost = PenaltyOf(rule), Period = PeriodOf(rule) }),
        (CapRule(), (deadline, rule) => deadline with { Cap = PenaltyOf(rule) }),
        (Free(), (deadline, rule) => deadline with { FreeDays = (int)AmountOf(rule) }),
        (LastDay(), (deadline, rule) => deadline with { DaysMax = (int)AmountOf(rule) }),
        (Grace(), (deadline, rule) => deadline with { GraceMinutes = (int)AmountOf(rule) * (rule.Groups["hour"].Success ? 60 : 1) }),
    ];

    /// <summary>Parses a deadline.</summary>
    /// <param name="given">The deadline, or a file that contains it. Lines that begin with <c>#</c> are comments.</param>
    /// <exception cref="InputException">The text is not a deadline.</exception>
    public static Deadline Read(UserPath given)
    {
        bool isFile = File.Exists(given);
        string text = isFile ? InputFile.ReadText(given) : given.Shown;
        return InputException.OnFormatError($"{(isFile ? given.Shown : "--deadline")}: ", () => Parse(text));
    }

    // A date may contain commas, too, so it consists of all terms that are not rules.
    private static Deadline Parse(string text)
    {
        if (text.Length > LengthMax) throw new FormatException($"this is too long for a deadline; write one such as {Example}");
        string lines = string.Join('\n', MomentParser.Plain(text).Split('\n').Where(line => !line.TrimStart().StartsWith('#')));
        var terms = DecimalComma().Replace(lines, ".")
            .Split([',', ';', '\n', '、'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .ToLookup(term => Rules.Any(rule => rule.Form.IsMatch(term)));
        var due = DueOf([.. terms[false]]);
        var deadline = new Deadline(due with { Clock = due.Clock.PlusSeconds(-due.Clock.Second) });
        foreach (var (form, apply) in Rules)
        {
            string[] same = [.. terms[true].Where(term => form.IsMatch(term))];
            if (same.Length > 1) throw new FormatException($"'{same[0]}' and '{same[1]}' are rules for the same thing; keep one of them");
            if (same is [var term]) deadline = apply(deadline, form.Match(term));
        }

        if (deadline is { Cap: not null, Cost.Amount: 0 }) throw new FormatException("'at most' limits a penalty; add one, such as '10% a day'");
        return deadline.Cost is { IsPercent: true, Amount: > 100 and var percent }
            ? throw new FormatException($"a penalty can't be {percent} %; write at most 100%")
            : deadline;
    }

    private static Moment DueOf(string[] terms)
    {
        if (terms.Length == 0) throw new FormatException($"the date is missing; write a deadline such as {Example}");
        if (Moment.TryParse(string.Join(", ", terms)) is { } due) return due;
        int dated = Enumerable.Range(1, Math.Min(terms.Length - 1, 5))
            .LastOrDefault(count => Moment.TryParse(string.Join(", ", terms[..count])) is not null);
        if (dated == 0 && terms[0].Contains('%', StringComparison.Ordinal))
            throw new FormatException($"'{PlainText.Line(terms[0], most: 100)}' needs a comma between the date and each rule, as in {Example}");
        if (dated == 0 || TimeOrZone().IsMatch(terms[dated])) return Moment.Parse(string.Join(", ", terms));
        throw new FormatException(
            $"'{PlainText.Line(terms[dated], most: 100)}' is not a rule for late submissions; write '10% a day', '1 point an hour' or '20%' for the penalty, "
            + "'at most 50%' for its limit, '3 days' for the last day with points, '2 free days', or '15 minutes grace'");
    }

    private static decimal AmountOf(Match rule) => decimal.Parse(rule.Groups["amount"].Value, CultureInfo.InvariantCulture);

    private static Penalty PenaltyOf(Match rule) => new(AmountOf(rule), rule.Groups["percent"].Success);

    private static PenaltyPeriod PeriodOf(Match rule) =>
        rule.Groups["hour"].Success ? PenaltyPeriod.Hour : rule.Groups["day"].Success ? PenaltyPeriod.Day : PenaltyPeriod.Once;

    // The comma of '12,5% a day', but not that of '23:59,10% a day'.
    [GeneratedRegex(@"(?<=[,;\n] *[0-9]{1,2}),(?=[0-9]{1,2} ?(%|p))", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DecimalComma();

    [GeneratedRegex(@"[0-9]:[0-9]|^\p{L}+/\p{L}", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeOrZone();

    [GeneratedRegex(
        $@"^(flat )?-?{Amount}( off)?( ?((an?|per|each|/) ?)?((?<day>day)|(?<hour>hour|h))| flat| once)?( (if )?late)?\.?$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CostRule();

    [GeneratedRegex(
        $@"^((at most|up to|max\.?|maximum|cap|capped at) -?{Amount}( off| in all| in total)?|{Amount} (at most|max))\.?$", Options,
            matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CapRule();

    [GeneratedRegex(@"^(?<amount>[0-9]{1,3}) (free( days?)?|days? free)\.?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Free();

    [GeneratedRegex(
        @"^((at most|up to|max\.?) )?(?<amount>[0-9]{1,3}) days?( at most| max)?\.?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LastDay();

    [GeneratedRegex(
        @"^(?=.*grace)(grace( period)?( of|:)? )?(?<amount>[0-9]{1,4})[ -]?(m|mins?|minutes?|(?<hour>h|hours?))'?( (of )?grace( period)?)?\.?$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Grace();
}
