namespace Labs.Grader.Tests.Terms;

/// <summary>Draws a term. No feature of a student depends on another one.</summary>
internal sealed class TermGenerator(int seed)
{
    private readonly Random _random = new(seed);

    /// <summary>The number of teams, unless they hand in clones.</summary>
    public int UploadingTeams { get; init; } = 4;

    /// <summary>Draws the term, for one of some platforms.</summary>
    public Term Draw(params string[] platforms)
    {
        string platform = platforms[seed % platforms.Length];
        Week[] weeks = [.. Enumerable.Range(0, _random.Next(2, 4)).Select(DrawWeek)];
        // Rare features meet only in large classes, but each clone costs several processes.
        int size = platform == "git" ? 4 : UploadingTeams;
        Team[] teams = [.. Enumerable.Range(0, size).Select(team => DrawTeam(team, platform, weeks))];
        return new Term(seed, platform, _random.OneOf("best", "best", "latest", null, null), _random.OneOf(0, 1, 2, 3, 5), weeks, teams);
    }

    private Week DrawWeek(int index)
    {
        var first = new DateTimeOffset(2026, 10, 15, _random.OneOf(23, 23, 17), 59, 0, TimeSpan.FromHours(2));
        var (cost, isPercent, period) = _random.OneOf(
            (10m, true, "day"), (10, true, "day"), (100, true, "day"), (2.5m, false, "day"), (0.5m, true, "hour"), (0.25m, false, "hour"),
            (20, true, ""), (5, false, ""));
        var week = new Week(index, Berlin.DaysAfter(first, 8 * index), _random.OneOf(10, 12.5m, 30))
        {
            Cost = cost,
            IsPercent = isPercent,
            Period = period,
            CapPercent = _random.Sometimes(4, 25, 50),
            LastDay = _random.Sometimes(2, 0, 2, 3, 3),
            FreeDays = _random.OneOf(0, 0, 0, 1, 2),
            GraceMinutes = _random.OneOf(0, 0, 15),
            SecondScenario = _random.Sometimes(5, 0, 9),
        };
        return week with { FreeDays = Math.Min(week.FreeDays, week.LastDay ?? week.FreeDays) };
    }

    private Team DrawTeam(int index, string platform, Week[] weeks)
    {
        Student[] members = [.. Enumerable.Range(2 * index, _random.OneOf(1, 1, 2)).Select(id => DrawStudent(id, weeks))];
        return new Team(members, [.. weeks.Select(DrawHistory)], HasCopy: members.Length > 1 && _random.OneIn(2));

        History DrawHistory(Week week)
        {
            // A download without any submission is refused.
            if (index > 0 && _random.OneIn(10)) return new History([]);
            var generator = new HistoryGenerator(_random, week);
            return platform switch
            {
                "git" => generator.Commits(),
                "blackboard" or "brightspace" => generator.Uploads(_random.Next(1, 5)),
                _ => generator.Uploads(1),
            };
        }
    }

    private Student DrawStudent(int id, Week[] weeks) => new(id, [.. weeks.Select(_ => DrawGrants())])
    {
        GeneralExtension = DrawExtension(),
        LabExtension = DrawExtension(),
        HasNote = _random.OneIn(10),
        IsExcusedFromQuiz = _random.OneIn(4),
    };

    private StudentWeek DrawGrants() => new(
        DrawExtension(), _random.Sometimes(5, 3, -1.5m, -20), _random.Sometimes(10, 0, 17.5m), _random.OneIn(20), _random.OneIn(10));

    private int? DrawExtension() => _random.Sometimes(7, 0, 12, 24, 24, 36, 48);
}

/// <summary>Shorthands for random choices.</summary>
internal static class Choices
{
    public static T OneOf<T>(this Random random, params T[] values) => values[random.Next(values.Length)];

    public static bool OneIn(this Random random, int times) => random.Next(times) == 0;

    public static T? Sometimes<T>(this Random random, int oneIn, params T[] values)
        where T : struct => random.OneIn(oneIn) ? random.OneOf(values) : null;
}
