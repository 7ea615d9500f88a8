using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>The parts that have passed while a student watches a lab. Each stays on the screen until it fails.</summary>
/// <remarks>A failure that remains ends a run before the earlier parts get their turn, so a pass may be that of older sources.</remarks>
internal sealed class PassedParts
{
    private readonly SortedDictionary<string, Pass> _parts = new(StringComparer.Ordinal);

    /// <summary>Records that all scenarios of a part have passed.</summary>
    /// <param name="isQuick">Whether each scenario had only one trial.</param>
    public void Add(string part, string sourceHash, bool isQuick)
    {
        bool hadAllTrials = _parts.GetValueOrDefault(part) == new Pass(sourceHash, IsQuick: false);
        if (!hadAllTrials) _parts[part] = new Pass(sourceHash, isQuick);
    }

    /// <summary>Records that a part has failed.</summary>
    public void Remove(string part) => _parts.Remove(part);

    /// <summary>Returns a line for each kind of pass.</summary>
    /// <param name="sourceHash">The hash of the current submission; null if it doesn't compile.</param>
    public IEnumerable<string> Lines(string? sourceHash)
    {
        foreach (var same in _parts.GroupBy(part => (IsCurrent: part.Value.SourceHash == sourceHash, part.Value.IsQuick), part => part.Key))
        {
            string when = same.Key.IsCurrent ? "" : " before your last change";
            string trials = same.Key.IsQuick ? "one trial of each scenario" : "all trials of a grade";
            yield return $"Passed{when}: {Coverage.NameOf([.. same])}, with {trials}.";
        }
    }

    private sealed record Pass(string SourceHash, bool IsQuick);
}
