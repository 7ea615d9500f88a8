namespace Labs.Grader.Classes;

/// <summary>Decides which version of a submission counts, or which other versions the instructor must be asked about.</summary>
/// <remarks>It asks for the result of a version only if that can change the choice, so most submissions are graded once.</remarks>
internal static class VersionChoice
{
    /// <summary>Chooses a version.</summary>
    /// <param name="versions">The versions.</param>
    /// <param name="policy">What the instructor says about attempts.</param>
    /// <param name="lateDays">The shared late days that the student spends on this lab.</param>
    public static Choice Of(VersionList versions, AttemptPolicy policy, int lateDays) => policy switch
    {
        AttemptPolicy.Best => Best(versions, lateDays),
        AttemptPolicy.Latest => Latest(versions.OnlyLatest(), lateDays),
        _ => Latest(versions, lateDays),
    };

    private static Choice Latest(VersionList versions, int lateDays)
    {
        var latest = versions.Latest;
        var rivals = versions.HandedIn.Skip(1).Where(other => UploadDoubts.Competes(other, latest, lateDays)).ToList();
        if (latest.Points(lateDays) == 0)
        {
            var best = Best(versions, lateDays);
            rivals.AddRange(best.Rivals.Prepend(best.Counted).Where(other => other.MayExceed(0, lateDays)));
        }

        return new Choice(latest, [.. rivals.Except([latest])]);
    }

    private static Choice Best(VersionList versions, int lateDays)
    {
        var (best, tried) = Search(versions, lateDays);
        if (best.Points(lateDays) is not { } points)
            return new Choice(best, Rivals: []);

        // A rival can't be opened, is not graded, has an unclear time, or is on an unmerged branch.
        var rivals = tried.FindAll(other => other != best && other.MayExceed(points, lateDays));

        // A long extension has many days with commits. They are no reason to ask about a student who is on time.
        if (points > 0 && versions.Latest.Lateness.Days == 0)
            rivals.RemoveAll(other => other.IsBeyondLimit);

        // A 0 is final only if no version at all could get points.
        var others = versions.HandedIn.Concat(versions.History).Except([best]);
        if (points == 0 && rivals.Count == 0)
            rivals.AddRange(others.Where(other => other.MayExceed(0, lateDays)).Take(1));

        return new Choice(best, rivals);
    }

    // Grades the versions with the smallest penalty first, and skips each one that is too late to win.
    private static (WorkVersion Best, List<WorkVersion> Tried) Search(VersionList versions, int lateDays)
    {
        var contenders = Contenders(versions);
        var best = contenders[0];
        var waiting = new Stack<WorkVersion>(contenders.OrderByDescending(version => version.Ceiling(lateDays)).Reverse());
        List<WorkVersion> tried = [];
        while (waiting.Count > 0)
        {
            var version = waiting.Pop();
            if (tried.Contains(version) || version.Ceiling(lateDays) <= best.Points(lateDays))
                continue;

            tried.Add(version);
            if (version.IsBeyondLimit)
                break;

            if (version.Branch is null && version.Points(lateDays) > best.Points(lateDays))
                best = version;

            // A commit that doesn't compile must not hide the work before it.
            if (version.IsUnfinished)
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
        var handedIn = versions.HandedIn.Where(version => version == versions.Latest || version.Sources.Refusal is null);
        return [.. handedIn.OrderBy(one => !one.IsGradable).ThenBy(one => one.Sources.IsLate == true), .. versions.Commits];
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
