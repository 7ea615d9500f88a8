using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Supplies the results of one submission's versions during a run: from memory, from the results folder, or by grading.</summary>
/// <remarks>A kill must lose no finished grade. While a version is the only one, the submission's journal has all its trials. But the next
/// version takes over that journal, so from then on each result is saved in a file of its own.</remarks>
internal sealed class ResultCache(
    ClassSubmission submission, SubmissionFolder folder, BatchRequest request, IVersionGrader grader, CancellationToken cancel)
{
    private readonly Dictionary<string, CachedResult> _byKey = [];
    private readonly List<SubmittedVersion> _unsaved = [];

    /// <summary>The result that counted in the last run; null if there is none.</summary>
    public LabResult? LastResult { get; } = folder.Find();

    /// <summary>Returns a version's result. It runs the version's trials unless a stored result can be kept.</summary>
    public CachedResult GetOrGrade(SubmittedVersion version)
    {
        if (_byKey.GetValueOrDefault(version.ResultKey) is { } cached)
            return cached;

        Flush();
        var inOwnFile = folder.Find(version);
        var found = ReuseOrGrade(version, FindKept(version, inOwnFile));
        _byKey[version.ResultKey] = found;

        bool isSaved = found.Origin != ResultOrigin.New && CanKeep(inOwnFile, version);
        if (version.Hash.Length > 0 && !isSaved) _unsaved.Add(version);

        bool hasSeveralVersions = _byKey.Count > 1 || submission.Candidates.Count > 1 || version.IsOtherCommit;
        if (hasSeveralVersions) Flush();
        return found;
    }

    private void Flush()
    {
        foreach (var version in _unsaved) folder.Write(version, _byKey[version.ResultKey].Graded.Result);
        _unsaved.Clear();
    }

    private CachedResult? FindKept(SubmittedVersion version, LabResult? inOwnFile)
    {
        if (LastResult is not null && CanKeep(LastResult, version))
            return new CachedResult(new Graded(LastResult), ResultOrigin.CountedInLastRun);

        var other = new[] { inOwnFile, version.Recorded?.Result }.FirstOrDefault(result => CanKeep(result, version));
        return other is null ? null : new CachedResult(new Graded(other), ResultOrigin.Stored);
    }

    private bool CanKeep(LabResult? result, SubmittedVersion version) =>
        request.Only is null
        && result is not null
        && request.Kept.Keeps(result, version)
        && !request.Kept.IsLeftOverFromRegrade(result, LastResult);

    private CachedResult ReuseOrGrade(SubmittedVersion version, CachedResult? kept)
    {
        // Its sources are lost, so it can't be graded.
        if (version.StandInResult is { } only)
            return kept ?? new CachedResult(new Graded(only), ResultOrigin.New);

        // A stored refusal may have been the machine's fault, and compiling again costs little. So a regrade checks it.
        string? keptRefusal = kept?.Graded.Result.Refusal;
        if (kept is not null && (keptRefusal is null || !request.Regrade))
            return kept;

        var graded = grader.Grade(submission, version, previewTrials: null, cancel);
        return kept is not null && keptRefusal == graded.Result.Refusal ? kept : new CachedResult(graded, ResultOrigin.New);
    }
}

/// <summary>A version's result, and where this run has got it from.</summary>
internal sealed record CachedResult(Graded Graded, ResultOrigin Origin);

/// <summary>The places from which a run can get a version's result.</summary>
internal enum ResultOrigin
{
    /// <summary>It is the submission's <c>result.json</c>, which was kept.</summary>
    CountedInLastRun,

    /// <summary>It is another stored result, which was kept.</summary>
    Stored,

    /// <summary>This run has graded the version, or uses an old result only because the sources are lost.</summary>
    New,
}
