using Labs.Reporting;

namespace Labs.Grader.Updating;

/// <summary>Refuses a planned <c>labs update</c> that is probably a mistake, or that can't be completed, before any file is
/// changed.</summary>
/// <remarks>
/// <para>The plan leads from the student's repository (<c>plan.From</c>) to a new <i>handout</i>, a release of the course (<c>plan.To</c>).
/// Each is described by a <i>manifest</i>, and <c>From.Current</c> is the manifest of the installed release.</para>
/// <para>A likely mistake is naming the wrong handout, such as an old download. <c>--force</c> accepts such a handout. But even then, a
/// plan is refused if it has an <see cref="Outcome.Blocked"/> file: a file of the course that can't be written, because something of the
/// student's is in its way.</para>
/// </remarks>
internal static class UpdateChecks
{
    private const string ForceAdvice = "name the course's latest handout, or add --force to use this one";
    private const int ObstaclesShownMax = 20;

    /// <summary>Throws if the plan must not be carried out.</summary>
    /// <param name="force">Whether to accept a handout of another course, an older release, or one that lacks a lab in which the student
    /// has edited or added a file.</param>
    /// <exception cref="InputException">The update must not begin.</exception>
    public static void Check(UpdatePlan plan, bool force)
    {
        // An autograder is also written by 'labs handout', and so has a manifest. Only the autograder has this entry script.
        if (plan.To.Contents.ContainsKey("run_autograder"))
            throw new InputException("this is an autograder for Gradescope; name the students' handout");
        if (!force && (OtherCourse(plan) ?? OlderRelease(plan.From, plan.To.Manifest) ?? MissingLab(plan)) is { } doubt)
            throw new InputException($"{doubt}; {ForceAdvice}");
        // Local is the obstacle on disk. One obstacle, such as a linked folder, can block many files, so report it only once.
        string[] obstacles = [.. plan.ChangesWith(Outcome.Blocked).DistinctBy(change => change.Local!.Path).Select(DescribeObstacle)];
        if (obstacles.Length > 0)
            throw new InputException(string.Join("\n  ", obstacles.Take(ObstaclesShownMax).Prepend("the update can't begin:")));
    }

    // This check and the next two return the reason for refusing the handout, or null if they find none.
    private static string? OtherCourse(UpdatePlan plan)
    {
        var (ours, theirs) = (plan.From.Current.Notes.Course, plan.To.Manifest.Notes.Course);
        if (ours is not null && ours != theirs)
            return $"this handout is of {(theirs is null ? "a course without a name" : $"the course '{PlainText.Line(theirs)}'")}, but yours is '{PlainText.Line(ours)}'";
        // A course's name is optional, and may first appear in any release. If the installed release has none, compare the labs instead.
        return ours is null && plan.From.Current.Labs.Any() && !plan.From.Current.Labs.Intersect(plan.To.Manifest.Labs).Any()
            ? "this handout has none of your labs, so it seems to belong to another course"
            : null;
    }

    private static string? OlderRelease(RepositoryState from, Manifest to)
    {
        var current = from.Current;
        if (to.Number > current.Number || to.Name == current.Name) return null;
        // A release's Name is its number and a hash of its files, because an instructor may change files without raising the number. With
        // equal numbers, the handout is known to be older only in two cases: this clone has had it before (Earlier), or an older version of
        // Labs wrote it (Framework).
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
