using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Checks that the project's workflows run what its scripts and its README offer.</summary>
[TestFixture]
internal sealed class WorkflowTests
{
    [Test]
    public void Every_part_of_the_long_checks_has_a_job()
    {
        var parts = Find(".ci/long", @"(?<=\[--only )[^\]]+").SelectMany(list => list.Split('|')).Distinct();
        var jobs = Find(".github/workflows/long.yml", @"(?<=only: \[)[^\]]+").SelectMany(list => list.Split(", "));

        Assert.That(jobs, Is.Not.Empty.And.EquivalentTo(parts));
    }

    [Test]
    public void The_jobs_for_Windows_and_macOS_run_both_commands_of_the_README()
    {
        var commands = PageCommands.BlocksOf(WorkingTree.Files.Single(file => file.Path == "README.md")).First();
        var steps = Find(".github/workflows/ci.yml", @"(?<=run: ).*\S");

        Assert.That(commands, Has.Exactly(2).Items);
        Assert.That(commands, Is.SubsetOf(steps));
    }

    [Test]
    public void A_failed_step_on_a_laptop_skips_no_later_one()
    {
        string job = Find(".github/workflows/ci.yml", "(?s)  laptop:.*").Single();
        var steps = job.Split("\n      - ").Where(step => step.Contains("run: ", StringComparison.Ordinal));

        Assert.That(steps.Skip(1), Is.Not.Empty.And.All.Contain("if: ${{ !cancelled()"));
    }

    private static IEnumerable<string> Find(string path, string pattern) =>
        Regex.Matches(File.ReadAllText(WorkingTree.FullPath(path)), pattern).Select(match => match.Value);
}
