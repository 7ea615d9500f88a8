using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Writes the <see cref="TimeBindings"/> after a run. The stored bindings stay, and the run adds its own.</summary>
/// <param name="stored">The bindings as they were before the run.</param>
internal sealed class TimeBindingsWriter(TimeBindings stored)
{
    private static readonly string[] Header = ["student", "handed_in", "source", "submission_hash"];

    /// <summary>Returns the file's text, with the stored bindings and those of this run; null if there are none.</summary>
    public string? ToCsv(IEnumerable<GradedSubmission> rows)
    {
        // An old gradebook's bindings have no origin. Those that are still in use come back below, with one.
        var lines = stored.All.Where(binding => binding.Time.Origin != DeclaredTime.FromGradebook)
            .Union(rows.SelectMany(BindingsOfVersions))
            .Union(rows.SelectMany(BindingOfOverrideTarget))
            .Union(rows.SelectMany(BindingsOfLatestUploads))
            .Select(binding => new[] { CsvFile.Plain(binding.Time.Name), binding.Time.ClockText, binding.Time.Origin, binding.Hash })
            .ToList();
        return lines.Count == 0 ? null : "\uFEFF" + CsvFile.Write(lines.Prepend(Header));
    }

    // The attempt that the override is for may be missing from the download.
    private static IEnumerable<TimeBinding> BindingOfOverrideTarget(GradedSubmission row)
    {
        if (row.Submission.OverrideTarget is { Kind: not OverrideKind.ForSources } target)
            yield return new TimeBinding(new DeclaredTime(row.Submission.Name, target.At, DeclaredTime.FromDecision), target.Hash);
    }

    // A time that is bound keeps its sources. A new one is bound to the downloaded version. The counted version's roster times are
    // included, because they may be those of a teammate's copy.
    private IEnumerable<TimeBinding> BindingsOfVersions(GradedSubmission row) =>
        from version in row.HandedIn
        where version.Recorded is null
        let times = version.Lateness.Times
        from time in times.Declared.Union(times.DeclaredInRoster).Union(row.Lateness.Times.DeclaredInRoster)
        from hash in stored.HashesOf(time).DefaultIfEmpty(version.Open().Hash)
        where hash.Length > 0
        select new TimeBinding(time, hash);

    // A teammate's upload may not count, but a later run must still see whether its time has changed.
    private IEnumerable<TimeBinding> BindingsOfLatestUploads(GradedSubmission row) =>
        from upload in row.Uploads
        from time in upload.Declared
        where upload.Hash.Length > 0 && !stored.IsBound(time)
        select new TimeBinding(time, upload.Hash);
}
