using Labs.Simulation;

namespace Labs.Testing;

// A change must keep these rules. PlanSearchTests tests the mechanisms, and SavedPlanTests replays the plans of earlier releases.
// - Replaying the recorded steps repeats the run. So steps are synchronous methods that run the event loop themselves. An await would add
//   an event to the simulation.
// - Shrinking, which reruns a failed plan with steps left out, can undo any random choice. So choices such as the trial's last checks or
//   its size are steps too, and a replay doesn't derive them from the seed.
// - Even a shrunk or edited plan has only faults that the lab allows. So each step enforces the fault model itself.

/// <summary>The base class of a randomized test, a <i>search</i>, which records its random actions as text so that a failure can be
/// replayed and simplified.</summary>
/// <remarks>
/// <para>Each action is a <i>step</i>, and the steps of a trial form its <i>plan</i>. A step can also interrupt another at a <i>point</i>:
/// just before a message arrives, or just after a node has done something such as a send or a save. So a fault can be aimed at what has
/// just happened. The search sees only the types of messages and never their content. In this plan, the second step interrupts the
/// first:</para>
/// <code>
/// 1. wait 1 s
/// 2. after the 2nd save of raft/1: crash raft/1 for 250 ms
/// </code>
/// <para>A lab derives its own search, whose constructor states the allowed <see cref="Faults"/> and defines the lab's <see cref="Steps"/>.
/// <see cref="RunAsync"/> then runs the plan in one of three modes:</para>
/// <list type="bullet">
/// <item>Drawing: <see cref="Draw"/> chooses steps at random and runs each at once. <see cref="DrawAt"/> does so at each point.</item>
/// <item>Replay: the steps come from a saved plan, and neither of those methods runs.</item>
/// <item>Exhaustive search: a replay in which <see cref="ListAt"/> also reports which steps could be added to the plan.</item>
/// </list>
/// <para>In each mode, the cluster's invariants are checked throughout, and <see cref="FinishAsync"/> then repairs all faults and demands
/// progress. Code that draws may look at the world, but only steps may change it or record what the checks need.</para>
/// </remarks>
/// <example>
/// <code>
/// [Scenario(Part = "A")]
/// public Task Search_for_lost_values(StoreCluster cluster) => new StoreSearch(cluster).RunAsync();
/// </code>
/// </example>
public abstract class PlanSearch
{
    private const string StartStepPrefix = "start: ";

    private readonly Cluster _cluster;

    // Every step goes through _run, which records it and runs it.
    private readonly PlanRun _run;

    // The simulator shows _interceptor each message and each action of a node. It reports these as points to _run, which draws or replays
    // the steps there.
    private readonly SearchInterceptor _interceptor;

    // In some trials, makes all clocks agree and operations begin at the same instant, to expose ids that are derived from a clock.
    private readonly ClockTies _clockTies;

    private readonly List<(NodeHandle Client, Task Done)> _operations = [];
    private readonly List<(string Name, Func<SearchPoint?, bool> Holds)> _unreachedSituations = [];
    private readonly Dictionary<string, bool> _wasReached = [];
    private readonly List<Action> _starts = [];
    private bool _isRepaired;

    /// <summary>Creates a search that allows no faults yet.</summary>
    protected PlanSearch(Cluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        (_cluster, World) = (cluster, cluster.World);
        // Shrinking usually removes single faults and operations, which the DeviationFilter records. Make it record whole steps instead. A
        // run that doesn't keep its plan has no filter.
        World.Kernel.DeviationFilter?.IsPlanned = true;
        // A probed run reads the servers' state through their optional inspection methods, the probes. Only such a run measures coverage,
        // because the conditions given to Sometimes may need the probes.
        _run = new PlanRun(World, drawAt: DrawScaleAndLabStepsAt, checkCoverage: World.Kernel.Checks.IsProbed ? CheckCoverage : null);
        _interceptor = new SearchInterceptor(World, _run);
        Dice = new Dice(World.RandomFor("plan"));
        Steps = new StepKinds(_run);

        // Time, Faults, Messages and _clockTies define their usual steps here, before the lab does. If a saved line matches several kinds
        // of step, the kind that was defined first wins. So keep this order, and give a new step a sentence that fits no existing line. The
        // steps of Scale and Endings are defined only when the lab asks for them.
        Time = new SearchTime(World, _run, _interceptor, Steps);
        Faults = new SearchFaults(World, _interceptor, Steps, Time);
        Messages = new SearchMessages(World, _run, _interceptor, Steps, Faults, Time);
        RandomFaults = new RandomFaults(World, Dice, Faults, Messages, Time);
        Parts = new SearchContext(cluster, _run, _interceptor, Steps, Time, Faults, Messages, RandomFaults, () => PendingOperations);
        Scale = new SearchScale(Parts);
        Endings = new SearchEndings(Parts);
        _clockTies = new ClockTies(Parts);
    }

