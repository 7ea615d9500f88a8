using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Words the reason of a failure. Terminals, <c>dotnet test</c>, result files and pictures all get it from here.</summary>
internal static class ReasonWords
{
    private const string NotWritten = "not written yet";

    /// <summary>Returns what a check has found, in texts of one line that name nodes and records as a timeline does.</summary>
    public static Violation Of(Violation found, TrialResult trial)
    {
        string? group = trial.ServerGroup ?? NodeNames.OnlyGroup(trial.Run.Trace.Where(TracedEvents.IsAtNode).Select(one => one.Node));
        var worded = Wording.In(found, group).WithTexts(TraceText.Plain);
        return worded with { Text = TextOf(worded) };
    }

    /// <summary>Returns the same for the reason why a trial has failed, or was not checked.</summary>
    public static Violation Of(TrialResult trial) => Of(trial.Run.Failure?.Violation ?? new Violation(trial.Run.Inconclusive ?? ""), trial);

    /// <summary>Returns the first line of a report: the kind and the reason, after the first wrong state if a probe showed one.</summary>
    public static string Headline(string kind, Violation found)
    {
        if (found.IsUnwritten())
            return TextOf(found);
        if (found.Cause is not { } cause || cause.Text == found.Text)
            return $"{kind}: {found.Text}";
        return IsSafety(kind) ? $"{kind}: {cause.Text}. {Sequel(kind, found)}" : $"{cause.Text}. {Sequel(kind, found)}";
    }

    /// <summary>Returns the sentence that follows the first wrong state. A wrong state is not a matter of time or of a budget, so such a
    /// kind stands only before what it describes.</summary>
    public static string Sequel(string kind, Violation found) =>
        IsSafety(kind) ? $"After that: {found.Text}" : $"After that, {kind}: {found.Text}";

    private static bool IsSafety(string kind) => kind == FailureReport.Word(FailureKind.Safety);

    // The skeleton's exceptions already say that code is missing, and a missing class has a separate message.
    private static string TextOf(Violation found) =>
        found.Topic == ViolationTopic.MissingMethod && !found.Text.Contains(NotWritten, StringComparison.Ordinal)
            ? $"{NotWritten}: {found.Text}"
            : found.Text;
}
