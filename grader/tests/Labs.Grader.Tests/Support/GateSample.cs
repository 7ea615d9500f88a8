namespace Labs.Grader.Tests;

/// <summary>Chooses the cases of a costly test that the gate runs. The others get the category <c>Long</c>.</summary>
internal static class GateSample
{
    private static readonly string[] GateLabs = ["kv-server", "paxos"];

    /// <summary>A case for each lab of the repository, of which the gate runs two.</summary>
    public static IEnumerable<TestCaseData> OfLabs =>
        BuiltLab.All.Select(lab => InGateIf(GateLabs.Contains(lab.Name), new TestCaseData(lab)));

    /// <summary>Returns all cases. The gate runs the first one, and then one after each step.</summary>
    public static IEnumerable<TestCaseData> Of(IEnumerable<TestCaseData> cases, int step) =>
        cases.Select((one, index) => InGateIf(index % step == 0, one));

    private static TestCaseData InGateIf(bool isInGate, TestCaseData one) => isInGate ? one : one.SetCategory("Long");
}
