using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>A draft of the quiz question "which fault must be removed for this run to pass?", which grows by one distractor (wrong option)
/// at a time.</summary>
/// <remarks>
/// <para>A distractor is an extra fault that is inserted into the failing run. Replays must confirm that the question still has exactly one
/// answer: the run passes without <see cref="Answer"/>, and fails in the same way without any one distractor.</para>
/// <para>A run follows a list of numbered steps, which are stored as strings among its <c>DeviationKeys</c>: <c>step 3 crash raft/1 for
/// 250 ms</c>. Ordinary steps run in order. A step <i>at a point</i>, such as <c>after the 1st save of raft/1: crash ...</c>, instead
/// interrupts the last ordinary step before it.</para>
/// <para>Beware that a run's <c>With...</c> methods only make a request for another run. The request keeps the old result and trace until
/// it is passed to <c>Runner.Replay</c>.</para>
/// </remarks>
/// <param name="Bug">The compiled code (<c>Job</c>) and its failing run, which has the answer and the distractors among its steps.</param>
internal sealed record FaultOutline(QuizTrialRunner Runner, Bug Bug, FaultStep Answer, IReadOnlyList<FaultStep> Distractors)
{
    // The number of other sets of random numbers that IsStable tries. Each costs a few replays.
    private const int RandomVariations = 2;

    public QuizRun Run => Bug.Failing;

    public IReadOnlyList<FaultStep> Options => [Answer, .. Distractors];

    /// <summary>Returns a copy with one more fault in its run; null if that fault would be an unfair option.</summary>
    public FaultOutline? TryAddDistractor(FaultStep candidate, Random random)
    {
        var (request, added) = InsertAtRandom(candidate, random);
        // Two faults that do much the same to one node could be told apart only by details of timing.
        if (Run.Faults.Any(added.IsLike)) return null;
        // The question shows only steps, so a student can't tell which messages a cut or a loss hits. Keep such faults away from important
        // nodes.
        if (added.LosesMessages && NamesNodeThatMatters(added)) return null;

        // The new fault must really alter the run, but leave all other steps and the failure as they were. A replay's keys list only what
        // has happened in it. TraceHash is set even if no trace is kept.
        var replay = Runner.Replay(Bug.Job, request);
        bool tookAllSteps = replay.DeviationKeys.ToHashSet().SetEquals(request.DeviationKeys);
        bool changedRun = replay.Result.Run.TraceHash != Run.Result.Run.TraceHash;
        if (!replay.FailsLike(Run) || !tookAllSteps || !changedRun) return null;
        var extended = WithRun(replay) with { Distractors = [.. Distractors, added] };
        if (!extended.HasOneRightOption()) return null;

        var traced = Runner.Replay(Bug.Job, replay, keepTrace: true);
        return extended.Options.All(fault => TookEffect(traced, fault)) ? extended.WithRun(traced) : null;
    }

    /// <summary>Whether the answer stays right if the nodes get other random numbers, which the student can't see.</summary>
    /// <remarks>With other numbers the failure may disappear. Then it is enough that the run also passes without the answer.</remarks>
    public bool IsStable() => Enumerable.Range(1, RandomVariations)
        .Select(variation => WithRun(Run.WithRandomVariation(variation)))
        .All(varied => Runner.Replay(Bug.Job, varied.Run).FailsLike(Run) ? varied.HasOneRightOption() : varied.PassesWithoutAnswer());

    private FaultOutline WithRun(QuizRun run) => this with { Bug = Bug with { Failing = run } };

    private bool HasOneRightOption() =>
        PassesWithoutAnswer() && Distractors.All(fault => Bug.ReplayWithout(fault, Runner).FailsLike(Run));

    private bool PassesWithoutAnswer() => Bug.ReplayWithout(Answer, Runner).Passes;

    // A fault at a point goes right after the ordinary step that it is to interrupt. Any other fault goes before an ordinary step, or at
    // the end. The fault gets an unused step number, because steps refer to each other by number.
    private (QuizRun Request, FaultStep Added) InsertAtRandom(FaultStep fault, Random random)
    {
        var step = fault.Step with { Number = PlanStep.In(Run.DeviationKeys).Max(other => other.Number) + 1 };
        int[] ordinaryIndexes =
            [.. Run.DeviationKeys.Index().Where(key => PlanStep.Of(key.Item) is { IsAtPoint: false }).Select(key => key.Index)];
        int at = step.IsAtPoint
            ? ordinaryIndexes[random.Next(ordinaryIndexes.Length)] + 1
            : ordinaryIndexes.Append(Run.DeviationKeys.Count).ElementAt(random.Next(ordinaryIndexes.Length + 1));
        return (Run.WithDeviations([.. Run.DeviationKeys.Take(at), step.Key, .. Run.DeviationKeys.Skip(at)]), fault with { Step = step });
    }

    // The nodes that matter are those that the answer or the failure mentions. A text may call a node by its address ("raft/1") or by its
    // name ("server 1"), so addresses are turned into names before the comparison.
    private bool NamesNodeThatMatters(FaultStep fault)
    {
        var wording = new RunDescriber(Run);
        string text = wording.ReplaceAddresses($"{Answer.Key} {Run.Result.Run.Failure!.Reason}");
        return RunDescriber.NodesIn(fault.Key).Any(node => text.Contains(wording.NameOf(node), StringComparison.Ordinal));
    }

    // A fault that the scenario doesn't allow at that moment, such as pausing a crashed server, is skipped and leaves no event. Other kinds
    // of faults are not checked: holding a message, for example, leaves no event even when it works.
    private static bool TookEffect(QuizRun run, FaultStep fault)
    {
        // The step's effect is the first event after the one that announces the step, not counting reports of a node's state.
        var next = run.Trace.SkipWhile(one => PlanEvents.StepStartedBy(one) != fault.Step).Skip(1)
            .FirstOrDefault(one => one.Event != EventKind.State);
        return fault.Role switch
        {
            StepRole.Crash => next?.Event == EventKind.Crash,
            StepRole.Pause => next?.Event == EventKind.Pause,
            // A cut that changes a node's links causes a further event, whose CutOff lists the peers that the node is cut off from.
            StepRole.Cut => run.Trace.Any(happened => happened.Cause == next?.Id && happened.CutOff is not null),
            _ => true,
        };
    }
}
