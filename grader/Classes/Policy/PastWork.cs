using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Work that an earlier run has seen, with its entry in the <see cref="AttemptLog"/> and its latest result.</summary>
/// <remarks>It is only an intermediate step: <see cref="StoredWork"/> turns it into a version with a <see cref="RecordedWork"/>.</remarks>
/// <param name="Attempt">The log's entry. For work that has only a result, such as an earlier commit, it is made from that result.</param>
/// <param name="Result">Null if the work was never graded.</param>
internal sealed record PastWork(LoggedAttempt Attempt, LabResult? Result)
{
    /// <summary>The name of the submission that had it.</summary>
    public string Submission => Attempt.Submission;

    /// <summary>Its place among the attempts. The number is huge, so that it counts as earlier than all downloaded attempts.</summary>
    public int AttemptsAgo { get; private init; }

    /// <summary>Whether the log has it.</summary>
    public bool IsLogged { get; private init; }

    /// <summary>Whether it has no result, or an outdated one.</summary>
    public bool LacksCurrentResult { get; private init; }

    /// <summary>Its name in messages and decisions, such as <c>lab.zip~3f2a91c</c>.</summary>
    public string Label => Result?.Commit is { } commit ? SubmittedVersion.NameWithHash(Submission, commit) : Attempt.LastingName;

    /// <summary>The names of the rows in which a decision can ignore it.</summary>
    /// <remarks>For example, these are <c>lab.zip/v2~3f2a91c</c> for its sources, <c>lab.zip/v2</c> for its folder, <c>lab.zip</c> for its
    /// upload, and <c>ana</c> for its submission.</remarks>
    public string[] RowNames => [Label, Attempt.LabelOrSubmission, Attempt.LabelOrSubmission.Split('/')[0], Submission];

    /// <summary>Whether it may be worth points, as far as that can be told without its sources.</summary>
    public bool MayHavePoints => NeedsGrade || Result?.Tests.Any(test => test.Verdict == TestVerdict.Passed) == true;

    // Work that is not logged was only tried in the search for a better version, so nothing is lost without a new grade of it.
    private bool NeedsGrade => IsLogged && LacksCurrentResult && Result?.Refusal is null;

    /// <summary>Pairs a submission's logged attempts with their results. Results that the log lacks come first, as the oldest
    /// work.</summary>
    public static IEnumerable<PastWork> Join(string submission, List<LoggedAttempt> logged, List<EarlierResult> results)
    {
        var unlogged = results.Select(earlier => EntryFor(submission, earlier.Result))
            .ExceptBy(logged.Select(attempt => attempt.Hash), attempt => attempt.Hash);
        foreach (var (index, attempt) in unlogged.Concat(logged).Index())
        {
            var earlier = results.Find(stored => stored.Result.SubmissionHash == attempt.Hash);
            yield return new PastWork(attempt, earlier?.Result)
            {
                // The list has the oldest work first.
                AttemptsAgo = int.MaxValue - index,
                IsLogged = logged.Contains(attempt),
                LacksCurrentResult = earlier is null || earlier.IsOutdated,
            };
        }
    }

    /// <summary>Whether a downloaded version has the same sources.</summary>
    public bool HasSourcesOf(SubmittedVersion version) => Result is null ? version.Hash == Attempt.Hash : version.IsSourceOf(Result);

    /// <summary>Whether a version with the same sources may be this work. Only the log can show that it was uploaded again.</summary>
    public bool MayBeSameAttemptAs(SubmittedVersion version) => !IsLogged || Attempt.MayBeSameAttemptAs(version);

    /// <summary>Returns a stand-in for the work's lost sources. If the work needs a new grade and is not chosen, the stand-in has a refusal
    /// that says why it can't get one.</summary>
    /// <param name="isChosen">Whether the instructor has chosen it. Only then does an outdated result count.</param>
    public Inspection WithoutSources(bool isChosen)
    {
        string points = Result is null ? "it was never graded" : $"an earlier release or suite gave it {Count(Result.Score, "point")}";
        string? refusal = NeedsGrade && !isChosen ? $"the results folder lacks its sources, and {points}" : null;
        return new Inspection { Hash = Attempt.Hash, Refusal = refusal };
    }

    private static LoggedAttempt EntryFor(string submission, LabResult result) =>
        new(submission, Login: "", Label: "", result.SubmissionHash, result.HandedInAt is { } at ? Moment.Of(at) : null, IsLate: null);
}
