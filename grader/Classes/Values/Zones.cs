using System.Globalization;
using System.Text.RegularExpressions;
using NodaTime;
using NodaTime.TimeZones;

namespace Labs.Grader.Classes;

/// <summary>Resolves the time zone that an instructor or an export has written, by name, abbreviation or offset.</summary>
/// <remarks>A wrong zone would move a deadline by hours, so anything ambiguous is refused. The zones' rules come from the database that
/// ships with NodaTime, so they are the same on all machines.</remarks>
internal static partial class Zones
{
    private const string Advice =
        "write a name such as America/New_York, America/Los_Angeles, Europe/Berlin or Asia/Kolkata, or an offset such as +02:00";

    // Each zone with the abbreviations that stand for it. The ambiguous ones below are left out. An abbreviation for daylight saving time
    // must also be listed in Summer. AoE (Anywhere on Earth) is UTC-12, which the database calls Etc/GMT+12, with the sign reversed.
    private static readonly (string Zone, string[] Names)[] Abbreviations =
    [
        ("America/New_York", ["ET", "EST", "EDT"]), ("America/Chicago", ["CT", "CDT"]), ("America/Denver", ["MT", "MST", "MDT"]),
        ("America/Los_Angeles", ["PT", "PST", "PDT"]), ("Europe/London", ["BST"]), ("Europe/Lisbon", ["WET", "WEST"]),
        ("Europe/Berlin", ["CET", "CEST", "MEZ", "MESZ"]), ("Europe/Athens", ["EET", "EEST"]), ("Europe/Moscow", ["MSK"]),
        ("Asia/Shanghai", ["北京时间"]), ("Asia/Hong_Kong", ["HKT"]), ("Asia/Singapore", ["SGT"]), ("Asia/Tokyo", ["JST"]),
        ("Asia/Seoul", ["KST"]), ("Australia/Sydney", ["AEST", "AEDT"]), ("Pacific/Auckland", ["NZST", "NZDT"]), ("Etc/GMT+12", ["AoE"]),
    ];

    // Each of these is used in several parts of the world, as CST is in the USA and in China.
    private static readonly string[] Ambiguous = ["CST", "IST", "AST"];

    // The abbreviations that stand for daylight saving time.
    private static readonly string[] Summer = ["EDT", "CDT", "MDT", "PDT", "BST", "WEST", "CEST", "MESZ", "EEST", "AEDT", "NZDT"];

    /// <summary>The zone of this machine.</summary>
    public static DateTimeZone OfMachine => BclDateTimeZone.ForSystemDefault();

    /// <summary>Whether a word is the abbreviation of a zone, or of several.</summary>
    public static bool IsAbbreviation(string word) => Ambiguous.Concat(Abbreviations.SelectMany(zone => zone.Names)).Contains(word);

    /// <summary>Resolves a zone that was written next to a time.</summary>
    /// <param name="name">A name such as <c>Asia/Shanghai</c> or <c>CEST</c>, or an offset such as <c>+08:00</c> or <c>UTC+8</c>.</param>
    /// <param name="clock">The time that was written with the zone. An abbreviation must be in force at that time.</param>
    /// <exception cref="FormatException">The name is unknown, ambiguous, or not in force.</exception>
    public static DateTimeZone Find(string name, LocalDateTime clock)
    {
        if (Is(name, "Z") || Is(name, "UTC") || Is(name, "GMT")) return DateTimeZone.Utc;
        if (OffsetForm().Match(name) is { Success: true } offset) return OfOffset(offset);
        if (Abbreviations.FirstOrDefault(zone => zone.Names.Any(one => Is(name, one))).Zone is { } id)
            return OfAbbreviation(name, id, clock);
        if (Ambiguous.Any(one => Is(name, one))) throw new FormatException($"'{name}' stands for several time zones; {Advice}");
        string[] ids = [.. DateTimeZoneProviders.Tzdb.Ids.Where(one => one.Contains('/', StringComparison.Ordinal))];
        if (ids.FirstOrDefault(one => Is(one, name.Replace(' ', '_'))) is { } found) return DateTimeZoneProviders.Tzdb[found];
        // A zone with a similar spelling may be hours away, as Pacific/Niue is from 'Pacific Time'. So none is suggested.
        throw new FormatException($"'{name}' is not a time of day or a time zone; {Advice}");
    }

    private static DateTimeZone OfOffset(Match offset)
    {
        int hours = int.Parse(offset.Groups["hours"].Value, CultureInfo.InvariantCulture);
        int minutes = offset.Groups["minutes"] is { Success: true } given ? int.Parse(given.Value, CultureInfo.InvariantCulture) : 0;
        if (minutes > 59 || (hours * 60) + minutes > 14 * 60) throw new FormatException($"no time zone has the offset '{offset.Value}'; {Advice}");
        return DateTimeZone.ForOffset(Offset.FromSeconds(((hours * 60) + minutes) * (offset.Groups["sign"].Value == "-" ? -60 : 60)));
    }

    // People write 'EST' in summer, too, and then it is unclear whether they mean standard time or the local time, an hour apart. So an
    // abbreviation must agree with whether daylight saving time is in force. Those with two letters, such as 'ET', fit all year.
    private static DateTimeZone OfAbbreviation(string name, string id, LocalDateTime clock)
    {
        var zone = DateTimeZoneProviders.Tzdb[id];
        var times = zone.MapLocal(clock);
        bool isSummer = Summer.Any(one => Is(name, one));
        // An interval is a period with one offset from UTC, and its Savings are nonzero under daylight saving time.
        if (name.Length == 2 || times.EarlyInterval.Savings != Offset.Zero == isSummer) return zone;
        // The early and the late interval differ only around a change of the clocks. When the clocks go back, 02:30 occurs twice, and
        // '02:30 CET' means the second occurrence. The zone would resolve to the first, so return a fixed offset.
        if (times.LateInterval.Savings != Offset.Zero == isSummer) return DateTimeZone.ForOffset(times.LateInterval.WallOffset);
        throw new FormatException($"'{name}' is not in force on that day, when {id} has {times.EarlyInterval.Name}; write {id}, or the offset that you mean");
    }

    private static bool Is(string a, string b) => a.Equals(b, StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(
        "^(UTC|GMT)? ?(?<sign>[+-]) ?(?<hours>[0-9]{1,2})(:?(?<minutes>[0-9]{2}))?$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex OffsetForm();
}
