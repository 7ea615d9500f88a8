using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Refuses a planned <c>labs update</c> that is probably a mistake, or that can't be completed, before any file is
/// changed.</summary>
/// <remarks>A likely mistake is naming the wrong <i>handout</i> (release of the course), such as an old download. With <c>--force</c>, such
/// a handout is accepted, but a plan with an <see cref="Outcome.Blocked"/> file is still refused.</remarks>
internal static class UpdateChecks
{
    private const string Anyway = "name the course's latest handout, or add --force to use this one";
    private const int ObstaclesShownMax = 20;

    /// <summary>Throws if the plan must not be carried out.</summary>
    /// <param name="force">Whether to accept a handout of another course, an older release, or one that lacks a lab that the student has
    /// begun.</param>
    /// <exception cref="InputException">The update must not begin.</exception>
    public static void Check(UpdatePlan plan, bool force)
    {
        if (plan.To.Contents.ContainsKey("run_autograder"))
            throw new InputException("this is an autograder for Gradescope; name the students' handout");
        if (!force && (OtherCourse(plan) ?? OlderRelease(plan.From, plan.To.Manifest) ?? MissingLab(plan)) is { } doubt)
            throw new InputException($"{doubt}; {Anyway}");
        // One obstacle, such as a linked folder, can block many files. Report it only once.
        string[] obstacles = [.. plan.ChangesWith(Outcome.Blocked).DistinctBy(change => change.Local!.Path).Select(DescribeObstacle)];
        if (obstacles.Length > 0)
            throw new InputException(string.Join("\n  ", obstacles.Take(ObstaclesShownMax).Prepend("the update can't begin:")));
    }

    // This check and the next two return the reason for refusing the handout, or null if they find none. A course's name is optional and
    // may first appear in any release, so if the repository's course has no name, the labs are compared instead.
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
        // The instructor may have changed files without raising the release number. With equal numbers, the handout is known to be older
        // only if this clone has had it before, or if an older version of Labs wrote it.
        bool isOlder = to.Number < current.Number
            || from.Earlier.Contains(to.Name)
            || (Version.TryParse(to.Framework, out var theirs) && Version.TryParse(current.Framework, out var ours) && theirs < ours);
        return isOlder ? $"this handout is release {to.Name}, which is older than your release {current.Name}" : null;
    }

    private static string? MissingLab(UpdatePlan plan) => plan.RemovedLabs.Intersect(plan.BegunLabs).ToArray() is [_, ..] labs
        ? $"this handout lacks {string.Join(" and ", labs)}, which you have begun. Your files would stay, but you couldn't grade them any more"
        : null;

    private static string DescribeObstacle(FileChange change) => change.Local switch
    {
        { IsLink: true } link => $"{link.Path} is a symbolic link, and an update never writes through one; put the real files in its place",
        // A hash means that a regular file has the same path as the course's file.
        { Hash: not null } file => $"{file.Path} is yours, but the course now has a file of this name; rename yours, or add --force to replace it and keep a backup",
        // A folder where the course needs a file, or a file where it needs a folder.
        _ => $"{change.Local!.Path} is in the way of the course's file {change.Path}; rename or move it",
    };
}
