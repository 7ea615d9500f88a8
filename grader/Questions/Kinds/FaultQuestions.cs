using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Asks without which fault a failing run passes.</summary>
/// <remarks>A shrunk run needs all its faults. So faults of other runs are added as wrong options, and the run is replayed without each
/// option.</remarks>
/// <param name="runner">The runner of the student's code.</param>
/// <param name="runs">Runs whose faults can be borrowed.</param>
/// <param name="random">Chooses the options.</param>
internal sealed partial class FaultQuestions(Runner runner, IReadOnlyList<Run> runs, Random random)
{
    private const int EventsMax = 400_000;
    private const int StepsMax = 12;
    private const int BorrowedMax = 60;
    private const int OptionsMin = 3;
    private const int OptionsMax = 4;
    private const int Variations = 2;

    /// <summary>Whether a bug's run no longer fails in its way without all faults. Otherwise it is not worth shrinking.</summary>
    public bool MayNeedFault(Bug bug) => !runner.Repeat(bug.Job, bug.Failing.With(bug.Failing.KeysWithoutFaults)).FailsLike(bug.Failing);

    /// <summary>Makes a question; returns null if the bug needs no fault, or too long a run.</summary>
    /// <param name="bug">A planted bug, or the student's own, with a shrunk run.</param>
    /// <param name="height">The most printed lines.</param>
    public Question? Make(Bug bug, int height)
    {
        long start = runner.Events;
        var run = bug.Failing;
        if (!run.BreaksRule || run.Keys.Count > StepsMax || run.Keys.Any(key => LatePoint().IsMatch(key))) return null;
        var needed = run.Faults.OrderBy(_ => random.Next()).FirstOrDefault(fault => Without(bug, run, fault).Passes);
        if (needed is null) return null;

        List<FaultStep> faults = [needed];
        foreach (var borrowed in Borrowed(run, needed.Step))
        {
            if (faults.Count == OptionsMax || runner.Events - start > EventsMax) break;
            var (longer, added) = Insert(run, borrowed);
            if (run.Faults.Any(added.IsLike) || (added.LosesMessages && Concerns(run, needed.Key, added.Key))) continue;
            var result = runner.Repeat(bug.Job, longer);
            if (!result.FailsLike(run) || !result.Keys.ToHashSet().SetEquals(longer.Keys)) continue;
            if (result.Result.Run.TraceHash == run.Result.Run.TraceHash || !Holds(bug, result, [.. faults, added])) continue;
            var traced = runner.Repeat(bug.Job, result, keepTrace: true);
            if (!faults.Append(added).All(fault => Happens(traced, fault))) continue;
            run = traced;
            faults.Add(added);
        }

        if (faults.Count < OptionsMin || !IsStable(bug, run, faults)) return null;
        var question = Ask(bug, run, faults);
        return question.Fits(height) && (bug.Change is null || runner.Repeat(runner.Code.Job, run).Passes) ? question : null;
    }

    // A fault that the search doesn't allow, such as a pause of a crashed server, leaves no event. Nor does holding a message.
    private static bool Happens(Run run, FaultStep fault)
    {
        var next = run.Trace.SkipWhile(one => Steps.At(one) != fault.Step).Skip(1).FirstOrDefault(one => one.Event != EventKind.State);
        return fault.Role switch
        {
            StepRole.Crash => next?.Event == EventKind.Crash,
            StepRole.Pause => next?.Event == EventKind.Pause,
            StepRole.Cut => run.Trace.Any(happened => happened.Cause == next?.Id && happened.CutOff is not null),
            _ => true,
        };
    }

    // Whether messages of the nodes that matter are lost depends on their timing, which the table lacks.
    private static bool Concerns(Run run, string needed, string fault)
    {
        var wording = new Wording(run);
        string matter = wording.Named($"{needed} {run.Result.Run.Failure!.Reason}");
        return Wording.NodesIn(fault).Any(node => matter.Contains(wording.NameOf(node), StringComparison.Ordinal));
    }

    private static bool Hits(PlanStep fault, IEnumerable<string> texts) =>
        Wording.NodesIn(fault.Text).Take(1).Intersect(texts.SelectMany(Wording.NodesIn)).Any();

    // The nodes that send something while the plan runs.
    private static IEnumerable<string> Callers(Run run) => run.Trace.TakeWhile(happened => !Steps.IsRepair(happened))
        .Where(happened => happened.Event is EventKind.Send or EventKind.Reply).Select(happened => happened.Node).Distinct();

    private Run Without(Bug bug, Run run, FaultStep fault) => runner.Repeat(bug.Job, run.With(run.Keys.Except([fault.Key])));

    // The first fault is the answer.
    private bool Holds(Bug bug, Run run, List<FaultStep> faults) =>
        Without(bug, run, faults[0]).Passes && faults.Skip(1).All(fault => Without(bug, run, fault).FailsLike(run));

    // The sheet doesn't show the nodes' random numbers. With others the run may pass, but it must not have another answer.
    private bool IsStable(Bug bug, Run run, List<FaultStep> faults) => Enumerable.Range(1, Variations).Select(run.Varied)
        .All(varied => runner.Repeat(bug.Job, varied).FailsLike(run) ? Holds(bug, varied, faults) : Without(bug, varied, faults[0]).Passes);

