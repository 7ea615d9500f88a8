namespace Labs.Grader.Grading;

/// <summary>The trials of a <see cref="TrialQueue"/> that are ready to run. It chooses the next one for a worker process.</summary>
/// <remarks>
/// <para>A trial is identified by its index in a <see cref="TrialTable"/>. A worker usually gets the first trial in the list. But it avoids
/// a scenario that another worker is running and that has not passed a trial yet, because it would probably only find the same failure.
/// For example, with the trials A0, A1, A2, B0, the first worker gets A0, and the second B0. A third gets A1, as only A is left.</para>
/// <para>A change must preserve this: a worker never gets a trial from which it is excluded, and gets nothing only if it is excluded from
/// all of them. The queue's lock guards this object.</para>
/// </remarks>
/// <param name="table">The trials. At first, all those without a result are ready, in the order of their indexes.</param>
/// <param name="excludedWorkerOf">Gets a trial's index, and returns the worker that must not run it, or null. The check for determinism
/// uses this to repeat a trial in a different process.</param>
internal sealed class ReadyTrials(TrialTable table, Func<int, WorkerProcess?>? excludedWorkerOf)
{
    private LinkedList<int> _indexes = new(Enumerable.Range(0, table.Trials.Count).Where(index => table.Results[index] is null));

    public int Count => _indexes.Count;

    /// <summary>Whether the order that <see cref="Reorder"/> has set is in force.</summary>
    public bool IsReordered { get; private set; }

    /// <summary>Removes the trial that a worker should run next.</summary>
    /// <param name="worker">The worker; null if a new process will be started, which may run any trial.</param>
    /// <param name="running">The indexes of the trials that the other workers are running.</param>
    /// <returns>The trial's index; null if there is none that this worker may run.</returns>
    public int? RemoveNext(WorkerProcess? worker, IEnumerable<int> running)
    {
        string[] avoidedScenarios = [.. running.Select(table.ScenarioOf).Where(scenario => table.TallyOf(scenario).Passed == 0)];
        var next = FindNext(worker, avoidedScenarios);
        if (next is not null) _indexes.Remove(next);
        return next?.Value;
    }

    /// <summary>Removes all trials of a scenario, and returns their indexes.</summary>
    public List<int> RemoveAllOf(string scenario)
    {
        var removed = _indexes.Where(index => table.ScenarioOf(index) == scenario).ToList();
        foreach (int index in removed) _indexes.Remove(index);
        return removed;
    }

    /// <summary>Appends trials to the list, in the order of their indexes.</summary>
    public void Append(IEnumerable<int> indexes)
    {
        foreach (int index in indexes.Order()) _indexes.AddLast(index);
    }

    /// <summary>Sorts the trials by a key. Trials with equal keys keep their order.</summary>
    public void Reorder<TKey>(Func<TrialRequest, TKey> sortKeyOf)
    {
        _indexes = new LinkedList<int>(_indexes.OrderBy(index => sortKeyOf(table.Trials[index])));
        IsReordered = true;
    }

    /// <summary>Undoes <see cref="Reorder"/>, by sorting the remaining trials by index.</summary>
    public void RestoreOrder()
    {
        if (IsReordered) _indexes = new LinkedList<int>(_indexes.Order());
        IsReordered = false;
    }

    private LinkedListNode<int>? FindNext(WorkerProcess? worker, string[] avoidedScenarios)
    {
        LinkedListNode<int>? firstAvoided = null;
        for (var candidate = _indexes.First; candidate is not null; candidate = candidate.Next)
        {
            bool isExcluded = worker is not null && excludedWorkerOf?.Invoke(candidate.Value) == worker;
            if (isExcluded) continue;
            if (!avoidedScenarios.Contains(table.ScenarioOf(candidate.Value))) return candidate;
            firstAvoided ??= candidate;
        }

        // An avoided trial is still better than an idle worker.
        return firstAvoided;
    }
}
