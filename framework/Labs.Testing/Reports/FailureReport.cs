using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The report of a failed scenario in about ten lines: what happened, where in the code, what to read, and how to repeat
/// it.</summary>
/// <param name="Part">The scenario's part.</param>
/// <param name="Scenario">The scenario's name.</param>
/// <param name="Kind">The kind of failure in one word, as <see cref="Word"/> writes it.</param>
/// <param name="Reason">A description of the failure.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial record FailureReport(string Part, string Scenario, string Kind, string Reason)
{
    private const int LinesMax = 10;
    private const int ScreenWidth = 80;
    private const int LabelWidth = 11;
    private const string Undecided = "inconclusive";
    private const string NotWritten = "not written yet";

    private readonly string _sentence = Reason;

    /// <summary>The parts of the reason. If they are not given, they are read from the reason and the details.</summary>
    public Violation Violation { get => field ?? Violation.Read(_sentence, Details); init; }

    /// <summary>A description of the failure.</summary>
    public string Reason { get => Violation.ToString(); init => (_sentence, Violation) = (value, null!); }

    /// <summary>The trial's seed.</summary>
    public ulong Seed { get; init; }

    /// <summary>More lines, such as a stack trace.</summary>
    public string Details { get; init; } = "";

    /// <summary>The virtual time of the failure; null if the host ended the trial.</summary>
    public TimeSpan? At { get; init; }

    /// <summary>The number of failed trials, such as '3 of 17 trials failed'; empty for a single run.</summary>
    public string Count { get; init; } = "";

    /// <summary>The last exception that a server threw, with its place; empty if there was none, or if it is the failure itself.</summary>
    public string Thrown { get; init; } = "";

    /// <summary>The last link with a line of code in the chain of a run that stalled, or else its last link; null for other failures, and
    /// if the run has kept no events.</summary>
    public StallClue? Why { get; init => (field, Chain) = (value, null); }

    /// <summary>The share of the scenario's trials that failed in this way, from 0 to 1.</summary>
    public double Share { get; init; }

    /// <summary>Whether the details name a line of the submission, as those of an exception or an endless loop do.</summary>
    public bool HasLine => !IsUnwritten && Frame().Length > 0;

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

    /// <summary>Whether the submission lacks code that the scenario needs: a method throws <see cref="NotImplementedException"/>, or a
    /// handler or a class is missing.</summary>
    public bool IsUnwritten => Violation.IsUnwritten();

    /// <summary>Whether <c>labs shrink</c> can look for a shorter run that fails in the same way.</summary>
    public bool CanShrink => Kind != Undecided && IsRepeatable(Kind);

    /// <summary>The scenario's name as a sentence.</summary>
    public string Title => TraceText.Plain(Scenario.Replace('_', ' '));

    /// <summary>The reason on one line, without the references to the handout.</summary>
    public string ReasonText => TraceText.Plain(Violation.WithoutLinks());

    /// <summary>Whether the submission has written to the console, which a report doesn't show.</summary>
    private bool HasPrinted { get; init; }

    /// <summary>The optional interface that the submission lacks, if it could explain this kind of failure; otherwise null.</summary>
    private string? MissingProbe { get; init; }

    /// <summary>The whole chain that ends in <see cref="Why"/>; null if only that link is known.</summary>
    private Stall? Chain { get; init; }

    /// <summary>The messages that have broken a budget; null for other failures, and if the run has kept no events.</summary>
    private TrafficTable? Traffic { get; init; }

    /// <summary>The call or the message that led to an exception; empty if none is known.</summary>
    private string Input { get; init; } = "";

    /// <summary>The sentences about the source of a wrong answer; none for other failures, and if the run has kept no events.</summary>
    private IReadOnlyList<StallClue> Answer { get; init; } = [];

    /// <summary>The lines that an editor should offer if there is no exception, the most telling one first.</summary>
    internal IEnumerable<SourceLine> ClueLines =>
        Answer.Reverse().OrderBy(clue => clue.IsAside).Append(Why).Select(clue => clue?.Source).OfType<SourceLine>().Distinct();

    /// <summary>The observations about the student's fields; none if the run has not recorded them.</summary>
    private IReadOnlyList<StateFact> Facts { get; init; } = [];

    /// <summary>Whether the fields are missing, because reading them failed or took too long.</summary>
    internal bool LacksFields { get; init; }

    internal bool IsSearch => Testing.Scenario.NamesSearch(Scenario);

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
        var (run, failure) = (result.Run, result.Run.Failure);
        return new FailureReport(scenario.Part, scenario.Name, failure is null ? Undecided : Word(failure.Kind), "")
        {
            Violation = failure?.Violation ?? new Violation(run.Inconclusive ?? ""),
            Seed = result.Seed,
            Details = failure?.Details ?? "",
            At = failure is { Kind: FailureKind.Hang or FailureKind.Memory or FailureKind.Worker } ? null : failure?.At ?? run.VirtualTime,
        }.WithEventsOf(result);
    }

    /// <summary>Adds what only the events of a trial show: a lost exception, the reason of a stall, and who used up a budget.</summary>
    public FailureReport WithEventsOf(TrialResult traced)
    {
        ArgumentNullException.ThrowIfNull(traced);
        var stall = Stall.In(traced.Run);
        var why = stall?.Clues.LastOrDefault(clue => clue.Source is not null) ?? stall?.Clues[^1];
        string thrown = why?.Event.Event == EventKind.Throw ? "" : LastThrown(traced);
        return this with
        {
            Details = traced.Run.Failure is { Place: not null } exact && Word(exact.Kind) == Kind ? exact.Details : Details,
            Thrown = thrown,
            Why = why,
            Chain = stall,
            Answer = WrongAnswer.In(traced.Run),
            Facts = StateFacts.In(traced.Run),
            Input = LastInput.Of(traced.Run),
            Traffic = TrafficTable.Of(traced.Run),
            MissingProbe = MissingProbeIn(traced.Run),
            HasPrinted = traced.Console.Length > 0,
        };
    }

    /// <summary>Returns the last exception that a server threw in a run with events; empty if there was none, or if it is the failure
    /// itself.</summary>
    public static string LastThrown(TrialResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        if (result.Run.Failure is { Kind: FailureKind.Exception })
            return "";
        TraceEvent[] thrown = [.. result.Run.Trace.Where(happened => happened.Event == EventKind.Throw)];
        if (thrown is not [.., var last])
            return "";
        // Each 'await' on its way throws the exception again. Only the first time shows the line that threw it.
        var first = thrown.Where(one => (one.Node, one.At, one.Type) == (last.Node, last.At, last.Type)).MinBy(one => one.Source is null)!;
        return $"{last.Node} threw {first.Text}";
    }

    /// <summary>Returns the name of a kind in reports and result files, such as <c>left-simulation</c>.</summary>
    public static string Word(FailureKind kind) => Capital().Replace(kind.ToString(), "-$0").ToLowerInvariant();

    /// <summary>Returns the lines of the report. The first is the scenario, and the others are indented.</summary>
    public IReadOnlyList<string> Lines()
    {
        List<string> after = [];
        Add(after, "why", WhyLines());
        after.AddRange(CodeLines());
        int stateAt = after.Count;
        Add(after, "also", TraceText.Plain(Place().Replace(Thrown, place => $" in {PathFor(place.Groups["file"].Value)}:line ")));
        Add(after, "rule", Violation.RuleText());
        Add(after, "read", Violation.FirstSection() ?? Explanation());
        Add(after, "picture", Picture ?? "");
        Add(after, "console", HasPrinted && Picture is not null ? "the lines that your code has printed are in the picture" : "");
        foreach (string command in Commands)
            Add(after, "run", command);

        List<string> lines = [$"{Title} (part {Part})", .. IsUnwritten ? ByClauses($"  {MissingCode()}") : [$"  {Kind}: {ReasonText}"]];
        if (!IsUnwritten && Counted() is { Length: > 0 } counted)
            lines.Add($"  {counted}");
        lines.AddRange(Shorten([.. Evidence()], Math.Max(1, LinesMax - lines.Count - after.Count)));
        // The facts take no room from the evidence.
        after.InsertRange(stateAt, StateLines());
        if (MissingProbe is not null)
            Add(after, "probe", $"if you implement the optional {MissingProbe}, this report can name the first wrong state of a server");
        Add(after, "model", ModelAdvice?.For(this) ?? "");
        return [.. lines, .. after];
    }

    /// <summary>Returns only the lines about the code that has failed, answered wrongly, or used up a budget.</summary>
    public IReadOnlyList<string> CodeLines()
    {
        List<string> lines = [];
        Add(lines, "code", Callers().Prepend(Code()));
        Add(lines, "input", TraceText.Plain(Input));
        Add(lines, "answer", TraceText.Plain(string.Join(' ', Answer.Select(clue => Sentence(clue, isQuoted: !clue.IsAside)))));
        Add(lines, "sent", Traffic?.Lines(PathFor).Select(TraceText.Plain) ?? []);
        return lines;
    }

    /// <summary>Returns only the lines about the student's fields.</summary>
    public IReadOnlyList<string> StateLines()
    {
        List<string> lines = [];
        int room = Answer.Count > 0 ? StateFacts.FactsMax - 1 : StateFacts.FactsMax;
        Add(lines, "state", Facts.Take(room).Select(fact => TraceText.Plain(fact.Text)));
        return lines;
    }

    /// <summary>Returns the report as one text.</summary>
    public override string ToString() => string.Join('\n', Lines());

    private static void Add(List<string> lines, string title, string text)
    {
        if (text.Length > 0)
            lines.Add($"  {title,-7}  {text}");
    }

    private static void Add(List<string> lines, string title, IEnumerable<string> texts)
    {
        foreach (var (i, text) in texts.Index())
            Add(lines, i == 0 ? title : "", text);
    }

    // The text of the innermost line, and the lines that have led there.
    private IEnumerable<string> Callers()
    {
        if (IsUnwritten || CodePlace.In(Details) is not { } place)
            yield break;
        if (TextOf(place) is { } text)
            yield return $"  {TraceText.Plain(text.Trim())}";
        foreach (string caller in Frames().Skip(1))
            yield return $"called from {caller}";
    }

    private static string? MissingProbeIn(RunResult run) => run.Failure is { Kind: FailureKind.Safety or FailureKind.Liveness, Cause: null }
        ? run.Trace.SelectMany(happened => happened.State ?? []).FirstOrDefault(value => value.Role == StateRole.MissingProbe)?.Name
        : null;

    private IEnumerable<string> WhyLines() =>
        Why is null ? [] : (Chain ?? new Stall(null, [Why])).Lines(clue => Sentence(clue, isQuoted: clue == Why));

    private string Sentence(StallClue clue, bool isQuoted) => clue.Sentence(PathFor, isQuoted ? TextOf : null);

    // The skeleton's exceptions already say that code is missing, and a missing class has a separate message.
    private string MissingCode() =>
        Violation.Topic != ViolationTopic.MissingMethod || ReasonText.Contains(NotWritten, StringComparison.Ordinal)
            ? ReasonText
            : $"{NotWritten}: {ReasonText}";

    // A student's first report must fit a small terminal.
    private static string[] ByClauses(string line) =>
        line.Length > ScreenWidth && line.Split("; ", 2) is [var what, var fix] ? [$"{what};", $"  {fix}"] : [line];

    private string Explanation()
    {
        if (Handout.Length == 0 || IsUnwritten || Kind == Undecided)
            return Handout;
        return $"{Handout}#{(Kind == Word(FailureKind.Budget) ? "budget" : "what-failures-mean")}";
    }

    // The reason usually names a method that is not written yet, so its name needn't make the line too long for a terminal.
    private string Code() => IsUnwritten && LabelWidth + Frame().Length > ScreenWidth && CodePlace.In(Details) is { } place
        ? $"{PathFor(place.File)}:{place.Line}"
        : Frame();

    private string Counted()
    {
        string when = At is { } at ? $"at {TraceText.Time(at)} of virtual time" : "";
        return string.Join(", ", new[] { Count, when }.Where(text => text.Length > 0));
    }

    /// <summary>Finds the submission's innermost frame with a line number; empty if there is none.</summary>
    internal string Frame() => Frames().FirstOrDefault("");

    /// <summary>Lists that frame and its callers.</summary>
    internal IEnumerable<string> Frames() =>
        CodePlace.WithCallersIn(Details).Select(place => $"{place with { File = PathFor(place.File) }}");

    private string[] Shorten(string[] evidence, int linesMax) => evidence.Length <= linesMax
        ? evidence
        : [.. evidence.Take(linesMax - 1), $"  | ... {evidence.Length - linesMax + 1} more lines{(Picture is null ? "" : " in the picture")}"];

    // Details without a stack trace explain the suite's verdict.
    private IEnumerable<string> Evidence() => IsUnwritten || Details.Contains("\n   at ", StringComparison.Ordinal)
        ? []
        : Details.Split('\n').Where(line => line.Trim().Length > 0 && !line.TrimStart().StartsWith("at ", StringComparison.Ordinal))
            .Select(line => $"  | {TraceText.Plain(line.TrimEnd())}");

    [GeneratedRegex("(?<!^)[A-Z]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Capital();

    [GeneratedRegex(@" in (?<file>.+):line (?=\d+$)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Place();
}
