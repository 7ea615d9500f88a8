namespace Labs.Grader.Classes;

/// <summary>Groups the uploads (files and folders) of one student or group into <i>attempts</i>, the sets of uploads that were handed in
/// together.</summary>
/// <remarks>If the learning platform gives times, uploads with the same time form one attempt. Canvas gives no times, but its file names
/// show which upload replaces which. So uploads are also grouped by the number of later uploads that replace them. For example, if
/// <c>lab-1.zip</c> has replaced <c>lab.zip</c>, then <c>lab-1.zip</c> (never replaced) is in the latest attempt, and <c>lab.zip</c>
/// (replaced once) is in the attempt before.</remarks>
internal static class Attempts
{
    /// <summary>Returns the attempts, the latest first; none if the instructor has chosen to ignore all the work.</summary>
    /// <param name="leftOut">An output list, to which the uploads that belong to no attempt are added, each with the reason.</param>
    public static IReadOnlyList<Upload[]> GroupUploads(IReadOnlyList<Upload> uploads, Decisions decisions, List<LeftOut> leftOut)
    {
        var work = WorkAmong(uploads, decisions);
        // IsRoutine means that the instructor needs no warning about the upload.
        leftOut.AddRange(uploads.Except(work).Select(upload =>
            new LeftOut(upload.Entry.Name, decisions.ReasonToIgnore(upload.Entry.Name) ?? $"it is {upload.NonWorkDescription}")
            {
                IsRoutine = true,
            }));
        return
        [
            .. work.GroupBy(upload => (Replacements: CountReplacements(upload), Time: upload.At?.SortKey))
                .OrderBy(attempt => attempt.Key.Replacements)
                .ThenByDescending(attempt => attempt.Key.Time)
                .Select(attempt => attempt.ToArray()),
        ];

        int CountReplacements(Upload upload) => work.Count(later => upload.ReplacedBy.Contains(later.Entry.Name));
    }

    // Drops the uploads that the instructor has marked 'ignore' in decisions.csv, and those that aren't work, such as a receipt or a
    // typed-in text.
    private static List<Upload> WorkAmong(IReadOnlyList<Upload> uploads, Decisions decisions)
    {
        var notIgnored = uploads.Where(upload => decisions.ReasonToIgnore(upload.Entry.Name) is null).ToList();
        var work = notIgnored.FindAll(upload => upload.NonWorkDescription is null);
        // If none of a student's uploads is work, keep them all, so that the student gets a report that explains the problem. This doesn't
        // apply if the instructor has ignored any of them.
        bool hasOnlyNonWork = work.Count == 0 && notIgnored.Count == uploads.Count;
        return hasOnlyNonWork ? notIgnored : work;
    }
}
