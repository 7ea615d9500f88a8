using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Joins the two records that earlier runs may have left of a piece of work: its entry in the <see cref="AttemptLog"/>, and its
/// latest stored result.</summary>
/// <remarks>A newer download may no longer contain a student's earlier upload, although that upload could still count. Either record may be
/// missing: a dry run logs an upload without grading it, and an earlier commit may be graded without being logged.
/// <see cref="WorkArchive"/> matches this record to a downloaded version, or rebuilds the version from it.</remarks>
/// <param name="Attempt">The log's entry or, for work that was never logged, an entry made from the result.</param>
/// <param name="Result">Null if the work was never graded.</param>
internal sealed record PastAttempt(LoggedAttempt Attempt, LabResult? Result)
{
    /// <summary>The name of the submission that the work belonged to.</summary>
    public string Submission => Attempt.Submission;

    /// <summary>A sort key in which larger means older. It is close to <c>int.MaxValue</c> rather than a real count, so that this work
    /// ranks as older than every downloaded attempt.</summary>
    public int AttemptsAgo { get; private init; }

    /// <summary>Whether <see cref="Attempt"/> really comes from the log.</summary>
    public bool IsLogged { get; private init; }

    /// <summary>Whether the work was never graded, or a later release or suite has made its result outdated.</summary>
    public bool LacksCurrentResult { get; private init; }

    /// <summary>The name in messages and <c>decisions.csv</c>: <c>lab.zip~3f2a91c</c>, or <c>ana~3f2a91c</c> for a commit.</summary>
    public string Label => Result?.Commit is { } commit ? SubmittedVersion.NameWithHash(Submission, commit) : Attempt.LabelWithHash;

    /// <summary>The names beside which the instructor can write 'ignore' in <c>decisions.csv</c> to exclude this work.</summary>
    /// <remarks>For example: <c>lab.zip/v2~3f2a91c</c> for the exact sources, <c>lab.zip/v2</c> for the folder, <c>lab.zip</c> for the
    /// upload, and <c>ana</c> for the whole submission.</remarks>
    public string[] RowNames => [Label, Attempt.LabelOrSubmission, Attempt.LabelOrSubmission.Split('/')[0], Submission];

    /// <summary>Whether the work may be worth points, as far as can be told without its sources.</summary>
    public bool MayHavePoints => NeedsGrade || Result?.Tests.Any(test => test.Verdict == TestVerdict.Passed) == true;

    // Work without a current result would have to be graded before it can count, with two exceptions:
    // - Unlogged work was graded only while searching for a better version, so nothing is lost if it isn't graded again.
    // - A result with a Refusal shows that the work couldn't be run, for example because it didn't compile.
    private bool NeedsGrade => IsLogged && LacksCurrentResult && Result?.Refusal is null;

    /// <summary>Pairs a submission's logged attempts with their results, by the hash of the sources.</summary>
    /// <returns>The oldest work first. Results without a log entry are treated as the oldest.</returns>
    public static IEnumerable<PastAttempt> Join(string submission, List<LoggedAttempt> logged, List<EarlierResult> results)
    {
        var unlogged = results.Select(earlier => EntryFor(submission, earlier.Result))
            .ExceptBy(logged.Select(attempt => attempt.Hash), attempt => attempt.Hash);
        foreach (var (index, attempt) in unlogged.Concat(logged).Index())
        {
            var earlier = results.Find(stored => stored.Result.SubmissionHash == attempt.Hash);
            yield return new PastAttempt(attempt, earlier?.Result)
            {
                AttemptsAgo = int.MaxValue - index,
                IsLogged = logged.Contains(attempt),
                LacksCurrentResult = earlier is null || earlier.IsOutdated,
            };
        }
    }

    /// <summary>Whether a downloaded version has the same sources.</summary>
    public bool HasSourcesOf(SubmittedVersion version) => Result is null ? version.Hash == Attempt.Hash : version.IsSourceOf(Result);

    /// <summary>Whether a downloaded version with the same sources may be this very work rather than a second upload. Only a log entry can
    /// tell the two apart.</summary>
    public bool MayBeSameAttemptAs(SubmittedVersion version) => !IsLogged || Attempt.MayBeSameAttemptAs(version);

    /// <summary>Returns a placeholder for sources that are lost.</summary>
    /// <remarks>Normally the stored result then stands in for a new one. But if the work would have to be graded first, the placeholder
    /// gets a <c>Refusal</c>: a message that marks the sources as unreadable, and says why.</remarks>
    /// <param name="isChosen">Whether the instructor has chosen this work to count. Only then is an outdated result accepted.</param>
    public InspectedSources WithoutSources(bool isChosen)
    {
        string points = Result is null ? "it was never graded" : $"an earlier release or suite gave it {Count(Result.Score, "point")}";
        string? refusal = NeedsGrade && !isChosen ? $"the results folder lacks its sources, and {points}" : null;
        return new InspectedSources { Hash = Attempt.Hash, Refusal = refusal };
    }

    private static LoggedAttempt EntryFor(string submission, LabResult result) =>
        new(submission, Login: "", Label: "", result.SubmissionHash, result.HandedInAt is { } at ? Moment.Of(at) : null, IsLate: null);
}
