namespace Labs.Grader.Classes;

/// <summary>A unit in which an instructor can write a deadline extension, with its names in English, German, French, Spanish and
/// Chinese.</summary>
/// <param name="Name">The English plural, for messages.</param>
/// <param name="Minutes">The unit's length.</param>
/// <param name="Words">The names and abbreviations that are recognized, in lowercase.</param>
internal sealed record TimeUnit(string Name, int Minutes, IReadOnlyList<string> Words)
{
    public static readonly TimeUnit Minute = new("minutes", 1, "min mins minute minutes minuten minuto minutos 分钟 分鐘".Split(' '));

    public static readonly TimeUnit Hour = new(
        "hours", 60, "h hr hrs hour hours std stunde stunden heure heures hora horas 小时 小時".Split(' '));

    public static readonly TimeUnit Day = new("days", 24 * 60, "d day days tag tage tagen jour jours día días 天".Split(' '));

    public static readonly TimeUnit Week = new(
        "weeks", 7 * 24 * 60, "w wk wks week weeks woche wochen semaine semaines semana semanas 周 週 周数 週數".Split(' '));

    /// <summary>All units, the shortest first.</summary>
    public static readonly IReadOnlyList<TimeUnit> All = [Minute, Hour, Day, Week];

    /// <summary>Finds the unit for which a word stands; null if there is none.</summary>
    public static TimeUnit? Of(string word) => All.FirstOrDefault(unit => unit.Words.Contains(word.ToLowerInvariant()));

    /// <summary>Returns the length of a number of units, rounded up to whole minutes.</summary>
    public TimeSpan Times(decimal count) => TimeSpan.FromMinutes((long)Math.Ceiling(count * Minutes));
}
