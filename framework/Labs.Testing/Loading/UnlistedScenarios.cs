using System.Reflection;

namespace Labs.Testing;

/// <summary>Finds the scenarios that a lab's test assembly contains but its <c>lab.json</c> doesn't list, and tells the author what to do
/// about them.</summary>
/// <remarks>A scenario without an entry never runs. Usually the author has forgotten the entry, which is an error. But instructors keep
/// their <c>lab.json</c> when they upgrade Labs, so a scenario that a release has added (marked with
/// <see cref="ScenarioAttribute.AddedIn"/>) causes only a warning.</remarks>
/// <param name="scenarios">The assembly's scenarios, without those of the parts of the lab that the course has dropped.</param>
internal sealed class UnlistedScenarios(Lab lab, IEnumerable<(string Name, ScenarioAttribute Attribute)> scenarios)
{
    private readonly (string Name, ScenarioAttribute Attribute)[] _unlisted =
    [
        .. scenarios.ExceptBy(lab.Scenarios.Select(listed => listed.Name), scenario => scenario.Name)
            .OrderBy(scenario => scenario.Name, StringComparer.Ordinal),
    ];

    /// <summary>Returns an error message for each handwritten scenario whose entry the author has forgotten.</summary>
    /// <param name="declared">The scenarios that Labs generates for this lab. They are skipped, because
    /// <see cref="GeneratedScenarios.MismatchesWith"/> reports them.</param>
    public IEnumerable<string> MissingEntryErrors(Assembly suite, GeneratedScenarios declared)
    {
        foreach (var (name, attribute) in _unlisted.ExceptBy(declared.Scenarios.Select(item => item.Name), item => item.Name))
        {
            // AddedIn excuses a missing entry, except for a hidden scenario (one that students don't get). Hidden scenarios are the
            // instructor's own and never come from a release, so their AddedIn can only have been copied from another scenario.
            bool isHidden = attribute.IsInHiddenFolderOf(lab);
            if (attribute.AddedIn is not null && !isHidden)
                continue;
            string fix = isHidden
                ? "Add it, with \"hidden\": true."
                : $"If it is a test of your own, move it to labs/{lab.Name}/{MyPlan.Folder}, where it needs no entry. If it should give points, add it.";
            yield return $"'scenarios' lacks {name}, a scenario in {suite.GetName().Name}. {fix}";
        }
    }

    /// <summary>Returns a single warning with the JSON entries to add, or nothing if every scenario is listed.</summary>
    /// <remarks>Call this only if <see cref="MissingEntryErrors"/> has found no error. The text assumes that releases added all unlisted
    /// scenarios.</remarks>
    public IEnumerable<string> Warnings()
    {
        if (_unlisted.Length == 0)
            return [];
        var entries =
            _unlisted.Select(scenario => $"{{ \"name\": \"{scenario.Name}\", \"points\": 1, \"trials\": {scenario.Attribute.Trials} }}");
        string what = _unlisted.Length == 1
            ? $"a scenario that Labs {_unlisted[0].Attribute.AddedIn} has added. It doesn't run, and gives no points. To use it"
            : $"{_unlisted.Length} scenarios that later releases of Labs have added. They don't run, and give no points. To use them";
        return [$"labs/{lab.Name}/{Lab.FileName} lacks {what}, add this to 'scenarios': {string.Join(", ", entries)}"];
    }
}