    /// <summary>The world that the nodes run in.</summary>
    protected World World { get; }

    /// <summary>The random choices for drawing. Steps must not use them, because a replay would get other numbers.</summary>
    protected Dice Dice { get; }

    /// <summary>The kinds of step, to which the lab adds its own.</summary>
    protected StepKinds Steps { get; }

    /// <summary>The steps that let time pass.</summary>
    protected SearchTime Time { get; }

    /// <summary>The fault model, and the steps that harm nodes and links.</summary>
    protected SearchFaults Faults { get; }

    /// <summary>The steps that decide the fate of single messages.</summary>
    protected SearchMessages Messages { get; }

    /// <summary>The default generator of faults, which chooses their kinds, victims and durations.</summary>
    protected RandomFaults RandomFaults { get; }

    /// <summary>The steps that make some trials <i>large</i>, with many repetitions, many losses, long texts or a long duration.</summary>
    protected SearchScale Scale { get; }

    /// <summary>Further checks of progress that some trials run before or after <see cref="FinishAsync"/>.</summary>
    protected SearchEndings Endings { get; }

    /// <summary>The number of operations that are under way. A large trial repeats a step only as long as they don't pile up.</summary>
    protected virtual int PendingOperations => _operations.Count(operation => !operation.Done.IsCompleted);

    /// <summary>Whether the trial replays a plan that begins with a step from <see cref="DefineStart"/>.</summary>
    /// <remarks>Any input that the lab derives from the seed should then be small, because an exhaustive search reruns the trial for every
    /// possible fault at every point.</remarks>
    protected bool HasStart => PlanStep.In(World.Kernel.DeviationFilter?.Keys ?? []) is [var first, ..]
        && first.Text.StartsWith(StartStepPrefix, StringComparison.Ordinal);

    /// <summary>The operations that <see cref="Operate"/> has begun, as one task.</summary>
    protected Task Operations => Task.WhenAll(_operations.Select(operation => operation.Done));

    /// <summary>The components of this search in one bundle, for the framework's helper classes.</summary>
    private protected SearchContext Parts { get; }

    // The saved plan to replay, or null if this trial draws its own. A saved plan arrives as a Schedule, whose Keys (the same list as
    // DeviationFilter.Keys) are strings such as "step 1 wait 1 s". A schedule can instead allow all steps, which means "draw a plan, and
    // record it".
    private Schedule? ReplayedSchedule =>
        World.Kernel.DeviationFilter?.Schedule is { } schedule && !schedule.AllowsAll(PlanStep.Kind) ? schedule : null;

    /// <summary>Runs the trial: replays the plan that it was given, or else draws one, and then runs the final checks.</summary>
    public Task RunAsync()
    {
        var kernel = World.Kernel;
        // Let the nodes' constructors run before the interceptor is installed, so that they reach no points before the first step.
        kernel.EventLoop.RunUntil(kernel.Now);
        kernel.Interceptor = _interceptor;
        // World.Search goes into the run's result. It shares the dictionary, which CheckCoverage updates during the plan.
        if (kernel.Checks.IsProbed)
            World.Search = new() { Situations = _wasReached };
        try
        {
            RunPlan();
        }
        catch (FailureException failure) when (!kernel.Judge.CountsAsFailure(failure))
        {
            // Some checks cost no points, such as those of advisory rules, whose failure is only reported as a warning. Such a failure ends
            // the plan early, but the final checks still run.
            kernel.Judge.KeepIfAdvice(failure.Violation);
        }

        _run.End();
        kernel.Interceptor = null;
        // For coverage, the result also lists each kind of step, and whether it has occurred.
        if (kernel.Checks.IsProbed)
            World.UpdateSearch(notes => notes with { Steps = _run.Notes() });
        // Calls FinishAsync, along with any further checks that the plan has selected.
        return Endings.RunAsync(Repair, FinishAsync);
    }

