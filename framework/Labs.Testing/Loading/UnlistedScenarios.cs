using System.Reflection;

namespace Labs.Testing;

/// <summary>The scenarios that a <c>lab.json</c> lacks. Either its author has forgotten them, or a later release has added them.</summary>
/// <param name="scenarios">The suite's scenarios in the parts that the file lists.</param>
internal sealed class UnlistedScenarios(Lab lab, IEnumerable<(string Name, ScenarioAttribute Attribute)> scenarios)
{
    private readonly (string Name, ScenarioAttribute Attribute)[] _unlisted =
    [
        .. scenarios.ExceptBy(lab.Scenarios.Select(listed => listed.Name), one => one.Name)
            .OrderBy(one => one.Name, StringComparer.Ordinal),
    ];

    /// <summary>Says what to do about each handwritten scenario of the author's own that the file lacks.</summary>
    public IEnumerable<string> Forgotten(Assembly suite, OwnScenarios declared)
    {
        foreach (var (name, attribute) in _unlisted.ExceptBy(declared.Scenarios.Select(one => one.Name), one => one.Name))
        {
            // No release adds a hidden scenario, so its mark was only copied from another one.
            bool isHidden = attribute.IsInHiddenFolderOf(lab);
            if (attribute.AddedIn is not null && !isHidden)
                continue;
            string fix = isHidden
                ? "Add it, with \"hidden\": true."
                : $"If it is a test of your own, move it to labs/{lab.Name}/{MyPlan.Folder}, where it needs no entry. If it should give points, add it.";
            yield return $"'scenarios' lacks {name}, a scenario in {suite.GetName().Name}. {fix}";
        }
    }

    /// <summary>Says in one line how to add the scenarios; nothing if the file lacks none.</summary>
    public IEnumerable<string> Warnings()
    {
        if (_unlisted.Length == 0)
            return [];
        var entries = _unlisted.Select(one => $"{{ \"name\": \"{one.Name}\", \"points\": 1, \"trials\": {one.Attribute.Trials} }}");
        string what = _unlisted.Length == 1
            ? $"a scenario that Labs {_unlisted[0].Attribute.AddedIn} has added. It doesn't run, and gives no points. To use it"
            : $"{_unlisted.Length} scenarios that later releases of Labs have added. They don't run, and give no points. To use them";
        return [$"labs/{lab.Name}/{Lab.FileName} lacks {what}, add this to 'scenarios': {string.Join(", ", entries)}"];
    }
}
