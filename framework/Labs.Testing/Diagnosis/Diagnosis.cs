using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a failed run to the student, by picking the few facts that matter out of its long trace of events.</summary>
/// <remarks>
/// <para>Reports, result files and pictures all show the same diagnosis. It is built in stages. <see cref="FailureScene"/> works out what
/// the failure is about. Each <i>finder</i> then searches the trace for one kind of fact, called <i>evidence</i>. <see cref="Ranking"/>
/// orders the facts and decides which are causes. Finally, <see cref="RowMerge"/> combines facts about the same occurrence into one row of
/// the report. <c>framework/HOW-TO.md</c> says how to add a finder or reword a row.</para>
/// <para>Correct runs are full of anomalies, such as a server that lags behind, and the most striking anomaly often belongs to healthy
/// code. The search for a cause therefore starts at the failure and works backwards. For a timeout, <see cref="WaitChain"/> follows what
/// the late operation is waiting for. For a failed check, <see cref="SliceFinder"/> traces the values that the failing code read back to
/// the code that set them.</para>
/// <para>Evidence must state only what the run has recorded. Word it as something that happened, without blame, because most of it is about
/// correct code. A diagnosis must never affect a verdict.</para>
/// </remarks>
/// <param name="Evidence">The facts, the most relevant one first.</param>
internal sealed record Diagnosis(FailureScene Scene, IReadOnlyList<Evidence> Evidence)
{
    // Every finder runs for every failure, and returns nothing if it doesn't apply to the failure's shape, such as a stall (a timeout) or a
    // wrong result. The order breaks ties: among equally relevant facts, those of an earlier finder come first.
    private static readonly Func<FailureScene, IEnumerable<Evidence>>[] Finders =
    [
        RemarkFinder.Find,
        // The links of a stall's chain of waits. WithChanges adds the changed fields to the links that ask for them.
        scene => (scene.Chain?.Clues ?? []).Select(new TurnRows(scene).WithChanges),
        TimerFinder.Find,
        ExceptionFinder.Find,
        TrafficFinder.Find,
        ClockFinder.Find,
        SleepFinder.Find,
        scene => new ReplicaFinder(scene).Find(),
        scene => new KeyFinder(scene).Find(),
        scene => new ResultOriginFinder(scene).Find(),
        scene => new ValueFinder(scene).Find(),
        scene => new WrongVoteFinder(scene).Find(),
        scene => new LastMessagesFinder(scene).Find(),
        scene => new DecisionFinder(scene).FindForRefusal(),
        scene => new SliceFinder(scene).Find(),
        scene => new ShardFinder(scene).Find(),
        DeliveryFinder.Find,
        scene => new EndStateFinder(scene).Find(),
        RecentFaultFinder.Find,
        scene => new DecisionFinder(scene).FindForCaller(),
        ClockFinder.FindDrift,
    ];

    /// <summary>The type name of the last exception that a finder or the search for waits threw; null if none threw.</summary>
    public string? Error { get; private init; }

    /// <summary>The evidence that an ordinary report shows if it has room. Only a verbose report shows the asides.</summary>
    public IEnumerable<Evidence> ShownRows => Evidence.Where(evidence => evidence.Relevance != Relevance.Aside);

    /// <summary>The rows of a verbose report: all evidence, with each row that sums up several calls expanded.</summary>
    /// <remarks>Equal calls still share a row, and a very long list of calls begins with a summary. The <see cref="Lead"/> is never
    /// expanded, because it carries the mark.</remarks>
    public IEnumerable<Evidence> VerboseRows =>
        Evidence.SelectMany(evidence => evidence == Lead ? [evidence] : evidence.VerboseRows ?? [evidence]);

    /// <summary>The most relevant of the known causes; null if there is none.</summary>
    public Evidence? Cause => Evidence.FirstOrDefault(evidence => evidence.IsCause);

    /// <summary>The row that a report marks as the likely cause; null if there is no cause, or if its kind is too unreliable.</summary>
    /// <remarks><see cref="Trust.Turn"/> means that the buggy code usually ran on the row's node at the row's time, or that the row shows
    /// the fault which that code mishandles.</remarks>
    public Evidence? Lead => Cause is { } cause && Ranking.TrustIn(cause) >= Trust.Turn ? cause : null;

    // The result of ChooseRows in a copy that RedactForeignCode has made; null in any other diagnosis.
    private List<Evidence>? RedactedRows { get; init; }

    /// <summary>Explains a run. Returns null if the run has no trace.</summary>
    public static Diagnosis? Of(RunResult run) => run.Trace.Count == 0 ? null : Create(run, WaitChain.Of, Finders);

    /// <summary>Explains a traced run with the given stages, which tests can replace.</summary>
    /// <param name="follow">Finds what a stalled run is waiting for, and returns null for other runs.</param>
    public static Diagnosis Create(
        RunResult run, Func<RunResult, WaitChain?> follow, IEnumerable<Func<FailureScene, IEnumerable<Evidence>>> finders)
    {
        string? errorType = null;
        WaitChain? chain = null;
        Guarded(() => chain = follow(run));
        var scene = new FailureScene(run, chain);
        // There is nothing to explain if the run passed, or failed only because the student hasn't written the code yet.
        if (run.Failure is null || run.Failure.Violation.IsUnwritten())
            return new Diagnosis(scene, []);

        List<Evidence> found = [];
        foreach (var find in finders)
            Guarded(() => found.AddRange(find(scene)));
        return new Diagnosis(scene, RowMerge.MergeAll(Ranking.RankFacts(scene, found))) { Error = errorType };

        void Guarded(Action step)
        {
            try
            {
                step();
            }
            catch (SystemException error)
            {
                // A bug in one finder must not cost the student the evidence of the others. The report says that evidence is missing.
                errorType = error.GetType().Name;
            }
        }
    }

    /// <summary>Sorts evidence for a timeline.</summary>
    /// <remarks>At the same event, the row about the whole <i>turn</i> (a node's reaction to one input) comes first.</remarks>
    public static List<Evidence> InOrderOfTime(IEnumerable<Evidence> evidence) =>
        [.. evidence.OrderBy(one => one.At).ThenBy(one => one.Event.Id).ThenBy(one => !one.DescribesTurn)];

    /// <summary>Returns the facts for which a report has room. Reports, files and pictures all show this same selection.</summary>
    public List<Evidence> ChooseRows() => RedactedRows ?? RowLimit.ForTimeline(ShownRows);

    /// <summary>Returns a copy without the source lines and messages of code that isn't the student's, such as our secret solution of an
    /// earlier lab.</summary>
    public Diagnosis RedactForeignCode(Func<SourceLine, bool> isOwn)
    {
        var redactor = new EvidenceRedactor(Scene.Index, isOwn);
        // Choose the rows before redacting them, because ChooseRows can replace facts with a summary row, which must be redacted, too.
        return this with { Evidence = Redacted(Evidence), RedactedRows = Redacted(ChooseRows()) };

        List<Evidence> Redacted(IEnumerable<Evidence> facts) => [.. facts.Select(redactor.Redact).OfType<Evidence>()];
    }
}
