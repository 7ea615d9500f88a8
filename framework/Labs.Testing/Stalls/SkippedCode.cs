using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the places at which the code that a node still runs passes by something that is needed.</summary>
internal sealed class SkippedCode
{
    private readonly CodeCoverage _coverage;
    private readonly ILookup<(CodeUse Use, string Member), CodeSite> _uses;

    // The places that the node has reached in the time of interest, the latest first.
    private readonly List<CodeSite> _reached;
    private readonly ILookup<string, CodeSite> _running;

    /// <summary>Looks at the code that a node has run after a moment.</summary>
    public SkippedCode(CodeCoverage coverage, string node, TimeSpan since)
    {
        (_coverage, _uses) = (coverage, coverage.Sites.ToLookup(site => (site.Use, site.Member)));
        _reached = [.. coverage.Visits.Where(visit => visit.Node == node && visit.At > since).Select(visit => coverage.Sites[visit.Site])];
        _reached.Reverse();
        _running = _reached.ToLookup(site => site.Method);
    }

    /// <summary>Finds the skipped code that would do something; null if the node does it, or runs nothing that could.</summary>
    /// <param name="use">The thing to do.</param>
    /// <param name="line">The line that must do it; null for any line.</param>
    public Skip? Doing(CodeUse use, SourceLine? line = null) =>
        Deepest(Before([.. _coverage.Sites.Where(site => site.Use == use && site.Line == (line ?? site.Line))]));

    /// <summary>Finds the skipped code that would give the scenario what it waits for. If the scenario reads none of the node's state, it
    /// waits for a call of the contract.</summary>
    public Skip? Awaited() => _coverage.Asked switch
    {
        null => null,
        [] => Doing(CodeUse.Delivers),
        var asked => Deepest(Changing(asked.Reverse().Select(site => _coverage.Sites[site]))),
    };

    /// <summary>Finds the skipped code that would change what the methods with these lines read.</summary>
    public Skip? InputOf(params SourceLine?[] lines) => ReadsOf(lines.OfType<SourceLine>().SelectMany(MethodAt))
        .Select(read => Before([.. ChangesOf(read)])).FirstOrDefault(skip => skip is not null);

    // Of the fields that can change, the one that was read last has decided the result.
    private Skip? Changing(IEnumerable<CodeSite> sites) =>
        Before([.. sites.Where(site => site.Use == CodeUse.Reads).Select(ChangesOf).FirstOrDefault(changes => changes.Any(), [])]);

    private IEnumerable<CodeSite> ChangesOf(CodeSite read) => _uses[(CodeUse.Changes, read.Member)];

    // A method that gets no arguments and reads nothing new can only repeat itself. So the cause is before it.
    private Skip? Deepest(Skip? skip)
    {
        if (skip is not { Places: [{ Method: var method }] } || _uses.Contains((CodeUse.BeginsWithInput, method)))
            return skip;
        var reads = ReadsOf([method]);
        return reads.SelectMany(ChangesOf).Any(IsReached)
            ? skip
            : Changing(reads.Where(read => ChangesOf(read).All(change => change.Method != method))) ?? skip;
    }

    // Climbs from the needed places through their callers, up to the nearest methods that still run.
    private Skip? Before(CodeSite[] needed)
    {
        if (needed.Any(IsReached))
            return null;
        var seen = new HashSet<string>(StringComparer.Ordinal);
        (CodeSite Place, CodeSite Needed)[] steps = [.. needed.Select(site => (site, site))];
        while ((steps = Array.FindAll(steps, step => !IsReached(step.Place) && seen.Add(step.Place.Method))).Length > 0)
        {
            if (Array.FindAll(steps, step => IsApproached(step.Place)) is [var first, ..] found)
                return new Skip(first.Needed, [.. found.Select(step => step.Place)]);
            steps = [.. steps.SelectMany(step => _uses[(CodeUse.Calls, step.Place.Method)], (step, call) => (call, step.Needed))];
        }

        return null;
    }

    private bool IsReached(CodeSite site) => _running[site.Method].Contains(site);

    // A method that only resumes after the place has not passed it by.
    private bool IsApproached(CodeSite place) => _running[place.Method].Any(site => site.Line.Line <= place.Line.Line);

    private List<CodeSite> ReadsOf(IEnumerable<string> methods)
    {
        List<string> called = [.. methods];
        for (int i = 0; i < called.Count; i++)
            called.AddRange([.. _running[called[i]].Where(site => site.Use == CodeUse.Calls).Select(call => call.Member).Except(called)]);
        return _reached.FindAll(site => site.Use == CodeUse.Reads && called.Contains(site.Method));
    }

    private IEnumerable<string> MethodAt(SourceLine line) => _coverage.Sites
        .Where(site => site.Line.File == line.File && site.Line.Line <= line.Line).OrderBy(site => site.Line.Line).TakeLast(1)
        .Select(site => site.Method);
}

/// <summary>Code that is needed, but doesn't run.</summary>
/// <param name="Needed">The place that would do what is needed.</param>
/// <param name="Places">For each method that still runs and could lead there, the place that it doesn't reach.</param>
internal sealed record Skip(CodeSite Needed, IReadOnlyList<CodeSite> Places);
