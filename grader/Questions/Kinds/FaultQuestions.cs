using System.Text.RegularExpressions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Asks without which fault a failing run passes.</summary>
/// <remarks>A shrunk run needs all its faults. So faults of other runs are added as distractors (wrong options), and the run is replayed
/// without each option. A <i>point</i> is a moment within a step, as in "after the 1st save of raft/0".</remarks>
/// <param name="runs">Runs whose faults can become distractors.</param>
/// <param name="random">Chooses the options.</param>
internal sealed partial class FaultQuestions(Runner runner, IReadOnlyList<Run> runs, Random random)
{
    // No further distractor is tried once the replays for a question have had this many events.
    private const int EventsMax = 400_000;
    private const int StepsMax = 12;
    private const int CandidatesOfFormMax = 30;
    private const int OptionsMin = 3;
    private const int OptionsMax = 4;
    private const int Variations = 2;

    // A candidate's rank is a random number below the spread, plus its penalties. Within a form (see Candidates), the lowest is tried
    // first.
    private const int RankSpread = 100;
    private const int OtherNodePenalty = 40;
    private const int IdleNodePenalty = RankSpread;

    /// <summary>Whether removing all faults makes a bug's run pass, or fail in another way. Otherwise it is not worth shrinking.</summary>
    public bool MayNeedFault(Bug bug) => !runner.Repeat(bug.Job, bug.Failing.With(bug.Failing.KeysWithoutFaults)).FailsLike(bug.Failing);

    /// <summary>Makes a question; returns null if the bug needs no fault, or too long a run.</summary>
    /// <param name="bug">A planted bug, or the student's own, with a shrunk run.</param>
    /// <param name="height">The most printed lines.</param>
    public Question? Make(Bug bug, int height)
    {
        long eventsAtStart = runner.Events;
        var shrunk = bug.Failing;
        if (!shrunk.BreaksRule || shrunk.Keys.Count > StepsMax || shrunk.Keys.Any(key => LatePoint().IsMatch(key))) return null;
        var answer = shrunk.Faults.OrderBy(_ => random.Next()).FirstOrDefault(fault => ReplayWithout(fault, bug).Passes);
        if (answer is null) return null;

        var draft = new Draft(bug, answer, Distractors: []);
        foreach (var candidate in Candidates(shrunk, answer.Step))
        {
            if (draft.Options.Count == OptionsMax || runner.Events - eventsAtStart > EventsMax) break;
            draft = TryAddDistractor(draft, candidate) ?? draft;
        }

        if (draft.Options.Count < OptionsMin || !IsStable(draft)) return null;
        var question = Ask(draft);
        if (!question.Fits(height)) return null;
        // The text about a planted bug says that the student's own code passes.
        return bug.Change is null || runner.Repeat(runner.Code.Job, draft.Run).Passes ? question : null;
    }

