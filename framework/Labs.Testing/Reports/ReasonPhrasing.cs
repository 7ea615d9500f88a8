using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Phrases the reason for a failure, so that it reads the same in terminals, <c>dotnet test</c>, result files and
/// diagrams.</summary>
/// <remarks>A reason can have two parts. The <see cref="Violation"/> itself is what the failed check saw. Its
/// <see cref="Violation.Cause"/>, if any, is an earlier wrong state, seen through a <i>probe</i> (an optional interface through which a
/// student's server exposes its state). The cause is told first, and the check's finding follows after the words "After that".</remarks>
internal static class ReasonPhrasing
{
    private const string NotWritten = "not written yet";

    /// <summary>Rewrites a violation in the notation of the rest of the report, such as <c>server 0</c> for <c>raft/0</c>, and makes each
    /// of its texts a single printable line.</summary>
    public static Violation Reword(Violation found, TrialResult trial)
    {
        // "server 0" is unambiguous only if the run has a single group of servers.
        string? group = trial.ServerGroup
            ?? NodeNames.FindOnlyServerGroup(trial.Run.Trace.Where(TracedEvents.IsAtNode).Select(e => e.Node));
        // PhraseFormatter changes the notation, and Plain escapes line breaks and control characters.
        var worded = PhraseFormatter.Reword(found, group).WithTexts(TraceText.Plain);
        return worded with { Text = WithUnwrittenLabel(worded) };
    }

    /// <summary>Returns the reason why a trial failed or was inconclusive, rewritten in the same way.</summary>
    public static Violation Reword(TrialResult trial) =>
        Reword(trial.Run.Failure?.Violation ?? new Violation(trial.Run.Inconclusive ?? ""), trial);

    /// <summary>Returns the line of a report that says what went wrong: the kind of failure and the reason, beginning with the earlier
    /// wrong state if one is known.</summary>
    /// <remarks>The forms are <c>KIND: FINDING</c>, <c>safety: CAUSE. After that: FINDING</c>, and <c>CAUSE. After that, KIND: FINDING</c>.
    /// If the student simply hasn't written some code yet, the line names no kind.</remarks>
    public static string Headline(string kind, Violation found)
    {
        if (found.IsUnwritten())
            return WithUnwrittenLabel(found);
        if (found.Cause is not { } cause || cause.Text == found.Text)
            return $"{kind}: {found.Text}";
        return IsSafety(kind)
            ? $"{kind}: {cause.Text}. {AfterThatSentence(kind, found)}"
            : $"{cause.Text}. {AfterThatSentence(kind, found)}";
    }

    /// <summary>Returns the "After that" sentence, which follows the earlier wrong state and gives the check's own finding.</summary>
    /// <remarks>The kind <c>safety</c> also describes the wrong state, so it goes in front of the whole reason. A kind such as
    /// <c>liveness</c> or <c>budget</c> describes only the check's finding, so it goes into this sentence.</remarks>
    public static string AfterThatSentence(string kind, Violation found) =>
        IsSafety(kind) ? $"After that: {found.Text}" : $"After that, {kind}: {found.Text}";

    private static bool IsSafety(string kind) => kind == FailureReport.KindName(FailureKind.Safety);

    // Labels a missing method as "not written yet", unless the message says so already, as the exceptions in the starter code do. A missing
    // class needs no label, because it has a message of its own.
    private static string WithUnwrittenLabel(Violation found) =>
        found.Topic == ViolationTopic.MissingMethod && !found.Text.Contains(NotWritten, StringComparison.Ordinal)
            ? $"{NotWritten}: {found.Text}"
            : found.Text;
}
