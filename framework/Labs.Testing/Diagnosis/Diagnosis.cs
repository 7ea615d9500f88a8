using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The explanation of a failed run, which reports, result files and pictures all show.</summary>
/// <remarks>
/// <para>Each <i>finder</i> looks in the run's events for one kind of fact, called <i>evidence</i>. <see cref="Ranking"/> orders the facts,
/// and decides which one a report marks as the likely cause, the <i>lead</i>. <see cref="RowMerge"/> then makes one row of all facts about
/// one turn. <c>framework/HOW-TO.md</c> has the steps to add a finder to <see cref="Finders"/>, and to reword a row.</para>
/// <para>Every failure has one of six <see cref="FailureShape">shapes</see>, such as a stall or a wrong result. Most finders apply to only
/// some shapes, and return nothing for the others. For the terms <i>path</i> and <i>step</i>, see <see cref="FieldHistory"/>.</para>
/// <para>Correct runs are full of anomalies, such as a server that lags behind, so the most striking one often belongs to healthy code. So
/// the search for a cause starts at the failure. For a timeout, <see cref="WaitChain"/> follows what the late operation waits for. For a
/// failed check, <see cref="SliceFinder"/> follows the values that the failing code has read back to the code that set them.</para>
/// <para>A change must keep this rule: evidence states only what the run has recorded, and is worded as something that happened, because
/// most of it is about correct code. It never affects a verdict.</para>
/// </remarks>
/// <param name="Evidence">The facts, the most relevant one first.</param>
internal sealed record Diagnosis(FailureScene Scene, IReadOnlyList<Evidence> Evidence)
{
    // Of equally relevant evidence, that of an earlier finder comes first.
    private static readonly Func<FailureScene, IEnumerable<Evidence>>[] Finders =
    [
        RemarkFinder.Find,
        scene => (scene.Chain?.Clues ?? []).Select(new TurnText(scene).WithChanges),
        TimerFinder.Find,
        ExceptionFinder.Find,
        TrafficFinder.Find,
        ClockFinder.Find,
        SleepFinder.Find,
        scene => new ReplicaFinder(scene).Find(),
        scene => new KeyFinder(scene).Find(),
        scene => new AnswerFinder(scene).Find(),
        scene => new ValueFinder(scene).Find(),
        scene => new RoundFinder(scene).Find(),
        scene => new StallTurnFinder(scene).Find(),
        scene => new DecisionFinder(scene).FindForRefusal(),
        scene => new SliceFinder(scene).Find(),
        scene => new ShardFinder(scene).Find(),
        DeliveryFinder.Find,
        scene => new EndStateFinder(scene).Find(),
        TurningPointFinder.Find,
        scene => new DecisionFinder(scene).FindForCaller(),
        ClockFinder.Drift,
    ];

    /// <summary>The type of the exception that a finder or the chain of waits has thrown; null if there was none.</summary>
    public string? Error { get; private init; }

    /// <summary>The evidence that a report shows if it has room.</summary>
    public IEnumerable<Evidence> Shown => Evidence.Where(evidence => evidence.Relevance != Relevance.Aside);

    /// <summary>All evidence, with the calls unfolded. Equal calls stay folded, and a very long list begins with a summary.</summary>
    public IEnumerable<Evidence> InFull => Evidence.SelectMany(evidence => evidence == Lead ? [evidence] : evidence.InFull ?? [evidence]);

    /// <summary>The most relevant of the known causes; null if there is none.</summary>
    public Evidence? Cause => Evidence.FirstOrDefault(evidence => evidence.IsCause);

    /// <summary>That cause, if its kind has earned the mark; otherwise null.</summary>
    public Evidence? Lead => Cause is { } cause && Ranking.TrustIn(cause) >= Trust.Turn ? cause : null;

    // The rows that were chosen before some evidence was removed; null if none was.
    private List<Evidence>? EarlierChoice { get; init; }

    /// <summary>Explains a run. Returns null if it is untraced.</summary>
    public static Diagnosis? Of(RunResult run) => run.Trace.Count == 0 ? null : Create(run, WaitChain.Of, Finders);

    /// <summary>Explains a traced run, with the given code for its waits and its evidence.</summary>
    public static Diagnosis Create(
        RunResult run, Func<RunResult, WaitChain?> follow, IEnumerable<Func<FailureScene, IEnumerable<Evidence>>> finders)
    {
        string? failed = null;
        WaitChain? chain = null;
        Guarded(() => chain = follow(run));
        var scene = new FailureScene(run, chain);
        if (run.Failure is null || run.Failure.Violation.IsUnwritten())
            return new Diagnosis(scene, []);

        List<Evidence> found = [];
        foreach (var find in finders)
            Guarded(() => found.AddRange(find(scene)));
        return new Diagnosis(scene, RowMerge.Of(Ranking.Order(scene, found))) { Error = failed };

        void Guarded(Action step)
        {
            try
            {
                step();
            }
            catch (SystemException error)
            {
                // A bug in one step must not cost a student the others. The report says that evidence is missing.
                failed = error.GetType().Name;
            }
        }
    }

    public static List<Evidence> InOrderOfTime(IEnumerable<Evidence> evidence) =>
        [.. evidence.OrderBy(one => one.At).ThenBy(one => one.Event.Id).ThenBy(one => !one.IsOfTurn)];

    /// <summary>Returns the facts that each report, file and picture shows.</summary>
    public List<Evidence> ChooseRows() => EarlierChoice ?? RowLimit.ForTimeline(Shown);

    /// <summary>Returns the diagnosis without the lines and the messages of other code, such as a reference.</summary>
    public Diagnosis OnlyAbout(Func<SourceLine, bool> isOwn)
    {
        var own = new OwnEvidence(Scene.Index, isOwn);
        return this with { Evidence = OwnOf(Evidence), EarlierChoice = OwnOf(ChooseRows()) };

        List<Evidence> OwnOf(IEnumerable<Evidence> facts) => [.. facts.Select(own.Of).OfType<Evidence>()];
    }
}
