using System.CommandLine;
using Labs.Grader.Terminal;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Loads and validates the file given with <c>--plan</c>.</summary>
/// <remarks>A <i>search</i> is a scenario that chooses its steps at random. A <i>plan</i> is the list of steps of one such trial, saved as
/// text that users can edit. It is validated in two stages: <see cref="Read"/> checks the header, but only the running search can parse the
/// steps, so the caller must pass the run's result to <see cref="Check"/>.</remarks>
/// <param name="Scenario">The search that runs the plan.</param>
internal sealed record PlanInput(UserPath Path, PlanFile Plan, Scenario Scenario)
{
    /// <summary>Reads the plan that <paramref name="option"/> names; returns null if the option is not given.</summary>
    /// <param name="replaced">The options that conflict with a plan, because the file has its own scenario and seed.</param>
    /// <exception cref="InputException">A conflicting option is given, or the file can't be read, is not a plan, or doesn't fit a search of
    /// this lab.</exception>
    public static PlanInput? Read(
        ParseResult parsed, CommandContext context, Option<string?> option, ScenarioLoader scenarios, params Option[] replaced)
    {
        if (context.PathOf(parsed.GetValue(option)) is not { } path) return null;
        if (Inputs.FirstGiven(parsed, replaced) is { } other)
            throw new InputException($"a plan names its own scenario and seed; remove {other.Name}, or change the plan");
        var plan = InputException.WrapFormatErrors($"{path}, ", () => PlanFile.Read(InputFile.ReadText(path)));
        if (plan.Lab != scenarios.Lab) throw new InputException($"{path} is a plan of {plan.Lab}, not {scenarios.Lab}; name that lab");
        var scenario = scenarios.Find(plan.Scenario);
        if (!scenario.IsSearch) throw new InputException($"{path}: {scenario.Name} is not a search; name a scenario that begins with Search_");
        if (plan.Attempt.Servers > scenario.PlanServersMax)
            throw new InputException($"{path}: {scenario.Name} has at most {scenario.PlanServersMax} servers; change the line 'servers'");
        // A plan in the lab's hidden folder is an instructor's test, which grading runs on every student's code. Students name their
        // message types differently, so ForAnySolution lets a type that the submission lacks stand for any request. Grading does the same.
        bool isHidden = path.Full.Replace('\\', '/').Contains($"/{plan.Lab}/{Lab.HiddenFolder}/", StringComparison.Ordinal);
        return new PlanInput(path, isHidden ? plan.ForAnySolution() : plan, scenario);
    }

    /// <summary>Reports a step that the search couldn't parse while it ran the plan, with the step's line in the file.</summary>
    /// <exception cref="InputException">There is such a step.</exception>
    public void Check(TrialResult result)
    {
        // WrongStep is the number of that step, or 0. Lines maps a step's number to its line, and Inconclusive has the parser's message.
        if (result.Run.Search is { WrongStep: > 0 and int step })
            throw new InputException($"{Path}, line {Plan.Lines.GetValueOrDefault(step)}: {result.Run.Inconclusive}");
    }
}
