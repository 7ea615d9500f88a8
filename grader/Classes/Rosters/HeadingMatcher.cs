using System.Text.RegularExpressions;
using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Matches the headings of a roster with the known ones in <see cref="RosterWords.Headings"/>.</summary>
/// <remarks>A heading may say more than a known one. So it is read in four ways, each of which suits only some fields:
/// <code>
/// heading                  reading            matches    for
/// Student number           as it is           the same   any field
/// Submitted raft (UTC)     no lab or zone     submitted  a field that may differ between labs
/// Extension in hours       also no unit       extension  extensions
/// E-mail (university)      no parenthesis     email      any field but a time or an extension, whose meaning a remark may change
/// </code>
/// If several columns match a field, those of the best <see cref="Rank"/> win.</remarks>
internal sealed partial class HeadingMatcher
{
    private static readonly RosterField[] AllFields = Enum.GetValues<RosterField>();
    private static readonly RosterField[] Times = [RosterField.ExtraDays, RosterField.Submitted];
    private static readonly RosterField[] AllButTimes = [.. AllFields.Except(Times)];
    private static readonly RosterField[] DifferingByLab = [RosterField.Group, RosterField.Role, .. Times];
    private static readonly RosterField[] NamesAndIds =
        [RosterField.Name, RosterField.FirstName, RosterField.LastName, .. RosterColumns.Ids];

    private readonly LabNames _labs;
    private readonly ILookup<string, Reading> _readings;

    /// <summary>Reads the headings of some columns.</summary>
    public HeadingMatcher(TableRow header, IEnumerable<int> columns, LabNames labs)
    {
        _labs = labs;
        _readings = columns.SelectMany(column => ReadingsOf(column, header[column])).ToLookup(reading => reading.Letters);
    }

    /// <summary>How well a heading matches, the best first.</summary>
    private enum Rank
    {
        NamesGradedParts,
        NamesLab,
        Exact,
        Shortened,
    }

    /// <summary>Returns the name of the zone in a heading; empty if it has none.</summary>
    public static string ZoneIn(string heading) => ZoneName().Matches(Typography.Plain(heading))
        .FirstOrDefault(name => !name.Groups["short"].Success || Zones.IsAbbreviation(name.Groups["short"].Value))?.Value ?? "";

    /// <summary>Whether a heading is certainly for other work, because it has only a known field and that work's name.</summary>
    /// <remarks>While 'kv-raft' is graded, 'Extension (raft)' is such a heading, but 'Extension (Raft KV)' may mean either lab.</remarks>
    public static bool IsOnlyForOtherWork(string heading, LabNames labs)
    {
        if (!labs.NamesOtherWork(heading)) return false;
        string rest = labs.WithoutLabs(heading);
        var matcher = new HeadingMatcher(new TableRow(0, [rest]), columns: [0], labs with { Parts = GradedParts.Unknown });
        return Names.Letters(rest).Length == 0 || DifferingByLab.SelectMany(matcher.ReadingsFor).Any(reading => !reading.DropsRemark);
    }

    /// <summary>Lists the columns that match a field best, the preferred one first.</summary>
    public int[] BestColumnsFor(RosterField field)
    {
        var best = ReadingsFor(field).GroupBy(reading => reading.Rank).MinBy(rank => rank.Key)?.ToList() ?? [];
        // For names and ids, all columns of the best rank are used, even under different headings. Any other field uses only its preferred
        // heading, so 'Group' is an unknown column beside 'Team'.
        var used = NamesAndIds.Contains(field) ? best : best.Where(reading => reading.Letters == best[0].Letters);
        return [.. used.Select(reading => reading.Column).Distinct()];
    }

    /// <summary>Lists the matches of any rank for a field, with the known heading of each, the preferred heading first.</summary>
    public (string Heading, int Column)[] AllMatchesFor(RosterField field) =>
        [.. ReadingsFor(field).Select(reading => (reading.Letters, reading.Column))];

    private IEnumerable<Reading> ReadingsFor(RosterField field) =>
        RosterWords.Headings[field].SelectMany(known => _readings[known]).Where(reading => reading.Fields.Contains(field));

    private Reading[] ReadingsOf(int column, string heading)
    {
        var rank = RankIfShortened(heading);
        string withoutZone = ZoneIn(heading) is [_, ..] zone ? Typography.Plain(heading).Replace(zone, " ") : heading;
        string[] withoutLab = Names.Words(_labs.WithoutOwn(withoutZone));
        var withoutUnit = withoutLab.Where(word => !IsUnit(word, heading) && word is not ("in" or "for"));
        string withoutRemark = heading.Split('(', '（')[0];
        return
        [
            new(column, Names.Letters(heading), Rank.Exact, AllFields),
            new(column, string.Concat(withoutLab), rank, DifferingByLab),
            new(column, string.Concat(withoutUnit), rank, [RosterField.ExtraDays]),
            new(column, Names.Letters(withoutRemark), rank, AllButTimes, DropsRemark: true),
        ];
    }

    private Rank RankIfShortened(string heading)
    {
        if (_labs.NamesOwnParts(heading)) return Rank.NamesGradedParts;
        return _labs.NamesOwn(heading) ? Rank.NamesLab : Rank.Shortened;
    }

    // If only some parts of a lab are graded, the D of 'Extension D' may be another part, and not 'days'.
    private bool IsUnit(string word, string heading)
    {
        bool isPlainlyDays = ((string[])["(d)", "[d]", " in d"]).Any(form => heading.Contains(form, StringComparison.Ordinal));
        bool mayBeOtherPart = word == "d" && !_labs.Parts.IsWhole && !isPlainlyDays;
        return TimeUnit.Of(word) is not null && !mayBeOtherPart;
    }

    // For example, 'UTC+2', 'Europe/Berlin', '(+02:00)', or what may be an abbreviation (the group 'short'), as in 'CEST' or '(ET)'.
    // A name is taken with all of its offset, so that a zone such as 'UTC+5.5' is refused, and not cut short.
    [GeneratedRegex(
        @"(?<![A-Za-z])((?i:UTC|GMT)|(?<short>[A-Z]{3,4}|AoE|北京时间|(?<=[(\[])[A-Z]{2}(?=[)\]])))(?![A-Za-z])"
        + @"( ?[+-] ?[0-9]+([:.,h][0-9]+)*)?|[A-Z][a-z]+(/[A-Z][A-Za-z_]+)+([+-][0-9]+)?|(?<=[(\[])[+-][0-9]{1,2}:?[0-9]{2}(?=[)\]])",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex ZoneName();

    /// <summary>One way to read a column's heading, and the fields for which it may be read so.</summary>
    private sealed record Reading(int Column, string Letters, Rank Rank, RosterField[] Fields, bool DropsRemark = false);
}
