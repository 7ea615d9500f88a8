using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Supplies the results of one submission's versions (its uploads or commits) during a run, and grades a version only if neither
/// memory nor the results folder has a valid result for it.</summary>
/// <remarks>
/// <para>The submission's folder holds results in three forms:</para>
/// <list type="bullet">
/// <item><c>result.json</c> has the result of the version that counts. The caller writes it last.</item>
/// <item>The <i>journal</i> has the finished trials of the version that was graded last. Grading another version overwrites it.</item>
/// <item><c>candidate-HASH.json</c>, a version's <i>own file</i>, has that version's result.</item>
/// </list>
/// <para>Killing the batch must not lose a finished result. With one version, the usual case, the journal ensures that. As soon as there
/// are several versions, this class saves each result in the version's own file.</para>
/// </remarks>
internal sealed class ResultCache(
    ClassSubmission submission, SubmissionFolder folder, BatchRequest request, IVersionGrader grader, CancellationToken cancel)
{
    // A version's ResultKey is the hash of its sources, so that equal sources are graded once. Without a hash, it is the version's label.
    private readonly Dictionary<string, CachedResult> _byResultKey = [];

    // The versions whose results are in memory, but not yet in their own files.
    private readonly List<SubmittedVersion> _unsaved = [];

    /// <summary>The result that counted in the last run, from <c>result.json</c>; null if there is none.</summary>
    public LabResult? LastResult { get; } = folder.ReadResult();

    /// <summary>Returns a version's result. It runs the version's trials unless a stored result can be reused.</summary>
    public CachedResult GetOrGrade(SubmittedVersion version)
    {
        if (_byResultKey.GetValueOrDefault(version.ResultKey) is { } cached)
            return cached;

        // Save the previous version's result before its journal is overwritten.
        SaveInOwnFiles();
        var inOwnFile = folder.ReadResult(version);
        var found = ReuseOrGrade(version, FindReusable(version, inOwnFile));
        _byResultKey[version.ResultKey] = found;

        // The file is named after the hash of the sources, so a version that could not be read, and has no hash, is never saved.
        bool isSaved = found.Origin != ResultOrigin.New && CanReuse(inOwnFile, version);
        if (version.Hash.Length > 0 && !isSaved) _unsaved.Add(version);

        // Candidates doesn't list a Git clone's other commits, so such a commit also proves that there are several versions.
        bool hasSeveralVersions = _byResultKey.Count > 1 || submission.Candidates.Count > 1 || version.IsCommitNotCheckedOut;
        if (hasSeveralVersions) SaveInOwnFiles();
        return found;
    }

    private void SaveInOwnFiles()
    {
        foreach (var version in _unsaved) folder.Write(version, _byResultKey[version.ResultKey].Graded.Result);
        _unsaved.Clear();
    }

    // Looks for a valid stored result: in result.json, in the version's own file, and in the work that earlier runs have recorded for the
    // submission's students. Returns null if there is none.
    private CachedResult? FindReusable(SubmittedVersion version, LabResult? inOwnFile)
    {
        if (LastResult is not null && CanReuse(LastResult, version))
            return new CachedResult(new GradingOutcome(LastResult), ResultOrigin.CountedInLastRun);

        var other = new[] { inOwnFile, version.PastRecord?.LatestResult }.FirstOrDefault(result => CanReuse(result, version));
        return other is null ? null : new CachedResult(new GradingOutcome(other), ResultOrigin.Stored);
    }

    // With --only (NamedSubmissions), the instructor has asked to grade this submission again, so nothing is reused. Nor is a result that
    // predates a change of the suite, if another version has since been regraded.
    private bool CanReuse(LabResult? result, SubmittedVersion version) =>
        request.NamedSubmissions is null
        && result is not null
        && request.ReusePolicy.CanReuse(result, version)
        && !request.ReusePolicy.IsLeftOverFromRegrade(result, LastResult);

    private CachedResult ReuseOrGrade(SubmittedVersion version, CachedResult? reusable)
    {
        // The version's sources are lost, so it can't be graded, and its old result must do.
        if (version.StandInResult is { } standIn)
            return reusable ?? new CachedResult(new GradingOutcome(standIn), ResultOrigin.New);

        // Reuse a valid stored result. Only --regrade retries a refusal (the version could not be run, as after a compile error), because
        // the machine may have been at fault, and compiling again costs little.
        string? storedRefusal = reusable?.Graded.Result.Refusal;
        if (reusable is not null && (storedRefusal is null || !request.Regrade))
            return reusable;

        var graded = grader.Grade(submission, version, previewTrials: null, cancel);
        // If the same refusal comes back, the stored result stays.
        return reusable is not null && storedRefusal == graded.Result.Refusal ? reusable : new CachedResult(graded, ResultOrigin.New);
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
