namespace Labs.Testing;

/// <summary>Makes several nodes read exactly the same time in some trials of a search, to expose ids, names and random seeds that a
/// submission derives from a clock.</summary>
/// <remarks>Such values can collide on real machines, whose clocks nearly agree. But each simulated clock normally has its own offset, so
/// they almost never would here. Two steps change that: one makes all clocks agree, and the other makes consecutive client operations begin
/// at the same instant (a <i>tie</i>). They are steps of the plan, so that shrinking can remove them if a failure doesn't need
/// them.</remarks>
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
        // Scenario usually does this before the nodes start, but not for a hand-written scenario whose name doesn't begin with Search_.
        EqualClocks.Prepare(search.World);
        int firstOwnForm = search.Run.Forms.Count;
        // This step is only a marker. EqualClocks looks for it in the plan in advance, because constructors can already read the clock.
        _equalClocksStep = search.Steps.Passive.Define(EqualClocks.Step, static () => { });
        _tieOperationsStep = search.Steps.Passive.Define(
            "operations that follow each other begin at the same instant", () => _doOperationsTie = true);
        // Both steps are settings, so a trial that repeats its recent steps many times must skip them.
        search.Run.ExcludeFromRepeats(firstOwnForm);
    }

    /// <summary>Decides at random whether a new plan begins with these steps, and runs them if so.</summary>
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
        // Stopped clocks show the same time anyway.
        if (_doOperationsTie && !_search.Time.AreClocksStopped)
            _search.Time.WaitUntil(TimeSpan.Zero, static () => false);
        else
            _search.Time.Settle();
    }
}