    // Faults that have the answer's form or its nodes come first, so that neither gives it away. Those of idle nodes come last.
    private IEnumerable<FaultStep> Borrowed(Run failing, PlanStep answer) => runs.Where(run => run.Scenario == failing.Scenario)
        .SelectMany(run => run.Faults).DistinctBy(fault => fault.Step.Text)
        .Where(fault => !fault.Step.IsAtPoint || fault.Step.Text.Contains(" the 1st ", StringComparison.Ordinal))
        .Where(fault => Wording.NodesIn(fault.Step.Action).CountBy(node => node).All(node => node.Value == 1))
        .OrderBy(fault => random.Next(100) + (Hits(fault.Step, [answer.Text]) ? 0 : 40) + (Hits(fault.Step, Callers(failing)) ? 0 : 100))
        .GroupBy(fault => fault.Step.IsAtPoint).OrderBy(form => form.Key != answer.IsAtPoint)
        .SelectMany(form => form.Take(BorrowedMax / 2));

    // A step goes before another step or at the end, and a point's step after one.
    private (Run Run, FaultStep Added) Insert(Run run, FaultStep fault)
    {
        var step = fault.Step with { Number = PlanStep.In(run.Keys).Max(other => other.Number) + 1 };
        int[] places = [.. run.Keys.Index().Where(key => PlanStep.Of(key.Item) is { IsAtPoint: false }).Select(key => key.Index)];
        int at = step.IsAtPoint
            ? places[random.Next(places.Length)] + 1
            : places.Append(run.Keys.Count).ElementAt(random.Next(places.Length + 1));
        return (run.With([.. run.Keys.Take(at), step.Key, .. run.Keys.Skip(at)]), fault with { Step = step });
    }

    private Question Ask(Bug bug, Run run, List<FaultStep> faults)
    {
        var wording = new Wording(run);
        var told = Story.Sentences(run.Result.Run).SkipLast(1).Where(sentence => sentence.Event > 0)
            .Select(sentence => (sentence.Text, Event: run.Index.Find(sentence.Event)!)).ToList();
        // A step that calls a client says the same as the call.
        told.RemoveAll(one => one.Event.Event == EventKind.Invoke
            && run.Index.Find(one.Event.Cause) is { } cause && cause.At == one.Event.At && Steps.At(cause) is not null);
        int repair = told.FindIndex(one => Steps.IsRepair(one.Event));
        Row[] rows = [.. told.Take(repair < 0 ? told.Count : repair + 1).Select(one => new Row(TextOf(one.Event, one.Text), [one.Event]))];
        int[] options = [.. faults.Select(fault => RowOf($"{fault.Step.Number}"))];
        int right = options[0];
        random.Shuffle(options);
        var first = bug.Change is null ? null : Divergence.Between(runner.Repeat(runner.Code.Job, run, keepTrace: true), run);
        var failure = run.Result.Run.Failure!;
        return new Question
        {
            Kind = QuestionKind.Fault,
            Setting = $"The table has the steps of a test with {wording.Cast()}. "
                + (PlanStep.In(run.Keys).Any(step => step.IsAtPoint)
                    ? "A step that begins with 'at' or 'after' happens within the step above it. "
                    : "")
                + (repair >= 0 ? "The last row ends every fault, however long; the test's checks follow. " : "")
                + (bug.Change is null ? "Your code fails this test." : $"Your code passes this test, but not with this change: {bug.Change}"),
            Rows = rows,
            Prompt = $"At {Wording.Time(failure.At)} ms the run fails: {wording.Named(Wording.Reason(failure))}. "
                + "Which one of these faults must be removed for the run to pass?",
            Options = [.. options.Select(row => $"row {row}: {rows[row - 1].Text}")],
            Right = [Array.IndexOf(options, right)],
            Explanation = $"Without row {right}, the run passes. Without the row of any other option, it fails in the same way."
                + (first?.IsShown(runner.Code) == true ? $" This is where the change first shows: {first.Tell(wording)}" : ""),
            PlanNote = $"To see the run pass, delete step {faults[0].Step.Number} (row {right}) from the plan that is named below.",
            Lines = bug.Change is { } change ? [CodeLines.Of(change.Member, change.Line)] : [],
            Run = run,
            Change = bug.Change,
        };

        int RowOf(string step) => told.FindIndex(one => $"{Steps.At(one.Event)?.Number}" == step) + 1;

        // An empty disk would read like one more fault.
        string TextOf(TraceEvent happened, string sentence) => PlainText.Line(wording.Named(
            Steps.At(happened) is { } step ? Reference().Replace(step.Text, other => $"of row {RowOf(other.Groups["step"].Value)}")
            : happened.Variant == EventVariant.WithEmptyDisk ? $"{happened.Node} restarts"
            : sentence));
    }

    // The steps don't say what the 6th message is.
    [GeneratedRegex(@"\bthe (?![123][a-z])\d+[a-z]{2} ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LatePoint();

    [GeneratedRegex(@"of step (?<step>\d+)\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Reference();
}
