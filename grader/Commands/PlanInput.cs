using System.CommandLine;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>The plan file that the command line names.</summary>
internal sealed record PlanInput(UserPath Path, PlanFile Plan, Scenario Scenario)
{
    /// <summary>Reads the plan, if the option is given.</summary>
    /// <param name="replaced">The options that a plan replaces.</param>
    /// <exception cref="InputException">The file can't be read, is not a plan, or doesn't belong to a search of the suite.</exception>
    public static PlanInput? Read(
        ParseResult parsed, CommandContext context, Option<string?> option, ScenarioSource scenarios, params Option[] replaced)
    {
        if (context.PathOf(parsed.GetValue(option)) is not { } path) return null;
        if (Inputs.FirstGiven(parsed, replaced) is { } other)
            throw new InputException($"a plan names its own scenario and seed; remove {other.Name}, or change the plan");
        var plan = InputException.OnFormatError($"{path}, ", () => PlanFile.Read(InputFile.ReadText(path)));
        if (plan.Lab != scenarios.Lab) throw new InputException($"{path} is a plan of {plan.Lab}, not {scenarios.Lab}; name that lab");
        var scenario = scenarios.Find(plan.Scenario);
        if (!scenario.IsSearch) throw new InputException($"{path}: {scenario.Name} is not a search; name a scenario that begins with Search_");
        if (plan.Attempt.Servers > scenario.PlanServersMax)
            throw new InputException($"{path}: {scenario.Name} has at most {scenario.PlanServersMax} servers; change the line 'servers'");
        bool isHidden = path.Full.Replace('\\', '/').Contains($"/{plan.Lab}/{Lab.HiddenFolder}/", StringComparison.Ordinal);
        return new PlanInput(path, isHidden ? plan.ForAnySolution() : plan, scenario);
    }

    /// <summary>Checks that the search has understood all steps.</summary>
    /// <exception cref="InputException">A step is wrong.</exception>
    public void Check(TrialResult result)
    {
        if (result.Run.Search is { WrongStep: > 0 and int step })
            throw new InputException($"{Path}, line {Plan.Lines.GetValueOrDefault(step)}: {result.Run.Inconclusive}");
    }
}