    /// <summary>Draws the plan, by calling one step after the other.</summary>
    protected abstract void Draw();

    /// <summary>Draws the steps at a point, if any. By default, <see cref="RandomFaults"/> decides.</summary>
    protected virtual void DrawAt(SearchPoint point) => RandomFaults.At(point);

    /// <summary>Lists the steps that an exhaustive search (see <see cref="DefineStart"/>) tries at a point, by calling each of
    /// them.</summary>
    /// <remarks>During this method, calling a step only adds it to the list, and doesn't run it. By default, the list has the losses,
    /// delays, duplicates, crashes and pauses that the fault model allows. Each lasts for an instant, or long enough to cause a
    /// timeout.</remarks>
    protected virtual void ListAt(SearchPoint point)
    {
        ArgumentNullException.ThrowIfNull(point);
        var pastTimeout = Time.AreClocksStopped ? SearchFaults.Forever : RandomFaults.Timeout + (RandomFaults.Timeout / 2);
        if (point.Message is { } message)
        {
            ListIfAllowed(Harm.Lose, message.Caller, TimeSpan.Zero, _ => Messages.Lose());
            ListIfAllowed(Harm.Hold, message.Caller, pastTimeout, Messages.Hold);
            // Only requests can be duplicated. For a reply, these two lines list nothing, because Allows is false for Harm.None.
            ListIfAllowed(message.IsReply ? Harm.None : Harm.Duplicate, message.Caller, TimeSpan.Zero, Messages.Duplicate);
            ListIfAllowed(message.IsReply ? Harm.None : Harm.Duplicate, message.Caller, pastTimeout, Messages.Duplicate);
            return;
        }

        ListIfAllowed(Harm.Crash, point.Node, TimeSpan.Zero, time => Faults.Crash(point.Node, time));
        ListIfAllowed(Harm.Pause, point.Node, pastTimeout, time => Faults.Pause(point.Node, time));

        void ListIfAllowed(Harm harm, SimulatedNode node, TimeSpan duration, Action<TimeSpan> step)
        {
            if (Faults.Allows(harm, node, duration))
                step(duration);
        }
    }

    /// <summary>Ends the trial: calls <see cref="Repair"/>, demands the progress that the lab's README promises, and checks the
    /// history.</summary>
    protected abstract Task FinishAsync();

    /// <summary>Ends all faults. Held messages arrive, except those that only waited because the clocks stood still: these are
    /// lost.</summary>
    protected void Repair()
    {
        // This only adds the line "all faults end" to the report. A further repair adds it again only if there are new faults.
        if (!_isRepaired || Faults.InForce.Any())
            World.FaultRecorder.RecordEndOfAllFaults();
        _isRepaired = true;
        Time.ResumeClocks();
        Messages.LoseAllWaiting();
        Faults.Repair();
    }

    /// <summary>Stops the clocks of all nodes, so that only steps fire timers and deliver messages. Call it in the constructor.</summary>
    /// <remarks>Otherwise the clocks run, and each message arrives unless a step loses or holds it. With stopped clocks, no time is spent
    /// on heartbeats. But the clocks can drift apart without bound, so this is fair only for rules that, by the lab's README, must not
    /// depend on clocks.</remarks>
    protected void StopClocks() => Time.StopClocks();

