using Labs.Simulation;

namespace Labs.Testing;

// A change must keep this rule: replaying the recorded steps repeats the run. So steps are plain methods that run the event loop
// themselves, and add no events of their own. The trial's last phase, and whatever makes a trial large, are steps too, and a replay doesn't
// derive them from the seed. So shrinking can remove them. Each step enforces the fault model itself, so even a shrunk or edited plan has
// only faults that the lab allows.

/// <summary>A scenario that takes random steps, to find bugs that no scenario with fixed steps was written for.</summary>
/// <remarks>
/// <para>Each trial <i>draws</i> (chooses at random) a list of steps, its <i>plan</i>, and then repairs all faults. The search treats the
/// solution as a black box: it sees the types of messages, and effects such as saves, but not their content. The steps are drawn while the
/// trial runs, so a fault can be aimed at what has just happened, such as a commit. A <i>point</i> is such a moment within a step: before a
/// message arrives, or after an effect.</para>
/// <para>A search runs in one of two modes. Usually the clocks run, and each message arrives unless a step takes it. After
/// <see cref="StopClocks"/>, the clocks stand still and messages wait, so that only steps fire timers and deliver messages.</para>
/// <para>An <i>exhaustive search</i> draws nothing. It replays a small situation, a <i>start</i> (<see cref="DefineStart"/>), again and
/// again, and adds the steps that <see cref="ListAt"/> names at its points.</para>
/// <para>A lab derives its own search. The constructor states the fault model (<see cref="Faults"/>) and defines the lab's
/// <see cref="Steps"/>. <see cref="Draw"/> calls steps, and <see cref="FinishAsync"/> demands progress after the repair. The cluster's
/// invariants run after every event, as in any scenario.</para>
/// <para>Drawing may look at the world, but only steps may change it. A plan that is replayed or shrunk is not drawn at all, so whatever
/// the checks need must be recorded by steps.</para>
/// </remarks>
/// <example>
/// <code>
/// [Scenario(Part = "A")]
/// public Task Search_for_lost_values(StoreCluster cluster) => new StoreSearch(cluster).RunAsync();
/// </code>
/// </example>
public abstract class PlanSearch
{
    private const string StartWord = "start: ";

    private readonly Cluster _cluster;
    private readonly PlanRun _run;
    private readonly SearchInterceptor _interceptor;
    private readonly SearchTies _ties;
    private readonly List<(NodeHandle Client, Task Done)> _operations = [];
    private readonly List<(string Name, Func<SearchPoint?, bool> Holds)> _unreached = [];
    private readonly Dictionary<string, bool> _wasReached = [];
    private readonly List<Action> _starts = [];
    private bool _isRepaired;

    /// <summary>Creates a search that allows no faults yet.</summary>
    protected PlanSearch(Cluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        (_cluster, World) = (cluster, cluster.World);
        World.Kernel.Deviations?.IsPlanned = true;
        _run = new PlanRun(World, DrawAllAt, World.Kernel.Checks.IsProbed ? CheckCoverage : null);
        _interceptor = new SearchInterceptor(World, _run);
        Dice = new Dice(World.RandomFor("plan"));
        Steps = new StepKinds(_run);

        // If a text fits several kinds of step, the one that was defined first wins. Time, Faults, Messages and _ties define their usual
        // steps here, before the lab does. The other steps, such as those of Scale and Endings, are defined when the lab asks for them.
        Time = new SearchTime(World, _run, _interceptor, Steps);
        Faults = new SearchFaults(World, _interceptor, Steps, Time);
        Messages = new SearchMessages(World, _run, _interceptor, Steps, Faults, Time);
        RandomFaults = new RandomFaults(World, Dice, Faults, Messages, Time);
        Parts = new SearchParts(cluster, _run, _interceptor, Steps, Time, Faults, Messages, RandomFaults, () => PendingOperations);
        Scale = new SearchScale(Parts);
        Endings = new SearchEndings(Parts);
        _ties = new SearchTies(Parts);
    }

    /// <summary>The world that the nodes run in.</summary>
    protected World World { get; }

    /// <summary>The random choices for drawing. Steps must not use them.</summary>
    protected Dice Dice { get; }

    /// <summary>The kinds of step, to which the lab adds its own.</summary>
    protected StepKinds Steps { get; }

    /// <summary>The steps that let time pass.</summary>
    protected SearchTime Time { get; }

