namespace Labs.Grader.Tests.Terms;

/// <summary>Draws the clone of an ordinary student in a later week.</summary>
/// <param name="random">Decides the habits.</param>
/// <param name="week">The week.</param>
/// <param name="commitsMin">The fewest commits of a week.</param>
/// <param name="commitsMax">The most commits of a week.</param>
internal sealed class OrdinaryHistory(Random random, Week week, int commitsMin, int commitsMax)
{
    private readonly List<Step> _steps = [new(Work.Skeleton, week.Due.AddDays(-14))];
    private readonly int _habit = random.Next(9);

    /// <summary>Whether a third of the punctual students go on with the next part, for five days before the clone is pulled.</summary>
    public bool HasNextPart { get; init; }

    private int Head => _steps.Count - 1;

    /// <summary>Draws last week's part, this week's, and the beginning of the next one.</summary>
    public History Draw()
    {
        Write(week.Due.AddDays(-11), week.Due.AddDays(-7), random.Next(commitsMin, commitsMax + 1), passesBefore: 0, passes: 0);
        if (random.OneIn(7)) return new History([.. _steps]);

        bool isLate = random.OneIn(6);
        var end = isLate ? week.Due.AddHours(random.Next(1, 72)) : week.Due.AddMinutes(-random.Next(1, 2880));
        int passes = random.OneIn(3) ? random.Next(1, MadeUpGrader.ScenariosOf(week).Count()) : MadeUpGrader.ScenariosOf(week).Count();
        Write(end.AddDays(-4), end, random.Next(commitsMin, commitsMax + 1), passesBefore: 0, passes);
        if (HasNextPart && !isLate && random.OneIn(3))
            Write(week.Due.AddHours(8), week.Due.AddDays(5), random.Next(1, commitsMax / 2), passes, passes);
        return new History([.. _steps]);
    }

    // The points rise from commit to commit. One commit in ten doesn't compile, but only one last commit in forty.
    private void Write(DateTimeOffset start, DateTimeOffset end, int commits, int passesBefore, int passes)
    {
        int main = Head;
        for (int i = 1; i <= commits; i++)
        {
            bool isBroken = random.OneIn(i < commits ? 10 : 40);
            var work = new Work(isBroken ? null : passesBefore + ((passes - passesBefore) * i / commits), random.Next(1, int.MaxValue));
            _steps.Add(new Step(work, start.AddMinutes((int)(end - start).TotalMinutes * i / commits), Head));
        }

        var last = _steps[Head];
        var later = end.AddMinutes(random.Next(1, 120));
        switch (_habit)
        {
            // A pull request is merged or squashed, a second computer pulls, or the last commit is amended.
            case 0: _steps.Add(new Step(last.Work, later, main, Head)); break;
            case 1: _steps.Add(new Step(last.Work, later, main)); break;
            case 2: _steps.Add(new Step(last.Work with { Id = last.Work.Id - 1 }, later, Head, Math.Max(main, Head - 2))); break;
            case 3: _steps[Head] = last with { RebasedAt = later }; break;
            default: break;
        }
    }
}
