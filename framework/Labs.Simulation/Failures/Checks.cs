namespace Labs.Simulation;

/// <summary>Runs the suite's code that looks at a node after each of its turns.</summary>
/// <remarks>An <i>invariant</i> can fail the run. A <i>probe</i> is an optional interface through which a student's server shows its state.
/// Code that reads probes only looks for the cause of a failure, or for values to show, and must never change the verdict.</remarks>
/// <param name="isProbed">Whether this run looks for wrong states in the probes. Most runs don't, because that takes time.</param>
internal sealed class Checks(Kernel kernel, bool isProbed)
{
    private readonly List<Action<SimulatedNode>> _invariants = [];
    private readonly List<Action<SimulatedNode>> _explanations = [];

    /// <summary>The first wrong state that a probe showed; null if there was none.</summary>
    public Explanation? Explanation { get; private set; }

    /// <summary>Whether the run skipped checks that could explain a failure.</summary>
    public bool HasSkippedProbes { get; private set; }

    public bool IsProbed => isProbed;

    /// <summary>Whether the running code only reads probes, so that its exceptions and side effects can't fail the run.</summary>
    public bool IsObserving { get; private set; }

    public void AddInvariant(Action<SimulatedNode> check) => _invariants.Add(check);

    public void AddExplanation(Action<SimulatedNode> check)
    {
        if (isProbed)
            _explanations.Add(check);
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
                kernel.Judge.Report(failure.Kind, failure.Violation);
            }
            catch (InconclusiveException inconclusive)
            {
                kernel.Judge.Stop(new RunEnd.Undecided(inconclusive.Message, inconclusive.IsAtLimit));
            }

            if (kernel.IsOver)
                return;
        }
    }

    /// <summary>Records changes of a node's state in the trace.</summary>
    /// <remarks>Errors in the node's probe can't fail the run.</remarks>
    public void RecordState(SimulatedNode node)
    {
        // This comes first, because a change of state may become an event, and then replaces the cause of the turn.
        kernel.Fields?.Record(node);
        IsObserving = true;
        try
        {
            kernel.States.Record(node);
        }
        catch (Exception error) when (error is not SuiteException)
        {
            // A state that can't be read is not shown.
        }

        IsObserving = false;
    }

    /// <summary>Evaluates a condition that may read probes. If a probe throws, the condition counts as false.</summary>
    public bool Observe(Func<bool> holds)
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

    /// <summary>Looks for a wrong state. The first one explains the failure, so this method looks for no others.</summary>
    public void Probe(SimulatedNode node)
    {
        IsObserving = true;
        for (var i = 0; i < _explanations.Count; i++)
        {
            try
            {
                _explanations[i](node);
            }
            catch (NotImplementedException)
            {
                // The student has not written this probe yet.
                _explanations.RemoveAt(i--);
            }
            catch (Exception found)
            {
                var violation = (found as FailureException)?.Violation ?? Violation.Quoting(
                    $"the probe of {node.Address} can't be read: {found.GetType().Name}: ", ExceptionText.Message(found));
                Explanation = new Explanation("", node.World.Now) { Violation = violation.WithTexts(ExceptionText.Shorten) };
                kernel.Trace.Record(kernel.Now, "world", EventKind.Explanation, violation.ToString());
                _explanations.Clear();
            }
        }

        IsObserving = false;
    }
}
