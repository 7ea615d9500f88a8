using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Compares the documented numbers of wrong solutions, variants and scenarios with those in the folders.</summary>
[TestFixture]
internal sealed class SolutionCountTests
{
    [Test]
    public void The_table_of_solutions_has_the_right_numbers_for_each_lab()
    {
        string table = File.ReadAllText(WorkingTree.FullPath("solutions-private/README.md"));
        var documented = Regex.Matches(table, @"^\| \[`(?:[^|]*\|){4}", RegexOptions.Multiline).Select(row => row.Value);
        // A new lab has no page about its solutions yet.
        var labs = WorkingTree.Labs.Where(lab => File.Exists(WorkingTree.FullPath($"solutions-private/{lab}/README.md")));

        Assert.That(documented, Is.EquivalentTo(labs.Select(Row)));
    }

    private static string Row(string lab)
    {
        int mutants = Directory.GetFiles(WorkingTree.FullPath($"solutions-private/{lab}/mutants"), "*.mutant").Length;
        int variants = Directory.GetFileSystemEntries(WorkingTree.FullPath($"solutions-private/{lab}/variants")).Length;
        int scenarios = WorkingTree.Code.Where(file => file.IsIn($"labs/{lab}/tests"))
            .Sum(file => Regex.Count(file.Text, @"^ *\[Scenario\b", RegexOptions.Multiline));
        return $"| [`{lab}`]({lab}/README.md) | {mutants} | {variants} | {scenarios} |";
    }
}
