using System.Reflection;

namespace Labs.Testing;

/// <summary>Checks that a lab's file <c>lab.json</c> lists the scenarios that the lab's test assembly has.</summary>
/// <remarks>
/// <para>The code and the file are edited separately. Suppose that an author renames the scenario <c>Elects</c> to <c>Elects_a_leader</c>
/// in the code only. The file's <i>entry</i> for <c>Elects</c> (its name and points) now matches nothing, and the renamed scenario would
/// silently never run. This class reports both mistakes in one exception.</para>
/// <para>A scenario may lack an entry in two cases, both decided in other classes:</para>
/// <list type="bullet">
/// <item>The instructor has <i>dropped</i> its part of the lab, by removing that part from the file (<see cref="ScenarioCatalog"/>).</item>
/// <item>A release of Labs has added the scenario, so the file may be older. <see cref="UnlistedScenarios"/> then only warns.</item>
/// </list>
/// <para>A change must keep two rules. Each error says how to fix it. And a file that was right for an earlier release of Labs must still
/// pass, because instructors keep theirs when they upgrade. Check an edit with <c>SuiteTests</c>.</para>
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
        CheckRetiredNames();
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

        // An entry may name a generated scenario that doesn't apply to this lab, for example because the lab allows no such fault.
        // MismatchesWith reports that entry with the reason, so don't report it twice.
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

    // The file's "retiredNames" maps former names of scenarios to their current names. Each current name must have an entry.
    private void CheckRetiredNames()
    {
        // An instructor who drops a part may remove its entries, and leave their retired names in the file. A retired name doesn't say
        // which part it belongs to, so skip the check if any part is dropped.
        if (catalog.Dropped.Count > 0)
            return;

        // The file's parser has already done the comparison. It only stores the error, because it can't know whether a part is dropped.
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
