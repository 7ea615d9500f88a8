using Labs.Checking.Search;

namespace Labs.Checking;

// A change must keep two rules. A shortcut in the search never changes a verdict; to test that, random histories are also given to a
// checker that tries all orders. And in a trial, the search is limited by a number of states, never by time, so that the verdict is the
// same on every machine.
//
// A check has four stages. The model's ISearchModel splits the history into groups. It compiles each group into an Automaton. A Problem
// adds the times, and LinearizationSearch looks for an order. So each built-in model exists twice: its Automaton decides the verdict, and
// SequentialModel.Apply replays the evidence. The two must agree, or explaining a violation can throw.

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
        model.Orders ?? throw new ArgumentException($"The model {model.Name} doesn't demand linearizability.", nameof(model));

    /// <summary>Creates a checker for a built-in model.</summary>
    public LinearizabilityChecker(SequentialModel model)
        : this((ServiceModel)model)
    {
    }

    /// <summary>Checks a history.</summary>
    /// <param name="limit">The limits of the check; none by default.</param>
    /// <returns>The verdict and the evidence. They don't depend on the number of jobs, unless the jobs together reach
    /// <see cref="CheckLimit.BytesMax"/>.</returns>
    /// <exception cref="HistoryException">The model doesn't know an operation of the history.</exception>
    public CheckResult Check(History history, CheckLimit? limit = null)
    {
        for (int i = 0; i < history.Operations.Count; i++)
        {
            if (model.Objection(history.Operations[i]) is { } objection) throw new HistoryException(objection, i);
        }

        limit ??= CheckLimit.None;
        var search = new SearchLimit(limit);
        var keys = _searchModel.Split(history);
        var findings = new KeyFinding[keys.Count];
        // Long histories come first. Otherwise, one job might still check a long one when all others have ended.
        int[] order = [.. Enumerable.Range(0, keys.Count).OrderByDescending(i => keys[i].Count)];
        if (limit.Jobs == 1 || keys.Count == 1)
        {
            foreach (int i in order) findings[i] = new KeyCheck(_searchModel, keys[i], search).Run();
        }
        else
        {
            var jobs = new ParallelOptions { MaxDegreeOfParallelism = limit.Jobs };
            Parallel.ForEach(order, jobs, i => findings[i] = new KeyCheck(_searchModel, keys[i], search).Run());
        }

        return Sum(findings);
    }

    private static CheckResult Sum(KeyFinding[] findings)
    {
        Contradiction[] contradictions = [.. findings.Select(finding => finding.Contradiction).OfType<Contradiction>()];
        var outOf = new List<(string Key, string Limit)>();
        foreach (var finding in findings)
        {
            if (finding.OutOf is { } exhausted) outOf.Add((finding.Key, exhausted));
        }

        var verdict = contradictions.Length > 0 ? CheckVerdict.Illegal : outOf.Count > 0 ? CheckVerdict.Unknown : CheckVerdict.Ok;
        return new CheckResult(verdict, contradictions, findings.Sum(finding => finding.States), outOf);
    }
}
