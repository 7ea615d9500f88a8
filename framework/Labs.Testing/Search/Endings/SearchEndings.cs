using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Further ways in which a search can end. A lab defines those in which its handout promises progress, in its
/// constructor.</summary>
/// <remarks>The usual end repairs all faults and sends a new operation, which can repair the damage of a bug, too. An ending is the last
/// step of a plan, so it is shrunk and replayed with it. The usual end is always checked as well.</remarks>
public sealed class SearchEndings
{
    private const int LossPercentMax = 50;

    // The other bad links are lossy.
    private const int SlowLinkPercent = 60;

    private const int ClocksGoBackPercent = 15;
    private const int SecondsBack = 3600;

    private static readonly (string Text, Harm Harm)[] Absences = [("cut off", Harm.Cut), ("down", Harm.Crash), ("paused", Harm.Pause)];

    private readonly SearchParts _search;
    private readonly Dice _dice;

    // The endings that come before the usual end. A plan draws at most one of them.
    private readonly List<(int Percent, Action Draw)> _choices = [];
    private (int Percent, Action? Draw) _healthyAgain;

    // An ending's step only sets one of these, and RunAsync runs them after the plan. They are null if the plan has no such step.
    private Func<Task>? _checkBeforeUsualEnd;
    private Func<Task>? _checkAfterUsualEnd;

    internal SearchEndings(SearchParts search) => (_search, _dice) = (search, new Dice(search.World.RandomFor("ending")));

    /// <summary>Whether the limits without faults are checked after the usual end. That end should then restart no server, because a
    /// restart would clear what the faults have left behind.</summary>
    public bool ChecksHealth => _checkAfterUsualEnd is not null;

    /// <summary>Returns the time for which the repaired nodes run before some of them stay away.</summary>
    internal Func<TimeSpan> RecoveryTime { get; set; } = () => TimeSpan.Zero;

    /// <summary>Returns whether links may now keep losing messages, or delaying them by a time. If not, that ending is left out.</summary>
    internal Func<Harm, TimeSpan, bool> PermitsBadLinks { get; set; } = (_, _) => true;

    /// <summary>Defines the ending in which no new operation begins after the repair.</summary>
    /// <param name="percent">The share of the trials that end in this way.</param>
    /// <param name="check">Demands that what was committed is applied everywhere, that what was begun is completed, and that what may be
    /// forgotten is freed. It must not begin an operation.</param>
    public void Quiet(int percent, Func<Task> check) =>
        _choices.Add((percent, _search.Steps.Passive.Define("at the end, no new operation begins", () => _checkBeforeUsualEnd = check)));

    /// <summary>Defines the ending in which some nodes stay cut off, down or paused, as far as the fault model allows.</summary>
    /// <param name="percent">The share of the trials that end in this way.</param>
    /// <param name="nodes">The nodes that may stay away.</param>
    /// <param name="canSpare">Whether the handout promises progress without these nodes. It is asked again after the repair.</param>
    /// <param name="check">Demands progress of the others. It gets the nodes that stay away.</param>
    public void WithoutMinority(
        int percent,
        IReadOnlyList<SimulatedNode> nodes,
        Func<IReadOnlyList<SimulatedNode>, bool> canSpare,
        Func<IReadOnlyList<SimulatedNode>, Task> check)
    {
        var step = _search.Steps.Passive.Define(
            "at the end, these nodes stay {}: {}",
            StepWord.Choice("HOW", Absences, absence => absence.Text),
            StepWord.ListOf(StepWord.OneOf(nodes)),
            (absence, away) =>
                _checkBeforeUsualEnd = () => canSpare(away) ? WithoutAsync(away, absence.Harm, check) : Task.CompletedTask);
        _choices.Add((percent, Draw));

        void Draw()
        {
            List<SimulatedNode> away = [];
            foreach (var node in _dice.Shuffled(nodes).Where(node => canSpare([.. away, node])))
                away.Add(node);
            if (away.Count > 0 && Array.FindAll(Absences, absence => _search.Faults.Allowed.HasFlag(absence.Harm)) is [_, ..] allowed)
                step(_dice.Pick(allowed), away);
        }
    }

    /// <summary>Defines the ending in which the links of one node stay slow, or keep losing up to half of their messages.</summary>
    /// <param name="percent">The share of the trials that end in this way.</param>
    /// <param name="nodes">The nodes whose links may be bad.</param>
    /// <param name="delayMax">The longest time of a message, each way, over which the handout promises progress.</param>
    /// <param name="check">Demands progress. It gets the node whose links are bad.</param>
    public void OverBadLinks(int percent, IReadOnlyList<SimulatedNode> nodes, TimeSpan delayMax, Func<SimulatedNode, Task> check)
    {
        var slow = _search.Steps.Passive.Define(
            "at the end, messages from and to {} keep taking {}", StepWord.OneOf(nodes), StepWord.Time, (node, time) =>
                _checkBeforeUsualEnd = () => SlowAsync(node, time < delayMax ? time : delayMax, check));
        var lossy = _search.Steps.Passive.Define(
            "at the end, the links of {} keep losing {} % of their messages",
            StepWord.OneOf(nodes),
            StepWord.Number(1, LossPercentMax),
            (node, share) => _checkBeforeUsualEnd = () => LossyAsync(node, share, check));
        _choices.Add((percent, Draw));

        void Draw()
        {
            if (_dice.Chance(SlowLinkPercent))
                slow(_dice.Pick(nodes), _dice.Between(delayMax / 8, delayMax));
            else
                lossy(_dice.Pick(nodes), _dice.OneOf(10, 20, LossPercentMax));
        }
    }

