using Labs.Grader.Files;
using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Grades one submission of a class, and writes the files.</summary>
internal sealed class SubmissionGrading(BatchRequest request, ResultsFolder results, IVersionGrader grader)
{
    private readonly KeptResults _kept = new(request, results);

    /// <summary>Grades the versions of a submission that may count, unless they have results for their current sources.</summary>
    /// <returns>The result that counts.</returns>
    public LabResult Run(ClassSubmission submission, out bool existed, CancellationToken cancel)
    {
        var folder = results.Of(submission);
        string journal = folder.Journal();
        var known = folder.Find();
        var graded = new Dictionary<string, Graded>();
        var unsaved = new List<SubmittedVersion>();
        var counted = Choose();
        // A result without sources is outdated as soon as another version has got a newer one.
        if (counted.OnlyResult is not null) counted = Choose();
        var own = Of(counted);
        existed = ReferenceEquals(own.Result, known);
        if (counted.IsOtherCommit) WriteCopy(counted);
        if (!existed) Write(own);
        File.Delete(journal);
        return own.Result;

        SubmittedVersion Choose() => request.Rules.Choose(submission, version => Of(version).Result, known).Counted;

        Graded Of(SubmittedVersion version)
        {
            if (graded.TryGetValue(version.Key, out var done)) return done;
            // The next version takes over the journal, so an interruption would lose the last one.
            Save();
            var other = folder.Find(version);
            var kept = new[] { known, other, version.Former?.Result }.FirstOrDefault(result => IsKept(result, version));
            done = KeepOrGrade(submission, version, kept, cancel);
            graded[version.Key] = done;
            bool isStored = ReferenceEquals(done.Result, kept) && IsKept(other, version);
            if (version.Hash.Length > 0 && !isStored) unsaved.Add(version);
            bool hasSeveral = graded.Count > 1 || submission.Candidates.Count > 1 || version.IsOtherCommit;
            if (hasSeveral) Save();
            return done;
        }

        bool IsKept(LabResult? result, SubmittedVersion version) =>
            request.Only is null && result is not null && _kept.Keeps(result, version) && !_kept.IsLeftOver(result, known);

        void Save()
        {
            foreach (var version in unsaved) folder.Write(version, graded[version.Key].Result);
            unsaved.Clear();
        }

        void Write(Graded one)
        {
            var timed = one with { Result = WithTime(one.Result, counted) };
            if (counted.OnlyResult is not null) folder.WritePictures(new Dictionary<string, byte[]>());
            var (result, grade) = counted.OnlyResult is null ? grader.Explain(submission, counted, timed, cancel) : timed;
            var log = Log(request.Rules.PathOf(submission, counted), result, grade);
            folder.Write(result, request.Report(request.Rules.Apply(submission, result, folder.Find)), log);
        }
    }

    /// <summary>Runs a few trials of each scenario.</summary>
    /// <remarks>They stay in the journal, and the full grading reuses them.</remarks>
    /// <returns>The preliminary result of the first version, or its final one if that exists.</returns>
    public LabResult Preview(ClassSubmission submission, int trials, CancellationToken cancel)
    {
        var version = request.Rules.Choose(submission, _ => null).Counted;
        return results.Of(submission).Find() is { } known && _kept.Keeps(known, version)
            ? known
            : version.OnlyResult ?? grader.Grade(submission, version, trials, cancel).Result;
    }

    // Neither a decided time nor one without a zone is stored, because the decision and the deadline's zone may still change.
    private static LabResult WithTime(LabResult result, SubmittedVersion version) => result with
    {
        Commit = version.Git?.Value.Commit,
        HandedInAt = version.At is { } at ? at.Zone is { } zone ? at.In(zone) : null : version.Git?.Value.At,
        Notes = version.Git?.Value.Note is { } note ? [.. result.Notes.Union([note])] : result.Notes,
    };

    // The commands that replay a failure need the sources in a folder.
    private static void WriteCopy(SubmittedVersion version) =>
        OutputFile.WriteAll(version.Path, version.Files.Select(file => file with { Path = SafeName.OfPath(file.Path) }));

    // A stored refusal may have been the machine's fault, and compiling again costs little.
    private Graded KeepOrGrade(ClassSubmission submission, SubmittedVersion version, LabResult? kept, CancellationToken cancel)
    {
        if (version.OnlyResult is { } only) return new Graded(kept ?? only);
        if (kept is not null && (kept.Refusal is null || !request.Regrade)) return new Graded(kept);
        var graded = grader.Grade(submission, version, previewTrials: null, cancel);
        return kept is not null && kept.Refusal == graded.Result.Refusal ? new Graded(kept) : graded;
    }

    private IEnumerable<string> Log(UserPath sources, LabResult result, GradeRequest? grade)
    {
        yield return $"submission: {PlainText.Line(Path.GetFileName(sources))}";
        yield return $"graded as: {request.Settings()}";
        if (grade is not null) yield return $"sources: {grade.Submission.Files} files, hash {grade.Submission.SourceHash}";
        foreach (var (test, failure) in result.Tests.SelectMany(test => test.Failures, (test, failure) => (test, failure)))
            yield return $"{test.Name} trial {failure.Trial} seed {Hex.Format(failure.Seed)}: {failure.Kind}: {failure.Reason}";
        yield return result.Refusal is { } reason ? $"not run: {reason}" : $"trials: {result.Tests.Sum(test => test.Trials)}";
    }
}
