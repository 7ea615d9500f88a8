namespace Labs.Grader.Tests;

/// <summary>Chooses the labs on which the gate runs a costly test. The other labs' cases get the category <c>Long</c>.</summary>
internal static class GateSample
{
    private static readonly string[] GateLabs = ["kv-server", "paxos"];

    /// <summary>A case for each lab of the repository, of which the gate runs two.</summary>
    public static IEnumerable<TestCaseData> OfLabs =>
        BuiltLab.All.Select(lab => GateLabs.Contains(lab.Name) ? new TestCaseData(lab) : new TestCaseData(lab).SetCategory("Long"));
}
