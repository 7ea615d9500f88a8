using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Supplies the results of one submission's versions (its uploads or commits) during a run, and grades a version only if neither
/// memory nor the results folder has a valid result for it.</summary>
/// <remarks>Killing the batch must not lose a finished result. A submission usually has one version, whose trials stay in the submission's
/// journal until <c>result.json</c> is written. But there is only one journal, and grading another version overwrites it. So as soon as
/// there are several versions, each result is also saved in a file of its own, <c>candidate-HASH.json</c>.</remarks>
internal sealed class ResultCache(
    ClassSubmission submission, SubmissionFolder folder, BatchRequest request, IVersionGrader grader, CancellationToken cancel)
{
    private readonly Dictionary<string, CachedResult> _byResultKey = [];

    // The versions whose results are in memory, but not yet in their own files.
    private readonly List<SubmittedVersion> _unsaved = [];

    /// <summary>The result that counted in the last run; null if there is none.</summary>
    public LabResult? LastResult { get; } = folder.ReadResult();

    /// <summary>Returns a version's result. It runs the version's trials unless a stored result can be kept.</summary>
    public CachedResult GetOrGrade(SubmittedVersion version)
    {
        if (_byResultKey.GetValueOrDefault(version.ResultKey) is { } cached)
            return cached;

        // Save the previous version's result before its journal is overwritten.
        SavePending();
        var inOwnFile = folder.ReadResult(version);
        var found = ReuseOrGrade(version, FindKept(version, inOwnFile));
        _byResultKey[version.ResultKey] = found;

        // The file is named after the hash of the sources, so a version that could not be read, and has no hash, is never saved.
        bool isSaved = found.Origin != ResultOrigin.New && CanKeep(inOwnFile, version);
        if (version.Hash.Length > 0 && !isSaved) _unsaved.Add(version);

        bool hasSeveralVersions = _byResultKey.Count > 1 || submission.Candidates.Count > 1 || version.IsCommitNotCheckedOut;
        if (hasSeveralVersions) SavePending();
        return found;
    }

    private void SavePending()
    {
        foreach (var version in _unsaved) folder.Write(version, _byResultKey[version.ResultKey].Graded.Result);
        _unsaved.Clear();
    }

    // Looks for a valid stored result: in result.json, in the version's own file, and in the work that earlier runs have recorded for the
    // submission's students. Returns null if there is none.
    private CachedResult? FindKept(SubmittedVersion version, LabResult? inOwnFile)
    {
        if (LastResult is not null && CanKeep(LastResult, version))
            return new CachedResult(new GradingOutcome(LastResult), ResultOrigin.CountedInLastRun);

        var other = new[] { inOwnFile, version.PastRecord?.LatestResult }.FirstOrDefault(result => CanKeep(result, version));
        return other is null ? null : new CachedResult(new GradingOutcome(other), ResultOrigin.Stored);
    }

    // With --only, the instructor has asked to grade this submission again, so nothing is kept.
    private bool CanKeep(LabResult? result, SubmittedVersion version) =>
        request.NamedSubmissions is null
        && result is not null
        && request.ReusePolicy.CanReuse(result, version)
        && !request.ReusePolicy.IsLeftOverFromRegrade(result, LastResult);

    private CachedResult ReuseOrGrade(SubmittedVersion version, CachedResult? kept)
    {
        // The version's sources are lost, so it can't be graded, and its old result must do.
        if (version.StandInResult is { } standIn)
            return kept ?? new CachedResult(new GradingOutcome(standIn), ResultOrigin.New);

        // A valid stored result is normally reused. The exception is a refusal (the version could not be run, as after a compile error)
        // during --regrade: it may have been the machine's fault, and compiling again costs little. If the same refusal comes back, the
        // stored result stays.
        string? keptRefusal = kept?.Graded.Result.Refusal;
        if (kept is not null && (keptRefusal is null || !request.Regrade))
            return kept;

        var graded = grader.Grade(submission, version, previewTrials: null, cancel);
        return kept is not null && keptRefusal == graded.Result.Refusal ? kept : new CachedResult(graded, ResultOrigin.New);
    }
}

/// <summary>A version's result, and where this run got it from.</summary>
internal sealed record CachedResult(GradingOutcome Graded, ResultOrigin Origin);

/// <summary>The places from which a run can get a version's result.</summary>
internal enum ResultOrigin
{
    /// <summary>The submission's <c>result.json</c>, which is still valid.</summary>
    CountedInLastRun,

    /// <summary>Another stored result that is still valid, such as that of a version that didn't count in the last run.</summary>
    Stored,

    /// <summary>This run has graded the version, or uses an old result only because the sources are lost.</summary>
    New,
}
