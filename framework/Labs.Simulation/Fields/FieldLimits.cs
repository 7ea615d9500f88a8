namespace Labs.Simulation;

/// <summary>Bounds the time and memory spent on recording a student's fields for a failure report.</summary>
/// <remarks>
/// <para><see cref="FieldRecorder"/> takes a snapshot of a node's fields after each <i>step</i>, an uninterrupted stretch of the node's
/// code, and logs the differences. A snapshot is a tree of values whose roots are the node's <see cref="MainObjects"/>, such as its
/// server.</para>
/// <para>All limits must be counts and not real time, so that a run gives the same log on every machine. Reports draw no conclusions from
/// the items of a collection that was only partly recorded.</para>
/// </remarks>
internal static class FieldLimits
{
    /// <summary>How deep fields and items may be nested below a main object. A deeper value is shown as "left out".</summary>
    public const int Depth = 10;

    /// <summary>How many items of a collection are recorded: the last items of a list, and the first of any other collection.</summary>
    /// <remarks>The recorded length is still that of the whole collection.</remarks>
    public const int Items = 300;

    /// <summary>How many items of a queue or stack are recorded. It is low because removing one item shifts the index of all others, and
    /// each shift is logged as a change.</summary>
    public const int QueuedItems = 5;

    /// <summary>The longest text that a step records in full. In a longer text, a hash replaces the middle.</summary>
    public const int Characters = 160;

    /// <summary>How many characters a run may store, in addition to the steps, to keep the exact content of shortened texts.</summary>
    /// <remarks>Each version of a text is stored as what follows the prefix that it shares with the previous version. The length of that
    /// prefix counts too, but divided by <see cref="CharactersPerCost"/>. The content of texts that no longer fit is unknown.</remarks>
    public const int EditedCharacters = 4_000_000;

    /// <summary>How many main objects of one node are recorded.</summary>
    public const int Objects = 20;

    /// <summary>How many values below one main object are recorded.</summary>
    public const int Values = 5_000;

    /// <summary>How many changed values are logged in one run. Beyond that, only the values at the end of the run are recorded.</summary>
    /// <remarks>The report then says when the recording stopped, and uses the fields only to state where replicas differ.</remarks>
    public const int Changes = 200_000;

    /// <summary>What each logged step adds to the count of <see cref="Changes"/>, because the step's own record takes memory too.</summary>
    public const int ChangesPerStep = 2;

    /// <summary>The budget for all snapshots of one run. Each value in a snapshot costs 1, whether it has changed or not.</summary>
    /// <remarks>Exceeding it has the same effect as exceeding <see cref="Changes"/>.</remarks>
    public const long Cost = 30_000_000;

    /// <summary>Formatting this many characters or bytes adds 1 to the <see cref="Cost"/>.</summary>
    public const int CharactersPerCost = 8;

    /// <summary>The least that a snapshot adds to the <see cref="Cost"/>, to account for its fixed overhead.</summary>
    /// <remarks>A server that polls, or an endless loop of calls, causes very many tiny snapshots. They must use up the budget before the
    /// replay reaches its time limit.</remarks>
    public const int CostOfStepMin = 200;

    /// <summary>How many <i>uses</i>, the submission's reads and writes, are recorded in one step. Later ones are ignored.</summary>
    public const int UsesOfStep = 4_000;

    /// <summary>How many uses are recorded in one run. Later ones are ignored.</summary>
    public const int Uses = 5_000_000;

    /// <summary>How many of the fields and items that a node reads between two trace events are listed. The most recently read are
    /// kept.</summary>
    public const int ReadsBetweenEvents = 40;

    /// <summary>How many such lists of reads (<see cref="FieldReads"/>) a run keeps. The oldest are dropped.</summary>
    public const int KeptReads = 20_000;
}
