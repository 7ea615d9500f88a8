using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Tells the instructor if a batch gives points for parts that the course doesn't list as due.</summary>
/// <param name="IsWarning">Whether that is probably a mistake. Grading an earlier week is not.</param>
internal sealed record UndueParts(string Text, bool IsWarning)
{
    /// <summary>Compares a batch with the course's settings; returns null if all that it grades is due.</summary>
    public static UndueParts? Of(BatchRequest request)
    {
        var lab = request.Suite.Suite.Lab;
        try
        {
            string[]? due = CourseSettings.LoadDueParts(request.Course.Catalog.Course, lab.Name);
            string[] graded = [.. request.Scenarios.Where(scenario => scenario.Points > 0).Select(scenario => scenario.Part).Distinct()];
            return due is null ? null : Compare([.. lab.Parts.Select(part => part.Name)], due, graded);
        }
        catch (LabException error)
        {
            // The scores don't depend on this file.
            return new UndueParts($"Warning: the graded parts can't be compared with those that are due. {error.Message}", IsWarning: true);
        }
    }

    /// <summary>Compares some parts of a lab with those that are due.</summary>
    /// <param name="all">The lab's parts, in order.</param>
    /// <param name="due">The parts that are due.</param>
    /// <param name="graded">The parts for which the batch gives points.</param>
    public static UndueParts? Compare(string[] all, string[] due, string[] graded)
    {
        string[] others = [.. all.Intersect(graded).Except(due)];
        if (others.Length == 0) return null;
        string setting = $"\"dueParts\" in {CourseSettings.FilePath} lists only {Coverage.NameOf(due)}";
        bool isEarlierWeek = !graded.Except(all.TakeWhile(part => !due.Contains(part))).Any();
        string note = $"These grades are for {Coverage.NameOf(others)}, but {setting}. That is right if you grade an earlier week.";
        if (isEarlierWeek) return new UndueParts(note, IsWarning: false);

        string fix = $"To grade what is due, run again with --part {string.Join(',', due)} and a new --out folder.";
        return new UndueParts($"Warning: these grades include {Coverage.NameOf(others)}, but {setting}. {fix}", IsWarning: true);
    }
}
