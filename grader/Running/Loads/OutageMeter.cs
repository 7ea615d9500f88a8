namespace Labs.Grader.Running;

/// <summary>Measures how long clients got no service after each fault and each membership change in a load test of
/// <c>labs run</c>.</summary>
/// <remarks>
/// <para>The outage of a fault lasts until the first return of an operation that was called after the fault. For example, if the leader is
/// killed at 2.0 s, and the first operation called after that returns at 2.4 s, the outage is 0.4 s.</para>
/// <para>That rule doesn't work for a membership change, because the service may keep answering for a while after the change has begun. So
/// the outage of a change is the longest gap between two returns, from the start of the change until the first return of an operation that
/// was called after the change ended.</para>
/// <para>Faults and changes must be added in chronological order, and operations must be measured in the order of their returns. All times
/// count from the start of the load test. The class is not thread-safe.</para>
/// </remarks>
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

    /// <summary>Whether the service has answered an operation that was called after the latest fault.</summary>
    public bool AreFaultsMeasured => _measuredFaults == _faults.Count;

    /// <summary>The longest time in which no operation returned.</summary>
    public TimeSpan LongestGap { get; private set; }

    public void AddFault(InjectedFault fault)
    {
        _faults.Add(fault);
        // The new fault may prolong the outage of any change that is still being measured.
        foreach (var change in _changes.Skip(_measuredChanges)) change.HadFault = true;
    }

    public void AddChange(MemberChange change) => _changes.Add(change);

    /// <summary>Takes an operation that has just returned, and ends the outage of each fault that was injected before its call.</summary>
    public void MeasureFaults(TimeSpan called, TimeSpan returned, Action<InjectedFault> onMeasured)
    {
        for (; _measuredFaults < _faults.Count && called >= _faults[_measuredFaults].At; _measuredFaults++)
        {
            var fault = _faults[_measuredFaults];
            fault.Outage = returned - fault.At;
            onMeasured(fault);
        }
    }

    /// <summary>Takes an operation that has just returned, and counts the gap since the previous return towards <see cref="LongestGap"/>
    /// and towards each change that is still being measured.</summary>
    /// <param name="onMeasured">Called for each change whose outage is now final.</param>
    public void MeasureGap(TimeSpan called, TimeSpan returned, Action<MemberChange>? onMeasured)
    {
        for (int i = _measuredChanges; i < _changes.Count; i++)
            _changes[i].Outage = Max(_changes[i].Outage, returned - Max(_lastReturn, _changes[i].At));
        // Until is null while a change is in progress, which makes the comparison false.
        for (; _measuredChanges < _changes.Count && called >= _changes[_measuredChanges].Until; _measuredChanges++)
            onMeasured?.Invoke(_changes[_measuredChanges]);
        LongestGap = Max(LongestGap, returned - _lastReturn);
        _lastReturn = returned;
    }

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