    /// <summary>The fault model, and the steps that harm nodes and links.</summary>
    protected SearchFaults Faults { get; }

    /// <summary>The steps that decide the fate of single messages.</summary>
    protected SearchMessages Messages { get; }

    /// <summary>The usual way to draw faults.</summary>
    protected RandomFaults RandomFaults { get; }

    /// <summary>The steps that make some trials large.</summary>
    protected SearchScale Scale { get; }

    /// <summary>The ways in which a trial can end, besides <see cref="FinishAsync"/>.</summary>
    protected SearchEndings Endings { get; }

    /// <summary>The number of operations that are under way. A large trial repeats a step only as long as they don't pile up.</summary>
    protected virtual int PendingOperations => _operations.Count(operation => !operation.Done.IsCompleted);

    /// <summary>Whether the plan begins with a start of the exhaustive search. Input that the seed draws should then be small.</summary>
    protected bool HasStart => PlanStep.In(World.Kernel.Deviations?.Keys ?? []) is [var first, ..]
        && first.Text.StartsWith(StartWord, StringComparison.Ordinal);

    /// <summary>The operations that <see cref="Operate"/> has begun, as one task.</summary>
    protected Task Operations => Task.WhenAll(_operations.Select(operation => operation.Done));

    private protected SearchParts Parts { get; }

    // The schedule that has the plan; null if the plan is drawn.
    private Schedule? ReplayedSchedule =>
        World.Kernel.Deviations?.Schedule is { } schedule && !schedule.AllowsAll(PlanStep.Kind) ? schedule : null;

    /// <summary>Runs the trial: the plan of the schedule, or else a drawn one.</summary>
    public Task RunAsync()
    {
        var kernel = World.Kernel;
        // The nodes' constructors run before the first step, and have no points.
        kernel.EventLoop.RunUntil(kernel.Now);
        kernel.Interceptor = _interceptor;
        if (kernel.Checks.IsProbed)
            World.Search = new() { Situations = _wasReached };
        try
        {
            RunPlan();
        }
        catch (FailureException failure) when (!kernel.Judge.Counts(failure))
        {
            kernel.Judge.NoteAdvice(failure.Violation);
        }

        _run.End();
        kernel.Interceptor = null;
        if (kernel.Checks.IsProbed)
            World.UpdateSearch(notes => notes with { Steps = _run.Notes() });
        return Endings.RunAsync(Repair, FinishAsync);
    }

    /// <summary>Draws the plan, by calling one step after the other.</summary>
    protected abstract void Draw();

    /// <summary>Draws the steps at a point, if any. By default, <see cref="RandomFaults"/> decides.</summary>
    protected virtual void DrawAt(SearchPoint point) => RandomFaults.At(point);

    /// <summary>Calls each step that an exhaustive search tries at a point. The steps are only listed, and don't happen.</summary>
    /// <remarks>By default, these are the faults of the model: each for a moment, or for one and a half times
    /// <see cref="RandomFaults.Timeout"/>.</remarks>
    protected virtual void ListAt(SearchPoint point)
    {
        ArgumentNullException.ThrowIfNull(point);
        var awhile = Time.AreClocksStopped ? SearchFaults.Forever : RandomFaults.Timeout + (RandomFaults.Timeout / 2);
        if (point.Message is { } message)
        {
            Try(Harm.Lose, message.Caller, TimeSpan.Zero, _ => Messages.Lose());
            Try(Harm.Hold, message.Caller, awhile, Messages.Hold);
            Try(message.IsReply ? Harm.None : Harm.Duplicate, message.Caller, TimeSpan.Zero, Messages.Duplicate);
            Try(message.IsReply ? Harm.None : Harm.Duplicate, message.Caller, awhile, Messages.Duplicate);
            return;
        }

        Try(Harm.Crash, point.Node, TimeSpan.Zero, time => Faults.Crash(point.Node, time));
        Try(Harm.Pause, point.Node, awhile, time => Faults.Pause(point.Node, time));

        void Try(Harm harm, SimulatedNode node, TimeSpan duration, Action<TimeSpan> step)
        {
            if (Faults.Allows(harm, node, duration))
                step(duration);
        }
    }

    /// <summary>Ends the trial: calls <see cref="Repair"/>, demands the progress that the handout promises, and checks the
    /// history.</summary>
    protected abstract Task FinishAsync();

