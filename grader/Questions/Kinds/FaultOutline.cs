using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>An unfinished question about a fault. It has the options found so far, and confirms them with replays.</summary>
/// <param name="Bug">The bug. Its run has the answer and the distractors among its steps.</param>
internal sealed record FaultOutline(Runner Runner, Bug Bug, FaultStep Answer, IReadOnlyList<FaultStep> Distractors)
{
    private const int Variations = 2;

    public Run Run => Bug.Failing;

    public IReadOnlyList<FaultStep> Options => [Answer, .. Distractors];

    /// <summary>Returns the outline with one more fault in its run; null if that fault would be an unfair option.</summary>
    public FaultOutline? TryAddDistractor(FaultStep candidate, Random random)
    {
        var (request, added) = InsertAtRandom(candidate, random);
        if (Run.Faults.Any(added.IsLike)) return null;
        // Whether messages of the nodes that matter are lost depends on their timing, which the table lacks.
        if (added.LosesMessages && NamesNodeThatMatters(added)) return null;

        var replay = Runner.Repeat(Bug.Job, request);
        bool tookAllSteps = replay.Keys.ToHashSet().SetEquals(request.Keys);
        bool changedRun = replay.Result.Run.TraceHash != Run.Result.Run.TraceHash;
        if (!replay.FailsLike(Run) || !tookAllSteps || !changedRun) return null;
        var longer = WithRun(replay) with { Distractors = [.. Distractors, added] };
        if (!longer.IsConfirmedByReplay()) return null;

        var traced = Runner.Repeat(Bug.Job, replay, keepTrace: true);
        return longer.Options.All(fault => TookEffect(traced, fault)) ? longer.WithRun(traced) : null;
    }

    /// <summary>Whether the answer stays right if the nodes draw other random numbers, which the sheet doesn't show.</summary>
    /// <remarks>With other numbers the run may even pass, but it must not have another answer.</remarks>
    public bool IsStable() => Enumerable.Range(1, Variations)
        .Select(variation => WithRun(Run.Varied(variation)))
        .All(varied => Runner.Repeat(Bug.Job, varied.Run).FailsLike(Run) ? varied.IsConfirmedByReplay() : varied.PassesWithoutAnswer());

    private FaultOutline WithRun(Run run) => this with { Bug = Bug with { Failing = run } };

    private bool IsConfirmedByReplay() =>
        PassesWithoutAnswer() && Distractors.All(fault => Bug.ReplayWithout(fault, Runner).FailsLike(Run));

    private bool PassesWithoutAnswer() => Bug.ReplayWithout(Answer, Runner).Passes;

    // A fault at a point, as in "after the 1st save", goes right after the ordinary step within which it happens. Any other fault goes
    // before an ordinary step, or at the end.
    private (Run Request, FaultStep Added) InsertAtRandom(FaultStep fault, Random random)
    {
        var step = fault.Step with { Number = PlanStep.In(Run.Keys).Max(other => other.Number) + 1 };
        int[] places = [.. Run.Keys.Index().Where(key => PlanStep.Of(key.Item) is { IsAtPoint: false }).Select(key => key.Index)];
        int at = step.IsAtPoint
            ? places[random.Next(places.Length)] + 1
            : places.Append(Run.Keys.Count).ElementAt(random.Next(places.Length + 1));
        return (Run.With([.. Run.Keys.Take(at), step.Key, .. Run.Keys.Skip(at)]), fault with { Step = step });
    }

    // The nodes that matter are those that the answer or the failure names.
    private bool NamesNodeThatMatters(FaultStep fault)
    {
        var wording = new Wording(Run);
        string text = wording.Named($"{Answer.Key} {Run.Result.Run.Failure!.Reason}");
        return Wording.NodesIn(fault.Key).Any(node => text.Contains(wording.NameOf(node), StringComparison.Ordinal));
    }

    // A fault that the search doesn't allow, such as a pause of a crashed server, leaves no event. Nor does holding a message.
    private static bool TookEffect(Run run, FaultStep fault)
    {
        // The first event after the step's own is what the step has done.
        var next = run.Trace.SkipWhile(one => Steps.At(one) != fault.Step).Skip(1).FirstOrDefault(one => one.Event != EventKind.State);
        return fault.Role switch
        {
            StepRole.Crash => next?.Event == EventKind.Crash,
            StepRole.Pause => next?.Event == EventKind.Pause,
            StepRole.Cut => run.Trace.Any(happened => happened.Cause == next?.Id && happened.CutOff is not null),
            _ => true,
        };
    }
}
