namespace Labs.Testing;

/// <summary>Makes several nodes read exactly the same time in some trials of a <i>search</i> (a scenario with random steps), to expose ids,
/// names and random seeds that a submission derives from a clock.</summary>
/// <remarks>
/// <para>Such values can collide on real machines, whose clocks nearly agree. But each simulated clock normally has its own offset, so they
/// almost never would here. Two steps change that: one makes all clocks agree, and the other makes consecutive client operations begin at
/// the same instant (a <i>tie</i>).</para>
/// <para>A trial records its steps as text, in a <i>plan</i>. Shrinking replays that plan with some steps left out, so it can remove these
/// two if a failure doesn't need them. Plans are also saved, so a step's text must not change.</para>
/// </remarks>
internal sealed class ClockTies
{
    // Of the trials with equal clocks, the share in which operations also tie. Equal clocks alone expose an id that is made in a
    // constructor; ties expose one that is made when an operation begins.
    private const int OperationsTiePercent = 60;

    private readonly SearchContext _search;
    private readonly Action _equalClocksStep;
    private readonly Action _tieOperationsStep;
    private bool _doOperationsTie;

    public ClockTies(SearchContext search)
    {
        _search = search;
        // Make the clocks agree now, if the plan will have that step. This can't wait for the step, because the nodes' constructors can
        // already read the clock. Scenario.RunAsync has usually done it even earlier, but only if it knows that the scenario is a search.
        EqualClocks.Prepare(search.World);
        int earlierStepKindCount = search.Run.Forms.Count;
        // Define returns an action that records the step in the plan and runs it. The first step does nothing: it is only the marker that
        // Prepare looks for.
        _equalClocksStep = search.Steps.Passive.Define(EqualClocks.Step, static () => { });
        _tieOperationsStep = search.Steps.Passive.Define(
            "operations that follow each other begin at the same instant", () => _doOperationsTie = true);
        // A stress test repeats its recent steps many times. Exclude the two kinds of step defined above, because they are only settings.
        search.Run.ExcludeFromRepeats(earlierStepKindCount);
    }

    /// <summary>Decides at random whether a new plan begins with these steps, and runs them if so.</summary>
    /// <remarks>A replay doesn't call this method.</remarks>
    public void Draw()
    {
        if (!EqualClocks.IsPlanned(_search.World))
            return;
        _equalClocksStep();
        if (!_search.Time.AreClocksStopped && new Dice(_search.World.RandomFor("ties")).Chance(OperationsTiePercent))
            _tieOperationsStep();
    }

    /// <summary>Lets the first messages of a new operation arrive. If operations tie, it only runs the code that is ready, so that the next
    /// operation begins at the same instant.</summary>
    public void AfterOperationBegins()
    {
        // Some searches stop all clocks, which then show the same time anyway. Settle lets time pass until no new message is under way.
        if (_doOperationsTie && !_search.Time.AreClocksStopped)
            _search.Time.WaitUntil(TimeSpan.Zero, static () => false);
        else
            _search.Time.Settle();
    }
}
