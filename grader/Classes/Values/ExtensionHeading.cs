using System.Text.RegularExpressions;

namespace Labs.Grader.Classes;

/// <summary>Infers from the heading of a roster's column of deadline extensions what a plain number in it means: is '2' two days or two
/// hours?</summary>
/// <remarks>
/// <list type="bullet">
/// <item>If the heading clearly names exactly one unit, that is the unit: hours under 'Extension (hours)', and days under 'Extra days (week
/// 2)', where 'week 2' only says which work is meant.</item>
/// <item>If the heading suggests something else, the unit is unclear. 'Extended until' asks for a date, and under '48h extension' or
/// 'Extension (%)', a number may count other things.</item>
/// <item>Otherwise, as under 'Extension', days are assumed.</item>
/// </list>
/// <para>A wrong unit would silently change a late penalty. So in any doubt the unit is null, and <see cref="WrittenDuration"/> then
/// refuses a plain number. <c>SpellingTests</c> has many example headings.</para>
/// </remarks>
/// <param name="Unit">The unit of a plain number; null if it is unclear.</param>
internal sealed partial record ExtensionHeading(TimeUnit? Unit)
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture;

    // Regex alternatives in several languages. The patterns built from them see the heading after Normalize, so they are in lowercase.
    private const string SingularWeek = "week|wk|w|woche|semaine|semana";
    private const string SingularDay = "day|tag|jour|día";
    private const string WorkNoun = "lab|hw|homework|project|assignment|exercise|part|pa|mp|aufgabe|blatt|teil|tp";
    private const string ExtensionNoun = "extension|verlängerung|prolongation|prórroga|延期";
    private const string OtherTimeUnits = "months?|monaten?|mois|meses|fortnights?|seconds|secs|sekunden|secondes|segundos";

    // The shortest name of a unit that is looked for inside other words. Shorter names, such as 'min', occur in too many words.
    private const int InnerWordLengthMin = 4;

    // These names of units have other meanings, too, so they count as the unit only in certain positions:
    // - A very ambiguous name must end a phrase, and must not follow a word other than WordsThatPrecedeUnits. So 'Extra week' and
    //   'Extension (week)' count, but 'Extension this week' and 'Extension w/ note' don't.
    // - An ambiguous abbreviation must end a phrase or follow 'in'. So 'Extension [h]' counts, but 'Std extension' doesn't.
    private static readonly string[] VeryAmbiguousNames = [.. SingularWeek.Split('|'), "周", "週", "d"];
    private static readonly string[] AmbiguousAbbreviations = ["h", "hr", "std", "min"];
    private static readonly string[] WordsThatPrecedeUnits = [.. ExtensionNoun.Split('|'), "in", "en", "extra"];

    // In a sentence, a unit is stated after one of these words, as in 'are in hours'. After others, as in 'credit hours', it means
    // something else.
    private static readonly string[] WordsThatStateUnits =
    [
        .. WordsThatPrecedeUnits,
        .. "extensions verlängerungen are is as of count counts mean means unit units column whole late slip grace sind".Split(' '),
    ];

    /// <summary>Whether the heading names <see cref="Unit"/> explicitly; false if days are merely assumed.</summary>
    public bool NamesUnit { get; private init; }

    /// <summary>Whether the heading asks for the end of the extension, as 'Extended until' does.</summary>
    public bool AsksForDate { get; private init; }

    /// <summary>Whether the heading is a question such as 'Extension?', under which 1 may mean 'yes'. Set only if days are
    /// assumed.</summary>
    public bool IsQuestion { get; private init; }

    /// <summary>Whether the heading counts something other than calendar days, such as working days or half days.</summary>
    public bool HasOtherDays { get; private init; }

    /// <summary>Interprets a heading. This never fails: an unclear heading gives a null <see cref="Unit"/>.</summary>
    public static ExtensionHeading Read(string heading)
    {
        // First remove phrases such as 'week 2' and 'max. 3 days', whose units say nothing about the cells.
        string text = NumberingOrLimit().Replace(Normalize(heading), " ");
        if (OtherDays().IsMatch(text)) return new(Unit: null) { HasOtherDays = true };

        var mentions = MentionsIn(text);
        TimeUnit[] certainUnits = [.. mentions.Where(mention => mention.IsCertain).Select(mention => mention.Unit).Distinct()];
        if (certainUnits is [var only]) return new(only) { NamesUnit = true };
        if (certainUnits.Length > 1) return new(Unit: null);
        if (DateRequest().IsMatch(text)) return new(Unit: null) { AsksForDate = true };

        // No unit is certain, so assume days, unless there is a hint of something else. Even a mention of days is such a hint if it is an
        // amount: under '3-day extension', 2 may mean two such extensions.
        bool suggestsOtherUnit = mentions.Exists(mention => mention.Unit != TimeUnit.Day || mention.IsAmount)
            || OtherMeasure().IsMatch(text);
        return suggestsOtherUnit ? new(Unit: null) : new(TimeUnit.Day) { IsQuestion = Question().IsMatch(text) };
    }

    /// <summary>Whether a text names a unit of time that <see cref="TimeUnit"/> doesn't support, such as 'months' or 'workdays'.</summary>
    public static bool NamesOtherTimeUnit(string text) =>
        OtherTimeUnit().IsMatch(Normalize(text)) || OtherDays().IsMatch(Normalize(text));

    /// <summary>Whether a sentence about extensions, such as a table's title, says that they are counted in anything but the given
    /// unit.</summary>
    public static bool StatesOtherUnit(string sentence, TimeUnit unit)
    {
        string text = NumberingOrLimit().Replace(Normalize(sentence), " ");
        var unsupported = OtherDays().Matches(text).Concat(OtherTimeUnit().Matches(text));
        return MentionsIn(text).Exists(mention => mention.IsCertain && mention.Unit != unit && StatesUnit(mention.WordBefore))
            || unsupported.Any(match => StatesUnit(Token().Matches(text[..match.Index]).LastOrDefault()?.Value ?? ""));

        // The beginning of the text, punctuation and Chinese words have no ASCII letter or digit.
        static bool StatesUnit(string before) => !before.Any(char.IsAsciiLetterOrDigit) || WordsThatStateUnits.Contains(before);
    }

    // Splits a heading into lowercase words: 'ExtraHours_week2' becomes 'extra hours week 2'.
    private static string Normalize(string heading)
    {
        string withoutPartD = PartD().Replace(Typography.Normalize(heading), " ");
        string withChineseWords = ChineseUnit().Replace(withoutPartD, " $0 ");
        return WordBoundary().Replace(withChineseWords, " ").ToLowerInvariant();
    }

    private static List<Mention> MentionsIn(string text)
    {
        // The empty strings give the first and the last token a neighbor on each side.
        string[] tokens = ["", .. Token().Matches(text).Select(token => token.Value), ""];
        return
        [
            .. from i in Enumerable.Range(1, tokens.Length - 2)
               let mention = MentionOf(tokens[i - 1], tokens[i], tokens[i + 1])
               where mention is not null
               select mention with { WordBefore = tokens[i - 1] },
        ];
    }

    // Decides from a word's neighbors whether it is meant as the unit; null if it has nothing to do with a unit. A neighbor is empty at
    // either end of the heading. The 'h' is certain in 'extension (h)', but is part of an amount in '48 h extension'.
    private static Mention? MentionOf(string before, string word, string after)
    {
        // TimeUnit.Of matches only a whole word, such as 'hours' or 'h'.
        if (TimeUnit.Of(word) is not { } unit) return MentionWithin(word);
        if (before.Any(char.IsAsciiDigit)) return new(unit, IsCertain: false) { IsAmount = true };

        bool endsPhrase = after is "" or "(" or ")" or "[" or "]" or ",";
        bool isInUnitPosition = !before.Any(char.IsLetter) || WordsThatPrecedeUnits.Contains(before);
        if (VeryAmbiguousNames.Contains(word)) return new(unit, IsCertain: endsPhrase && isInUnitPosition);
        if (AmbiguousAbbreviations.Contains(word)) return new(unit, IsCertain: endsPhrase || before == "in");

        // Any other name of a unit is certain, except in 'weeks 3-4', which says which work is meant.
        bool listsWeeks = unit == TimeUnit.Week && after.Any(char.IsAsciiDigit);
        return new(unit, IsCertain: !listsWeeks);
    }

    // Looks for a unit inside a longer word. A compound that ends in a unit's plural, such as 'Zusatzstunden' (extra hours), is certain.
    // But 'weekly' and 'Sprechstunde' (office hour) merely contain a unit.
    private static Mention? MentionWithin(string word)
    {
        var inner =
            from unit in TimeUnit.All
            from name in unit.Words
            where name.Length >= InnerWordLengthMin && word.Contains(name, StringComparison.Ordinal)
            // German plurals such as 'stunden' end in n. 'mins' is excluded because of 'admins'.
            let isPlural = name[^1] is 's' or 'n' && name != "mins"
            select new Mention(unit, IsCertain: isPlural && word.EndsWith(name, StringComparison.Ordinal));
        return inner.MaxBy(mention => mention.IsCertain);
    }

    // A lone capital D, as in 'Extra hours (raft D)', is more likely the lab's part D than 'days'. It must be removed before lowercasing.
    [GeneratedRegex(@"(?<!\p{L})D(?!\p{L})", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex PartD();

    // Chinese has no spaces, so its units must be cut out of a heading such as '延期天数'.
    [GeneratedRegex("周数|週數|[周週天]|小[时時]|分[钟鐘]", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ChineseUnit();

    // Word boundaries: separators, and the changes of case or between letters and digits in 'ExtraHours', 'week2' and '48h'.
    [GeneratedRegex(
        @"[\s_-]+|(?<=\p{Ll})(?=\p{Lu})|(?<=\p{L})(?=[0-9])|(?<=[0-9])(?=\p{L})", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex WordBoundary();

    // A word, a number, or any other single character except a dot, so that 'Std.' is just 'std'.
    [GeneratedRegex(@"\p{L}+|[0-9]+|[^\s.]", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Token();

    // A phrase that numbers the work, as in 'week 2', '3. Woche' or '第3周' (week 3), or that states a limit, as in 'max. 3 days'.
    // 'Office hours' name no unit, either.
    [GeneratedRegex(
        $@"\b({SingularWeek}|{SingularDay}|{WorkNoun})[ .:#]*[0-9]+|[0-9]+( (st|nd|rd|th|e|re|ème|ª)|\.) ?({SingularWeek}|{SingularDay})\b"
        + @"|第 ?[0-9一二三四五六七八九十]+ [周週天]|\b(max\.?|maximum|up to|at most|bis zu) [0-9]+ (days?|tagen?|jours?|días?)\b"
        + @"|\b((office|business) hours|sprechstunden)\b",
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

    // Something to count that is not a TimeUnit, as in 'Extension (months)', 'Extension (%)' or 'Number of extensions'. A '#' means 'number
    // of', unless a digit follows, as in 'Extension #2'.
    [GeneratedRegex(
        $@"\b({OtherTimeUnits}|percent(age)?|prozent|points|factor"
        + @"|multiplier|tokens?|number of|count|anzahl)\b|[%×秒]|#(?! ?[0-9])|[个個]月|[月次][数數]|\(月\)",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex OtherMeasure();

    // A heading that asks for a date. The first line has words such as 'until', which always do. The other lines have words such as
    // 'deadline', which do only if they are not what is being extended: 'New deadline' asks for a date, but 'Extension of the deadline'
    // (the lookbehind) and 'Deadline extension' (the lookahead) don't.
    [GeneratedRegex(
        @"(until|\btill|\bbis|\bjusqu|\bhasta|datum|\bdate of|\bextended to)\b|^fecha\b|[至到]|日期$"
        + @"|(?<!\b(of|the|der|la|de|due) )"
        + $@"((deadline|(extension|due)date|\b(date|due(?! to)|frist|termin|échéance))\b|截止)(?!.*({ExtensionNoun}))",
        Options,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DateRequest();

    // For example, 'Extension?' or 'Has extension'.
    [GeneratedRegex(@"\?|\b(yes|ja|has|y/n|0/1|1/0)\b|是否", Options, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Question();

    /// <summary>A word of a heading that may name the unit. An uncertain mention never becomes the unit, but it may prevent the default of
    /// days.</summary>
    private sealed record Mention(TimeUnit Unit, bool IsCertain)
    {
        /// <summary>Whether the word follows a number, as in '48 hours'.</summary>
        public bool IsAmount { get; init; }

        /// <summary>The word or the punctuation mark before it; empty at the beginning of the text.</summary>
        public string WordBefore { get; init; } = "";
    }
}
