namespace Labs.Simulation;

/// <summary>Tracks which <i>activity</i> the running code belongs to, so that the report of a timeout can find the code that is
/// stuck.</summary>
/// <remarks>
/// <para>An activity is a logical thread: one chain of awaits, such as the handling of a request. Each recorded event carries the number of
/// its activity. Following the events' causes would not be enough, because one event can wake many background tasks.</para>
/// <para>Only a traced run (one that records events for a report) tracks activities, so their numbers must never affect the run.</para>
/// </remarks>
internal sealed class Activities(bool isTraced)
{
    /// <summary>The number for code that belongs to no activity, such as a constructor.</summary>
    public const int None = 0;

    // .NET carries this value across each await, and the kernel clears it before it runs a callback.
    private static readonly AsyncLocal<int> Running = new();

    public static int Current => Running.Value;

    /// <summary>The highest number that an activity has got so far.</summary>
    public int Newest { get; private set; }

    /// <summary>Assigns the running code, and its continuations after each await, to the given activity, or by default to a new
    /// one.</summary>
    public void Begin(int activity = None)
    {
        if (isTraced)
            Running.Value = activity > None ? activity : NewNumber();
    }

    /// <summary>Reserves a number for an activity, without assigning the running code to it.</summary>
    public int NewNumber() => ++Newest;
}