    /// <summary>Defines the ending in which the limits for a group without faults must hold again, after the usual end.</summary>
    /// <param name="percent">The share of the trials that end in this way. It can follow any other ending.</param>
    /// <param name="check">Checks the handout's limits for time, messages and bytes.</param>
    public void HealthyAgain(int percent, Func<Task> check) =>
        _healthyAgain = (percent, _search.Steps.Passive.Define(
            "at the very end, the limits without faults must hold again", () => _checkAfterUsualEnd = check));

    internal void Draw()
    {
        if (_dice.Chance(ClocksGoBackPercent))
            SetClocksBack();
        DrawChoice();
        if (_dice.Chance(_healthyAgain.Percent))
            _healthyAgain.Draw!();
    }

    /// <summary>Ends the trial.</summary>
    /// <param name="finish">The lab's usual end, which begins with a repair.</param>
    internal Task RunAsync(Action repair, Func<Task> finish)
    {
        // Another await would add an event, and so change the runs of plans that have no such ending.
        return _checkBeforeUsualEnd is null && _checkAfterUsualEnd is null ? finish() : RunWithChecksAsync(repair, finish);
    }

    // The shares follow each other: with 10 % and 20 %, the numbers 11 to 30 choose the second ending, and those above choose none.
    private void DrawChoice()
    {
        int drawn = _dice.Between(1, 100);
        foreach (var (percent, draw) in _choices)
        {
            if (drawn <= percent)
            {
                draw();
                return;
            }

            drawn -= percent;
        }
    }

    // A node that waits by the time of day then misses its retry. The search can't see which node waits, so it hits them all.
    private void SetClocksBack()
    {
        foreach (var node in _search.World.Nodes.Where(node => !node.HasStopped && _search.Faults.Allows(Harm.Jump, node)))
            _search.Faults.Jump(node, -SecondsBack);
    }

    // A broken rule that doesn't count is only noted as advice. The trial then goes on to its usual end, which has the final reads.
    private async Task RunWithChecksAsync(Action repair, Func<Task> finish)
    {
        var kernel = _search.World.Kernel;
        if (_checkBeforeUsualEnd is not null)
        {
            repair();
            _search.Cluster.EndingRepair = RepairAll;
            try
            {
                await _checkBeforeUsualEnd();
            }
            catch (FailureException failure) when (!kernel.Judge.Counts(failure))
            {
                kernel.Judge.NoteAdvice(failure.Violation);
                RepairAll();
            }

            _search.Cluster.EndingRepair = null;
        }

        await finish();
        try
        {
            await (_checkAfterUsualEnd?.Invoke() ?? Task.CompletedTask);
        }
        catch (FailureException failure) when (!kernel.Judge.Counts(failure))
        {
            kernel.Judge.NoteAdvice(failure.Violation);
        }

        void RepairAll()
        {
            kernel.Progress.WaitingFor = null;
            _search.RepairLinks();
            repair();
        }
    }

    private async Task WithoutAsync(IReadOnlyList<SimulatedNode> away, Harm harm, Func<IReadOnlyList<SimulatedNode>, Task> check)
    {
        var faults = _search.Faults;
        var fault = harm switch { Harm.Cut => faults.CutOff, Harm.Crash => faults.Crash, _ => faults.Pause };
        // The constructors of the nodes that the repair has started must run first.
        await _search.Cluster.PassAsync(RecoveryTime());
        _search.World.Tell($"{string.Join(", ", away.Select(node => node.Address))} must stay away, and the others must work");
        _search.Run.Unrecorded(() => away.ToList().ForEach(node => fault(node, SearchFaults.Forever)));
        await check(away);
    }

    private async Task SlowAsync(SimulatedNode node, TimeSpan time, Func<SimulatedNode, Task> check)
    {
        if (!PermitsBadLinks(Harm.Hold, time))
            return;
        var network = _search.World.Network;
        foreach (var other in _search.World.Nodes.Where(other => other != node))
        {
            network.SetLatency(node, other, time, time);
            network.SetLatency(other, node, time, time);
        }

        _search.HasBadLinks = true;
        await check(node);
        _search.HasBadLinks = false;
        network.Heal();
        // What is still under way would eat into the limits of the usual end.
        await _search.Cluster.PassAsync(2 * time);
    }

    private async Task LossyAsync(SimulatedNode node, int percent, Func<SimulatedNode, Task> check)
    {
        if (!PermitsBadLinks(Harm.Lose, TimeSpan.Zero))
            return;
        _search.World.Kernel.Interceptor = new LossyLinks(_search.World, node, percent);
        _search.HasBadLinks = true;
        await check(node);
        _search.HasBadLinks = false;
        _search.World.Kernel.Interceptor = null;
    }
}