    /// <summary>Defines a small situation from which an <i>exhaustive search</i> starts.</summary>
    /// <remarks>An exhaustive search draws nothing. It replays the situation again and again, and each time adds other steps from those
    /// that <see cref="ListAt"/> offers at its points.</remarks>
    /// <param name="name">What happens in it, such as <c>two clients put the same key</c>.</param>
    /// <param name="steps">Calls its steps, without random choices.</param>
    protected void DefineStart(string name, Action steps) => _starts.Add(Steps.Define(StartStepPrefix + name, () =>
    {
        // The plan records only the start itself, so let the trace show the steps that it calls.
        _run.TracesSubsteps = true;
        steps();
    }));

    /// <summary>Tells the constructor in advance whether the plan will contain a step.</summary>
    /// <remarks>Some input, such as a MapReduce job, must exist before the first step runs, so no step can choose it. Instead, the
    /// constructor makes the random choice, passes it as <paramref name="isDrawn"/>, and builds the input from the result. A replay gets
    /// the result from the saved plan, so removing the step undoes the choice.</remarks>
    /// <param name="sentence">The text of the step, which must have no values.</param>
    /// <param name="isDrawn">The result to return if the plan is drawn rather than replayed. If it is true, <see cref="Draw"/> must call
    /// the step.</param>
    protected bool WillHave(string sentence, bool isDrawn) =>
        ReplayedSchedule is { } schedule ? PlanStep.In(schedule.Keys!).Any(step => step.Text == sentence) : isDrawn;

    /// <summary>Declares a coverage goal: a situation that some trials should reach. <c>labs soak</c> reports how often they do.</summary>
    /// <param name="situation">The situation, as a sentence.</param>
    /// <param name="holds">The condition. It is called with each point, and with <see langword="null"/> after each step. It may read
    /// probes.</param>
    protected void Sometimes(string situation, Func<SearchPoint?, bool> holds)
    {
        _wasReached[situation] = false;
        _unreachedSituations.Add((situation, holds));
    }

    /// <summary>Offers the search a point that the lab defines, such as a call of <c>map</c>. Call it while the node's code runs.</summary>
    /// <param name="what">The point's name in plans, as in 'after the 2nd <c>map</c> of worker/0'.</param>
    protected void Reach(SimulatedNode node, string what)
    {
        // The interceptor is installed when the plan begins, and removed when it ends.
        if (World.Kernel.Interceptor is not null && node is { IsRunning: true })
            _interceptor.ReachPoint(node, what, isIdle: false);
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
        // The new operation's messages may equal those of an earlier one. Don't mistake them for heartbeats, which faults mostly skip.
        _interceptor.ResetRepeats(client.Node);
        _operations.RemoveAll(earlier => earlier.Done.IsCompleted);
        // RunAsync runs the operation in parallel with the plan. Any exception that escapes fails the trial at once.
        _operations.Add((client, _cluster.RunAsync(async () =>
        {
            try
            {
                await operation();
            }
            catch (NodeDownException)
            {
                // The client has crashed. The operation may have had its effect, or not.
            }
        })));
        _clockTies.AfterOperationBegins();
    }

    private void RunPlan()
    {
        if (ReplayedSchedule is { } schedule)
        {
            // For an exhaustive search, the replay also lists the possible next steps: those of ListAt or, in an empty plan, the starts.
            new PlanReplay(World, _run, ListAt).Run(schedule, listStarts: () => _starts.ForEach(start => start()));
            return;
        }

        _clockTies.Draw();
        // This calls the lab's Draw once. If the trial is a stress test, Scale inserts its own steps among the lab's.
        Scale.Draw(Draw);
        Endings.Draw();
    }

    private void DrawScaleAndLabStepsAt(SearchPoint point)
    {
        Scale.DrawAt(point);
        DrawAt(point);
    }

    // Evaluates the conditions given to Sometimes, until each has held once. If a probe throws, EvaluateSafely returns false.
    private void CheckCoverage(SearchPoint? point)
    {
        for (int i = 0; i < _unreachedSituations.Count;)
        {
            var (name, holds) = _unreachedSituations[i];
            _wasReached[name] = World.Kernel.Checks.EvaluateSafely(() => holds(point));
            if (_wasReached[name])
                _unreachedSituations.RemoveAt(i);
            else
                i++;
        }
    }
}
