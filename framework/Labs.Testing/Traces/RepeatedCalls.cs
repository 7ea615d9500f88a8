using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds calls that only repeat the previous one, such as heartbeats without news. They have the same request, server and reply,
/// and change no state.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class RepeatedCalls
{
    /// <summary>Returns the numbers of the events of these calls.</summary>
    public static IReadOnlySet<int> In(IReadOnlyList<TraceEvent> trace)
    {
        ArgumentNullException.ThrowIfNull(trace);
        return new RunIndex(trace).Repeated;
    }
}
