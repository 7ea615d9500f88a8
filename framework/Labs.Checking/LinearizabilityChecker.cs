using Labs.Checking.Search;

namespace Labs.Checking;

// A check has four stages. KeyGroupChecker runs the last three for one group.
// 1. The model's ISearchModel splits the history into independent groups of operations, usually one per key.
// 2. The model is compiled into an Automaton for the group: a state machine over integers.
// 3. LinearizationSearch looks for an order that the automaton accepts, and that respects the call and return times.
// 4. If there is none, further searches find the first operation that no order can explain, and yield a Contradiction.
//
// A change must keep three rules:
// - A shortcut in the search never changes a verdict. The tests compare verdicts on random histories with a brute-force checker.
// - In a trial, the search is limited by a number of states, never by time, so that the verdict is the same on every machine.
// - Each built-in model exists twice: its Automaton decides the verdict, and SequentialModel.Apply replays the order that explains a
//   violation. The two must agree, or the replay can throw.

/// <summary>
/// Checks histories for linearizability: whether each operation can have taken effect at one instant between its call and its return.
/// </summary>
/// <remarks>A <i>history</i> lists the operations of all clients, with their times and results. The checker splits it by key where the
/// model allows that, and searches each group for a legal order. It uses the search of Wing and Gong, with Lowe's cache of visited states;
/// <see cref="LinearizationSearch"/> has the details. The search can take exponential time, so if it reaches a limit, the verdict is
/// unknown.</remarks>
/// <param name="model">The legal sequential behaviour: a <see cref="SequentialModel"/> or a <see cref="Model{TState}"/>.</param>
public sealed class LinearizabilityChecker(ServiceModel model)
{
    private readonly ISearchModel _searchModel =
        model.SearchModel ?? throw new ArgumentException($"The model {model.Name} doesn't demand linearizability.", nameof(model));

    /// <summary>Creates a checker for a built-in model.</summary>
    public LinearizabilityChecker(SequentialModel model)
        : this((ServiceModel)model)
    {
    }

    /// <summary>Decides whether a history is linearizable, and explains each key that is not.</summary>
    /// <param name="limit">The limits of the check; none by default.</param>
    /// <returns>The verdict and the explanations. They don't depend on the number of parallel jobs, unless the jobs together reach
    /// <see cref="CheckLimit.BytesMax"/>.</returns>
    /// <exception cref="HistoryException">An operation of the history doesn't fit the model.</exception>
    public CheckResult Check(History history, CheckLimit? limit = null)
    {
        for (int i = 0; i < history.Operations.Count; i++)
        {
            // An objection says why an operation is malformed, such as a put without a value. It doesn't judge the result.
            if (model.Objection(history.Operations[i]) is { } objection) throw new HistoryException(objection, i);
        }

        limit ??= CheckLimit.None;
        // All groups share one SearchLimit, which is thread-safe, because they have a common memory budget.
        var sharedLimit = new SearchLimit(limit);
        var groups = _searchModel.Split(history);
        var findings = new KeyFinding[groups.Count];
        // Start the longest groups first, so that one job is not left with a long group after all the others have finished.
        int[] longestFirst = [.. Enumerable.Range(0, groups.Count).OrderByDescending(i => groups[i].Count)];
        if (limit.Jobs == 1 || groups.Count == 1)
        {
            foreach (int i in longestFirst) findings[i] = new KeyGroupChecker(_searchModel, groups[i], sharedLimit).Run();
        }
        else
        {
            var jobs = new ParallelOptions { MaxDegreeOfParallelism = limit.Jobs };
            Parallel.ForEach(longestFirst, jobs, i => findings[i] = new KeyGroupChecker(_searchModel, groups[i], sharedLimit).Run());
        }

        return Combine(findings);
    }

    // A group's finding has a contradiction if the group is illegal, an exceeded limit if it is undecided, and neither if it is legal.
    private static CheckResult Combine(KeyFinding[] findings)
    {
        Contradiction[] contradictions = [.. findings.Select(finding => finding.Contradiction).OfType<Contradiction>()];
        var undecided = new List<(string Key, string Limit)>();
        foreach (var finding in findings)
        {
            if (finding.ExceededLimit is { } exceededLimit) undecided.Add((finding.Key, exceededLimit));
        }

        var verdict = contradictions.Length > 0 ? CheckVerdict.Illegal : undecided.Count > 0 ? CheckVerdict.Unknown : CheckVerdict.Ok;
        return new CheckResult(verdict, contradictions, findings.Sum(finding => finding.States), undecided);
    }
}
