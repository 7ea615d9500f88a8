using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>Remembers which parts of a lab have passed in <c>labs watch</c>, so that each stays on the screen until it fails.</summary>
/// <remarks>After a save, <c>watch</c> first reruns the scenario that failed last, and stops there if it still fails. The other parts are
/// then not run at all. So each pass is stored with the hash of its sources, and an older pass is shown as "before your last
/// change".</remarks>
internal sealed class PassedParts
{
    private readonly SortedDictionary<string, Pass> _parts = new(StringComparer.Ordinal);

    /// <summary>Records that all scenarios of a part have passed.</summary>
    /// <param name="isQuick">Whether each scenario had only one trial.</param>
    public void Add(string part, string sourceHash, bool isQuick)
    {
        // A quick pass must not replace a pass of all trials with the same sources.
        bool hasPassedAllTrials = _parts.GetValueOrDefault(part) == new Pass(sourceHash, IsQuick: false);
        if (!hasPassedAllTrials) _parts[part] = new Pass(sourceHash, isQuick);
    }

    /// <summary>Records that a part has failed.</summary>
    public void Remove(string part) => _parts.Remove(part);

    /// <summary>Describes the passes, with the parts grouped by whether a pass is current and whether it was quick.</summary>
    /// <param name="sourceHash">The hash of the current sources; null if they haven't compiled, so that no pass is current.</param>
    public IEnumerable<string> Lines(string? sourceHash)
    {
        foreach (var same in _parts.GroupBy(part => (IsCurrent: part.Value.SourceHash == sourceHash, part.Value.IsQuick), part => part.Key))
        {
            string when = same.Key.IsCurrent ? "" : " before your last change";
            string trials = same.Key.IsQuick ? "one trial of each scenario" : "all trials of a grade";
            yield return $"Passed{when}: {GradedScope.NameOf([.. same])}, with {trials}.";
        }
    }

    private sealed record Pass(string SourceHash, bool IsQuick);
}
