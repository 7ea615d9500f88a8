namespace Labs.Grader.Classes;

/// <summary>Decides which version of a submission counts, or which other versions the instructor must be asked about.</summary>
/// <remarks>It asks for the result of a version only if that can change the choice, so most submissions are graded once.</remarks>
internal static class VersionChoice
{
    /// <summary>Grades the versions that matter, and chooses one.</summary>
    /// <param name="versions">The versions.</param>
    /// <param name="policy">What the instructor says about attempts.</param>
    /// <param name="lateDays">The shared late days that the student spends on this lab.</param>
    public static Choice GradeAndChoose(VersionList versions, AttemptPolicy policy, int lateDays) => policy switch
    {
        AttemptPolicy.Best => Best(versions, lateDays),
        AttemptPolicy.Latest => Latest(versions.OnlyLatest(), lateDays),
        _ => Latest(versions, lateDays),
    };

    private static Choice Latest(VersionList versions, int lateDays)
    {
        var latest = versions.Latest;
        decimal? points = latest.GradeForPoints(lateDays);
        var rivals = versions.HandedIn.Skip(1).Where(other => UploadDoubts.GradeToCompare(other, latest, lateDays)).ToList();
        if (points is 0)
        {
            var best = Best(versions, lateDays);
            rivals.AddRange(best.Rivals.Prepend(best.Counted).Where(other => other.GradeToBeat(0, lateDays)));
        }

        return new Choice(latest, [.. rivals.Except([latest])]);
    }

    private static Choice Best(VersionList versions, int lateDays)
    {
        var (best, tried) = Search(versions, lateDays);
        if (best.RecallPoints(lateDays) is not { } points)
            return new Choice(best, Rivals: []);

        // A rival can't be opened, is not graded, has an unclear time, or is on an unmerged branch.
        var rivals = tried.FindAll(other => other != best && other.GradeToBeat(points, lateDays));

        // A long extension has many days with commits. They are no reason to ask about a student who is on time.
        if (points > 0 && versions.Latest.Lateness.Days == 0)
            rivals.RemoveAll(other => other.Recall().Stage == VersionStage.BeyondLimit);

        // A 0 is final only if no version at all could get points.
        var others = versions.HandedIn.Concat(versions.History).Except([best]);
        if (points == 0 && rivals.Count == 0)
            rivals.AddRange(others.Where(other => other.GradeToBeat(0, lateDays)).Take(1));

        return new Choice(best, rivals);
    }

    // A version is skipped only if it is too late to beat 'best'. A tie stays with the version that was tried first.
    // Parents go on top, so they are graded before the limit of commits is spent on later contenders.
    private static (WorkVersion Best, List<WorkVersion> Tried) Search(VersionList versions, int lateDays)
    {
        var contenders = Contenders(versions);
        var best = contenders[0];
        decimal? toBeat = best.GradeForPoints(lateDays);
        var leastLateFirst = contenders.OrderByDescending(version => version.Ceiling(lateDays));
        var waiting = new Stack<WorkVersion>(leastLateFirst.Reverse());
        List<WorkVersion> tried = [];
        while (waiting.Count > 0)
        {
            var version = waiting.Pop();
            // Until the best version has a result, as in a dry run, any other could win.
            bool isTooLate = toBeat is not null && version.Ceiling(lateDays) <= toBeat;
            if (isTooLate || tried.Contains(version))
                continue;

            tried.Add(version);
            var grade = version.Grade();
            if (grade.Stage == VersionStage.BeyondLimit)
                break;

            if (version.Branch is null && toBeat is not null && version.RecallPoints(lateDays) is { } points && points > toBeat)
            {
                best = version;
                toBeat = points;
            }

            // A commit that doesn't compile must not hide the work before it.
            if (grade.IsUnfinished)
            {
                foreach (var parent in version.Parents()) waiting.Push(parent);
            }
        }

        return (best, tried);
    }

    // The first one wins a tie. Canvas doesn't say how late an attempt is, so an equal one that is on time is better.
    private static List<WorkVersion> Contenders(VersionList versions)
    {
        // A student who uploads again has replaced a damaged archive.
        var handedIn = versions.HandedIn.Where(version => version == versions.Latest || version.Open().Refusal is null);
        var gradableFirst = handedIn.OrderBy(one => one.Open() is not { MayHaveWork: true, Refusal: null });
        return [.. gradableFirst.ThenBy(one => one.Open().IsLate == true), .. versions.Commits];
    }
}

/// <summary>The outcome of a choice among versions.</summary>
/// <param name="Counted">The version that counts.</param>
/// <param name="Rivals">The versions that should perhaps count instead. If there are any, the instructor must decide.</param>
internal sealed record Choice(WorkVersion Counted, IReadOnlyList<WorkVersion> Rivals);

/// <summary>The rules for a student with several attempts.</summary>
internal enum AttemptPolicy
{
    /// <summary>The latest counts, but the instructor is asked if it gets nothing and another gets points.</summary>
    Ask,

    /// <summary>The latest counts.</summary>
    Latest,

    /// <summary>The one with the most points after the penalty counts.</summary>
    Best,
}
