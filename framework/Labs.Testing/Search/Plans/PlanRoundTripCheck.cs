using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks, for a lab's author, that a randomized test gives the same run after its actions have been saved as text and read
/// back.</summary>
/// <remarks>
/// <para>Otherwise a failure can't be minimized or replayed, and a bug in the test would look like the student's. Each action is a
/// <i>step</i>, and the steps of one trial are its <i>plan</i>. For each seed, the check goes round this circle:</para>
/// <list type="number">
/// <item>It runs the trial, which records each step as a string, its <i>key</i>: <c>step 2 crash raft/1 for 250 ms</c>.</item>
/// <item>It puts the keys into a <see cref="Schedule"/>, which tells a trial to replay those steps instead of choosing its own. An
/// <see cref="Attempt"/> adds the seed and the number of servers.</item>
/// <item>It writes the attempt as a <see cref="PlanFile"/>, parses that text, and runs the result.</item>
/// <item>It compares the trace hashes of the two runs.</item>
/// </list>
/// <para>Rare kinds of step may not occur with the given seeds. Each of those then goes round the same circle, in a plan that has only an
/// example of that step. <c>SavedPlanTests</c> applies this class to the labs.</para>
/// </remarks>
/// <param name="scenario">A scenario with random steps.</param>
/// <param name="subject">A correct solution.</param>
internal sealed class PlanRoundTripCheck(Scenario scenario, Subject subject)
{
    // Both identify a kind of step by its sentence with placeholders, such as "crash NODE DURATION".
    private readonly Dictionary<string, StepNote> _notYetSeen = new(StringComparer.Ordinal);
    private readonly HashSet<string> _seen = new(StringComparer.Ordinal);

    /// <summary>The kinds of step that have been checked.</summary>
    public IEnumerable<string> Checked => _seen.Order(StringComparer.Ordinal);

    /// <summary>The kinds of step that could not be checked, because no plan contained them and one of their parameters has no example
    /// value.</summary>
    public IEnumerable<string> Unchecked => _notYetSeen.Keys.Order(StringComparer.Ordinal);

    /// <summary>Checks the plans that these seeds generate, and then an example of each kind of step that none of them contains.</summary>
    /// <returns>A description of the first problem; <see langword="null"/> if there is none.</returns>
    public string? Run(IReadOnlyList<ulong> seeds)
    {
        // There are two passes, and each stops at its first problem. Their order matters:
        // 1. Each seed generates and records a plan (Schedule.Everything). As a side effect, this fills _notYetSeen.
        // 2. Each kind of step that is left there runs as an example. That removes it from _notYetSeen, hence the copy by ToList.
        return seeds.Select(seed => Check(new Attempt(seed, scenario.ServersOf(seed), Schedule.Everything))).FirstOrDefault(IsProblem)
            ?? _notYetSeen.Values.Where(step => step.Example is not null).ToList().Select(CheckExample).FirstOrDefault(IsProblem);

        string? CheckExample(StepNote step)
        {
            string? problem = Check(new Attempt(seeds[0], scenario.Servers, new Schedule([new PlanStep(Number: 1, step.Example!).Key])));
            // If the example ran but its kind has still not been seen, the text was parsed as another kind of step.
            return problem is null && _notYetSeen.ContainsKey(step.Sentence)
                ? $"'{step.Example}' is not read as the step '{step.Sentence}'; reword one of the two"
                : problem;
        }

        static bool IsProblem(string? problem) => problem is not null;
    }

    private string? Check(Attempt attempt)
    {
        var original = Run(attempt);
        // If a step can't be parsed, the run ends without a verdict. WrongStep is then that step's number, and Inconclusive is the parser's
        // message. A generated plan is not parsed, so only the one-step plan of CheckExample can fail here.
        if (original.Search is { WrongStep: > 0 })
            return $"the step '{PlanStep.In(attempt.Schedule.Keys!)[0].Text}' can't be read: {original.Inconclusive}";
        Note(original.Search?.Steps ?? []);
        // Deviations lists all that the run has recorded: its steps, and also the random delays that a replay must repeat.
        var recorded = attempt with { Schedule = new Schedule([.. original.Deviations.Select(deviation => deviation.Key)]) };
        string plan = $"the plan of seed {Seeds.Format(attempt.Seed)}";
        try
        {
            // The file needs a lab's name, which nothing here reads. A trial reduces its load once the solution has proved slow, and
            // reports that moment as SlowSince. The replay must reduce its load at the same moment.
            var replayed = Run(
                PlanFile.Read(new PlanFile(Lab: "lab", scenario.Name, recorded).Write()).Attempt, loadCutoff: original.Search?.SlowSince);
            if (replayed.Search is { WrongStep: > 0 and int step })
                return $"step {step} of {plan} can't be read: {replayed.Inconclusive}";
            return replayed.TraceHash == original.TraceHash
                ? null
                : $"{plan} gives a different run after it was saved; only steps may change the world, and they must not use Dice";
        }
        catch (FormatException error)
        {
            return $"{plan} can't be read: {error.Message}";
        }
    }

    private RunResult Run(Attempt attempt, long? loadCutoff = null) => TrialRunner.Run(
        scenario,
        subject,
        attempt.Seed,
        new TrialOptions
        {
            Schedule = attempt.Schedule,
            Servers = attempt.Servers,
            // This turns on the measuring of coverage, without which the result would not list the kinds of step (Search.Steps).
            Probing = Probing.Always,
            LoadCutoff = loadCutoff,
            // A step such as "repeat 3000 times" ends early at a limit on simulated work, which both runs reach at the same place. Without
            // this option, the replay would then be run again at full size, and so differ from the original.
            MayCutPlanShort = true,
        }).Run;

    // Sorts the kinds of step that a run has reported into _seen and _notYetSeen.
    private void Note(IReadOnlyList<StepNote> steps)
    {
        _seen.UnionWith(steps.Where(step => step.HasOccurred).Select(step => step.Sentence));
        foreach (var step in steps)
        {
            if (_seen.Contains(step.Sentence))
                _notYetSeen.Remove(step.Sentence);
            else
                _notYetSeen.TryAdd(step.Sentence, step);
        }
    }
}