    // Returns null if the fault would be an unfair option. The checks that need no replay come first.
    private Draft? TryAddDistractor(Draft draft, FaultStep candidate)
    {
        var (run, job) = (draft.Run, draft.Bug.Job);
        var (request, added) = InsertAtRandom(run, candidate);
        if (run.Faults.Any(added.IsLike)) return null;
        // Whether messages of the nodes that matter are lost depends on their timing, which the table lacks.
        if (added.LosesMessages && NamesNodeThatMatters(added, draft)) return null;

        var replay = runner.Repeat(job, request);
        bool tookAllSteps = replay.Keys.ToHashSet().SetEquals(request.Keys);
        bool hadEffect = replay.Result.Run.TraceHash != run.Result.Run.TraceHash;
        if (!replay.FailsLike(run) || !tookAllSteps || !hadEffect) return null;
        var longer = draft.WithRun(replay) with { Distractors = [.. draft.Distractors, added] };
        if (!IsConfirmedByReplay(longer)) return null;

        var traced = runner.Repeat(job, replay, keepTrace: true);
        return longer.Options.All(fault => TookEffect(traced, fault)) ? longer.WithRun(traced) : null;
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

    // The nodes that matter are those that the answer or the failure names.
    private static bool NamesNodeThatMatters(FaultStep fault, Draft draft)
    {
        var wording = new Wording(draft.Run);
        string text = wording.Named($"{draft.Answer.Key} {draft.Run.Result.Run.Failure!.Reason}");
        return Wording.NodesIn(fault.Key).Any(node => text.Contains(wording.NameOf(node), StringComparison.Ordinal));
    }

    // Whether one of the texts has the first address that the fault's step names.
    private static bool FirstNodeIsIn(FaultStep fault, IEnumerable<string> texts) =>
        Wording.NodesIn(fault.Step.Text).Take(1).Intersect(texts.SelectMany(Wording.NodesIn)).Any();

    // The nodes that send something while the plan runs.
    private static IEnumerable<string> Senders(Run run) => run.Trace.TakeWhile(happened => !Steps.IsRepair(happened))
        .Where(happened => happened.Event is EventKind.Send or EventKind.Reply).Select(happened => happened.Node).Distinct();

    private Run ReplayWithout(FaultStep fault, Bug bug) => runner.Repeat(bug.Job, bug.Failing.With(bug.Failing.Keys.Except([fault.Key])));

    // The run must pass without the answer, and fail as before without any one distractor.
    private bool IsConfirmedByReplay(Draft draft) => ReplayWithout(draft.Answer, draft.Bug).Passes
        && draft.Distractors.All(fault => ReplayWithout(fault, draft.Bug).FailsLike(draft.Run));

    // The sheet doesn't show the nodes' random numbers. With others the run may pass, but it must not have another answer.
    private bool IsStable(Draft draft) => Enumerable.Range(1, Variations)
        .Select(variation => draft.WithRun(draft.Run.Varied(variation)))
        .All(varied => runner.Repeat(varied.Bug.Job, varied.Run).FailsLike(draft.Run)
            ? IsConfirmedByReplay(varied)
            : ReplayWithout(varied.Answer, varied.Bug).Passes);

    // A fault's form is whether it is at a point, or a step of its own. Those with the answer's form come first, so that the form doesn't
    // give it away. Within a form, faults of the answer's nodes tend to come early, and those of idle nodes late.
    private IEnumerable<FaultStep> Candidates(Run failing, PlanStep answer)
    {
        return runs.Where(run => run.Scenario == failing.Scenario)
            .SelectMany(run => run.Faults).DistinctBy(fault => fault.Step.Text)
            .Where(fault => (!fault.Step.IsAtPoint || IsAtFirstPoint(fault.Step)) && NamesNoNodeTwice(fault.Step))
            .OrderBy(fault => random.Next(RankSpread) + Penalty(fault))
            .GroupBy(fault => fault.Step.IsAtPoint).OrderBy(form => form.Key != answer.IsAtPoint)
            .SelectMany(form => form.Take(CandidatesOfFormMax));

        int Penalty(FaultStep fault) =>
            (FirstNodeIsIn(fault, [answer.Text]) ? 0 : OtherNodePenalty) + (FirstNodeIsIn(fault, Senders(failing)) ? 0 : IdleNodePenalty);

        // As in "after the 1st save of raft/2: crash raft/2 for a moment".
        static bool IsAtFirstPoint(PlanStep step) => step.Text.Contains(" the 1st ", StringComparison.Ordinal);

        static bool NamesNoNodeTwice(PlanStep step) => Wording.NodesIn(step.Action).CountBy(node => node).All(node => node.Value == 1);
    }

    // A fault at a point goes right after an ordinary step, within which it happens. Any other goes before such a step, or at the end.
    private (Run Request, FaultStep Added) InsertAtRandom(Run run, FaultStep fault)
    {
        var step = fault.Step with { Number = PlanStep.In(run.Keys).Max(other => other.Number) + 1 };
        int[] places = [.. run.Keys.Index().Where(key => PlanStep.Of(key.Item) is { IsAtPoint: false }).Select(key => key.Index)];
        int at = step.IsAtPoint
            ? places[random.Next(places.Length)] + 1
            : places.Append(run.Keys.Count).ElementAt(random.Next(places.Length + 1));
        return (run.With([.. run.Keys.Take(at), step.Key, .. run.Keys.Skip(at)]), fault with { Step = step });
    }

    private Question Ask(Draft draft)
    {
        var (bug, run) = (draft.Bug, draft.Run);
        var wording = new Wording(run);
        var table = new StepTable(run, wording);
        int[] options = [.. draft.Options.Select(fault => table.RowOf(fault.Step))];
        int right = table.RowOf(draft.Answer.Step);
        random.Shuffle(options);
        var divergence = bug.Change is null ? null : Divergence.Between(runner.Repeat(runner.Code.Job, run, keepTrace: true), run);
        var failure = run.Result.Run.Failure!;
        return new Question
        {
            Kind = QuestionKind.Fault,
            Setting = $"The table has the steps of a test with {wording.Cast()}. "
                + (PlanStep.In(run.Keys).Any(step => step.IsAtPoint)
                    ? "A step that begins with 'at' or 'after' happens within the step above it. "
                    : "")
                + (table.EndsWithRepair ? "The last row ends every fault, however long; the test's checks follow. " : "")
                + (bug.Change is null ? "Your code fails this test." : $"Your code passes this test, but not with this change: {bug.Change}"),
            Rows = table.Rows,
            Prompt = $"At {Wording.Time(failure.At)} ms the run fails: {wording.Named(Wording.Reason(failure))}. "
                + "Which one of these faults must be removed for the run to pass?",
            Options = [.. options.Select(row => $"row {row}: {table.Rows[row - 1].Text}")],
            Right = [Array.IndexOf(options, right)],
            Explanation = $"Without row {right}, the run passes. Without the row of any other option, it fails in the same way."
                + (divergence?.MayDisclose(runner.Code) == true
                    ? $" This is where the change first shows: {divergence.Tell(wording)}"
                    : ""),
            PlanNote = $"To see the run pass, delete step {draft.Answer.Step.Number} (row {right}) from the plan that is named below.",
            Lines = bug.Change is { } change ? [CodeLines.Of(change.Member, change.Line)] : [],
            Run = run,
            Change = bug.Change,
        };
    }

    // A point after the third, as in "at the 6th Pull". The steps don't say what that message is.
    [GeneratedRegex(@"\bthe (?![123][a-z])\d+[a-z]{2} ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LatePoint();

    // A question in the making. The bug's run has the distractors as further steps.
    private sealed record Draft(Bug Bug, FaultStep Answer, IReadOnlyList<FaultStep> Distractors)
    {
        public Run Run => Bug.Failing;

        public IReadOnlyList<FaultStep> Options => [Answer, .. Distractors];

        public Draft WithRun(Run run) => this with { Bug = Bug with { Failing = run } };
    }
}
