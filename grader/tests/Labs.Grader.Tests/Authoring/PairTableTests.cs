using Labs.Grader.Authoring;
using Labs.Simulation;

namespace Labs.Grader.Tests;

/// <summary>Tests the table of pairs at the end of a soak.</summary>
[TestFixture]
internal sealed class PairTableTests
{
    [Test]
    public void It_counts_the_pairs_that_any_trial_has_had()
    {
        var table = new PairTable();
        table.Add(Notes(afterCut: ["stop"], afterStop: []));
        table.Add(Notes(afterCut: ["cut"], afterStop: ["cut"]));
        table.Add(null);
        using var output = new StringWriter { NewLine = "\n" };

        table.Print(output);

        Assert.That(output.ToString(), Is.EqualTo("Pairs of faults and sizes: 3 of 4 met in 2 drawn trials\n"));
    }

    private static SearchNotes Notes(string[] afterCut, string[] afterStop) =>
        new() { Pairs = new Dictionary<string, IReadOnlyList<string>> { ["cut"] = afterCut, ["stop"] = afterStop } };
}
