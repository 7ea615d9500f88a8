using Labs.Grader.Files;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades one submission of a class, and writes the files of the version that counts.</summary>
internal sealed class SubmissionGrading(BatchRequest request, ResultsFolder results, IVersionGrader grader)
{
    /// <summary>Grades the versions of a submission that may count, unless they have results for their current sources.</summary>
    /// <param name="existed">Whether the result of the last run still counts, so that it was not written again.</param>
    /// <returns>The result that counts.</returns>
    public LabResult Run(ClassSubmission submission, out bool existed, CancellationToken cancel)
    {
        var folder = results.Of(submission);
        string journal = folder.Journal();
        var cache = new ResultCache(submission, folder, request, grader, cancel);

        var counted = GradeAndChoose(submission, cache);
        // The chosen version has only a stored result. If this run has saved newer results of other versions, that one is outdated now.
        if (counted.StandInResult is not null) counted = GradeAndChoose(submission, cache);

        var (graded, origin) = cache.GetOrGrade(counted);
        existed = origin == ResultOrigin.CountedInLastRun;
        if (counted.IsOtherCommit) WriteCopy(counted);
        if (!existed) WriteFiles(submission, counted, graded, cancel);

        // Until the result is written, a resumed batch needs the journal.
        File.Delete(journal);
        return graded.Result;
    }

    /// <summary>Runs a few trials of each scenario.</summary>
    /// <remarks>They stay in the journal, and the full grading reuses them.</remarks>
    /// <returns>The preliminary result of the first version, or its final one if that exists.</returns>
    public LabResult Preview(ClassSubmission submission, int trials, CancellationToken cancel)
    {
        var version = request.Rules.GradeAndChoose(submission, grade: _ => null).Counted.Open();
        if (results.Of(submission).Find() is { } stored && request.Kept.Keeps(stored, version))
            return stored;

        return version.StandInResult ?? grader.Grade(submission, version, trials, cancel).Result;
    }

    private static LabResult WithCommitAndTime(LabResult result, SubmittedVersion version) => result with
    {
        Commit = version.Git?.Value.Commit,
        HandedInAt = TimeToStore(version),
        Notes = version.Git?.Value.Note is { } note ? [.. result.Notes.Union([note])] : result.Notes,
    };

    // Neither an override nor a time without a zone is stored, because the decision and the deadline's zone may still change.
    private static DateTimeOffset? TimeToStore(SubmittedVersion version) => version.At switch
    {
        { Zone: { } zone } at => at.In(zone),
        null => version.Git?.Value.At,
        _ => null,
    };

    // The commands that replay a failure need the sources in a folder.
    private static void WriteCopy(SubmittedVersion version) =>
        OutputFile.WriteAll(version.Path, version.Files.Select(file => file with { Path = SafeName.OfPath(file.Path) }));

    private SubmittedVersion GradeAndChoose(ClassSubmission submission, ResultCache cache) =>
        request.Rules.GradeAndChoose(submission, version => cache.GetOrGrade(version).Graded.Result, cache.LastResult).Counted.Open();

    private void WriteFiles(ClassSubmission submission, SubmittedVersion counted, Graded graded, CancellationToken cancel)
    {
        var folder = results.Of(submission);
        graded = graded with { Result = WithCommitAndTime(graded.Result, counted) };

        // Without sources, no failure can be replayed, and the pictures of another version must go.
        if (counted.StandInResult is null)
            graded = grader.Explain(submission, counted, graded, cancel);
        else
            folder.WritePictures(new Dictionary<string, byte[]>());

        var log = Log(request.Rules.PathOf(submission, counted), graded);
        var report = request.Report(request.Rules.Apply(submission, graded.Result, folder.Find));
        folder.Write(graded.Result, report, log);
    }

    private IEnumerable<string> Log(UserPath sources, Graded graded)
    {
        var (result, grade) = graded;
        yield return $"submission: {PlainText.Line(Path.GetFileName(sources))}";
        yield return $"graded as: {request.Settings()}";
        if (grade is not null) yield return $"sources: {grade.Submission.Files} files, hash {grade.Submission.SourceHash}";
        foreach (var (test, failure) in result.Tests.SelectMany(test => test.Failures, (test, failure) => (test, failure)))
            yield return $"{test.Name} trial {failure.Trial} seed {Hex.Format(failure.Seed)}: {failure.Kind}: {failure.Reason}";
        yield return result.Refusal is { } reason ? $"not run: {reason}" : $"trials: {result.Tests.Sum(test => test.Trials)}";
    }
}
