namespace Labs.Simulation;

/// <summary>The limits on recording fields. They are counts, so a run gives the same log on every machine.</summary>
/// <remarks>Reports draw no conclusion from the items of a collection that was only partly recorded.</remarks>
internal static class FieldLimits
{
    /// <summary>The levels of fields and items below a main object. A deeper value says "left out".</summary>
    public const int Depth = 10;

    /// <summary>The items of one collection: the last ones of a list, and otherwise the first.</summary>
    /// <remarks>The recorded length is still that of the whole collection.</remarks>
    public const int Items = 300;

    /// <summary>The items of a queue or a stack. All of them change their index whenever one leaves.</summary>
    public const int QueuedItems = 5;

    /// <summary>The characters of one text. In a longer one, a hash replaces the middle.</summary>
    public const int Characters = 160;

    /// <summary>The characters that a run's <see cref="TextEditLog"/> may add. A kept character counts only in part, as in
    /// <see cref="CharactersPerCost"/>. The content of further long texts is unknown.</summary>
    public const int EditedCharacters = 4_000_000;

    /// <summary>The main objects of one node. Further ones are left out.</summary>
    public const int Objects = 20;

    /// <summary>The values below one main object. Further ones are left out.</summary>
    public const int Values = 5_000;

    /// <summary>The changes in one run. After that, only the final values are recorded.</summary>
    /// <remarks>The report then says when the recording stopped, and uses the fields only to state where replicas differ.</remarks>
    public const int Changes = 200_000;

    /// <summary>The changes that a step itself counts as, because it takes memory, too.</summary>
    public const int ChangesPerStep = 2;

    /// <summary>The values that are looked at in one run, whether they have changed or not.</summary>
    /// <remarks>Exceeding it has the same effect as exceeding <see cref="Changes"/>.</remarks>
    public const long Cost = 30_000_000;

    /// <summary>The characters or bytes that count as one value when they are formatted.</summary>
    public const int CharactersPerCost = 8;

    /// <summary>The values that the smallest reading counts as, because each reading has a fixed cost. So a server that polls, or an
    /// endless loop of calls, reaches that limit before the replay reaches its time limit.</summary>
    public const int CostOfStepMin = 200;

    /// <summary>The reads and writes by the submission's code in one step. Later ones are not recorded.</summary>
    public const int UsesOfStep = 4_000;

    /// <summary>The reads and writes by the submission's code in one run. Later ones are not recorded.</summary>
    public const int Uses = 5_000_000;

    /// <summary>The paths in one <see cref="FieldReads"/>. The last ones are kept.</summary>
    public const int ReadsBetweenEvents = 40;

    /// <summary>The <see cref="FieldReads"/> of one run. The last ones are kept.</summary>
    public const int KeptReads = 20_000;
}
