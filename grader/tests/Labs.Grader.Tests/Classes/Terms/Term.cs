namespace Labs.Grader.Tests.Terms;

/// <summary>All facts about a term in which each part of one lab is due in its own week.</summary>
/// <param name="Seed">Decides how the facts are spelled in the files.</param>
/// <param name="Platform">Where the work is handed in.</param>
/// <param name="Attempts">The value of <c>--attempts</c>; null if the option is not given.</param>
/// <param name="LateDays">The shared late days.</param>
/// <param name="Weeks">The weeks.</param>
/// <param name="Teams">The teams. Most have one student.</param>
internal sealed record Term(int Seed, string Platform, string? Attempts, int LateDays, Week[] Weeks, Team[] Teams)
{
    public const string Lab = "kv-server";

    public IEnumerable<Student> Students => Teams.SelectMany(team => team.Members);

    /// <summary>Whether a week's roster lacks a student, who has joined later or left earlier, and so has no total.</summary>
    public bool Lacks(Student student, Week week) =>
        Weeks.Length > 1 && (student.Id + Seed) % 3 > 0
        && Teams[student.Id / 2] is { Members.Length: 1 } team && team.Histories[week.Index].Steps.Length == 0
        && student.Weeks[week.Index] is { Added: null, Set: null, IsExcused: false, IsExcusedOnPlatform: false };

    /// <summary>The rule that chooses a version. For clones, the default is the best one.</summary>
    public string? Policy => Attempts ?? (Platform == "git" ? "best" : null);

    public Term WithStudents(Func<Student, Student> change) =>
        this with { Teams = [.. Teams.Select(team => team with { Members = [.. team.Members.Select(change)] })] };

    public Term WithHistories(Func<Week, History, History> change) =>
        this with { Teams = [.. Teams.Select(team => team with { Histories = [.. Weeks.Zip(team.Histories, change)] })] };
}

/// <summary>A week, with its deadline and the rules for late work.</summary>
internal sealed record Week(int Index, DateTimeOffset Due, decimal Weight)
{
    public string Part => $"{(char)('A' + Index)}";

    public decimal Cost { get; init; }

    public bool IsPercent { get; init; }

    /// <summary>The word "day" or "hour"; empty for a fixed penalty.</summary>
    public string Period { get; init; } = "";

    public int? CapPercent { get; init; }

    public int? LastDay { get; init; }

    public int FreeDays { get; init; }

    public int GraceMinutes { get; init; }

    /// <summary>The points that an adjustment gives to the part's second scenario; null if there is none.</summary>
    public int? SecondScenario { get; init; }
}

/// <summary>Students with one score, and their work in each week.</summary>
/// <param name="Members">The students. The first one hands in the work.</param>
/// <param name="Histories">The work of each week.</param>
/// <param name="HasCopy">Whether the second member hands in the same work, too.</param>
internal sealed record Team(Student[] Members, History[] Histories, bool HasCopy);

/// <summary>A student. Extensions are in hours, and null stands for an empty cell.</summary>
internal sealed record Student(int Id, StudentWeek[] Weeks)
{
    private static readonly string[] Givens = ["Ana", "Ben", "Cleo", "Dirk", "Eva", "Finn", "Gül", "Hao"];
    private static readonly string[] Families = ["Roth", "Okafor", "Silva", "Novak", "Tanaka", "Weiss", "Costa", "Berg", "Ito", "Khan"];

    public string Login => $"s{Id:00}x";

    public string Name => $"{Givens[Id % Givens.Length]} {Families[Id / Givens.Length]}";

    public string CanvasName => string.Concat(Name.Split(' ').Reverse()).ToLowerInvariant();

    public int? GeneralExtension { get; init; }

    public int? LabExtension { get; init; }

    /// <summary>Whether the roster has a harmless remark about the student.</summary>
    public bool HasNote { get; init; }

    public bool IsExcusedFromQuiz { get; init; }
}

/// <summary>What the instructor has granted a student in one week.</summary>
internal sealed record StudentWeek(int? Extension, decimal? Added, decimal? Set, bool IsExcused, bool IsExcusedOnPlatform);

/// <summary>Some sources. They pass the first scenarios of the graded part.</summary>
/// <param name="Passes">The number of these scenarios; null if the sources don't compile.</param>
/// <param name="Id">Tells sources with the same result apart.</param>
internal sealed record Work(int? Passes, int Id)
{
    public static readonly Work Skeleton = new(0, 0);
}

/// <summary>A commit or an upload.</summary>
/// <param name="Work">Its sources.</param>
/// <param name="At">When it was made.</param>
/// <param name="Parents">The indexes of the commits that it builds on.</param>
internal sealed record Step(Work Work, DateTimeOffset At, params int[] Parents)
{
    /// <summary>The date that a rebase gave to the commit; null for most.</summary>
    public DateTimeOffset? RebasedAt { get; init; }

    /// <summary>The time that the instructor has written beside the commit; null for most.</summary>
    public DateTimeOffset? CorrectedTo { get; init; }

    public override string ToString() =>
        $"{Work} {At.UtcDateTime:dd HH:mm:ss}Z on [{string.Join(' ', Parents)}] rebased {RebasedAt}, corrected {CorrectedTo}";
}

/// <summary>A team's work in one week, the oldest step first. The last step is checked out, or is the latest upload.</summary>
/// <param name="Steps">The steps; none if nothing was handed in.</param>
/// <param name="IsOdd">Whether the history alone justifies a question.</param>
internal sealed record History(Step[] Steps, bool IsOdd = false)
{
    /// <summary>Adds work one or two days after the deadline and all other work. It is checked out, unless it is on a branch.</summary>
    /// <remarks>Work that comes at once has the time of the last step.</remarks>
    public History WithMoreWork(Week week, Random random, bool isOnBranch = false, bool isAtOnce = false)
    {
        if (Steps is not [.., var last]) return this;
        var at = isAtOnce ? last.At : Berlin.DaysAfter(new[] { last.RebasedAt ?? last.At, week.Due }.Max(), random.Next(1, 3));
        var added = new Step(HistoryGenerator.DrawWork(random), at, Steps.Length - 1);
        return this with { Steps = isOnBranch ? [.. Steps, added, added with { Work = last.Work }] : [.. Steps, added] };
    }
}

/// <summary>The clock of the course, which is set back by an hour during the second week's late days.</summary>
internal static class Berlin
{
    private static readonly DateTimeOffset Change = new(2026, 10, 25, 1, 0, 0, TimeSpan.Zero);

    public static DateTimeOffset ClockAt(DateTimeOffset time) => time.ToOffset(TimeSpan.FromHours(time < Change ? 2 : 1));

    /// <summary>Returns the same time of day, some days later.</summary>
    public static DateTimeOffset DaysAfter(DateTimeOffset time, int days) =>
        time.AddDays(days) + (ClockAt(time).Offset - ClockAt(time.AddDays(days)).Offset);
}
