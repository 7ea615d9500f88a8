namespace Labs.Simulation;

/// <summary>Numbers the <i>activities</i> of a run. An activity is one chain of awaits, such as the handling of a request.</summary>
/// <remarks>To explain a timeout, a report must find the code that is stuck. An event's cause doesn't show that, because one event can wake
/// many background tasks. So each recorded event also gets the number of its activity. Only a traced run has
/// these numbers, so they must never affect the run.</remarks>
internal sealed class Activities(bool isTraced)
{
    /// <summary>The number for code that belongs to no activity, such as a constructor.</summary>
    public const int None = 0;

    // .NET carries this value across each await, and the kernel clears it before it runs a callback.
    private static readonly AsyncLocal<int> Running = new();

    private int _count;

    public static int Current => Running.Value;

    /// <summary>Makes the running code, and all that follows its awaits, part of an activity; by default, of a new one.</summary>
    public void Begin(int activity = None)
    {
        if (isTraced)
            Running.Value = activity > None ? activity : NewNumber();
    }

    public int NewNumber() => ++_count;
}
