using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Finds the columns of a roster that hold a given field, such as the e-mail address, by comparing their headings with the known
/// headings in <see cref="RosterWords.Headings"/>.</summary>
/// <remarks>
/// <para>Case, spaces and punctuation are ignored. Real headings often add something to a known one, such as a lab's name or a time zone.
/// So each heading is reduced to four <i>variants</i>, and each variant may match only the fields for which the removal is safe:</para>
/// <code>
/// heading                  removed                variant        may match
/// Student number           nothing                studentnumber  any field
/// Submitted raft (UTC)     graded lab and zone    submitted      a field that may differ between labs
/// Extension in hours       the same, and a unit   extension      extensions
/// E-mail (university)      remark in parentheses  email          any field but a time or extension, whose meaning a remark may change
/// </code>
/// <para>If several columns match a field, those with the best <see cref="Rank"/> win. So 'Team (raft)' beats 'Team' while 'raft' is
/// graded.</para>
/// </remarks>
internal sealed partial class HeadingMatcher
{
    // The sets of fields that the variants may match. ExtraDays is a deadline extension, and Submitted is the submission time.
    private static readonly RosterField[] AllFields = Enum.GetValues<RosterField>();
    private static readonly RosterField[] TimeFields = [RosterField.ExtraDays, RosterField.Submitted];
    private static readonly RosterField[] NonTimeFields = [.. AllFields.Except(TimeFields)];
    private static readonly RosterField[] PerLabFields = [RosterField.Group, RosterField.Role, .. TimeFields];
    private static readonly RosterField[] NamesAndIds =
        [RosterField.Name, RosterField.FirstName, RosterField.LastName, .. RosterColumns.Ids];

    private readonly LabNames _labs;
    private readonly ILookup<string, Variant> _variantsByLetters;

    /// <summary>Prepares to match the headings of the given columns. Other columns never match.</summary>
    /// <param name="labs">The course's labs, and which one is being graded. A course may grade only some parts (A, B, ...) of a lab at a
    /// time.</param>
    public HeadingMatcher(TableRow header, IEnumerable<int> columns, LabNames labs)
    {
        _labs = labs;
        _variantsByLetters = columns.SelectMany(column => VariantsOf(column, header[column])).ToLookup(variant => variant.Letters);
    }

    /// <summary>How well a heading matches, the best first.</summary>
    /// <remarks>While part B of 'raft' is graded, examples are 'Team (raft B)', 'Team (raft)', 'Team' and 'Team (optional)'.</remarks>
    private enum Rank
    {
        NamesGradedParts,
        NamesLab,
        Exact,
        Shortened,
    }

    /// <summary>Returns the time zone that a heading mentions, such as 'UTC+2'; empty if there is none.</summary>
    public static string ZoneIn(string heading) => ZoneName().Matches(Typography.Normalize(heading))
        .FirstOrDefault(name => !name.Groups["short"].Success || Zones.IsAbbreviation(name.Groups["short"].Value))?.Value ?? "";

    /// <summary>Whether a heading certainly belongs to another lab, or to parts of this lab that are not being graded.</summary>
    /// <remarks>
    /// <para>The heading must name only other work. And once that name is removed, either nothing may be left, or the known heading of a
    /// field that may differ between labs.</para>
    /// <para>Suppose that the course has the labs 'raft' and 'kv-raft', and 'kv-raft' is graded. 'Extension (raft)' belongs to the other
    /// lab. 'Extension (Raft KV)' may mean either lab, and the leftover 'KV' makes the result false.</para>
    /// </remarks>
    public static bool IsOnlyForOtherWork(string heading, LabNames labs)
    {
        if (!labs.MentionsOnlyOtherWork(heading)) return false;
        string rest = labs.WithoutLabs(heading);
        // Match the rest as a header with one column, as if the whole lab were graded. The variant without a remark in parentheses doesn't
        // count, because it would drop a leftover such as 'KV'.
        var matcher = new HeadingMatcher(new TableRow(Line: 0, [rest]), columns: [0], labs with { Parts = GradedParts.Unknown });
        return NameText.LettersAndDigits(rest).Length == 0
            || PerLabFields.SelectMany(matcher.VariantsMatching).Any(variant => !variant.DropsRemark);
    }

