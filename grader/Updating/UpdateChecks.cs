using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Refuses an update that is probably a mistake, or that can't be completed, before it changes anything.</summary>
internal static class UpdateChecks
{
    private const string Anyway = "name the course's latest handout, or add --force to use this one";
    private const int ShownMax = 20;

    /// <summary>Checks a plan.</summary>
    /// <param name="force">Whether to accept another course, an older release, and a handout that lacks a begun lab.</param>
    /// <exception cref="InputException">The update must not begin.</exception>
    public static void Check(UpdatePlan plan, bool force)
    {
        if (plan.To.Contents.ContainsKey("run_autograder"))
            throw new InputException("this is an autograder for Gradescope; name the students' handout");
        if (!force && (OtherCourse(plan) ?? OlderRelease(plan.From, plan.To.Manifest) ?? MissingLab(plan)) is { } doubt)
            throw new InputException($"{doubt}; {Anyway}");
        string[] obstacles = [.. plan.With(Outcome.Blocked).DistinctBy(change => change.Local!.Path).Select(Obstacle)];
        if (obstacles.Length > 0)
            throw new InputException(string.Join("\n  ", obstacles.Take(ShownMax).Prepend("the update can't begin:")));
    }

    // A course may get its name with any release.
    private static string? OtherCourse(UpdatePlan plan)
    {
        var (ours, theirs) = (plan.From.Current.Notes.Course, plan.To.Manifest.Notes.Course);
        if (ours is not null && ours != theirs)
            return $"this handout is of {(theirs is null ? "a course without a name" : $"the course '{PlainText.Line(theirs)}'")}, but yours is '{PlainText.Line(ours)}'";
        return ours is null && plan.From.Current.Labs.Any() && !plan.From.Current.Labs.Intersect(plan.To.Manifest.Labs).Any()
            ? "this handout has none of your labs, so it seems to belong to another course"
            : null;
    }

    private static string? OlderRelease(RepositoryState from, Manifest to)
    {
        var current = from.Current;
        if (to.Number > current.Number || to.Name == current.Name) return null;
        // The instructor may have changed files without a new number.
        bool isOlder = to.Number < current.Number
            || from.Earlier.Contains(to.Name)
            || (Version.TryParse(to.Framework, out var theirs) && Version.TryParse(current.Framework, out var ours) && theirs < ours);
        return isOlder ? $"this handout is release {to.Name}, which is older than your release {current.Name}" : null;
    }

    private static string? MissingLab(UpdatePlan plan) => plan.RemovedLabs.Intersect(plan.BegunLabs).ToArray() is [_, ..] labs
        ? $"this handout lacks {string.Join(" and ", labs)}, which you have begun. Your files would stay, but you couldn't grade them any more"
        : null;

    private static string Obstacle(FileChange change) => change.Local switch
    {
        { IsLink: true } link => $"{link.Path} is a symbolic link, and an update never writes through one; put the real files in its place",
        { Hash: not null } file => $"{file.Path} is yours, but the course now has a file of this name; rename yours, or add --force to replace it and keep a backup",
        _ => $"{change.Local!.Path} is in the way of the course's file {change.Path}; rename or move it",
    };
}
