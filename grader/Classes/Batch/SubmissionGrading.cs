using Labs.Grader.Files;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;

namespace Labs.Grader.Classes;

/// <summary>Grades one submission of a class, and writes the files.</summary>
internal sealed class SubmissionGrading(BatchRequest request, ResultsFolder results, Compiler compiler)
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
        bool hasSeveral = request.Rules.VersionsOf(submission).Count > 1;
        var (counted, _) = request.Rules.Choose(submission, candidate => Of(candidate).Result);
        var own = Of(counted);
        existed = ReferenceEquals(own.Result, known);
        if (counted.EarlierCommit is not null)
        {
            WriteCopy(counted);
            // Even if the latest work is too late for any points, the term's late days may let it win.
            Of(submission.First);
        }

        if (!existed) Write(own);
        File.Delete(journal);
        return own.Result;

        Graded Of(Candidate candidate)
        {
            string key = candidate.Hash.Length > 0 ? candidate.Hash : candidate.Label;
            if (graded.TryGetValue(key, out var done)) return done;
            var other = hasSeveral ? folder.Find(candidate) : null;
            var kept = new[] { known, other }.FirstOrDefault(result => IsKept(result, candidate));
            done = KeepOrGrade(submission, candidate, kept, cancel);
            bool isStored = ReferenceEquals(done.Result, kept) && IsKept(other, candidate);
            if (hasSeveral && candidate.Hash.Length > 0 && !isStored)
                folder.Write(candidate, done.Result);
            return graded[key] = done;
        }

        void Write(Graded one)
        {
            var result = WithTime(one.Result, counted);
            var grade = one.Request ?? (result.Refusal is null ? Load(submission, counted, cancel) : null);
            if (grade is not null && _kept.IsCurrent(result)) result = Explain(result, grade, folder, cancel);
            else folder.WritePictures(new Dictionary<string, byte[]>());
            folder.Write(result, request.Report(request.Rules.Apply(submission, result, folder.Find)), Log(counted, result, grade));
        }
    }

    /// <summary>Runs a few trials of each scenario.</summary>
    /// <remarks>They stay in the journal, and the full grading reuses them.</remarks>
    /// <returns>The preliminary result of the first version, or its final one if that exists.</returns>
    public LabResult Preview(ClassSubmission submission, int trials, CancellationToken cancel)
    {
        var candidate = request.Rules.Choose(submission, _ => null).Counted;
        return results.Of(submission).Find() is { } known && _kept.Keeps(known, candidate)
            ? known
            : Grade(submission, candidate, trials, cancel).Result;
    }

    // Writes the pictures, and returns the result with the evidence of the same runs.
    private static LabResult Explain(LabResult result, GradeRequest grade, SubmissionFolder folder, CancellationToken cancel)
    {
        using var pool = new WorkerPool(size: 1, grade.Limits);
        var runs = new ShownRuns(pool, grade.Submission.Job with { RequiredSandbox = grade.RequiredSandbox });
        var failures = new StoredFailures(grade, order => runs.Of(order, cancel));
        folder.WritePictures(FailurePictures.Make(result, failures));
        return FailureEvidence.Add(result, failures);
    }

    // Neither a decided time nor one without a zone is stored, because the decision and the deadline's zone may still change.
    private static LabResult WithTime(LabResult result, Candidate candidate) => result with
    {
        Commit = candidate.Git?.Value.Commit,
        HandedInAt = candidate.At is { } at ? at.Zone is { } zone ? at.In(zone) : null : candidate.Git?.Value.At,
        Notes = candidate.Git?.Value.Note is { } note ? [.. result.Notes.Union([note])] : result.Notes,
    };

    // The commands that replay a failure need the sources in a folder.
    private static void WriteCopy(Candidate candidate) =>
        OutputFile.WriteAll(candidate.Path, candidate.Files.Select(file => file with { Path = SafeName.OfPath(file.Path) }));

    // A stored refusal may have been the machine's fault, and compiling again costs little.
    private Graded KeepOrGrade(ClassSubmission submission, Candidate candidate, LabResult? kept, CancellationToken cancel)
    {
        if (kept is not null && (kept.Refusal is null || !request.Regrade)) return new Graded(kept);
        var graded = Grade(submission, candidate, previewTrials: null, cancel);
        return kept is not null && kept.Refusal == graded.Result.Refusal ? new Graded(kept) : graded;
    }

    private bool IsKept(LabResult? result, Candidate candidate) =>
        request.Only is null && result is not null && _kept.Keeps(result, candidate);

    private Graded Grade(ClassSubmission submission, Candidate candidate, int? previewTrials, CancellationToken cancel)
    {
        if (candidate.Git?.Value == CloneState.Changed)
            throw new GraderException("the clone changed while it was read, so it has no score yet; continue with --resume");

        // No source is read here, so a refusal is about the bytes that were hashed, or about why there are none.
        try
        {
            if (candidate.Refusal is { } refusal) throw new InputException(refusal);
            var grade = Load(submission, candidate, cancel);
            using var journal = Open(results.Of(submission).Journal(), grade.Identity);
            journal.IsForPreview = previewTrials is not null;
            // Trials that hang in a preview get their full time limit in the full grading.
            var limits = grade.Limits with { Time = new[] { grade.Limits.Time, TimeLimits.TrialInPreview }.Min() };
            var planned = previewTrials is null ? grade : grade with { Trials = previewTrials, Limits = limits };
            using var run = new GradingRun(planned with { Journal = journal }, (_, _) => { });
            run.Run(cancel);
            return new Graded(run.Result, grade);
        }
        catch (InputException error)
        {
            string reason =
                PlainText.Lines(error.Message.Replace(Path.GetFullPath(candidate.Path), submission.Name, StringComparison.Ordinal));
            var result = Refusal.Result(request.Suite, request.Scenarios, submission.Name, request.BaseSeed, reason);
            return new Graded(result with { SubmissionHash = candidate.Hash, Models = request.Course.ModelsOf(request.Suite.Suite.Lab) });
        }
    }

    private GradeRequest Load(ClassSubmission submission, Candidate candidate, CancellationToken cancel)
    {
        var choice = request.Course with { Given = candidate.Path, Recorded = request.CourseSources.With(candidate) };
        var loaded = LoadedSubmission.Load(compiler, request.Suite, choice, cancel);
        return new GradeRequest(request, loaded with { Name = submission.Name });
    }

    private IEnumerable<string> Log(Candidate candidate, LabResult result, GradeRequest? grade)
    {
        yield return $"submission: {PlainText.Line(Path.GetFileName(candidate.Path))}";
        yield return $"graded as: {request.Settings()}";
        if (grade is not null) yield return $"sources: {grade.Submission.Files} files, hash {grade.Submission.SourceHash}";
        foreach (var (test, failure) in result.Tests.SelectMany(test => test.Failures, (test, failure) => (test, failure)))
            yield return $"{test.Name} trial {failure.Trial} seed {Hex.Format(failure.Seed)}: {failure.Kind}: {failure.Reason}";
        yield return result.Refusal is { } reason ? $"not run: {reason}" : $"trials: {result.Tests.Sum(test => test.Trials)}";
    }

    // If the submission has changed, its journal starts again. Problems with a journal are never the student's fault.
    private static TrialJournal Open(string path, string identity, bool resume = true)
    {
        try
        {
            return new TrialJournal(path, identity, resume);
        }
        catch (InputException error)
        {
            return resume
                ? Open(path, identity, resume: false)
                : throw new GraderException($"{error.Message}; is the disk full, or does another batch write to the same folder?");
        }
    }

    // The request is null if the result was kept, or if nothing ran.
    private sealed record Graded(LabResult Result, GradeRequest? Request = null);
}
