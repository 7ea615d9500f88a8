using System.Text.Json;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that an instructor can keep the <c>lab.json</c> of an earlier release.</summary>
public sealed class EarlierLabFileTests
{
    private static readonly LabCatalog Catalog = new(Releases.Root);

    private static IEnumerable<string> Promised => new DirectoryInfo(Releases.Folder).GetDirectories()
        .Select(folder => folder.Name).Where(name => Release.IsVersion(name) && name != "1.0.0");

    [TestCaseSource(nameof(Promised))]
    public void Each_lab_opens_with_only_the_scenarios_of_a_release(string release)
    {
        using var folder = new ScratchFolder();
        string path = Path.Combine(folder.Path, Lab.FileName);
        var offered = Releases.ScenariosAddedIn(other => !Release.IsBefore(release, other)).ToLookup(item => item.Group, item => item.Name);
        string[] labs = [.. Catalog.Labs().Where(lab => offered.Contains($"lab {lab}"))];
        Assert.That(labs, Is.Not.Empty);
        foreach (string lab in labs)
        {
            var built = Catalog.LoadSuite(lab);
            var known = built.Suite.Scenarios.Where(scenario => scenario.Names.Intersect(offered[$"lab {lab}"]).Any()).ToList();
            var parts = known.Select(scenario => new { name = scenario.Part, title = "A part" }).Distinct();
            var scenarios = known.Select(scenario => new { name = scenario.Name, points = 1, trials = 1 });
            File.WriteAllText(path, JsonSerializer.Serialize(new { name = lab, title = lab, assembly = lab, parts, scenarios }));

            Assert.That(() => BuiltSuite.Load(built.Files with { Lab = path }), Throws.Nothing, "A new scenario needs AddedIn.");
            Assert.That(built.Suite.Warnings, Is.Empty, "The current lab.json must list all scenarios.");
        }
    }
}
