using System.Reflection;

namespace Labs.Testing;

/// <summary>Checks that a lab's file <c>lab.json</c> lists the scenarios that the lab's test assembly has.</summary>
/// <remarks>
/// <para>The file has an <i>entry</i> for each scenario, with its name and points. It also lists the lab's <i>parts</i>, which are groups
/// of scenarios. An instructor <i>drops</i> a part by removing it from that list. The two sides can differ in these ways:</para>
/// <list type="bullet">
/// <item>An entry names no scenario of the assembly: an error.</item>
/// <item>A scenario has no entry: an error, unless one of the next two cases applies.</item>
/// <item>A scenario has no entry, and its part is dropped: allowed.</item>
/// <item>A scenario has no entry, and its attribute says <c>AddedIn</c>, so a release of Labs has added it, perhaps after the file was
/// written: allowed, with a warning. This doesn't apply to an instructor's hidden scenarios, which no release adds.</item>
/// <item>The file maps a renamed scenario's old name to a new name that has no entry: an error, unless some part is dropped.</item>
/// <item>All parts are dropped: an error.</item>
/// </list>
/// <para>A change must keep two rules. Each error says how to fix it. And a file that was right for an earlier release of Labs must still
/// pass, because instructors keep theirs when they upgrade.</para>
/// </remarks>
/// <param name="catalog">The assembly's scenarios. Those with code are in <c>Kept</c> or <c>Dropped</c>, depending on their part. The
/// others are <c>Plans</c>, which are files with the steps of one run.</param>
/// <param name="lab">The content of the <c>lab.json</c> at <paramref name="path"/>.</param>
internal sealed class MismatchCheck(Assembly assembly, ScenarioCatalog catalog, Lab lab, string path)
{
    /// <summary>Runs the checks. They are independent, so their order only decides which error an author sees first.</summary>
    /// <exception cref="LabException">The file and the assembly don't match.</exception>
    public void Run()
    {
        CheckEntries();
        CheckOldNames();
        CheckThatSomePartIsKept();
    }

    // One message names all wrong and missing entries, so that an author can fix them at once.
    private void CheckEntries()
    {
        string[] errors =
        [
            .. EntriesWithoutScenario().Select(DescribeEntryWithoutScenario),
            // Handwritten scenarios without an entry.
            .. catalog.Unlisted.MissingEntryErrors(assembly, catalog.Generated),
            // Wrong or missing entries of the scenarios that the framework generates from a description of the lab's service or protocol.
            .. catalog.Generated.MismatchesWith(lab),
        ];
        if (errors is [var only])
            throw new LabException($"{path}: {only}");
        if (errors.Length > 1)
            throw new LabException($"{path} needs {errors.Length} changes:{string.Concat(errors.Select(one => $"\n  {one}"))}");
    }

    private IEnumerable<LabScenario> EntriesWithoutScenario()
    {
        string[] scenarioNames = [.. catalog.Kept.Keys, .. catalog.Dropped.Keys, .. catalog.Plans.Names];

        // AbsenceReasons has the names of the scenarios that the framework can generate, but doesn't for this lab. MismatchesWith reports
        // their entries with the reason, so don't report them twice.
        var reportedElsewhere = catalog.Generated.AbsenceReasons.Keys;
        return lab.Scenarios.ExceptBy(scenarioNames.Concat(reportedElsewhere), entry => entry.Name);
    }

    private string DescribeEntryWithoutScenario(LabScenario entry)
    {
        // Students don't get a hidden scenario. It can be either code or a plan.
        string fix = entry.IsHidden
            ? $"write the scenario in labs/{lab.Name}/{Lab.HiddenFolder}, or save a plan there as {entry.Name}.plan"
            : "write the scenario";
        return $"'scenarios' lists {entry.Name}, but {assembly.GetName().Name} has no such scenario; remove the entry or {fix}.";
    }

    private void CheckOldNames()
    {
        // An instructor who drops a part may remove its entries, and leave their old names in the file. An old name doesn't say which part
        // it belongs to, so skip the check if any part is dropped.
        if (catalog.Dropped.Count > 0)
            return;

        // The file's parser detects an old name that leads to no entry. It only stores the error, because it can't know whether a part is
        // dropped.
        if (lab.RetiredNameError is { } error)
            throw new LabException(error);
    }

    // Nobody drops all parts on purpose, so the file's list of parts must be wrong.
    private void CheckThatSomePartIsKept()
    {
        if (catalog.Kept.Count > 0 || catalog.Dropped.Count == 0)
            return;
        var (name, definition) = catalog.Dropped.First();
        throw new LabException($"{path}: 'parts' lacks {definition.Attribute.Part}, the part of {name}; add it.");
    }
}
