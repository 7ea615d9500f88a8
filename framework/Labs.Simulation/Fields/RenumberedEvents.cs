namespace Labs.Simulation;

/// <summary>Finds the events of a run's result by the numbers that they had during the run; see <see cref="FinalTrace"/>.</summary>
internal sealed class RenumberedEvents(IReadOnlyList<TraceEvent> events, IReadOnlyDictionary<int, int> finalNumbers)
{
    private int _firstNotEarlier;

    public TraceEvent Last => events[^1];

    /// <summary>Returns an event; null if it was dropped.</summary>
    public TraceEvent? Find(int numberInRun)
    {
        int finalNumber = finalNumbers.GetValueOrDefault(numberInRun);
        // Final numbers count up along the list without holes.
        return finalNumber == Trace.NoEvent ? null : events.ElementAtOrDefault(finalNumber - events[0].Id);
    }

    /// <summary>Returns the final number of the first event that follows a given one, and is not earlier than a time.</summary>
    /// <remarks>If the given event was dropped, only the time decides. If no event follows, the result is the last one. The times of
    /// successive calls must not decrease, because each search continues the previous one.</remarks>
    public int FinalNumberFollowing(int numberInRun, TimeSpan time)
    {
        while (_firstNotEarlier < events.Count - 1 && events[_firstNotEarlier].At < time)
            _firstNotEarlier++;
        return Math.Clamp(finalNumbers.GetValueOrDefault(numberInRun) + 1, events[_firstNotEarlier].Id, Last.Id);
    }
}
