using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades one student's submission, reusing whatever earlier runs have finished, and writes its result, report and log.</summary>
/// <remarks>
/// <para>A submission may have several <i>versions</i>, such as uploads or Git commits, of which one counts. Suppose that Ana's first
/// upload was graded yesterday, and she has since uploaded again. <see cref="Run"/> then does this:</para>
/// <list type="number">
/// <item><see cref="CourseRules"/> chooses between the uploads, and asks a <see cref="ResultCache"/> for the results that it needs.</item>
/// <item>The cache can reuse yesterday's result for the first upload, and has <paramref name="grader"/> run the trials of the second. The
/// grader appends each finished trial to the <i>journal</i>, a file from which an interrupted run resumes.</item>
/// <item>If the second upload counts, its report, log and <c>result.json</c> are written. Otherwise yesterday's files stay.</item>
/// <item>The journal is deleted.</item>
/// </list>
/// <para>The process may be killed at any moment, so keep this order: the other files, then <c>result.json</c>, then the deletion.</para>
/// <para>A replaced upload can't be graded again if the results folder has no copy of it, and releases before 1.14.0 made none. Only a
/// version with such <i>lost</i> sources has a <see cref="SubmittedVersion.StandInResult"/>, the old result that it competes with.</para>
/// </remarks>
internal sealed class SubmissionGrading(BatchRequest request, ResultsFolder results, IVersionGrader grader)
{
    /// <summary>Grades the versions of a submission that may count, except those that already have a valid result.</summary>
    /// <param name="wasReused">Whether the result of the last run still counts, so that it was not written again.</param>
    /// <returns>The result that counts.</returns>
    public LabResult Run(ClassSubmission submission, out bool wasReused, CancellationToken cancel)
    {
        var folder = results.FolderOf(submission);
        string journal = folder.PrepareJournalPath();
        var cache = new ResultCache(submission, folder, request, grader, cancel);

        var chosen = ChooseVersion(submission, cache);

        // A lost version may have won unfairly. Each call reads the stored results anew, so a second call corrects that:
        // 1. The first call finds only results of an old release, and so accepts the lost version's result.
        // 2. It grades a new upload with this release, and the cache saves that result. The old result wins, but came from other tests.
        // 3. The second call finds the newer result on disk, and so treats the lost version's points as unknown.
        // No result can be newer than this run's, so a third call would learn nothing more.
        if (chosen.StandInResult is not null) chosen = ChooseVersion(submission, cache);

        // This runs trials only if the choice above didn't already need this version's result.
        var (outcome, origin) = GetOrGrade(submission, chosen, cache);
        wasReused = origin == ResultOrigin.CountedInLastRun;
        // The commands that replay a failure need the sources in a folder, and a commit that is not checked out has none.
        if (chosen.IsCommitNotCheckedOut) results.Layout.Copies.Restore(Path.GetFileName(chosen.Path), chosen.Files);
        if (!wasReused) WriteFiles(submission, chosen, outcome, cancel);

        File.Delete(journal);
        return outcome.Result;
    }

    /// <summary>Runs a few trials of each scenario on one version, for an early result.</summary>
    /// <remarks>This bypasses the cache, which would run all trials. The finished trials stay in the journal for <see cref="Run"/> to
    /// reuse.</remarks>
    /// <returns>The version's stored result if that is usable, and otherwise a preliminary result.</returns>
    public LabResult Preview(ClassSubmission submission, int trials, CancellationToken cancel)
    {
        // Pick the version without running trials, by supplying no results. The full grading may later choose another version.
        var version = request.Rules.GradeAndChoose(submission, grade: _ => null).Counted.LoadSources();
        if (results.FolderOf(submission).ReadResult() is { } stored && request.ReusePolicy.CanReuse(stored, version))
            return stored;

        return version.StandInResult ?? grader.Grade(submission, version, trials, cancel).Result;
    }

    // Git is null unless the version is from a Git clone. Its Note is a remark for the instructor, such as why the time is unknown.
    private static LabResult WithCommitAndTime(LabResult result, SubmittedVersion version) => result with
    {
        Commit = version.Git?.Value.Commit,
        HandedInAt = TimeToStore(version),
        Notes = version.Git?.Value.Note is { } note ? [.. result.Notes.Union([note])] : result.Notes,
    };

    // Returns the time from the learning platform's download (version.At) or, if there is none, the date of the commit.
    // Later runs read the stored time back as evidence of when these sources were handed in, so it must not depend on anything that the
    // instructor can edit. That rules out a time without a zone, whose meaning depends on the deadline's zone. It also rules out a time
    // from decisions.csv, which neither of the two properties includes.
    private static DateTimeOffset? TimeToStore(SubmittedVersion version) => version.At switch
    {
        { Zone: { } zone } at => at.ToInstant(zone),
        null => version.Git?.Value.At,
        _ => null,
    };

    private SubmittedVersion ChooseVersion(ClassSubmission submission, ResultCache cache) =>
        request.Rules.GradeAndChoose(submission, version => GetOrGrade(submission, version, cache).Graded.Result, cache.LastResult)
            .Counted.LoadSources();

    // The sources are saved first, so that no result lacks them. They are also saved for a stored result, which an earlier release may
    // have left without them.
    private CachedResult GetOrGrade(ClassSubmission submission, SubmittedVersion version, ResultCache cache)
    {
        new StoredSources(results.Layout).Save(submission.Name, version);
        return cache.GetOrGrade(version);
    }

    private void WriteFiles(ClassSubmission submission, SubmittedVersion chosen, GradingOutcome outcome, CancellationToken cancel)
    {
        var folder = results.FolderOf(submission);
        outcome = outcome with { Result = WithCommitAndTime(outcome.Result, chosen) };

        // Explain replays the failures, and writes their pictures (HTML diagrams). That is impossible if the sources are lost. Writing no
        // pictures then deletes those of any other version.
        if (chosen.StandInResult is null)
            outcome = grader.Explain(submission, chosen, outcome, cancel);
        else
            folder.WritePictures(new Dictionary<string, byte[]>());

        var log = Log(request.Rules.PathOf(submission, chosen), outcome);
        var report = request.BuildReport(request.Rules.ComputeGrades(submission, outcome.Result, storedResultOf: folder.ReadResult));
        // This writes result.json last, because a resumed run takes that file as proof that the others exist.
        folder.Write(outcome.Result, report, log);
    }

    // The lines of log.txt, which is for the instructor. "compiled" is null if this run didn't compile the version.
    private IEnumerable<string> Log(UserPath sources, GradingOutcome outcome)
    {
        var (result, compiled) = outcome;
        yield return $"submission: {PlainText.Line(Path.GetFileName(sources))}";
        yield return $"graded as: {request.Settings()}";
        if (compiled is not null) yield return $"sources: {compiled.Submission.FileCount} files, hash {compiled.Submission.SourceHash}";
        foreach (var (test, failure) in result.Tests.SelectMany(test => test.Failures, (test, failure) => (test, failure)))
            yield return $"{test.Name} trial {failure.Trial} seed {Hex.Format(failure.Seed)}: {failure.Kind}: {failure.Reason}";
        yield return result.Refusal is { } reason ? $"not run: {reason}" : $"trials: {result.Tests.Sum(test => test.Trials)}";
    }
}
