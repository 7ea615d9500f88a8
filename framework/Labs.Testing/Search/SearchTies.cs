namespace Labs.Testing;

/// <summary>The steps that let several nodes read the same time, to find ids, names and seeds that are taken from a clock.</summary>
/// <remarks>Otherwise each clock has its own offset, so two readings are almost never equal. The clocks of real machines nearly
/// agree.</remarks>
internal sealed class SearchTies
{
    // The share of the trials with equal clocks in which operations tie, too. This finds an id that is not made in a constructor.
    private const int OperationsTiePercent = 60;

    private readonly SearchParts _search;
    private readonly Action _agree;
    private readonly Action _tie;
    private bool _doOperationsTie;

    public SearchTies(SearchParts search)
    {
        _search = search;
        // A scenario whose name doesn't begin with Search_ has not done this yet.
        EqualClocks.Prepare(search.World);
        int first = search.Run.Forms.Count;
        _agree = search.Steps.Passive.Define(EqualClocks.Step, static () => { });
        _tie = search.Steps.Passive.Define("operations that follow each other begin at the same instant", () => _doOperationsTie = true);
        search.Run.ExcludeFromRepeats(first);
    }

    /// <summary>Draws the first steps of the plan, if it has any of these.</summary>
    public void Draw()
    {
        if (!EqualClocks.IsPlanned(_search.World))
            return;
        _agree();
        if (!_search.Time.AreClocksStopped && new Dice(_search.World.RandomFor("ties")).Chance(OperationsTiePercent))
            _tie();
    }

    /// <summary>Lets the first messages of a new operation arrive, unless the next one must begin at the same instant.</summary>
    public void AfterOperationBegins()
    {
        // Stopped clocks show the same time anyway.
        if (_doOperationsTie && !_search.Time.AreClocksStopped)
            _search.Time.WaitUntil(TimeSpan.Zero, static () => false);
        else
            _search.Time.Settle();
    }
}
