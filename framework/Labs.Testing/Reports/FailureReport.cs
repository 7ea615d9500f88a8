using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The report of a failed scenario: what is wrong, what led to it, what to read, and how to repeat it.</summary>
/// <remarks>
/// <para>This record holds the facts, and <see cref="ReportLayout"/> turns them into lines. It is built in two stages. The trial's result
/// gives the reason. If the trial is then repeated as a traced run, <see cref="WithEventsOf"/> adds the evidence.
/// The other classes of this folder word reasons and advice, and group failures that seem to have the same bug.</para>
/// <para>A change must keep this rule: a report is usable after the first stage alone, because a traced run can exceed its limits or take
/// another course.</para>
/// </remarks>
/// <param name="Kind">The kind of failure in one word, as <see cref="Word"/> writes it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record FailureReport(string Part, string Scenario, string Kind, string Reason)
{
    // The Kind of a trial that has no failure, usually because it was not checked.
    internal const string Undecided = "inconclusive";

    // The reason has two forms: this text, and its parts in Violation. Whichever was set last counts. To make the text count, the setter of
    // Reason stores null in Violation, whose getter then parses the text.
    private readonly string _sentence = Reason;

    // ---- The facts of the trial's result ---------------------------------------------------------------------------------------

    /// <summary>The parts of the reason. If they are not given, they are read from the reason and the details.</summary>
    public Violation Violation { get => field ?? Violation.Read(_sentence, Details); init; }

    /// <summary>The text of <see cref="Violation"/>. Setting it discards the parts, which are then read from the new text.</summary>
    public string Reason { get => Violation.ToString(); init => (_sentence, Violation) = (value, null!); }

    /// <summary>The trial's seed.</summary>
    public ulong Seed { get; init; }

    /// <summary>More lines, such as a stack trace.</summary>
    public string Details { get; init; } = "";

    /// <summary>The virtual time of the failure; null if the host ended the trial.</summary>
    public TimeSpan? At { get; init; }

    /// <summary>The number of failed trials, such as '3 of 17 trials failed'; empty for a single run.</summary>
    public string Count { get; init; } = "";

    /// <summary>The share of the scenario's trials that failed, in any way, from 0 to 1.</summary>
    public double Share { get; init; }

    /// <summary>The submission's line that failed, and its callers. If they are not given, they are read from the details.</summary>
    internal IReadOnlyList<CodePlace> Places { get => field ?? [.. CodePlace.WithCallersIn(Details)]; init; }

    /// <summary>The hash of the run's trace; null if another run of the trial would end at another event.</summary>
    internal ulong? TraceHash { get; init; }

    /// <summary>The run's <see cref="SearchNotes.SlowSince"/>, which a debugged run must be given.</summary>
    internal long? LoadCutoff { get; init; }

    // ---- The evidence of a traced run ------------------------------------------------------------------------------------------

    /// <summary>The last exception that a server threw, with its place; empty if there was none, or if it is the failure itself.</summary>
    public string Thrown { get; init; } = "";

    /// <summary>The last link with a line of code in the chain of a run that stalled, or else its last link; null for other failures, and
    /// if the run is untraced.</summary>
    public StallClue? Why { get; init; }

    /// <summary>What the scenario was doing when the run went wrong; by default from the diagnosis; null if unknown.</summary>
    internal string? During { get => field ?? Diagnosis?.Scene.During?.Text; init; }

    /// <summary>The file and line of <see cref="During"/>, or else of the scenario, from the repository's root; null if there is
    /// none.</summary>
    internal string? TestPlace { get => field ?? Source?.PlaceOf(Diagnosis?.Scene.During); init; }

    /// <summary>Whether the submission has written to the console, which a report doesn't show.</summary>
    internal bool HasPrinted { get; init; }

    /// <summary>The explanation; null if the run is untraced.</summary>
    internal Diagnosis? Diagnosis { get; init; }

    /// <summary>Sentences that say what the explanation lacks.</summary>
    internal IReadOnlyList<string> Notes { get; init; } = [];

    // ---- The reader's paths, commands and sources ------------------------------------------------------------------------------

    /// <summary>The file with the picture of the run; null if there is none.</summary>
    public string? Picture { get; init; }

    /// <summary>The path of the handout. If the reason doesn't name a section, the report refers to "Budget" or "What failures
    /// mean".</summary>
    public string Handout { get; init; } = "";

    /// <summary>Commands that repeat the run, to paste into a shell.</summary>
    public IReadOnlyList<string> Commands { get; init; } = [];

    /// <summary>The advice to try the suite's models; null if it has none that the trial didn't use.</summary>
    public ModelAdvice? ModelAdvice { get; init; }

    /// <summary>Converts the path of a source file into one that the reader can open.</summary>
    public Func<string, string> PathFor { get; init; } = static path => path;

    /// <summary>Returns the text of a line of the submission; null if it is unknown.</summary>
    public Func<CodePlace, string?> TextOf { get; init; } = static _ => null;

    /// <summary>Converts the path of a handout's page into one that the reader can open.</summary>
    internal Func<string, string> PagePathFor { get; init; } = static path => path;

    /// <summary>The scenario's code; null if reports don't name it.</summary>
    internal TestSource? Source { get; init; }

    /// <summary>The command that shrinks the last failure, if that is this one; otherwise null.</summary>
    internal string? ShrinkCommand { get; init; }

    // ---- Conclusions from the properties above ---------------------------------------------------------------------------------

    /// <summary>Whether the details name a line of the submission, as those of an exception or an endless loop do.</summary>
    public bool HasLine => !IsUnwritten && Places.Count > 0;

    /// <summary>Whether the submission lacks code that the scenario needs: a method throws <see cref="NotImplementedException"/>, or a
    /// handler or a class is missing.</summary>
    public bool IsUnwritten => Violation.IsUnwritten();

    /// <summary>Whether <c>labs shrink</c> can look for a shorter run that fails in the same way.</summary>
    public bool CanShrink => Kind != Undecided && IsRepeatable(Kind);

    /// <summary>The scenario's name as a sentence.</summary>
    public string Title => TraceText.Plain(Scenario.Replace('_', ' '));

    /// <summary>The reason on one line, without the references to the handout.</summary>
    public string ReasonText => TraceText.Plain(Violation.WithoutLinks());

    /// <inheritdoc cref="ReasonWords.Headline"/>
    internal string Headline => TraceText.Plain(ReasonWords.Headline(Kind, Violation));

    internal BugKey Bug => BugKey.Of(Kind, Violation, Places);

    /// <summary>The line that editors and annotations offer if there is no exception; null if none is likely to have the bug.</summary>
    internal SourceLine? ClueLine => new CodeQuote(PathFor, TextOf).LineOfBug(Diagnosis);

    /// <summary>Whether the scenario is named like a search. <see cref="Testing.Scenario.IsSearch"/> can differ.</summary>
    internal bool IsSearch => Testing.Scenario.NamesSearch(Scenario);

    // ---- Methods ---------------------------------------------------------------------------------------------------------------

    /// <summary>Whether a trial that failed in this way ends by itself, and is the same each time, so that its events are useful.</summary>
    /// <param name="kind">The kind of failure, as <see cref="Word"/> writes it.</param>
    public static bool IsRepeatable(string kind) => kind is not ("hang" or "memory" or "worker" or "nondeterministic");

    /// <summary>Whether the details of a stored failure say that code is not written yet.</summary>
    public static bool SaysUnwritten(string details) => Violation.Read("", details).IsUnwritten();

    /// <summary>Whether a trial only shows that the code of an optional scenario, which gives no points, is not written yet.</summary>
    public static bool IsLeftOut(Scenario scenario, TrialResult result)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        ArgumentNullException.ThrowIfNull(result);
        return scenario.Points == 0 && result.IsUnwritten();
    }

    /// <summary>Creates the report of a trial.</summary>
    public static FailureReport Of(Scenario scenario, TrialResult result)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        ArgumentNullException.ThrowIfNull(result);
        return WithoutEvents(scenario, result).WithEventsOf(result);
    }

    /// <summary>Adds the evidence that the events of a trial show.</summary>
    public FailureReport WithEventsOf(TrialResult traced)
    {
        ArgumentNullException.ThrowIfNull(traced);
        var diagnosis = Diagnosis.Of(traced.Run);
        // A stall's chain says what was waiting for what.
        var links = diagnosis?.Scene.Chain?.Clues ?? [];
        var link = links.LastOrDefault(link => link.Source is not null) ?? links.ElementAtOrDefault(^1);
        var why = link is null ? null : StallClue.Of(link, diagnosis!.Scene.Words);
        // If the chosen link is an exception itself, the report names no further one.
        string thrown = why?.Event.Event == EventKind.Throw ? "" : LastThrown(traced);
        return this with
        {
            Details = traced.Run.Failure is { Place: not null } exact && Word(exact.Kind) == Kind ? exact.Details : Details,
            // A result stores only the rule's name, so it lacks the limit of this check.
            Violation = Violation with { Demand = traced.Run.Failure?.Violation.Demand ?? Violation.Demand },
            Thrown = thrown,
            Why = why,
            Diagnosis = diagnosis,
            HasPrinted = traced.Console.Length > 0,
        };
    }

    /// <summary>Returns the last exception that a server threw in a traced run; empty if there was none, or if it is the failure
    /// itself.</summary>
    public static string LastThrown(TrialResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        if (result.Run.Failure is { Kind: FailureKind.Exception })
            return "";
        return ExceptionFinder.LastIn(result.Run.Trace) is { } thrown ? $"{thrown.Node} threw {thrown.Text}" : "";
    }

    /// <summary>Returns the name of a kind in reports and result files, such as <c>left-simulation</c>.</summary>
    public static string Word(FailureKind kind) => Capital().Replace(kind.ToString(), "-$0").ToLowerInvariant();

    /// <summary>Returns the lines of the report. The first is the scenario, and the others are indented.</summary>
    public IReadOnlyList<string> Lines() => Texts(new ReportLayout(this).Lines());

    /// <summary>Returns only the lines about the code that has failed, answered wrongly, or used up a budget.</summary>
    public IReadOnlyList<string> CodeLines() =>
        Texts([.. new ReportLayout(this).Frames(), .. TimelineOf(evidence => evidence.Paths.Count == 0)]);

    /// <summary>Returns only the lines about the student's fields.</summary>
    public IReadOnlyList<string> StateLines() => Texts(TimelineOf(evidence => evidence.Paths.Count > 0));

    /// <summary>Returns the report as one text.</summary>
    public override string ToString() => string.Join('\n', Lines());

    /// <summary>Creates the report of a trial, and doesn't look at its events.</summary>
    internal static FailureReport WithoutEvents(Scenario scenario, TrialResult result)
    {
        var (run, failure) = (result.Run, result.Run.Failure);
        return new FailureReport(scenario.Part, scenario.Name, failure is null ? Undecided : Word(failure.Kind), "")
        {
            Violation = ReasonWords.Of(result),
            Seed = result.Seed,
            Details = failure?.Details ?? "",
            At = failure is { Kind: FailureKind.Hang or FailureKind.Memory or FailureKind.Worker } ? null : failure?.At ?? run.VirtualTime,
            TraceHash = run.Search?.EarlyEnd == EarlyEnd.HostLimit ? null : run.TraceHash,
            LoadCutoff = run.Search?.SlowSince,
        };
    }

    /// <summary>Lists the submission's innermost frame with a line number, and its callers.</summary>
    internal IEnumerable<string> Frames() =>
        CodePlace.WithCallersIn(Details).Select(place => $"{place with { File = PathFor(place.File) }}");

    private static List<string> Texts(List<ReportLine> lines) => lines.ConvertAll(line => line.ToString());

    private List<ReportLine> TimelineOf(Func<Evidence, bool> isWanted)
    {
        if (Diagnosis is null)
            return [];
        var part = Diagnosis with { Evidence = [.. Diagnosis.Evidence.Where(isWanted)] };
        return new ReportLayout(this with { Diagnosis = part }).Timeline();
    }

    [GeneratedRegex("(?<!^)[A-Z]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Capital();
}