    /// <summary>Lists the columns that match a field best, the preferred one first.</summary>
    public int[] BestColumnsFor(RosterField field)
    {
        var best = VariantsMatching(field).GroupBy(variant => variant.Rank).MinBy(rank => rank.Key)?.ToList() ?? [];
        // A student may have several names and ids, so these fields use all columns of the best rank, even under different headings. Any
        // other field uses only its preferred heading: if there are both 'Team' and 'Group', 'Group' is left as an unknown column.
        var used = NamesAndIds.Contains(field) ? best : best.Where(variant => variant.Letters == best[0].Letters);
        return [.. used.Select(variant => variant.Column).Distinct()];
    }

    /// <summary>Lists the matches of any rank for a field, with the known heading of each, the preferred heading first.</summary>
    public (string Heading, int Column)[] AllMatchesFor(RosterField field) =>
        [.. VariantsMatching(field).Select(variant => (variant.Letters, variant.Column))];

    // The result is in the order of the known headings, which is the order of preference.
    private IEnumerable<Variant> VariantsMatching(RosterField field) =>
        RosterWords.Headings[field].SelectMany(known => _variantsByLetters[known])
            .Where(variant => variant.Fields.Contains(field));

    // Returns the four variants, in the order of the table at the top.
    private Variant[] VariantsOf(int column, string heading)
    {
        var rank = RankIfShortened(heading);
        string withoutZone = ZoneIn(heading) is [_, ..] zone ? Typography.Normalize(heading).Replace(zone, " ") : heading;
        string[] withoutLab = NameText.Words(_labs.WithoutGradedLab(withoutZone));
        var withoutUnit = withoutLab.Where(word => !IsUnit(word, heading) && word is not ("in" or "for"));
        // The second character is the full-width parenthesis of Chinese text.
        string withoutRemark = heading.Split('(', '（')[0];
        return
        [
            new(column, NameText.LettersAndDigits(heading), Rank.Exact, AllFields),
            new(column, string.Concat(withoutLab), rank, PerLabFields),
            new(column, string.Concat(withoutUnit), rank, [RosterField.ExtraDays]),
            new(column, NameText.LettersAndDigits(withoutRemark), rank, NonTimeFields, DropsRemark: true),
        ];
    }

    private Rank RankIfShortened(string heading)
    {
        if (_labs.MentionsGradedParts(heading)) return Rank.NamesGradedParts;
        return _labs.MentionsGradedLab(heading) ? Rank.NamesLab : Rank.Shortened;
    }

    // Whether a word of the heading is a unit of time. If only some parts of the lab are graded, the D in 'Extension D' may name a part, so
    // it means days only in unmistakable forms.
    private bool IsUnit(string word, string heading)
    {
        bool isPlainlyDays = ((string[])["(d)", "[d]", " in d"]).Any(form => heading.Contains(form, StringComparison.Ordinal));
        bool mayBeOtherPart = word == "d" && !_labs.Parts.IsWhole && !isPlainlyDays;
        return TimeUnit.Of(word) is not null && !mayBeOtherPart;
    }

    // Matches three forms of a time zone:
    // - UTC, GMT or a possible abbreviation such as 'CEST' or '(ET)', with an optional offset. The group 'short' captures the
    //   abbreviation, which ZoneIn then checks. The whole offset is consumed, so that 'UTC+5.5' is rejected later, not read as 'UTC+5'.
    // - An IANA name, such as 'Europe/Berlin'.
    // - A bare offset in parentheses or brackets, such as '(+02:00)'.
    [GeneratedRegex(
        @"(?<![A-Za-z])((?i:UTC|GMT)|(?<short>[A-Z]{3,4}|AoE|北京时间|(?<=[(\[])[A-Z]{2}(?=[)\]])))(?![A-Za-z])"
        + @"( ?[+-] ?[0-9]+([:.,h][0-9]+)*)?|[A-Z][a-z]+(/[A-Z][A-Za-z_]+)+([+-][0-9]+)?|(?<=[(\[])[+-][0-9]{1,2}:?[0-9]{2}(?=[)\]])",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ZoneName();

    /// <summary>One reduced form of a column's heading, and the fields that it may match.</summary>
    /// <param name="Letters">What is left of the heading, as lowercase letters and digits.</param>
    /// <param name="DropsRemark">Whether this is the variant that ends before the first parenthesis.</param>
    private sealed record Variant(int Column, string Letters, Rank Rank, RosterField[] Fields, bool DropsRemark = false);
}
