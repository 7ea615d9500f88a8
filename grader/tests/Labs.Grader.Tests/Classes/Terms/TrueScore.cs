namespace Labs.Grader.Tests.Terms;

/// <summary>Calculates a student's score in one week as the manual describes it. It uses no code of the grader's policy.</summary>
internal sealed class TrueScore(Term term, Student student, Week week)
{
    private readonly Team _team = term.Teams.Single(team => team.Members.Contains(student));
    private readonly StudentWeek _grants = student.Weeks[week.Index];

    public int Max => PointsOf(new Work(Passes: 99, 0));

    public bool IsExcused => _grants.Set is null && (_grants.IsExcused || _grants.IsExcusedOnPlatform);

    public bool IsSet => _grants.Set is not null || IsExcused;

    /// <summary>The final score for work without points, which an adjustment can raise above 0.</summary>
    public decimal WithoutPoints => Math.Max(0, _grants.Added ?? 0);

    /// <summary>Whether the work gets no points, although a version that the grader must look at would get some.</summary>
    public bool IsDoubtfulZero => term.Attempts != "latest" && OfWork(0) == 0 && MustBeTried().Any(work => ScoreOf(work, 0) > 0);

    /// <summary>Whether the work gets no points, although some version would.</summary>
    public bool HasHiddenPoints => term.Attempts != "latest" && OfWork(0) == 0 && Steps.Any(step => ScoreOf(step.Work, 0) > 0);

    /// <summary>Whether no version has any work on this week's part.</summary>
    public bool DidNothing => Steps.All(step => PointsOf(step.Work) == 0);

    /// <summary>Whether the versions differ in their points before the penalty.</summary>
    public bool HasDifferentResults => Steps.DistinctBy(step => PointsOf(step.Work)).Count() > 1;

    /// <summary>Whether the grader must not ask about this student.</summary>
    public bool IsOrdinary
    {
        get
        {
            if (IsSet || DidNothing) return true;
            bool hasRivals = term.Attempts != "latest" && Steps.Length > 1;
            return !_team.Histories[week.Index].IsOdd && !IsLateWithTooManyCandidates && !(hasRivals && OfWork(0) == 0);
        }
    }

    /// <summary>Whether all work was done before the deadline, and the latest gets points.</summary>
    public bool IsPunctualWithPoints =>
        Steps is [.., var last] && PointsOf(last.Work) > 0 && !Steps.Any(IsAfterDeadline);

    public bool HasLateWork => Steps.Any(IsAfterDeadline);

    public Step[] Steps => _team.Histories[week.Index].Steps;

    private int ExtensionHours =>
        _team.Members.Max(one => one.Weeks[week.Index].Extension ?? one.LabExtension ?? one.GeneralExtension ?? 0);

    // Beside the latest commit, the grader grades only eight. If the latest is late, it asks about the others.
    private bool IsLateWithTooManyCandidates =>
        term is { Platform: "git", Policy: "best" }
        && DaysLate(TimeOf(Steps[^1].Work), OwnDue) > 0
        && Versions("best").Except([Steps[^1].Work, Work.Skeleton]).Count() > 8;

    private DateTimeOffset OwnDue => Extended(week.Due, ExtensionHours);

    public static DateTimeOffset Extended(DateTimeOffset due, int hours) =>
        hours % 24 == 0 ? Berlin.DaysAfter(due, hours / 24) : due.AddHours(hours);

    /// <summary>Rounds to two decimals, without the error that earlier divisions have left in the last digits.</summary>
    public static decimal Rounded(decimal points) => Math.Floor((points * 100) + 0.5m + 1e-15m) / 100;

    /// <summary>Tries all ways to spend the late days, and returns the best total with its maximum.</summary>
    public static (decimal Total, decimal Max) TotalOf(Term term, Student student)
    {
        Week[] counted = [.. term.Weeks.Where(week => !new TrueScore(term, student, week).IsExcused)];
        return (Best(counted, term.LateDays), counted.Sum(week => week.Weight));

        decimal Best(Week[] weeks, int days)
        {
            if (weeks is not [var first, .. var rest]) return 0;
            var score = new TrueScore(term, student, first);
            return Enumerable.Range(0, days + 1)
                .Max(here => ((score.With(here) ?? 0) * first.Weight / score.Max) + Best(rest, days - here));
        }
    }

    /// <summary>Returns the final score with some shared late days; null if the student gets none.</summary>
    public decimal? With(int lateDays)
    {
        bool hasNothing = Steps.Length == 0 && _grants is { Set: null, Added: null };
        if (IsExcused || hasNothing) return null;
        return Math.Max(0, (_grants.Set ?? OfWork(lateDays)) + (_grants.Added ?? 0));
    }

    /// <summary>Returns the final score if some sources count.</summary>
    public decimal Of(Work work) => Math.Max(0, ScoreOf(work, lateDays: 0) + (_grants.Added ?? 0));

