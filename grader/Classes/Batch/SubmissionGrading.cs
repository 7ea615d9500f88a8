using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades one submission of a class, and writes its result, report and log into the results folder.</summary>
/// <remarks>
/// <para>A submission may have several <i>versions</i>, such as uploads or Git commits. <see cref="CourseRules"/> chooses the one that
/// counts, and asks a <see cref="ResultCache"/> for just the results that it needs for that choice.</para>
/// <para>The batch may be killed at any moment. The submission's <i>journal</i> keeps the finished trials for a resumed run, so it must be
/// deleted only after the result has been written.</para>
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

        var counted = GradeAndChoose(submission, cache);

        // A version whose sources are lost can't be graded, and competes with its old result (StandInResult). That result becomes outdated
        // if the first pass has saved results of a newer release or suite for other versions, so choose again.
        if (counted.StandInResult is not null) counted = GradeAndChoose(submission, cache);

        // This runs trials only if the choice above didn't already need this version's result.
        var (graded, origin) = cache.GetOrGrade(counted);
        wasReused = origin == ResultOrigin.CountedInLastRun;
        if (counted.IsCommitNotCheckedOut) WriteSourcesOfCommit(counted);
        if (!wasReused) WriteFiles(submission, counted, graded, cancel);

        File.Delete(journal);
        return graded.Result;
    }

    /// <summary>Runs a few trials of each scenario, for an early result. The trials stay in the journal, and the full grading reuses
    /// them.</summary>
    /// <returns>The preliminary result of the version that would count if none had a result, or its final result if that exists.</returns>
    public LabResult Preview(ClassSubmission submission, int trials, CancellationToken cancel)
    {
        // A callback that supplies no results makes the rules choose without running trials.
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

    // Returns the time from the learning platform's download (version.At) or, if there is none, the date of the commit. Later runs rely on
    // the stored time, so it must never change. A time without a zone is therefore not stored, since its meaning depends on the deadline's
    // zone. A time that the instructor has entered in decisions.csv is not stored either.
    private static DateTimeOffset? TimeToStore(SubmittedVersion version) => version.At switch
    {
        { Zone: { } zone } at => at.ToInstant(zone),
        null => version.Git?.Value.At,
        _ => null,
    };

    // The commands that replay a failure need the sources in a folder, and a commit that is not checked out has none. The student controls
    // the paths, so SafeName keeps them inside that folder.
    private static void WriteSourcesOfCommit(SubmittedVersion version) =>
        OutputFile.WriteAll(version.Path, version.Files.Select(file => file with { Path = SafeName.OfPath(file.Path) }));

    private SubmittedVersion GradeAndChoose(ClassSubmission submission, ResultCache cache) =>
        request.Rules.GradeAndChoose(submission, version => cache.GetOrGrade(version).Graded.Result, cache.LastResult)
            .Counted.LoadSources();

    private void WriteFiles(ClassSubmission submission, SubmittedVersion counted, GradingOutcome graded, CancellationToken cancel)
    {
        var folder = results.FolderOf(submission);
        graded = graded with { Result = WithCommitAndTime(graded.Result, counted) };

        // Explain replays the failures, and writes their pictures (HTML diagrams). That is impossible if the sources are lost. Writing no
        // pictures then deletes those of any other version.
        if (counted.StandInResult is null)
            graded = grader.Explain(submission, counted, graded, cancel);
        else
            folder.WritePictures(new Dictionary<string, byte[]>());

        var log = Log(request.Rules.PathOf(submission, counted), graded);
        var report = request.BuildReport(request.Rules.ComputeGrades(submission, graded.Result, storedResultOf: folder.ReadResult));
        // This writes result.json last, because a resumed run takes that file as proof that the others exist.
        folder.Write(graded.Result, report, log);
    }

    // The lines of log.txt, which is for the instructor. "compiled" is null if this run didn't compile the version.
    private IEnumerable<string> Log(UserPath sources, GradingOutcome graded)
    {
        var (result, compiled) = graded;
        yield return $"submission: {PlainText.Line(Path.GetFileName(sources))}";
        yield return $"graded as: {request.Settings()}";
        if (compiled is not null) yield return $"sources: {compiled.Submission.FileCount} files, hash {compiled.Submission.SourceHash}";
        foreach (var (test, failure) in result.Tests.SelectMany(test => test.Failures, (test, failure) => (test, failure)))
            yield return $"{test.Name} trial {failure.Trial} seed {Hex.Format(failure.Seed)}: {failure.Kind}: {failure.Reason}";
        yield return result.Refusal is { } reason ? $"not run: {reason}" : $"trials: {result.Tests.Sum(test => test.Trials)}";
    }
}
