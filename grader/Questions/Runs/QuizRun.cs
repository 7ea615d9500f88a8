using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>A finished run of a student's code, which also serves as the request to repeat that run, exactly or with
/// modifications.</summary>
/// <remarks>
/// <para>A run is determined by its seed and its <i>deviations</i>: its faults, its delays, and the steps that a randomized test has
/// generated (the test's <i>plan</i>). Each deviation has a string key, such as <c>step 3 wait 1 s</c>. The attempt's <c>Schedule</c> lists
/// the keys that may happen, so a replay with fewer keys shows what would have happened without, say, one crash.</para>
/// <para>Beware that <see cref="WithDeviations"/>, <see cref="WithRandomVariation"/> and <see cref="WithDeviationsUntil"/> run nothing.
/// They change only the attempt, while the result and the trace still describe the old run. Pass what they return to
/// <see cref="QuizTrialRunner.Replay"/>, and read the run that you get back.</para>
/// </remarks>
/// <param name="Attempt">The inputs that reproduce the run, including the keys of the deviations that happened.</param>
/// <param name="Result">The trial's outcome. Its <c>Run</c> is the simulator's own record, with the events and the failure.</param>
internal sealed record QuizRun(Scenario Scenario, Attempt Attempt, TrialResult Result)
{
    /// <summary>The events; empty if the run was not traced.</summary>
    public IReadOnlyList<TraceEvent> Trace => Result.Run.Trace;

    /// <summary>Whether the trace begins with the run's first event. The trace of a long run may have lost its beginning.</summary>
    public bool HasWholeTrace => Trace is [{ Id: 1 }, ..];

    /// <summary>Look-ups in the trace, such as finding an event by its id.</summary>
    public RunIndex Index => RunIndex.Of(Result.Run);

    /// <summary>The keys of the deviations, in order. <see cref="QuizTrialRunner"/> always fills them in.</summary>
    public IReadOnlyList<string> DeviationKeys => Attempt.Schedule.Keys!;

    /// <summary>The steps of the plan that injected faults.</summary>
    /// <remarks>Only steps have a role. An <c>Input</c> step may call a node or move its clock, and a <c>Passive</c> step waits, delivers
    /// messages or ends a fault, for example. Every other role is a kind of fault.</remarks>
    public IEnumerable<FaultStep> Faults => Result.Run.Deviations.Where(one => one.Role is not (null or StepRole.Input or StepRole.Passive))
        .Select(one => new FaultStep(PlanStep.Of(one.Key)!, one.Role!.Value));

    /// <summary>The keys of the deviations, without those of <see cref="Faults"/>.</summary>
    public IEnumerable<string> KeysWithoutFaults => DeviationKeys.Except(Faults.Select(fault => fault.Key));

    public bool Passes => Result.Verdict == Verdict.Passed;

    /// <summary>Whether the run violates a safety or liveness rule of the lab, as opposed to merely throwing or looping forever.</summary>
    public bool BreaksRule => Result.Run.Failure?.Kind is FailureKind.Safety or FailureKind.Liveness;

    /// <summary>Whether a step can call a node or move its clock. The effects of other steps show in the node's own events.</summary>
    public bool IsInput(PlanStep step) => Result.Run.Deviations.Any(one => one.Role == StepRole.Input && one.Key == step.Key);

    /// <summary>Whether both runs fail in the same way, ignoring details such as node names and numbers.</summary>
    public bool FailsLike(QuizRun other) =>
        Result.Run.Failure is { } own && other.Result.Run.Failure is { } others && FailureSignature.Of(own) == FailureSignature.Of(others);

    /// <summary>Returns a request for the same run with only the given deviations.</summary>
    public QuizRun WithDeviations(IEnumerable<string> keys) =>
        this with { Attempt = Attempt with { Schedule = Attempt.Schedule with { Keys = [.. keys] } } };

    /// <summary>Returns a request for the same run in which the nodes get different random numbers.</summary>
    /// <param name="variation">Selects the new numbers; 0 keeps the current ones.</param>
    public QuizRun WithRandomVariation(int variation) =>
        this with { Attempt = Attempt with { Schedule = Attempt.Schedule with { Variation = Attempt.Schedule.Variation + variation } } };

    /// <summary>Returns a request for the same run without the deviations that come after an event.</summary>
    /// <remarks>This needs the whole trace, because it relies on the trace having one <c>Deviates</c> event for each key, in the same
    /// order.</remarks>
    public QuizRun WithDeviationsUntil(TraceEvent last) =>
        WithDeviations(DeviationKeys.Take(Trace.Count(happened => happened.Event == EventKind.Deviates && happened.Id <= last.Id)));
}
