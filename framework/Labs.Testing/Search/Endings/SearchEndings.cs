using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Ends some trials of a randomized test with a stricter check of progress, to find bugs that a full repair would hide.</summary>
/// <remarks>
/// <para>After its random steps, every trial has the <i>usual end</i>: it repairs all faults, sends a new operation, and demands progress.
/// But the new operation or a returning node may get a stuck system going again. An <i>ending</i> demands more, such as progress without a
/// new operation, or while a minority stays down. For example:</para>
/// <list type="number">
/// <item>The test's constructor calls <see cref="WithoutMinority"/>, because the lab's README promises such progress. That only defines a
/// step, "at the end, these nodes stay {}: {}".</item>
/// <item>After the other random steps, <see cref="Draw"/> may call that step. The trial's <i>plan</i>, its replayable list of steps, gets
/// the line "at the end, these nodes stay down: raft/2". The step only stores a check for later. Being a step, this choice is replayed, and
/// can be minimized away.</item>
/// <item><see cref="RunAsync"/> repairs all faults, and runs the stored check, which crashes raft/2 and demands progress of the
/// others.</item>
/// <item>The usual end follows, and then the check of <see cref="HealthyAgain"/>, if the plan has selected it.</item>
/// </list>
/// <para>All endings but <see cref="HealthyAgain"/> are <i>early</i>: they run before the usual end, and a trial has at most one of
/// them.</para>
/// <para>Saved plans contain the steps' sentences, so don't reword them. Changing a use of <c>_dice</c>, or the order in which a lab
/// defines its endings, changes the plan of a seed. Check a change with <c>LargeTrialTests</c>, <c>AdviceEndingTests</c> and
/// <c>SavedPlanTests</c>.</para>
/// </remarks>
public sealed class SearchEndings
{
    private const int LossPercentMax = 50;

    // The share of the endings with bad links in which the links are slow. In the others, they are lossy.
    private const int SlowLinkPercent = 60;

    // The share of the trials whose plan sets the clocks back after its other faults.
    private const int ClocksGoBackPercent = 15;
    private const int SecondsBack = 3600;

    // The ways in which a node can be unavailable ("stay away"), each with its text in a plan.
    private static readonly (string Text, Harm Harm)[] Absences = [("cut off", Harm.Cut), ("down", Harm.Crash), ("paused", Harm.Pause)];

    private readonly SearchContext _search;
    private readonly Dice _dice;

    // The early endings that the lab has defined. AddToPlan picks an ending's parameters, and calls its step.
    private readonly List<(int Percent, Action AddToPlan)> _earlyEndings = [];

    // Percent is 0 and AddToPlan is null unless the lab has defined this ending.
    private (int Percent, Action? AddToPlan) _healthyAgain;

    // An ending's step only sets one of these, and RunAsync runs them after the plan. They are null if the plan has no such step.
    private Func<Task>? _checkBeforeUsualEnd;
    private Func<Task>? _checkAfterUsualEnd;

    internal SearchEndings(SearchContext search) => (_search, _dice) = (search, new Dice(search.World.RandomFor("ending")));

    /// <summary>Whether this trial has the ending <see cref="HealthyAgain"/>. The usual end should then restart no server, because a
    /// restart would clear the damage that this ending looks for.</summary>
    public bool ChecksHealth => _checkAfterUsualEnd is not null;

    /// <summary>Returns how long all nodes run after the repair, before <see cref="WithoutMinority"/> takes some of them away.</summary>
    internal Func<TimeSpan> RecoveryTime { get; set; } = () => TimeSpan.Zero;

    /// <summary>Returns whether the fault model currently allows links to keep losing messages (<see cref="Harm.Lose"/>), or to keep
    /// delaying them by the given time (<see cref="Harm.Hold"/>). If not, the check of <see cref="OverBadLinks"/> is skipped.</summary>
    internal Func<Harm, TimeSpan, bool> PermitsBadLinks { get; set; } = (_, _) => true;

    /// <summary>Defines the ending in which no new operation begins after the repair.</summary>
    /// <param name="percent">The share of the trials that end in this way.</param>
    /// <param name="check">Demands that what was committed is applied everywhere, that what was begun is completed, and that what may be
    /// forgotten is freed. It must not begin an operation.</param>
    public void Quiet(int percent, Func<Task> check) =>
        // Define returns the step: a delegate that records the text in the plan, and runs the action.
        _earlyEndings.Add((percent, _search.Steps.Passive.Define(
            "at the end, no new operation begins", () => _checkBeforeUsualEnd = check)));

