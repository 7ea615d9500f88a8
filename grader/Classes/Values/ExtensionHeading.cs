using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>What the heading of a column of extensions says about a plain number, which is a number without a unit.</summary>
/// <remarks>
/// <para>A plain number counts in the only unit that the heading names. So 2 is two hours under 'Extension (hours)', and two days under
/// 'Extra days (week 2)', where 'week 2' only says which work is meant.</para>
/// <para>If the heading names no unit, days are assumed, unless the heading suggests something else. 'Extended until' asks for a date, and
/// under '48h extension' or 'Extension (%)', a number may count other things. There, a plain number has no unit, and is refused.</para>
/// </remarks>
/// <param name="Unit">The unit of a plain number; null if it is unclear.</param>
internal sealed partial record ExtensionHeading(TimeUnit? Unit)
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture;
    private const string OneWeek = "week|wk|w|woche|semaine|semana";
    private const string OneDay = "day|tag|jour|día";
    private const string Work = "lab|hw|homework|project|assignment|exercise|part|pa|mp|aufgabe|blatt|teil|tp";
    private const string Noun = "extension|verlängerung|prolongation|prórroga|延期";
    private const string OtherTimeUnits = "months?|monaten?|mois|meses|fortnights?|seconds|secs|sekunden|secondes|segundos";

    // A shorter word is a part of too many others.
    private const int InnerWordLengthMin = 4;

    // These words have other meanings, too, as in 'this week', 'w/ note' or 'Std extension'.
    private static readonly string[] UncertainAnywhere = [.. OneWeek.Split('|'), "周", "週", "d"];
    private static readonly string[] UncertainBeforeWords = ["h", "hr", "std", "min"];
    private static readonly string[] WordsThatPrecedeUnits = [.. Noun.Split('|'), "in", "en", "extra"];

    /// <summary>Whether the heading itself names <see cref="Unit"/>, so that it is not assumed.</summary>
    public bool NamesUnit { get; private init; }

    /// <summary>Whether the heading asks for the end of the extension, as 'Extended until' does.</summary>
    public bool AsksForDate { get; private init; }

    /// <summary>Whether the heading is a question, to which 1 may be the answer 'yes'.</summary>
    public bool IsQuestion { get; private init; }

    /// <summary>Whether the heading counts other days than those of the calendar, such as working days.</summary>
    public bool HasOtherDays { get; private init; }

    /// <summary>Reads a heading.</summary>
    public static ExtensionHeading Read(string heading)
    {
        string text = NumberingOrLimit().Replace(Spaced(heading), " ");
        if (OtherDays().IsMatch(text)) return new(Unit: null) { HasOtherDays = true };

        var mentions = MentionsIn(text);
        TimeUnit[] named = [.. mentions.Where(mention => mention.IsCertain).Select(mention => mention.Unit).Distinct()];
        if (named is [var only]) return new(only) { NamesUnit = true };
        if (named.Length > 1) return new(Unit: null);
        if (DateRequest().IsMatch(text)) return new(Unit: null) { AsksForDate = true };

        bool suggestsOtherUnit = mentions.Exists(mention => mention.Unit != TimeUnit.Day || mention.IsAmount)
            || OtherMeasure().IsMatch(text);
        return suggestsOtherUnit ? new(Unit: null) : new(TimeUnit.Day) { IsQuestion = Question().IsMatch(text) };
    }

    /// <summary>Whether a text names a unit of time that is no <see cref="TimeUnit"/>, such as 'months' or 'workdays'.</summary>
    public static bool NamesOtherTimeUnit(string text) => OtherTimeUnit().IsMatch(Spaced(text)) || OtherDays().IsMatch(Spaced(text));

    // 'ExtraHours_week2' becomes 'extra hours week 2'.
    private static string Spaced(string heading)
    {
        string withoutPart = PartD().Replace(Typography.Plain(heading), " ");
        string withChineseWords = ChineseUnit().Replace(withoutPart, " $0 ");
        return Gap().Replace(withChineseWords, " ").ToLowerInvariant();
    }

    private static List<Mention> MentionsIn(string text)
    {
        string[] tokens = ["", .. Token().Matches(text).Select(token => token.Value), ""];
        var mentions = Enumerable.Range(1, tokens.Length - 2).Select(i => MentionOf(tokens[i - 1], tokens[i], tokens[i + 1]));
        return [.. mentions.OfType<Mention>()];
    }

    // Whether a word is meant as the unit depends on its neighbors, which are empty at the ends of the heading. The 'h' is certain in
    // 'extension (h)', but is an amount in '48 h extension'.
    private static Mention? MentionOf(string before, string word, string after)
    {
        if (TimeUnit.Of(word) is not { } unit) return MentionWithin(word);
        if (before.Any(char.IsAsciiDigit)) return new(unit, IsCertain: false) { IsAmount = true };

        bool endsPhrase = after is "" or "(" or ")" or "[" or "]" or ",";
        bool isWhereUnitsStand = !before.Any(char.IsLetter) || WordsThatPrecedeUnits.Contains(before);
        if (UncertainAnywhere.Contains(word)) return new(unit, IsCertain: endsPhrase && isWhereUnitsStand);
        if (UncertainBeforeWords.Contains(word)) return new(unit, IsCertain: endsPhrase || before == "in");

        bool listsWeeks = unit == TimeUnit.Week && after.Any(char.IsAsciiDigit);
        return new(unit, IsCertain: !listsWeeks);
    }

    // 'Zusatzstunden' ends in the plural of a unit, but 'weekly', 'Sprechstunde' and 'admins' only contain a unit.
    private static Mention? MentionWithin(string word)
    {
        var inner =
            from unit in TimeUnit.All
            from name in unit.Words
            where name.Length >= InnerWordLengthMin && word.Contains(name, StringComparison.Ordinal)
            let isPlural = name[^1] is 's' or 'n' && name != "mins" // As in 'admins'.
            select new Mention(unit, IsCertain: isPlural && word.EndsWith(name, StringComparison.Ordinal));
        return inner.MaxBy(mention => mention.IsCertain);
    }

    // A capital D is rather the name of a lab's part.
    [GeneratedRegex(@"(?<!\p{L})D(?!\p{L})", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex PartD();

    // Chinese has no spaces, so its units must be cut out of a heading such as '延期天数'.
    [GeneratedRegex("周数|週數|[周週天]|小[时時]|分[钟鐘]", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ChineseUnit();

    // The places between words: separators, and the changes within 'ExtraHours', 'week2' and '48h'.
    [GeneratedRegex(
        @"[\s_-]+|(?<=\p{Ll})(?=\p{Lu})|(?<=\p{L})(?=[0-9])|(?<=[0-9])(?=\p{L})", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Gap();

    // A word, a number, or any other sign but a dot.
    [GeneratedRegex(@"\p{L}+|[0-9]+|[^\s.]", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();

    // The words that number the work, as in 'week 2', '3. Woche' or '第3周', and a limit such as 'max. 3 days'.
    [GeneratedRegex(
        $@"\b({OneWeek}|{OneDay}|{Work})[ .:#]*[0-9]+|[0-9]+( (st|nd|rd|th|e|re|ème|ª)|\.) ?({OneWeek}|{OneDay})\b"
        + @"|第 ?[0-9一二三四五六七八九十]+ [周週天]|\b(max\.?|maximum|up to|at most|bis zu) [0-9]+ (days?|tagen?|jours?|días?)\b",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NumberingOrLimit();

    // For example, 'working days', 'half days' or 'excl. weekends'.
    [GeneratedRegex(
        @"\b(working|work|business|school|class|teaching|half) ?(day|hour)s?\b|\bweek ?days|(werk|wochen|arbeits|schul|halb|halbe )tag"
        + @"|\b(excl\w*|without|w/o|no|ohne)\.? (weekend|wochenend)|ouvr(é|able)|hábil|laborable|lectivo|工作 ?[日天]|半 天",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex OtherDays();

    [GeneratedRegex($@"\b({OtherTimeUnits}|monat|mes|[个個]?月|秒)\b", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex OtherTimeUnit();

    // A measure that is no TimeUnit, as in 'Extension (months)', 'Extension (%)' or 'Number of extensions'.
    [GeneratedRegex(
        $@"\b({OtherTimeUnits}|percent(age)?|prozent|points|factor"
        + @"|multiplier|tokens?|number of|count|anzahl)\b|[%×秒]|#(?! ?[0-9])|[个個]月|[月次][数數]|\(月\)",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex OtherMeasure();

    // 'New deadline' asks for a date, but 'Deadline extension' and 'Extension of the deadline' don't.
    [GeneratedRegex(
        @"(until|\btill|\bbis|\bjusqu|\bhasta|datum|\bdate of|\bextended to)\b|^fecha\b|[至到]|日期$"
        + @"|(?<!\b(of|the|der|la|de|due) )"
        + $@"((deadline|(extension|due)date|\b(date|due(?! to)|frist|termin|échéance))\b|截止)(?!.*({Noun}))",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DateRequest();

    // For example, 'Extension?' or 'Has extension'.
    [GeneratedRegex(@"\?|\b(yes|ja|has|y/n|0/1|1/0)\b|是否", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Question();

    /// <summary>A word of a heading that may be a unit. An uncertain one is never used, but may keep days from being assumed.</summary>
    private sealed record Mention(TimeUnit Unit, bool IsCertain)
    {
        /// <summary>Whether the word follows a number, as in '48 hours'.</summary>
        public bool IsAmount { get; init; }
    }
}
