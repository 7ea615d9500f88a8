using Labs.Grader.Grading;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Describes unusual submissions in a few words, such as one without any changes.</summary>
internal static class Standing
{
    /// <summary>Describes everything unusual about a submission, including its time; empty for most.</summary>
    public static string Of(GradedSubmission graded) => Of(
        graded,
        graded.Question?.Kind == QuestionKind.Content ? "" : StateOf(graded).Words,
        graded.Facts.Where(fact => fact.Reason is not null).Select(fact => fact.Text));

    /// <summary>Joins a submission's open question, its state, the notes on how it was read, and the facts behind its score.</summary>
    public static string Of(GradedSubmission graded, string state, IEnumerable<string> facts)
    {
        string notes = PlainText.Line(string.Join(' ', graded.Result?.Notes ?? []));
        string mark = graded.IsIncomplete ? IncompleteGrade.Mark : "";
        string notChecked = graded.Result is { NotChecked: > 0 } result ? NotChecked(result.NotChecked) : "";
        string question = graded.Question is null ? "" : $"unresolved: {graded.Question.Problem}";
        string[] texts = [question, mark, state, notChecked, notes, .. facts];
        return string.Join("; ", texts.Where(text => text.Length > 0));
    }

    /// <summary>Says how many trials were not checked, as a clause.</summary>
    public static string NotChecked(int trials) => trials == 1 ? "1 trial was not checked" : $"{trials:N0} trials were not checked";

    /// <summary>Says why a student of the roster has no submission that counts.</summary>
    public static string Of(StudentGrade grade) => grade switch
    {
        { State: GradeState.Unresolved, Recipient.Question: { } open } => $"unresolved: {open.Problem}",
        { State: GradeState.Excused } => GradeState.Excused,
        _ => GradeState.NoSubmission,
    };

    /// <summary>Explains the result as a whole, for example that the student has not started.</summary>
    /// <returns>A name that all submissions in this state share, and the explanation; both are empty for most.</returns>
    public static (string Name, string Words) StateOf(GradedSubmission graded) => graded.Result switch
    {
        null when graded.Absence == GradeState.Failed => ("the grader failed", "the grader failed"),
        _ when graded.Counted.IsCloneWithoutLab => ("the clone lacks this lab", "not started: the clone has no sources of this lab"),
        null => graded.Counted.IsUnchanged ? ("not started", "not started: the files are unchanged") : ("not graded", "not graded yet"),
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

    private static bool IsUnwritten(TestResult test) => test.Failures.Count > 0 && test.Failures.All(failure => failure.IsUnwritten);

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