    /// <summary>Returns the points of some sources after the penalty.</summary>
    public decimal AfterPenalty(Work work) => ScoreOf(work, lateDays: 0);

    /// <summary>Returns the points of the version that counts, before any adjustment.</summary>
    public decimal OfWork(int lateDays) => Steps.Length == 0 ? 0 : Versions(term.Policy).Max(work => ScoreOf(work, lateDays));

    private bool IsAfterDeadline(Step step) => (step.RebasedAt ?? step.At) > week.Due || step.CorrectedTo > week.Due;

    // These are all uploads. Of commits, they are the ends of branches, the two latest that are in time, and those that compete.
    private IEnumerable<Work> MustBeTried()
    {
        if (term.Platform != "git" || Steps.Length == 0) return Steps.Select(step => step.Work);

        // A squashed branch has an end too, but it counts as merged, because a later commit of the history has the same sources.
        var history = EdgesBelow(Steps[^1]).Select(edge => edge.Child).ToList();
        var ends = Steps.Where((_, index) => !Steps.Any(later => later.Parents.Contains(index)))
            .Where(end => !history.Exists(merged => merged.Work == end.Work && merged.At > end.At));
        var earlier = EdgesBelow(Steps[^1]).Select(edge => edge.Parent.Work).Except([Steps[^1].Work, Work.Skeleton])
            .Where(work => PointsLeft(Max, TimeOf(work), lateDays: 0) > 0).OrderByDescending(TimeOf);
        var competing = Versions("best");
        return _team.Histories[week.Index].IsOdd || competing.Count > 9
            ? ends.Select(step => step.Work)
            : ends.Select(step => step.Work).Concat(earlier.Take(2)).Concat(competing);
    }

    private HashSet<Work> Versions(string? attempts)
    {
        HashSet<Work> versions = [Steps[^1].Work];
        if (attempts != "best") return versions;
        if (term.Platform != "git") return [.. Steps.Select(step => step.Work)];

        var edges = EdgesBelow(Steps[^1]).ToList();
        versions.UnionWith(edges.Where(edge => DayOf(edge.Child) != DayOf(edge.Parent)).Select(edge => edge.Parent.Work));
        foreach (var _ in edges)
        {
            var unfinished = versions.Where(work => work.Passes is null || work == Work.Skeleton).ToList();
            versions.UnionWith(edges.Where(edge => unfinished.Contains(edge.Child.Work)).Select(edge => edge.Parent.Work));
        }

        return versions;
    }

    private IEnumerable<(Step Child, Step Parent)> EdgesBelow(Step child) =>
        child.Parents.SelectMany(parent => EdgesBelow(Steps[parent]).Prepend((child, Steps[parent]))).Distinct();

    // A commit has up to three dates, and each is counted from the class's deadline and from the student's.
    private string DayOf(Step step) => string.Join(' ',
        from at in new[] { step.At, step.RebasedAt ?? step.At, TimeOf(step.Work) }
        from due in new[] { week.Due, OwnDue }
        select (DaysLate(at, due), week.Period == "hour" ? HoursLate(at, due, week.FreeDays) : 0));

    private DateTimeOffset TimeOf(Work work)
    {
        var first = Steps.First(step => step.Work == work);
        return first.CorrectedTo ?? first.At;
    }

    private int PointsOf(Work work) => MadeUpGrader.ScenariosOf(week).Take(work.Passes ?? 0)
        .Select((scenario, index) => index == 1 ? week.SecondScenario ?? scenario.Points : scenario.Points).Sum();

    private decimal ScoreOf(Work work, int lateDays) => PointsLeft(PointsOf(work), TimeOf(work), lateDays);

    private decimal PointsLeft(int points, DateTimeOffset at, int lateDays)
    {
        int days = DaysLate(at, OwnDue);
        int free = week.FreeDays + lateDays;
        if (days > week.LastDay) return 0;
        if (days <= free) return points;

        int periods = week.Period switch { "day" => days - free, "hour" => HoursLate(at, OwnDue, free), _ => 1 };
        decimal left = week.IsPercent ? Math.Ceiling(points * (100 - (week.Cost * periods)) / 100) : points - (week.Cost * periods);
        decimal least = Math.Ceiling(points * (100m - (week.CapPercent ?? 100)) / 100);
        return Math.Max(left, least);
    }

    private DateTimeOffset Counted(DateTimeOffset at) => at.AddSeconds(-at.Second).AddMinutes(-week.GraceMinutes);

    private int DaysLate(DateTimeOffset at, DateTimeOffset due) =>
        Enumerable.Range(0, 1000).First(days => Counted(at) <= Berlin.DaysAfter(due, days));

    private int HoursLate(DateTimeOffset at, DateTimeOffset due, int freeDays) =>
        Math.Max(0, (int)Math.Ceiling((Counted(at) - Berlin.DaysAfter(due, freeDays)).TotalHours));
}