    /// <summary>Defines the ending in which some nodes stay cut off, down or paused, as far as the fault model allows.</summary>
    /// <param name="percent">The share of the trials that end in this way.</param>
    /// <param name="nodes">The nodes from which the unavailable ones are chosen.</param>
    /// <param name="canSpare">Whether the README promises progress without the given nodes. It is asked when they are chosen, and again
    /// after the repair; if it then says no, the check is skipped.</param>
    /// <param name="check">Demands progress of the other nodes. It gets the unavailable ones.</param>
    public void WithoutMinority(
        int percent,
        IReadOnlyList<SimulatedNode> nodes,
        Func<IReadOnlyList<SimulatedNode>, bool> canSpare,
        Func<IReadOnlyList<SimulatedNode>, Task> check)
    {
        // Each {} stands for an argument of the step, which a StepWord prints and parses. The outer lambda runs with the step, during the
        // plan. It only stores the inner lambda, which RunAsync calls after the repair.
        var step = _search.Steps.Passive.Define(
            "at the end, these nodes stay {}: {}",
            StepWord.Choice("HOW", Absences, absence => absence.Text),
            StepWord.ListOf(StepWord.OneOf(nodes)),
            (absence, away) =>
                _checkBeforeUsualEnd = () => canSpare(away) ? CheckWithoutNodesAsync(away, absence.Harm, check) : Task.CompletedTask);
        _earlyEndings.Add((percent, DrawAbsentNodes));

        void DrawAbsentNodes()
        {
            List<SimulatedNode> away = [];
            // Greedily take as many nodes as can be spared. Where is lazy, so each test sees the nodes that were added before.
            foreach (var node in _dice.Shuffled(nodes).Where(node => canSpare([.. away, node])))
                away.Add(node);
            if (away.Count > 0 && Array.FindAll(Absences, absence => _search.Faults.Allowed.HasFlag(absence.Harm)) is [_, ..] allowed)
                step(_dice.Pick(allowed), away);
        }
    }

    /// <summary>Defines the ending in which the links of one node stay slow, or keep losing up to half of their messages.</summary>
    /// <param name="percent">The share of the trials that end in this way.</param>
    /// <param name="nodes">The nodes whose links may be bad.</param>
    /// <param name="delayMax">The longest one-way delay at which the README promises progress. A longer delay in a plan is reduced to
    /// it.</param>
    /// <param name="check">Demands progress. It gets the node whose links are bad.</param>
    public void OverBadLinks(int percent, IReadOnlyList<SimulatedNode> nodes, TimeSpan delayMax, Func<SimulatedNode, Task> check)
    {
        var slow = _search.Steps.Passive.Define(
            "at the end, messages from and to {} keep taking {}", StepWord.OneOf(nodes), StepWord.Time, (node, time) =>
                _checkBeforeUsualEnd = () => CheckOverSlowLinksAsync(node, time < delayMax ? time : delayMax, check));
        var lossy = _search.Steps.Passive.Define(
            "at the end, the links of {} keep losing {} % of their messages",
            StepWord.OneOf(nodes),
            StepWord.Number(1, LossPercentMax),
            (node, share) => _checkBeforeUsualEnd = () => CheckOverLossyLinksAsync(node, share, check));
        _earlyEndings.Add((percent, DrawBadLinks));

        void DrawBadLinks()
        {
            if (_dice.Chance(SlowLinkPercent))
                slow(_dice.Pick(nodes), _dice.Between(delayMax / 8, delayMax));
            else
                lossy(_dice.Pick(nodes), _dice.OneOf(10, 20, LossPercentMax));
        }
    }

    /// <summary>Defines the ending that checks, after the usual end, that the nodes are again as fast and frugal as if there had been no
    /// faults.</summary>
    /// <param name="percent">The share of the trials that end in this way. It can follow any other ending.</param>
    /// <param name="check">Checks the README's limits for time, messages and bytes.</param>
    public void HealthyAgain(int percent, Func<Task> check) =>
        _healthyAgain = (percent, _search.Steps.Passive.Define(
            "at the very end, the limits without faults must hold again", () => _checkAfterUsualEnd = check));

    /// <summary>Adds the last random steps to a new plan: perhaps a backward jump of the clocks, and the trial's endings, if any.</summary>
    internal void Draw()
    {
        if (_dice.Chance(ClocksGoBackPercent))
            SetClocksBack();
        DrawEarlyEnding();
        if (_dice.Chance(_healthyAgain.Percent))
            _healthyAgain.AddToPlan!();
    }

    /// <summary>Runs the last phase of the trial: the usual end, and the checks that the plan's steps have selected.</summary>
    /// <param name="repairPlanFaults">Ends the faults that steps have injected, but not the bad links of an ending.</param>
    /// <param name="finish">The lab's usual end, which begins with a repair of its own.</param>
    internal Task RunAsync(Action repairPlanFaults, Func<Task> finish)
    {
        // Without an ending, return the lab's task itself. Awaiting it would add an event to the simulation, and so change the run.
        return _checkBeforeUsualEnd is null && _checkAfterUsualEnd is null
            ? finish()
            : RunWithChecksAsync(repairPlanFaults, finish);
    }

