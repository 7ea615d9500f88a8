using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains a failed run to the student, by picking the few facts that matter out of its long trace of events.</summary>
/// <remarks>
/// <para>For example, a get returns an old value. <see cref="Create"/> then runs four stages:</para>
/// <para>1. <see cref="FailureScene"/> works out what the failure is about: this get, and the server that answered it.</para>
/// <para>2. Each <i>finder</i> searches the trace for one kind of fact. One finds that the server restarted, another that it lost the
/// key. If facts are about a replicated log, <see cref="ResentEntryRows"/> and <see cref="SnapshotRows"/> add where the entries and
/// snapshots came from.</para>
/// <para>3. <see cref="Ranking"/> puts the loss first, and flags it as a cause.</para>
/// <para>4. <see cref="RowMerge"/> combines facts about the same occurrence, so that the restart and the loss can share a row.</para>
/// <para>The report prints the rows in order of time, and marks at most one, the <see cref="Lead"/>, with <c>&gt;</c> as the likely
/// cause.</para>
/// <para>Correct runs are full of anomalies, such as a server that lags behind. So a finder should start at the failure and work backwards,
/// instead of reporting whatever looks most striking.</para>
/// <para>Evidence must state only what the run has recorded. Word it as something that happened, without blame, because most of it is about
/// correct code. A diagnosis must never affect a verdict. <c>framework/HOW-TO.md</c> says how to add, reword and test a row.</para>
/// </remarks>
/// <param name="Evidence">The facts, the most relevant one first.</param>
internal sealed record Diagnosis(FailureScene Scene, IReadOnlyList<Evidence> Evidence)
{
    // Every finder runs for every failure, and returns nothing if it doesn't apply to the failure's shape, such as a stall (a timeout) or a
    // wrong result. The order breaks ties: among equally relevant facts, those of an earlier finder come first.
    private static readonly Func<FailureScene, IEnumerable<Evidence>>[] Finders =
    [
        RemarkFinder.Find,
        // For a timeout, the facts "A waits for B" and "B waits for C" are already in scene.Chain. They were built from events alone, so
        // WithChanges adds how the student's fields changed at those events.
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
        TwoFailuresFinder.Find,
    ];

    /// <summary>The type name of the last exception that a finder or the search for waits threw; null if none threw.</summary>
    public string? Error { get; private init; }

    /// <summary>The candidates for the rows of an ordinary report: all facts except those that only a verbose report shows.</summary>
    public IEnumerable<Evidence> ShownRows => Evidence.Where(evidence => evidence.Relevance != Relevance.Aside);

    /// <summary>The rows of a verbose report: all evidence, with each row that sums up several calls expanded.</summary>
    /// <remarks>Equal calls still share a row, and a very long list of calls begins with a summary. The <see cref="Lead"/> is never
    /// expanded, because the report needs that very row to put its <c>&gt;</c> on.</remarks>
    public IEnumerable<Evidence> VerboseRows =>
        Evidence.SelectMany(evidence => evidence == Lead ? [evidence] : evidence.VerboseRows ?? [evidence]);

    /// <summary>The most relevant fact that may have caused the failure, even if it is too uncertain to be marked; null if there is
    /// none.</summary>
    public Evidence? Cause => Evidence.FirstOrDefault(evidence => evidence.IsCause);

    /// <summary>The <see cref="Cause"/>, if it is reliable enough for the report to mark it with <c>&gt;</c>; otherwise null.</summary>
    /// <remarks>It is reliable enough if causes of its kind usually point at least to the node and the moment at which the buggy code ran,
    /// or to the fault that exposed the bug. <see cref="Trust.Turn"/> is that level of precision.</remarks>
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
        // There is nothing to explain if the run passed, or failed only because the student hasn't written the code yet. And nothing
        // can be explained without the event that the check objects to.
        if (run.Failure is null || run.Failure.Violation.IsUnwritten() || scene.Loss == EventLoss.Subject)
            return new Diagnosis(scene, []);

        List<Evidence> found = [];
        foreach (var find in finders)
            Guarded(() => found.AddRange(find(scene)));
        Guarded(() => found.AddRange(new ResentEntryRows(scene).AddTo(found)));
        Guarded(() => found.AddRange(new SnapshotRows(scene).AddTo(found)));
        var rows = RowMerge.MergeAll(Ranking.RankFacts(scene, found));
        return new Diagnosis(scene, rows.ConvertAll(row => InterruptedSave.Mention(scene, row))) { Error = errorType };

        void Guarded(Action step)
        {
            try
            {
                step();
            }
            catch (SystemException error)
            {
                // A bug in one finder must not cost the student the evidence of the others. The report says that evidence is missing.
                // SystemException covers what such bugs typically throw, such as a null reference, a missing key or an empty sequence.
                errorType = error.GetType().Name;
            }
        }
    }

    /// <summary>Sorts evidence for a timeline.</summary>
    /// <remarks>Among rows about the same event, the one that describes the node's whole reaction to it comes first.</remarks>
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
