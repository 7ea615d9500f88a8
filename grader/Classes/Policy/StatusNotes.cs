using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Writes the short status notes that tell the instructor what is unusual about a submission, such as "not started" or "hangs in
/// every scenario".</summary>
/// <remarks>Some notes quote the student's compiler errors or failures, so that text goes through <c>PlainText.Line</c>, which makes it
/// safe to print on one line.</remarks>
internal static class StatusNotes
{
    /// <summary>Describes everything unusual about a submission, including lateness; empty if nothing is unusual.</summary>
    /// <remarks>The state (<see cref="StateOf"/>) is left out if the submission can't be opened (<see cref="QuestionKind.Content"/>),
    /// because the open question to the instructor already says so. <c>Facts</c> are the clauses that explain the score, such as "2 days
    /// late". Only those that the instructor should check are included.</remarks>
    public static string Describe(GradedSubmission graded) => Describe(
        graded,
        graded.Question?.Kind == QuestionKind.Content ? "" : StateOf(graded).Words,
        graded.Facts.Where(fact => fact.ReviewReason is not null).Select(fact => fact.Text));

    /// <summary>Joins the given state and facts with the submission's open question and the grader's notes.</summary>
    public static string Describe(GradedSubmission graded, string state, IEnumerable<string> facts)
    {
        string notes = PlainText.Line(string.Join(' ', graded.Result?.Notes ?? []));
        // A result is incomplete if it was graded without the course's hidden scenarios.
        string incomplete = graded.IsIncomplete ? IncompleteGrade.Mark : "";
        string notChecked = graded.Result is { NotChecked: > 0 } result ? NotChecked(result.NotChecked) : "";
        string question = graded.Question is null ? "" : $"unresolved: {graded.Question.Problem}";
        string[] texts = [question, incomplete, state, notChecked, notes, .. facts];
        return string.Join("; ", texts.Where(text => text.Length > 0));
    }

    /// <summary>Says how many trials ended without passing or failing, for example because they reached a size limit.</summary>
    public static string NotChecked(int trials) => trials == 1 ? "1 trial was not checked" : $"{trials:N0} trials were not checked";

    /// <summary>Says why a student of the roster has no submission that counts.</summary>
    public static string Describe(StudentGrade grade) => grade switch
    {
        { State: GradeState.Unresolved, Recipient.Question: { } open } => $"unresolved: {open.Problem}",
        { State: GradeState.Excused } => GradeState.Excused,
        _ => GradeState.NoSubmission,
    };

    /// <summary>Recognizes a state that explains the whole result, such as a student who has not started. The first match wins.</summary>
    /// <returns>A short <c>Name</c> by which submissions in the same state can be grouped, and <c>Words</c> that describe this particular
    /// submission. Both are empty for an ordinary result.</returns>
    public static (string Name, string Words) StateOf(GradedSubmission graded) => graded.Result switch
    {
        // Result is null if the grader failed, or if the work has not been graded yet.
        null when graded.NoResultReason == GradeState.Failed => ("the grader failed", "the grader failed"),
        // CountedVersion is the upload or commit that counts for the score. It is "unchanged" if all its files are still the starter code.
        _ when graded.CountedVersion.IsCloneWithoutLab => ("the clone lacks this lab", "not started: the clone has no sources of this lab"),
        null => graded.CountedVersion.IsUnchanged
            ? ("not started", "not started: the files are unchanged")
            : ("not graded", "not graded yet"),
        // The result's Refusal says why no trial was run. The version has a Refusal of its own only if its files couldn't even be read. The
        // message's first line may be only a heading, so include the second line too.
        { Refusal: { } refusal } => (
            graded.CountedVersion.Refusal is null ? "doesn't compile, or breaks a rule" : "can't be opened",
            PlainText.Line(string.Join(' ', refusal.Split('\n').Take(2)).Trim())),
        { Score: 0 } when graded.CountedVersion.IsUnchanged => ("not started", "not started: the files are unchanged"),
        var result when result.Tests.All(IsUnwritten) => ("not started", "not started: no part is written yet"),
        // Every scenario (Tests has one entry for each) fails from the same cause, which suggests a single bug.
        var result when result.Tests.All(test => test.Failures.Count > 0) && DistinctCauses(result) is [var cause]
            && DescribeCommonCause(cause) is { Length: > 0 } words =>
            ("fails in every scenario", words),
        _ => ("", ""),
    };

    // Whether the scenario fails only because this lab's code is missing, as when a method still throws NotImplementedException.
    private static bool IsUnwritten(TestResult test) =>
        test.Failures.Count > 0 && test.Failures.All(failure => failure is { IsUnwritten: true, MissingLab: null });

    // Takes the first failure of each scenario, and keeps one per underlying bug. Every scenario must have a failure.
    private static TrialFailure[] DistinctCauses(LabResult result) =>
        [.. result.Tests.Select(test => test.Failures[0]).DistinctBy(FailureCause.KeyOf)];

    // Returns "" if the cause deserves no special state. That is the case for a "judgement": a failed check of the test suite, such as a
    // safety violation, as opposed to an exception or a hang in the student's code.
    private static string DescribeCommonCause(TrialFailure failure) => failure.Kind switch
    {
        "busy-loop" => "is stuck in a loop in every scenario",
        "hang" => "hangs in every scenario",
        "memory" => "runs out of memory in every scenario",
        _ when FailureCause.IsJudgement(failure) => "",
        _ => PlainText.Line($"fails in every scenario: {failure.Reason}"),
    };
}
