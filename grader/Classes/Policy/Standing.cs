using Labs.Grader.Grading;
using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Describes unusual submissions in a few words, such as one without any changes.</summary>
internal static class Standing
{
    /// <summary>Describes everything unusual about a submission, including its time; empty for most.</summary>
    public static string Of(GradedSubmission graded, CourseRules rules) =>
        Joined(HoldOf(graded), graded.Hold?.Kind == QuestionKind.Content ? "" : StateOf(graded).Words, NotesOn(graded, rules));

    /// <summary>Says why a student of the roster has no submission that counts.</summary>
    public static string Of(Recipient recipient) => recipient.Case is { } open ? $"unresolved: {open.Problem}" : "no submission";

    /// <summary>Says why a submission's points don't count yet; empty if they do.</summary>
    public static string HoldOf(GradedSubmission graded) => graded.Hold is null ? "" : $"unresolved: {graded.Hold.Problem}";

    /// <summary>Describes how a submission was read, and whether it was late; empty for most.</summary>
    public static string NotesOn(GradedSubmission graded, CourseRules rules) => Joined(
        PlainText.Line(string.Join(' ', graded.Result?.Notes ?? [])),
        graded.Counted.Ignored.Count == 0 || graded.Hold?.Kind == QuestionKind.Version ? "" : $"not graded: {NameList.Of(graded.Counted.Ignored, ", ")}",
        graded switch
        {
            { DaysLate: > 0, Result: { } result } => $"{Count(graded.DaysLate, "day")} late, {result.Score} points before",
            { HandedInAt: null, Hold: null, Counted.IsLate: true } => "marked as late by Canvas",
            { Result: not null } when rules.HasNoTime(graded) => "time unknown, so counted as on time",
            _ => "",
        });

    /// <summary>Explains the result as a whole, for example that the student has not started.</summary>
    /// <returns>A name that all submissions in this state share, and the explanation; both are empty for most.</returns>
    public static (string Name, string Words) StateOf(GradedSubmission graded) => graded.Result switch
    {
        null => ("the grader failed", "the grader failed"),
        // If the first line is only a heading, the next one has the reason.
        { Refusal: { } refusal } => (
            graded.Counted.Refusal is null ? "doesn't compile, or breaks a rule" : "can't be opened",
            PlainText.Line(string.Join(' ', refusal.Split('\n').Take(2)).Trim())),
        { Score: 0 } when graded.Counted.IsUnchanged => ("not started", "not started: the files are unchanged"),
        var result when result.Tests.All(IsUnwritten) => ("not started", "not started: no part is written yet"),
        var result when result.Tests.All(test => test.Failures.Count > 0) && Causes(result) is [var cause]
            && InWords(cause) is { Length: > 0 } words =>
            ("fails in every scenario", words),
        _ => ("", ""),
    };

    /// <summary>Names the cause of a final score that is 0 or missing; null for any other.</summary>
    public static string? CauseOf(Grade grade, GradedSubmission? graded) => grade.Score > 0 ? null
        : grade.Score is not null && grade.Recipient.Adjustments.Count > 0 ? "0 points, after an adjustment"
        : graded is null ? grade.State == GradeState.NoSubmission ? "No submission" : "No final score, unresolved"
        : grade.Score is null ? $"No final score, {(graded.Hold is { Kind: not QuestionKind.Content } ? "unresolved" : StateOf(graded).Name)}"
        : graded.Result?.Score > 0 ? "0 points, too late"
        : $"0 points, {(StateOf(graded).Name is { Length: > 0 } name ? name : "fails in every scenario")}";

    private static bool IsUnwritten(TestResult test) => test.Failures.Count > 0 && test.Failures.All(failure => failure.IsUnwritten);

    private static string Joined(params string[] texts) => string.Join("; ", texts.Where(text => text.Length > 0));

    private static TrialFailure[] Causes(LabResult result) =>
        [.. result.Tests.Select(test => test.Failures[0]).DistinctBy(FailureCause.Of)];

    private static string InWords(TrialFailure failure) => failure.Kind switch
    {
        "busy-loop" => "is stuck in a loop in every scenario",
        "hang" => "hangs in every scenario",
        "memory" => "runs out of memory in every scenario",
        _ when FailureCause.IsJudgement(failure) => "",
        _ => PlainText.Line($"fails in every scenario: {failure.Reason}"),
    };
}
