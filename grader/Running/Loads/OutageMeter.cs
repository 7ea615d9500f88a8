namespace Labs.Grader.Running;

/// <summary>Measures how long each fault and each change of the members stopped the service.</summary>
/// <remarks>A fault's outage lasts until the first return of an operation that was called after it. But a service may still answer for a
/// while after a change has begun. So a change's outage is the longest gap between two returns, up to that of the first operation that was
/// called after the change ended. All times count from the start of the load. The class is not thread-safe.</remarks>
internal sealed class OutageMeter
{
    private readonly List<InjectedFault> _faults = [];
    private readonly List<MemberChange> _changes = [];

    // How many faults and changes, from the start of each list, have their final outage.
    private int _measuredFaults;
    private int _measuredChanges;
    private TimeSpan _lastReturn;

    public IReadOnlyList<InjectedFault> Faults => _faults;

    public IReadOnlyList<MemberChange> Changes => _changes;

    public bool AreFaultsMeasured => _measuredFaults == _faults.Count;

    /// <summary>The longest time in which no operation returned.</summary>
    public TimeSpan LongestGap { get; private set; }

    public void AddFault(InjectedFault fault)
    {
        _faults.Add(fault);
        foreach (var change in _changes.Skip(_measuredChanges)) change.HadFault = true;
    }

    public void AddChange(MemberChange change) => _changes.Add(change);

    /// <summary>Ends the outage of each fault that came before the call of an operation that has just returned.</summary>
    public void MeasureFaults(TimeSpan called, TimeSpan returned, Action<InjectedFault> onMeasured)
    {
        for (; _measuredFaults < _faults.Count && called >= _faults[_measuredFaults].At; _measuredFaults++)
        {
            var fault = _faults[_measuredFaults];
            fault.Outage = returned - fault.At;
            onMeasured(fault);
        }
    }

    /// <summary>Counts the gap before an operation's return, for the whole load and for each change that is still being measured.</summary>
    public void MeasureGap(TimeSpan called, TimeSpan returned, Action<MemberChange>? onMeasured)
    {
        for (int i = _measuredChanges; i < _changes.Count; i++)
            _changes[i].Outage = Max(_changes[i].Outage, returned - Max(_lastReturn, _changes[i].At));
        for (; _measuredChanges < _changes.Count && called >= _changes[_measuredChanges].Until; _measuredChanges++)
            onMeasured?.Invoke(_changes[_measuredChanges]);
        LongestGap = Max(LongestGap, returned - _lastReturn);
        _lastReturn = returned;
    }

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
