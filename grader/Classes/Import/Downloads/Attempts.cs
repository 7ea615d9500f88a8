namespace Labs.Grader.Classes;

/// <summary>Groups the uploads of one student or group into attempts. An attempt has the uploads that were handed in together.</summary>
/// <remarks>Where a platform gives times, uploads with the same time are one attempt. Canvas gives no times, so uploads are grouped by how
/// many later uploads replace them. For example, if <c>lab-1.zip</c> has replaced <c>lab.zip</c>, then <c>lab-1.zip</c> is in the latest
/// attempt, and <c>lab.zip</c> is in the one before.</remarks>
internal static class Attempts
{
    /// <summary>Returns the attempts, the latest first; none if the instructor has left out all work.</summary>
    /// <param name="leftOut">Gets the uploads that are part of no attempt.</param>
    public static IReadOnlyList<Upload[]> Of(IReadOnlyList<Upload> uploads, Decisions decisions, List<LeftOut> leftOut)
    {
        var work = WorkAmong(uploads, decisions);
        leftOut.AddRange(uploads.Except(work).Select(upload =>
            new LeftOut(upload.Entry.Name, decisions.ReasonToIgnore(upload.Entry.Name) ?? $"it is {upload.Aside}") { IsRoutine = true }));
        return
        [
            .. work.GroupBy(upload => (Replacements: CountReplacements(upload), Time: upload.At?.SortKey))
                .OrderBy(attempt => attempt.Key.Replacements)
                .ThenByDescending(attempt => attempt.Key.Time)
                .Select(attempt => attempt.ToArray()),
        ];

        int CountReplacements(Upload upload) => work.Count(later => upload.ReplacedBy.Contains(later.Entry.Name));
    }

    // Leaves out what the instructor ignores, and asides such as a receipt or a text.
    private static List<Upload> WorkAmong(IReadOnlyList<Upload> uploads, Decisions decisions)
    {
        var notIgnored = uploads.Where(upload => decisions.ReasonToIgnore(upload.Entry.Name) is null).ToList();
        var work = notIgnored.FindAll(upload => upload.Aside is null);
        // A student who has handed in only a text gets a report that says so.
        bool hasOnlyAsides = work.Count == 0 && notIgnored.Count == uploads.Count;
        return hasOnlyAsides ? notIgnored : work;
    }
}
