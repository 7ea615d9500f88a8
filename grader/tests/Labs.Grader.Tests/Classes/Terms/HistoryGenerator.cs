namespace Labs.Grader.Tests.Terms;

/// <summary>Draws what a team does around one deadline.</summary>
internal sealed class HistoryGenerator(Random random, Week week)
{
    private readonly List<Step> _steps = [];
    private DateTimeOffset _now = week.Due.AddDays(-3);
    private bool _isOdd;

    private int Head => _steps.Count - 1;

    public static Work DrawWork(Random random) => new(random.OneOf<int?>(null, 0, 2, 4, 6, 7, 99, 99, 99), random.Next(1, int.MaxValue));

    /// <summary>Draws uploads: at most one on time, and at most one on each late day.</summary>
    public History Uploads(int count)
    {
        int day = random.OneOf(0, 0, 1, 2);
        for (int i = 0; i < count; i++)
        {
            _now = Berlin.DaysAfter(week.Due, day).AddSeconds(random.OneOf(-36_000, -3_000, 40));
            if (count == 1) _now = _now.AddMinutes(random.OneOf(0, 0, 1, 15, 16, 80));
            _steps.Add(new Step(DrawWork(random), _now, i == 0 ? [] : [Head]));
            day += random.OneOf(1, 1, 2);
        }

        return new History([.. _steps]);
    }

    /// <summary>Draws the commits of a repository that begins with the skeleton.</summary>
    public History Commits()
    {
        _steps.Add(new Step(Work.Skeleton, week.Due.AddDays(-7)));
        if (random.OneIn(8)) return SkippedWeek();

        Action[] habits =
            [Commit, Commit, Commit, Commit, MergeBranch, Pull, TakeCorrection, Squash, EditOtherFile, Undo, PushLate, MissByMinutes];
        Action[] oddities = [Rebase, AbandonBranch, WorkForWeeks];
        Commit();
        for (int left = random.Next(4); left > 0; left--)
        {
            bool isOdd = random.OneIn(10);
            _isOdd |= isOdd;
            random.OneOf(isOdd ? oddities : habits)();
        }

        return new History([.. _steps], _isOdd);
    }

    // The commits are work on an earlier part. Rarely, this week's work is on a branch that was never merged.
    private History SkippedWeek()
    {
        _now = week.Due.AddDays(-7);
        bool compiles = !random.OneIn(4);
        for (int left = random.Next(3, 15); left > 0; left--)
        {
            _now = _now.AddHours(1);
            _steps.Add(new Step(DrawWork(random) with { Passes = compiles ? 0 : null }, _now, Head));
        }

        if (!random.OneIn(4)) return new History([.. _steps]);

        int main = Head;
        Commit();
        Add(_steps[main].Work, main);
        return new History([.. _steps], IsOdd: true);
    }

    private int Add(Work work, params int[] parents)
    {
        _now = _now.AddMinutes(random.OneOf(10, 360, 1440, 1440, 1440, 2880));
        _steps.Add(new Step(work, _now, parents));
        return Head;
    }

    private void Commit() => Add(DrawWork(random), Head);

    private void PushLate()
    {
        Commit();
        _steps[Head] = _steps[Head] with { CorrectedTo = _now.AddDays(random.Next(1, 4)) };
    }

    // The instructor accepts a commit as punctual, and the student goes on working that day.
    private void MissByMinutes()
    {
        if (_now < week.Due) _now = week.Due.AddMinutes(20);
        _now = _now.AddMinutes(1);
        _steps.Add(new Step(DrawWork(random), _now, Head) { CorrectedTo = week.Due });
        _now = _now.AddMinutes(10);
        _steps.Add(new Step(DrawWork(random), _now, Head));
    }

    private void EditOtherFile() => Add(_steps[Head].Work, Head);

    private void Undo() => Add(_steps[_steps[Head].Parents[0]].Work, Head);

    private int Branch() => Add(DrawWork(random), random.OneOf(0, _steps[Head].Parents[0], Head));

    private void MergeBranch()
    {
        int main = Head;
        int branch = Branch();
        Add(DrawWork(random), main, branch);
    }

    // On a second computer, the work that was pushed becomes the second parent.
    private void Pull()
    {
        int pushed = Head;
        int local = Branch();
        Add(random.OneOf(DrawWork(random), _steps[local].Work), local, pushed);
    }

    private void TakeCorrection()
    {
        int main = Head;
        int correction = Add(random.OneOf(Work.Skeleton, new Work(0, -1)), 0);
        Add(DrawWork(random) with { Passes = _steps[main].Work.Passes }, main, correction);
    }

    private void Squash()
    {
        int main = Head;
        Commit();
        Add(_steps[Head].Work, main);
    }

    private void Rebase()
    {
        Commit();
        _now = _now.AddDays(2);
        _steps[Head] = _steps[Head] with { RebasedAt = _now };
    }

    private void AbandonBranch()
    {
        int main = Head;
        Branch();
        Add(DrawWork(random), main);
    }

    private void WorkForWeeks()
    {
        for (int i = 0; i < 14; i++) Add(DrawWork(random) with { Passes = random.OneOf(0, 2, 4) }, Head);
    }
}
