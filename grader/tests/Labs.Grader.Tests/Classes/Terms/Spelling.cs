namespace Labs.Grader.Tests.Terms;

/// <summary>Writes each value in one of the forms that the manual allows.</summary>
internal sealed class Spelling(Random random)
{
    public static string Table(IEnumerable<IEnumerable<string>> rows, char separator = ',') =>
        string.Concat(rows.Select(row => string.Join(separator, row.Select(cell => $"\"{cell}\"")) + "\n"));

    public string Time(DateTimeOffset at) => random.OneOf(
        Clock(Berlin.ClockAt(at)), Clock(Berlin.ClockAt(at)), $"{Clock(at.ToUniversalTime())} UTC", $"{at.UtcDateTime:s}Z",
        $"{Clock(at.ToOffset(TimeSpan.FromHours(8)))} {random.OneOf("+08:00", "UTC+8", "Asia/Shanghai")}",
        $"{Clock(at.ToOffset(TimeSpan.FromHours(-12)))} AoE");

    /// <summary>Writes a time of Gradescope's metadata, where one without a zone is in UTC.</summary>
    public string YamlTime(DateTimeOffset at)
    {
        string utc = $"{at.UtcDateTime:yyyy-MM-dd HH:mm:ss}";
        return random.OneOf(
            utc, $"{utc}.123456000 Z", $"{at.ToOffset(TimeSpan.FromHours(-7)):yyyy-MM-dd HH:mm:ss zzz}",
            $"!ruby/object:ActiveSupport::TimeWithZone\n    utc: {utc}");
    }

    /// <summary>Writes an extension. It can be a date only in the column of one week.</summary>
    public string Extension(int? hours, bool isInHours, Week? week = null)
    {
        if (hours is null) return random.OneOf("", "", "-");
        if (hours == 0) return random.OneOf("0", "none");
        if (week is not null && random.OneIn(3)) return Time(TrueScore.Extended(week.Due, hours.Value));
        decimal days = hours.Value / 24m;
        return random.OneOf(Number(isInHours ? hours.Value : days), $"{hours}h", $"{Number(days)} days", $"{hours * 60} min");
    }

    public string Number(decimal number) => $"{number}".Replace('.', random.OneOf('.', ','));

    public string Deadline(Week week)
    {
        string unit = week.IsPercent ? random.OneOf("%", " percent") : random.OneOf(" points", " pts");
        string period = week.Period == "" ? random.OneOf("", " flat") : random.OneOf(" a ", " per ", "/") + week.Period;
        List<string> rules = [$"{Clock(Berlin.ClockAt(week.Due))} Europe/Berlin", $"{week.Cost}{unit}{period}"];
        if (week.CapPercent is { } cap) rules.Add(random.OneOf($"at most {cap}%", $"{cap}% max"));
        if (week.LastDay is { } last) rules.Add(random.OneOf($"{last} days", $"up to {last} days"));
        if (week.FreeDays > 0) rules.Add(random.OneOf($"{week.FreeDays} free days", $"{week.FreeDays} days free"));
        if (week.GraceMinutes > 0) rules.Add(random.OneOf($"{week.GraceMinutes} minutes grace", $"grace of {week.GraceMinutes} min"));
        return string.Join(random.OneOf(", ", "; "), rules);
    }

    private string Clock(DateTimeOffset at)
    {
        string date = random.OneOf(
            $"{at:yyyy-MM-dd}", $"{at:yyyy/M/d}", $"{at:dd.MM.yyyy}", $"{at:MMM d, yyyy}", $"{at:dddd, d MMMM yyyy}", $"{at:yyyy年M月d日}");
        return $"{date} {random.OneOf($"{at:HH:mm}", $"{at:HH:mm:ss}", $"{at:h:mm tt}")}";
    }
}
