using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Checks, for a lab's author, that the random steps of a trial (its <i>plan</i>) give the same run after they have been saved and
/// read back.</summary>
/// <remarks>
/// <para>Otherwise a failure can't be minimized or replayed, and a bug in the test would look like the student's. For each seed, the check
/// runs the trial, writes its plan as a <see cref="PlanFile"/>, replays that text, and compares the trace hashes of the two runs.</para>
/// <para>Rare kinds of step may not occur with the given seeds. Each of those is then checked in a plan that has only an example of that
/// step.</para>
/// </remarks>
/// <param name="scenario">A <i>search</i>, which is a scenario with random steps.</param>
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
        // Schedule.Everything lets the seed generate its plan, and makes the run record it. Check removes entries from _notYetSeen, so the
        // second pass needs a copy of them.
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
        // WrongStep is the number of a step that can't be parsed, or 0. A generated plan is not parsed, so only the one-step plan of
        // CheckExample can fail here.
        if (original.Search is { WrongStep: > 0 })
            return $"the step '{PlanStep.In(attempt.Schedule.Keys!)[0].Text}' can't be read: {original.Inconclusive}";
        Note(original.Search?.Steps ?? []);
        // The deviations are the steps, faults and delays that happened. A schedule with exactly their keys should repeat the run.
        var recorded = attempt with { Schedule = new Schedule([.. original.Deviations.Select(deviation => deviation.Key)]) };
        string plan = $"the plan of seed {Seeds.Format(attempt.Seed)}";
        try
        {
            var replayed = Run(PlanFile.Read(new PlanFile("lab", scenario.Name, recorded).Write()).Attempt, original.Search?.SlowSince);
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

    // A trial reduces its load once the solution has proved slow. The load cutoff (SlowSince in a result) is the number of events after
    // which that happened. A replay gets the cutoff of the original run, so that both do the same work.
    private RunResult Run(Attempt attempt, long? loadCutoff = null) => TrialRunner.Run(
        scenario,
        subject,
        attempt.Seed,
        new TrialOptions
        {
            Schedule = attempt.Schedule,
            Servers = attempt.Servers,
            // Only a probed run reports its kinds of step, in Search.Steps.
            Probing = Probing.Always,
            LoadCutoff = loadCutoff,
            // Like the original run, the replay may end a long step early to limit the work.
            MayCutPlanShort = true,
        }).Run;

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
