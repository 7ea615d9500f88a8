using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>A finished run of a student's code, and also the request to repeat it.</summary>
/// <remarks><see cref="With"/>, <see cref="Varied"/> and <see cref="Until"/> change only the attempt. The result, and all that is read from
/// it, still describes the old attempt. So pass what they return to <see cref="Runner.Repeat"/>, and read that run.</remarks>
/// <param name="Attempt">The attempt that repeats the run. It lists the deviations that happened.</param>
/// <param name="Result">The trial's verdict. Its <c>Run</c> is the simulator's record, with the events and the failure.</param>
internal sealed record Run(Scenario Scenario, Attempt Attempt, TrialResult Result)
{
    /// <summary>The events; empty if they were not kept.</summary>
    public IReadOnlyList<TraceEvent> Trace => Result.Run.Trace;

    /// <summary>Whether the events were kept from the first one on.</summary>
    public bool HasWholeTrace => Trace is [{ Id: 1 }, ..];

    public RunIndex Index => RunIndex.Of(Result.Run);

    /// <summary>The keys of the deviations.</summary>
    public IReadOnlyList<string> Keys => Attempt.Schedule.Keys!;

    /// <summary>The steps that were faults.</summary>
    public IEnumerable<FaultStep> Faults => Result.Run.Deviations.Where(one => one.Role is not (null or StepRole.Input or StepRole.Passive))
        .Select(one => new FaultStep(PlanStep.Of(one.Key)!, one.Role!.Value));

    /// <summary>The keys of the deviations, without those of <see cref="Faults"/>.</summary>
    public IEnumerable<string> KeysWithoutFaults => Keys.Except(Faults.Select(fault => fault.Key));

    public bool Passes => Result.Verdict == Verdict.Passed;

    /// <summary>Whether it breaks a rule of the lab, and does not merely throw or spin.</summary>
    public bool BreaksRule => Result.Run.Failure?.Kind is FailureKind.Safety or FailureKind.Liveness;

    /// <summary>Whether a step can call a node or move its clock. The others show in the node's own events.</summary>
    public bool IsInput(PlanStep step) => Result.Run.Deviations.Any(one => one.Role == StepRole.Input && one.Key == step.Key);

    public bool FailsLike(Run other) =>
        Result.Run.Failure is { } own && other.Result.Run.Failure is { } others && FailureMark.Of(own) == FailureMark.Of(others);

    /// <summary>Requests the same run with other deviations.</summary>
    public Run With(IEnumerable<string> keys) =>
        this with { Attempt = Attempt with { Schedule = Attempt.Schedule with { Keys = [.. keys] } } };

    /// <summary>Requests the same run with other random numbers of the nodes.</summary>
    public Run Varied(int variation) =>
        this with { Attempt = Attempt with { Schedule = Attempt.Schedule with { Variation = Attempt.Schedule.Variation + variation } } };

    /// <summary>Requests the run without the deviations that come after an event.</summary>
    public Run Until(TraceEvent last) =>
        With(Keys.Take(Trace.Count(happened => happened.Event == EventKind.Deviates && happened.Id <= last.Id)));
}
