namespace Labs.Simulation;

/// <summary>Runs the test suite's checks after each event in which a node's code ran, to catch a wrong state as it arises.</summary>
/// <remarks>
/// <para>There are two kinds of check. An <i>invariant</i> is checked in every run, and can fail it. A check added with
/// <see cref="AddExplanation"/> reads a <i>probe</i>, an optional interface through which a student's server exposes its state, and only
/// looks for the cause of a failure.</para>
/// <para>Probes are optional and may be buggy, and most runs don't read them. So code that reads probes must never change the verdict: it
/// runs with <see cref="IsObserving"/> set, and its exceptions are caught here.</para>
/// </remarks>
/// <param name="isProbed">Whether this run looks for wrong states in the probes. Most runs don't, because that takes time.</param>
internal sealed class InvariantRunner(Kernel kernel, bool isProbed)
{
    private readonly List<Action<SimulatedNode>> _invariants = [];
    private readonly List<Action<SimulatedNode>> _probeChecks = [];

    /// <summary>The first wrong state that a probe showed; null if there was none.</summary>
    public Explanation? Explanation { get; private set; }

    /// <summary>Whether the run skipped checks that could explain a failure.</summary>
    public bool HasSkippedProbes { get; private set; }

    public bool IsProbed => isProbed;

    /// <summary>Whether the running code only reads probes, so that its exceptions and side effects can't fail the run.</summary>
    /// <remarks>While this is set, the simulator passes the student's exceptions on to the caller, and turns a side effect into an
    /// exception.</remarks>
    public bool IsObserving { get; private set; }

    public void AddInvariant(Action<SimulatedNode> check) => _invariants.Add(check);

    /// <summary>Adds a check that reads probes, and throws if it sees a wrong state. A run that is not probed drops the check.</summary>
    public void AddExplanation(Action<SimulatedNode> check)
    {
        if (isProbed)
            _probeChecks.Add(check);
        else
            HasSkippedProbes = true;
    }

    /// <summary>Runs the invariants, until one of them ends the run.</summary>
    public void CheckInvariants(SimulatedNode node)
    {
        foreach (var check in _invariants)
        {
            try
            {
                check(node);
            }
            catch (FailureException failure)
            {
                // This ends the run, unless the check is exempt: a rule that costs no points, or a budget in a stress test.
                kernel.Judge.FailUnlessExempt(failure.Kind, failure.Violation);
            }
            catch (InconclusiveException inconclusive)
            {
                kernel.Judge.Stop(new RunEnd.Undecided(inconclusive.Message, inconclusive.IsAtLimit));
            }

            if (kernel.IsOver)
                return;
        }
    }

    /// <summary>Records for the report how a node's fields have changed, and the values that the suite shows, such as the node's
    /// term.</summary>
    /// <remarks>The fields are read by reflection. The values may come from the node's probe, whose errors must not fail the run.</remarks>
    public void RecordState(SimulatedNode node)
    {
        // The fields must come first, because their changes are attributed to the trace's current cause. Recording a value may add a trace
        // event, which then becomes the current cause.
        kernel.FieldRecorder?.Record(node);
        IsObserving = true;
        try
        {
            kernel.StateRecorder.Record(node);
        }
        catch (Exception error) when (error is not SuiteException)
        {
            // A state that can't be read is not shown. A SuiteException is an error of the lab's tests, which must not be hidden.
        }

        IsObserving = false;
    }

    /// <summary>Evaluates a condition that may read probes. If a probe throws, the condition counts as false.</summary>
    public bool EvaluateSafely(Func<bool> holds)
    {
        IsObserving = true;
        try
        {
            return holds();
        }
        catch (Exception error) when (error is not SuiteException)
        {
            return false;
        }
        finally
        {
            IsObserving = false;
        }
    }

    /// <summary>Runs the checks that read probes, and keeps the first wrong state as the <see cref="Explanation"/>.</summary>
    public void CheckProbes(SimulatedNode node)
    {
        IsObserving = true;
        for (var i = 0; i < _probeChecks.Count; i++)
        {
            try
            {
                _probeChecks[i](node);
            }
            catch (NotImplementedException)
            {
                // The student has not written this probe yet.
                _probeChecks.RemoveAt(i--);
            }
            catch (Exception error)
            {
                // A FailureException describes a wrong state. Any other exception is reported as a broken probe.
                var violation = (error as FailureException)?.Violation ?? Violation.Quoting(
                    $"the probe of {node.Address} can't be read: {error.GetType().Name}: ", ExceptionText.Message(error));
                // The texts may quote a student's values, so Shorten cuts the middle out of an overlong one.
                Explanation = new Explanation(Reason: "", node.World.Now) { Violation = violation.WithTexts(ExceptionText.Shorten) };
                kernel.Trace.Record(kernel.Now, "world", EventKind.Explanation, violation.ToString());
                // Only the first wrong state is wanted. Clearing the list ends this loop, and all probing for the rest of the run.
                _probeChecks.Clear();
            }
        }

        IsObserving = false;
    }
}
