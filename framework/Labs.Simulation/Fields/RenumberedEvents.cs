namespace Labs.Simulation;

/// <summary>Looks up the events of a finished trace by the numbers that they had during the run.</summary>
/// <remarks>When a run ends, <see cref="FinalTrace"/> renumbers its events, because some were dropped or inserted. Records made during the
/// run still hold the old numbers.</remarks>
/// <param name="finalNumbers">Maps old numbers to final ones. A dropped event has no entry, so looking it up yields the default of 0, which
/// is <see cref="Trace.NoEvent"/>.</param>
internal sealed class RenumberedEvents(IReadOnlyList<TraceEvent> events, IReadOnlyDictionary<int, int> finalNumbers)
{
    // The index of the first event that is not earlier than the time last passed to FinalNumberFollowing. It only moves forward.
    private int _timeCursor;

    public TraceEvent Last => events[^1];

    /// <summary>Returns an event; null if it was dropped.</summary>
    public TraceEvent? Find(int numberInRun)
    {
        int finalNumber = finalNumbers.GetValueOrDefault(numberInRun);
        // Final numbers are consecutive, but don't start at 1 if early events were dropped.
        return finalNumber == Trace.NoEvent ? null : events.ElementAtOrDefault(finalNumber - events[0].Id);
    }

    /// <summary>Returns the final number of the first event that follows a given one, and is not earlier than a time.</summary>
    /// <remarks>If the given event was dropped, only the time decides. If no event follows, the result is the last one. The times of
    /// successive calls must not decrease, because each search continues the previous one.</remarks>
    public int FinalNumberFollowing(int numberInRun, TimeSpan time)
    {
        while (_timeCursor < events.Count - 1 && events[_timeCursor].At < time)
            _timeCursor++;
        return Math.Clamp(finalNumbers.GetValueOrDefault(numberInRun) + 1, events[_timeCursor].Id, Last.Id);
    }
}
