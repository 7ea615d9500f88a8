using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Runs the example in each lab's <c>my-tests</c>, and the answer to its handout's claim, on the reference solution.</summary>
[Category("Thorough")]
public sealed class ExerciseTests
{
    private static readonly string Root = Repository.RootAbove(AppContext.BaseDirectory)!;
    private static readonly string Solutions = Path.Combine(Root, "solutions-private");

    private static IEnumerable<string> LabsWithClaims =>
        Directory.EnumerateDirectories(Solutions).Select(lab => Path.GetFileName(lab)).Where(lab => File.Exists(ClaimOf(lab)));

    [TestCaseSource(nameof(LabsWithClaims))]
    public void The_example_passes_and_the_claim_has_the_stated_answer(string lab)
    {
        using var course = new ScratchFolder();
        foreach (string original in Directory.EnumerateDirectories(Path.Combine(Root, "labs")))
        {
            string copy = Directory.CreateDirectory(Path.Combine(course.Path, "labs", Path.GetFileName(original))).FullName;
            File.Copy(Path.Combine(original, Lab.FileName), Path.Combine(copy, Lab.FileName));
            foreach (string built in (string[])["api", "tests"])
                Directory.CreateSymbolicLink(Path.Combine(copy, built), Path.Combine(original, built));
        }

        string mine = Directory.CreateDirectory(Path.Combine(course.Path, "labs", lab, MyTests.Folder)).FullName;
        File.Copy(Path.Combine(Root, "labs", lab, MyTests.Folder, "MyScenarios.cs"), Path.Combine(mine, "MyScenarios.cs"));
        File.Copy(ClaimOf(lab), Path.Combine(mine, "Claim.cs"));
        bool isTrue = File.ReadAllText(ClaimOf(lab)).Contains("The handout's claim is true.", StringComparison.Ordinal);

        var outcome = LabsProcess.RunWith(
            [("LABS_ROOT", course.Path)], course.Path, "grade", lab, "--mine", "--submission", Solutions, "--jobs", "1");

        Assert.That(outcome.Error, Is.Empty);
        Assert.That(outcome.Output, Does.Not.Contain("warning"));
        Assert.That(outcome.Output, isTrue ? Does.Contain("2 of your 2 tests passed") : Does.Contain("1 of your 2 tests passed"));
        if (isTrue) return;
        string claim = File.ReadLines(ClaimOf(lab)).First(line => line.Contains(" Task ", StringComparison.Ordinal)).Split("Task ")[1];
        Assert.That(outcome.Output, Does.Contain($"Start here: {claim.Split('(')[0].Replace('_', ' ')} (part "));
        Assert.That(outcome.Output, Does.Contain(")\n  safety: "));
    }

    private static string ClaimOf(string lab) => Path.Combine(Solutions, lab, "claim", "Claim.cs");
}