    // A weighted choice: with shares of 10 % and 20 %, a roll of 1 to 10 picks the first ending, 11 to 30 the second, and the rest none.
    private void DrawEarlyEnding()
    {
        int roll = _dice.Between(1, 100);
        foreach (var (percent, addToPlan) in _earlyEndings)
        {
            if (roll <= percent)
            {
                addToPlan();
                return;
            }

            roll -= percent;
        }
    }

    // A node that schedules a retry by the time of day misses it when that clock jumps back. The search can't see which node is waiting, so
    // it sets back all the clocks that it may.
    private void SetClocksBack()
    {
        foreach (var node in _search.World.Nodes.Where(node => !node.HasStopped && _search.Faults.Allows(Harm.Jump, node)))
            _search.Faults.Jump(node, -SecondsBack);
    }

    // Some failed checks cost no points (CountsAsFailure is false), such as those of advisory rules. If the rule is advisory, KeepIfAdvice
    // saves the failure as a warning for the report. The trial must then still go on to its usual end, which has the final reads.
    private async Task RunWithChecksAsync(Action repairPlanFaults, Func<Task> finish)
    {
        var kernel = _search.World.Kernel;
        if (_checkBeforeUsualEnd is not null)
        {
            repairPlanFaults();
            // If a wait of the check exceeds a limit that is only advisory, the cluster may give up on the ending through this hook.
            _search.Cluster.EndingRepair = AbandonEnding;
            try
            {
                await _checkBeforeUsualEnd();
            }
            catch (FailureException failure) when (!kernel.Judge.CountsAsFailure(failure))
            {
                kernel.Judge.KeepIfAdvice(failure.Violation);
                AbandonEnding();
            }

            _search.Cluster.EndingRepair = null;
        }

        await finish();
        try
        {
            await (_checkAfterUsualEnd?.Invoke() ?? Task.CompletedTask);
        }
        catch (FailureException failure) when (!kernel.Judge.CountsAsFailure(failure))
        {
            kernel.Judge.KeepIfAdvice(failure.Violation);
        }

        // Cleans up after a check that didn't finish. RepairLinks also resets HasBadLinks and the interceptor. A failure that counts needs
        // no cleanup, because it ends the trial.
        void AbandonEnding()
        {
            // The failed check may have left its wait open. Tell the simulator that the scenario no longer waits for anything.
            kernel.Progress.WaitingFor = null;
            _search.RepairLinks();
            repairPlanFaults();
        }
    }

    private async Task CheckWithoutNodesAsync(IReadOnlyList<SimulatedNode> away, Harm harm, Func<IReadOnlyList<SimulatedNode>, Task> check)
    {
        var faults = _search.Faults;
        var injectFault = harm switch { Harm.Cut => faults.CutOff, Harm.Crash => faults.Crash, _ => faults.Pause };
        // Wait even if the time is zero, so that the nodes that the repair has restarted run their constructors first.
        await _search.Cluster.PassAsync(RecoveryTime());
        _search.World.Tell($"{string.Join(", ", away.Select(node => node.Address))} must stay away, and the others must work");
        // The faults are steps, but the plan is over, so they must not be recorded. They last until the usual end's repair.
        _search.Run.RunUnrecorded(() => away.ToList().ForEach(node => injectFault(node, SearchFaults.Forever)));
        await check(away);
    }

    private async Task CheckOverSlowLinksAsync(SimulatedNode node, TimeSpan time, Func<SimulatedNode, Task> check)
    {
        if (!PermitsBadLinks(Harm.Hold, time))
            return;
        var network = _search.World.Network;
        foreach (var other in _search.World.Nodes.Where(other => other != node))
        {
            network.SetLatency(node, other, least: time, most: time);
            network.SetLatency(other, node, least: time, most: time);
        }

        // While this is set, LivelockWatch repairs the links if the nodes do too much work without progress, instead of failing the trial.
        // If the check throws, RunWithChecksAsync does any cleanup, here and for lossy links.
        _search.HasBadLinks = true;
        await check(node);
        _search.HasBadLinks = false;
        network.Heal();
        // Wait for one slow round trip. Messages that are still in flight would otherwise eat into the time limits of the usual end.
        await _search.Cluster.PassAsync(2 * time);
    }

    private async Task CheckOverLossyLinksAsync(SimulatedNode node, int percent, Func<SimulatedNode, Task> check)
    {
        if (!PermitsBadLinks(Harm.Lose, TimeSpan.Zero))
            return;
        // The interceptor sees each message before it arrives. The search has removed its own interceptor at the end of the plan.
        _search.World.Kernel.Interceptor = new LossyLinks(_search.World, node, percent);
        _search.HasBadLinks = true;
        await check(node);
        _search.HasBadLinks = false;
        _search.World.Kernel.Interceptor = null;
    }
}
