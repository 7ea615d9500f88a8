using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks the command with which the summary of <c>dotnet test</c> offers to run one scenario.</summary>
public sealed class TestFilterTests
{
    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Each_command_fits_one_row_and_selects_only_its_scenario(BuiltLab lab)
    {
        string[] names = [.. lab.Lab.Scenarios.Select(scenario => scenario.Name)];
        using var scope = Assert.EnterMultipleScope();
        foreach (string name in names)
        {
            string command = new TestCommandLine(lab.Lab, Models: []).ForScenario(name, names);

            string[] conditions = command.Split("--filter ")[1].Trim('\'', '"').Split(" & ");
            Assert.That(command, Has.Length.AtMost(72), command);
            Assert.That(names.Where(other => conditions.All(condition => Selects(condition, other))), Is.EqualTo([name]), command);
        }
    }

    private static bool Selects(string condition, string name) => condition.Split('=', '~') switch
    {
        ["Name", var whole] => name == whole,
        ["Name!", var word] => !name.Contains(word, StringComparison.OrdinalIgnoreCase),
        _ => $".{name}".Contains(condition, StringComparison.OrdinalIgnoreCase),
    };
}
