using System.Reflection;

namespace Labs.Testing;

/// <content>Makes scenarios of the hidden plans, which the build has embedded in the suite's assembly.</content>
public sealed partial record Suite
{
    private static Dictionary<string, MyPlan> HiddenPlans(Assembly assembly, Lab lab, string path, IEnumerable<string> methods)
    {
        var names = methods.ToHashSet(StringComparer.OrdinalIgnoreCase);
        var plans = new Dictionary<string, MyPlan>();
        foreach (string resource in assembly.GetManifestResourceNames().Order(StringComparer.Ordinal))
        {
            if (!resource.StartsWith($"{Lab.HiddenFolder}/", StringComparison.Ordinal))
                continue;
            string file = $"labs/{lab.Name}/{resource.Replace('\\', '/')}";
            using var content = assembly.GetManifestResourceStream(resource)!;
            var plan = new MyPlan(file, LabFile.ReadText(content, file, "a plan"));
            if (!names.Add(plan.Name))
                throw new LabException($"{file}: another scenario of {lab.Name} is named {plan.Name}, too; rename the file.");
            if (lab.Scenarios.FirstOrDefault(listed => listed.Name == plan.Name) is { Trials: > 1 })
                throw new LabException($"{path}: {plan.Name} is a plan, which gives the same run each time; write \"trials\": 1.");
            plans[plan.Name] = plan;
        }

        return plans;
    }

    // A plan belongs to the part of its search, and is dropped with it.
    private static IEnumerable<Scenario> WithPlans(Suite written, Dictionary<string, MyPlan> plans, IEnumerable<string> dropped) =>
        written.Scenarios.Concat(
            from plan in plans.Values
            where !dropped.Contains(MyTests.Parse(plan).Scenario)
            let listed = written.Lab.Scenarios.FirstOrDefault(listed => listed.Name == plan.Name) ?? throw new LabException(
                $"{plan.Path} is not in {Lab.FileName}; add {{ \"name\": \"{plan.Name}\", \"points\": 1, \"trials\": 1, \"hidden\": true }} to 'scenarios'.")
            select MyTests.ScenarioOf(plan, written, listed));
}
