using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Produces <c>times.csv</c>, which lets later runs notice that a student's sources have changed while the submission time in the
/// roster or in <c>decisions.csv</c> has not.</summary>
/// <remarks>
/// <para>Each row <i>binds</i> a time (<c>handed_in</c>) to the hash of the sources that it belongs to (<c>submission_hash</c>).
/// <see cref="TimeBindings"/> reads the file, and explains the other columns.</para>
/// <para>A run keeps the stored bindings and adds its own. It must not rebind a known time to whatever sources it finds, or a late upload
/// would inherit the time of an earlier one.</para>
/// </remarks>
/// <param name="stored">The bindings as they were before the run.</param>
internal sealed class TimeBindingsWriter(TimeBindings stored)
{
    private static readonly string[] Header = ["student", "handed_in", "source", "submission_hash"];

    /// <summary>Returns the file's text, with the stored bindings and those of this run, or null if there are no bindings.</summary>
    public string? ToCsv(IEnumerable<GradedSubmission> rows)
    {
        // Bindings that were read from an old release's gradebook have no origin, so they are dropped. Those that are still in use are
        // added back by BindingsOfVersions, with their origin.
        var lines = stored.All.Where(binding => binding.Time.Origin != DeclaredTime.FromGradebook)
            .Union(rows.SelectMany(BindingsOfVersions))
            .Union(rows.SelectMany(BindingOfOverrideTarget))
            .Union(rows.SelectMany(BindingsOfLatestUploads))
            .Select(binding =>
                new[] { CsvFile.EscapeFormula(binding.Time.Name), binding.Time.ClockText, binding.Time.Origin, binding.Hash })
            .ToList();
        // The byte order mark tells Excel that the file is UTF-8.
        return lines.Count == 0 ? null : "\uFEFF" + CsvFile.Write(lines.Prepend(Header));
    }

    // An override is a time in decisions.csv. If it was entered for the whole submission, bind it to the upload that it was found to be for
    // (OverrideTarget), even if the download no longer has that upload. With the scope Sources, a row of decisions.csv already names the
    // sources, so no binding is needed.
    private static IEnumerable<TimeBinding> BindingOfOverrideTarget(GradedSubmission row)
    {
        if (row.Submission.OverrideTarget is { Scope: not OverrideScope.Sources } target)
            yield return new TimeBinding(new DeclaredTime(row.Submission.Name, target.At, DeclaredTime.FromDecision), target.Hash);
    }

    // Binds the times of the uploads and folders that may count (HandedIn), except those that come from the records of earlier runs.
    private IEnumerable<TimeBinding> BindingsOfVersions(GradedSubmission row) =>
        from version in row.HandedIn
        where version.PastRecord is null
        let times = version.Lateness.Times
        // An override can displace the roster's times from Declared, but DeclaredInRoster still has them. The roster's times of the version
        // that counts (row.Lateness) are added, because they may come from a teammate who handed in the same sources.
        // A time that is already bound keeps its sources. Only a new time is bound to this version's hash, which is empty if its sources
        // were not read.
        from time in times.Declared.Union(times.DeclaredInRoster).Union(row.Lateness.Times.DeclaredInRoster)
        from hash in stored.HashesOf(time).DefaultIfEmpty(version.LoadSources().Hash)
        where hash.Length > 0
        select new TimeBinding(time, hash);

    // Binds the roster times of the latest uploads, including a teammate's upload that doesn't count, because a later run must still be
    // able to see that its time has changed.
    private IEnumerable<TimeBinding> BindingsOfLatestUploads(GradedSubmission row) =>
        from upload in row.RosterUploadTimes
        from time in upload.Declared
        where upload.Hash.Length > 0 && !stored.IsBound(time)
        select new TimeBinding(time, upload.Hash);
}
