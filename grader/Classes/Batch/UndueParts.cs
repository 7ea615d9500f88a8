using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>A message for the instructor that the grading of a class gives points for parts of the lab that are not due.</summary>
/// <remarks>A long lab may be graded week by week, and <c>"dueParts"</c> in the course's settings lists this week's parts. <c>labs
/// batch</c> doesn't follow that list, but grades what <c>--part</c> says, so a forgotten option would cost students the points of parts
/// that they haven't reached. For example, if part B is due, grading A and B gives a warning. Grading only A gives just a note, because
/// that is last week's work.</remarks>
/// <param name="IsWarning">True for a probable mistake; false for a note.</param>
internal sealed record UndueParts(string Text, bool IsWarning)
{
    /// <summary>Compares the graded parts with the course's settings; returns null if all of them are due.</summary>
    public static UndueParts? Of(BatchRequest request)
    {
        var lab = request.Suite.Suite.Lab;
        try
        {
            string[]? due = CourseSettings.LoadDueParts(request.Course.Catalog.Course, lab.Name);
            string[] graded = [.. request.Scenarios.Where(scenario => scenario.Points > 0).Select(scenario => scenario.Part).Distinct()];
            // Without a list for this lab, the whole lab is due.
            return due is null ? null : Compare([.. lab.Parts.Select(part => part.Name)], due, graded);
        }
        catch (LabException error)
        {
            // The scores don't depend on the course's settings, so a broken file must not stop the grading.
            return new UndueParts($"Warning: the graded parts can't be compared with those that are due. {error.Message}", IsWarning: true);
        }
    }

    /// <summary>Compares the graded parts of a lab with those that are due; returns null if all of them are due.</summary>
    /// <param name="all">The lab's parts, in order.</param>
    /// <param name="due">The parts that are due.</param>
    /// <param name="graded">The parts for which the batch gives points.</param>
    public static UndueParts? Compare(string[] all, string[] due, string[] graded)
    {
        string[] notDue = [.. all.Intersect(graded).Except(due)];
        if (notDue.Length == 0) return null;
        string setting = $"\"dueParts\" in {CourseSettings.FilePath} lists only {GradedScope.NameOf(due)}";
        // True if every graded part comes before the first part that is due.
        bool isEarlierWeek = !graded.Except(all.TakeWhile(part => !due.Contains(part))).Any();
        string note = $"These grades are for {GradedScope.NameOf(notDue)}, but {setting}. That is right if you grade an earlier week.";
        if (isEarlierWeek) return new UndueParts(note, IsWarning: false);

        string fix = $"To grade what is due, run again with --part {string.Join(',', due)} and a new --out folder.";
        return new UndueParts($"Warning: these grades include {GradedScope.NameOf(notDue)}, but {setting}. {fix}", IsWarning: true);
    }
}
