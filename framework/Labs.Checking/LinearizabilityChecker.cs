using Labs.Checking.Search;

namespace Labs.Checking;

// A check has four stages. The model's ISearchModel splits the history into independent groups, usually one per key. It compiles each group
// into an Automaton, a state machine over integers. A Problem adds the call and return times, and LinearizationSearch looks for a legal
// order. KeyGroupChecker runs the last three stages for one group, and explains a violation.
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
/// model allows that, and searches each part for a legal order. It uses the search of Wing and Gong, with Lowe's cache of visited states;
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
            if (model.Objection(history.Operations[i]) is { } objection) throw new HistoryException(objection, i);
        }

        limit ??= CheckLimit.None;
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

    private static CheckResult Combine(KeyFinding[] findings)
    {
        Contradiction[] contradictions = [.. findings.Select(finding => finding.Contradiction).OfType<Contradiction>()];
        var outOf = new List<(string Key, string Limit)>();
        foreach (var finding in findings)
        {
            if (finding.ExceededLimit is { } exhaustedLimit) outOf.Add((finding.Key, exhaustedLimit));
        }

        var verdict = contradictions.Length > 0 ? CheckVerdict.Illegal : outOf.Count > 0 ? CheckVerdict.Unknown : CheckVerdict.Ok;
        return new CheckResult(verdict, contradictions, findings.Sum(finding => finding.States), outOf);
    }
}