    /// <summary>Ends all faults. Held messages arrive, except those that only waited because the clocks stood still: these are
    /// lost.</summary>
    protected void Repair()
    {
        if (!_isRepaired || Faults.InForce.Any())
            World.FaultRecorder.RecordEndOfAllFaults();
        _isRepaired = true;
        Time.Repair();
        Messages.LoseAllWaiting();
        Faults.Repair();
    }

    /// <summary>Stops the clocks of all nodes and holds all messages, so that only steps move them. Call it in the constructor.</summary>
    /// <remarks>No time is spent on heartbeats then. But clocks leave any bound on drift, so this is fair only for rules that the handout
    /// says must not depend on clocks.</remarks>
    protected void StopClocks() => Time.StopClocks();

    /// <summary>Defines a small situation from which an exhaustive search starts.</summary>
    /// <param name="name">What happens in it, such as <c>two clients put the same key</c>.</param>
    /// <param name="steps">Calls its steps, without random choices.</param>
    protected void DefineStart(string name, Action steps) => _starts.Add(Steps.Define(StartWord + name, () =>
    {
        _run.TellsParts = true;
        steps();
    }));

    /// <summary>Whether the plan will have a step without values. Call it in the constructor, for a step that chooses input which the nodes
    /// need at their start.</summary>
    /// <param name="isDrawn">The answer for a plan that is drawn. <see cref="Draw"/> must then call the step.</param>
    protected bool WillHave(string sentence, bool isDrawn) =>
        ReplayedSchedule is { } schedule ? PlanStep.In(schedule.Keys!).Any(step => step.Text == sentence) : isDrawn;

    /// <summary>Names a situation that the search should reach. <c>labs soak</c> reports how often it does.</summary>
    /// <param name="situation">The situation, as a sentence.</param>
    /// <param name="holds">The condition. It gets each point, and <see langword="null"/> after each step. It may read probes.</param>
    protected void Sometimes(string situation, Func<SearchPoint?, bool> holds)
    {
        _wasReached[situation] = false;
        _unreached.Add((situation, holds));
    }

    /// <summary>Reaches a point that the lab defines, such as a call of the application. Call it while the node's code runs.</summary>
    /// <param name="what">The point's name in plans, as in 'after the 2nd <c>map</c> of worker/0'.</param>
    protected void Reach(SimulatedNode node, string what)
    {
        if (World.Kernel.Interceptor is not null && node is { IsRunning: true })
            _interceptor.Reach(node, what, isIdle: false);
    }

    /// <summary>Whether a client can begin an operation: it is up, not paused, and has none under way.</summary>
    protected bool IsReady(NodeHandle client) => client is { IsUp: true, Node.IsPaused: false }
        && !_operations.Exists(operation => operation.Client == client && !operation.Done.IsCompleted);

    /// <summary>Begins an operation of a client that is ready, and lets its first messages arrive. Call it inside a step.</summary>
    /// <remarks>The operation goes on during later steps. A crash of the client ends it. In some plans, no time passes here, so
    /// that several operations begin at the same instant.</remarks>
    protected void Operate(NodeHandle client, Func<Task> operation)
    {
        if (!IsReady(client))
            return;
        _interceptor.ResetRepeats(client.Node);
        _operations.RemoveAll(earlier => earlier.Done.IsCompleted);
        _operations.Add((client, _cluster.RunAsync(async () =>
        {
            try
            {
                await operation();
            }
            catch (NodeDownException)
            {
                // The operation may have had its effect, or not.
            }
        })));
        _ties.AfterOperationBegins();
    }

    private void RunPlan()
    {
        if (ReplayedSchedule is { } schedule)
        {
            new PlanReplay(World, _run, ListAt).Run(schedule, () => _starts.ForEach(start => start()));
            return;
        }

        _ties.Draw();
        Scale.Draw(Draw);
        Endings.Draw();
    }

    private void DrawAllAt(SearchPoint point)
    {
        Scale.DrawAt(point);
        DrawAt(point);
    }

    // Notes which situations of Sometimes hold. One that has held is not checked again.
    private void CheckCoverage(SearchPoint? point)
    {
        for (int i = 0; i < _unreached.Count;)
        {
            var (name, holds) = _unreached[i];
            _wasReached[name] = World.Kernel.Checks.Observe(() => holds(point));
            if (_wasReached[name])
                _unreached.RemoveAt(i);
            else
                i++;
        }
    }
}
