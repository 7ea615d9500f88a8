using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Grader.Terminal;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Parses the value of <c>--deadline</c>, such as '2026-10-15 23:59 Europe/Berlin, 10% a day, 3 days'.</summary>
/// <remarks>
/// <para>The text is split into <i>terms</i> at commas, semicolons and line breaks. A term that matches a pattern in <see cref="Rules"/>,
/// such as '10% a day', is a rule for late work. The remaining terms are joined again and parsed as the due time, because a date such as
/// 'Oct 15, 2026' contains a comma of its own.</para>
/// <para>A misread deadline changes the scores of a whole class, so ambiguous text is rejected. The main trap is that a comma may also be a
/// decimal comma, and a negative number may be either a penalty or a UTC offset.</para>
/// </remarks>
internal static partial class DeadlineParser
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;
    private const string Example = "'2026-10-15 23:59 Europe/Berlin, 10% a day, 3 days'";

    // Matches '10%' or '2.5 points'. AmountOf and PenaltyOf read its named groups.
    private const string Amount = @"(?<amount>[0-9]{1,3}(\.[0-9]{1,2})?) ?((?<percent>%|percent)|points?|pts?)";
    private const string Limit = @"at most|up to|max\.?|maximum|cap|capped at";

    // A penalty written with a minus sign, up to -100. It has no leading zero, so '-05' can only be a UTC offset.
    private const string NegativeAmount = "-(0|[1-9][0-9]?|100)";

    private const int LengthMax = 10_000;

    // How many leading terms are tried as a date when choosing an error message.
    private const int DateTermsMax = 5;

    // Each rule may appear at most once. No term should match two patterns, because both would be applied.
    private static readonly (Regex Pattern, Func<Deadline, Match, Deadline> Apply)[] Rules =
    [
        (CostRule(), (deadline, rule) => deadline with { Cost = PenaltyOf(rule), Period = UnitOf(rule) }),
        (CapRule(), (deadline, rule) => deadline with { Cap = PenaltyOf(rule) }),
        (FreeDaysRule(), (deadline, rule) => deadline with { FreeDays = (int)AmountOf(rule) }),
        (LastDayRule(), (deadline, rule) => deadline with { DaysMax = (int)AmountOf(rule) }),
        (GraceRule(), (deadline, rule) => deadline with { GraceMinutes = (int)AmountOf(rule) * (rule.Groups["hour"].Success ? 60 : 1) }),
    ];

    /// <summary>Parses the text of a deadline.</summary>
    /// <exception cref="FormatException">The text is wrong or ambiguous. The message names the term, and the fix.</exception>
    public static Deadline Parse(string text)
    {
        if (text.Length > LengthMax) throw new FormatException($"this is too long for a deadline; write one such as {Example}");
        string[] terms = TermsOf(text);
        var due = DueOf([.. terms.Where(term => !Rules.Any(rule => rule.Pattern.IsMatch(term)))]);
        // Lateness is measured in whole minutes, so drop the seconds.
        var deadline = new Deadline(due with { Clock = due.Clock.PlusSeconds(-due.Clock.Second) });
        foreach (var (pattern, apply) in Rules)
        {
            string[] same = [.. terms.Where(term => pattern.IsMatch(term))];
            if (same.Length > 1) throw new FormatException($"'{same[0]}' and '{same[1]}' are rules for the same thing; keep one of them");
            if (same is [var term]) deadline = apply(deadline, pattern.Match(term));
        }

        if (deadline is { Cap: not null, Cost.Amount: 0 }) throw new FormatException("'at most' limits a penalty; add one, such as '10% a day'");
        RefuseUnspendableFreeDays(deadline);
        return deadline.Cost is { IsPercent: true, Amount: > 100 and var percent }
            ? throw new FormatException($"a penalty can't be {percent} %; write at most 100%")
            : deadline;
    }

    // A free day waives one day's penalty, but doesn't move the last day on which work gets points. So free days beyond that day, or
    // without any penalty, are probably a mistake. The exception is '2 free days, 2 days', whose meaning is clear without a penalty.
    private static void RefuseUnspendableFreeDays(Deadline deadline)
    {
        if (deadline.FreeDays == 0) return;
        string free = Quantity.Count(deadline.FreeDays, "free day");
        string fix = $"to give no points after the free days, write '{free}, 100% a day'";
        if (deadline.DaysMax is { } lastDay && deadline.FreeDays > lastDay)
            throw new FormatException($"'{free}' can never be spent, because work gets no points after '{Quantity.Count(lastDay, "day")}'; raise that limit, or, {fix}");
        if (deadline.Cost.Amount == 0 && deadline.FreeDays != deadline.DaysMax)
            throw new FormatException($"'{free}' can never be spent, because no late day has a penalty; add one, such as '10% a day', or, {fix}");
    }

    // Drops comment lines, turns decimal commas into points, and splits the rest. Normalize replaces typographic dashes, special spaces and
    // full-width characters with ASCII. '、' is the ideographic comma of Chinese and Japanese.
    private static string[] TermsOf(string text)
    {
        string lines = string.Join('\n', Typography.Normalize(text).Split('\n').Where(line => !line.TrimStart().StartsWith('#')));
        if (UnclearComma().Match(lines) is { Success: true } unclear)
        {
            throw new FormatException(
                $"the comma in '{unclear.Value}' may be a decimal comma; write a decimal point, and a comma and a space before each rule, as in '23:59 UTC-5, 2.5% a day'");
        }

        return DecimalComma().Replace(lines, ".")
            .Split([',', ';', '\n', '、'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
    }

    // Parses the due time from the terms that are not rules.
    private static Moment DueOf(string[] terms)
    {
        if (Array.Find(terms, PenaltyWithoutUnit().IsMatch) is { } number)
            throw new FormatException($"'{number}' may be a penalty or a part of the time; write a penalty as in '5% a day', and a time as in '00:30 UTC-5'");
        if (terms.Length == 0) throw new FormatException($"the date is missing; write a deadline such as {Example}");
        if (Moment.TryParse(string.Join(", ", terms)) is { } due) return due;

        // Parsing has failed, and the rest only picks the most helpful error. Find the longest run of leading terms that forms a date. The
        // next term is then probably a misspelled rule.
        int termsInDate = Enumerable.Range(1, Math.Min(terms.Length - 1, DateTermsMax))
            .LastOrDefault(count => Moment.TryParse(string.Join(", ", terms[..count])) is not null);
        if (termsInDate == 0 && terms[0].Contains('%', StringComparison.Ordinal))
            throw new FormatException($"'{PlainText.Line(terms[0], most: 100)}' needs a comma between the date and each rule, as in {Example}");

        // The mistake is in the date, the time or the zone. Moment.Parse is called only to throw its own error about it.
        if (termsInDate == 0 || TimeOrZone().IsMatch(terms[termsInDate])) return Moment.Parse(string.Join(", ", terms));
        throw new FormatException(
            $"'{PlainText.Line(terms[termsInDate], most: 100)}' is not a rule for late submissions; write '10% a day', '1 point an hour' or '20%' for the penalty, "
            + "'at most 50%' for its limit, '3 days' for the last day with points, '2 free days', or '15 minutes grace'");
    }

    private static decimal AmountOf(Match rule) => decimal.Parse(rule.Groups["amount"].Value, CultureInfo.InvariantCulture);

    private static Penalty PenaltyOf(Match rule) => new(AmountOf(rule), rule.Groups["percent"].Success);

    private static PenaltyUnit UnitOf(Match rule)
    {
        if (rule.Groups["hour"].Success)
            return PenaltyUnit.Hour;

        return rule.Groups["day"].Success ? PenaltyUnit.Day : PenaltyUnit.Once;
    }

    // Matches a comma between a number that opens a term (possibly after 'at most' or 'flat') and one or two digits with a unit, where 'p'
    // stands for 'points', 'pts' or 'percent'. So it matches in '12,5% a day' and 'at most -7,5 points', but not in '23:59,10% a day'.
    [GeneratedRegex(
        $@"(?<=(^|[,;\n、]) *(({Limit}|flat) )?({NegativeAmount}|[0-9]{{1,2}})),(?=[0-9]{{1,2}} ?(%|p))",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DecimalComma();

    // Matches a comma that may or may not be a decimal comma. The pattern has two alternatives:
    // 1. '23:59 -2,5%' or '23:59,-2,5%' may mean a penalty of 2.5%, or the UTC offset -2 and a penalty of 5%.
    // 2. '23:59, ,5%' may mean 5%, or 0.5% without the leading zero.
    [GeneratedRegex(
        $@"(?<=,|[^,;\n、 ] +)(?<!({Limit}|flat) ){NegativeAmount},[0-9]+|(?<=[,;\n、] +-?),[0-9]+",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex UnclearComma();

    // A term such as '-5' or '0.25'. It may be a penalty that lacks its unit, but would be parsed as a UTC offset or a time of day.
    [GeneratedRegex($@"^({NegativeAmount}|0\.[0-9]+)\.?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex PenaltyWithoutUnit();

    // A term that looks like part of the due time, such as '23:59' or 'Europe/Berlin'.
    [GeneratedRegex(@"[0-9]:[0-9]|^\p{L}+/\p{L}", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex TimeOrZone();

    // The penalty and how often it is charged: '10% a day', '1 point per hour' or '20% flat'.
    [GeneratedRegex(
        $@"^(flat )?-?{Amount}( off)?( ?((an?|per|each|/) ?)?((?<day>day)|(?<hour>hour|h))| flat| once)?( (if )?late)?\.?$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CostRule();

    // The limit on the total penalty: 'at most 50%' or '10 points max'.
    [GeneratedRegex(
        $@"^(({Limit}) -?{Amount}( off| in all| in total)?|{Amount} (at most|max))\.?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex CapRule();

    // The late days without a penalty: '2 free days'.
    [GeneratedRegex(@"^(?<amount>[0-9]{1,3}) (free( days?)?|days? free)\.?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex FreeDaysRule();

    // The last late day on which work still gets points: '3 days' or 'up to 3 days'.
    [GeneratedRegex(
        @"^((at most|up to|max\.?) )?(?<amount>[0-9]{1,3}) days?( at most| max)?\.?$", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LastDayRule();

    // '15 minutes grace' or 'grace period of 1 h'. The lookahead requires the word 'grace', which may come before or after the length.
    [GeneratedRegex(
        @"^(?=.*grace)(grace( period)?( of|:)? )?(?<amount>[0-9]{1,4})[ -]?(m|mins?|minutes?|(?<hour>h|hours?))'?( (of )?grace( period)?)?\.?$",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex GraceRule();
}
