namespace Labs.Simulation;

/// <summary>The suite's code that looks at a node after its events: invariants, explanations, and the state for the trace.</summary>
/// <param name="kernel">The kernel.</param>
/// <param name="explains">Whether explanations are looked for.</param>
internal sealed class Checks(Kernel kernel, bool explains)
{
    private readonly List<Action<SimulatedNode>> _invariants = [];
    private readonly List<Action<SimulatedNode>> _explanations = [];

    /// <summary>The first wrong state that a probe showed; null if there was none.</summary>
    public Explanation? Explanation { get; private set; }

    /// <summary>Whether the run skipped checks that could explain a failure.</summary>
    public bool CanBeExplained { get; private set; }

    public void AddInvariant(Action<SimulatedNode> check) => _invariants.Add(check);

    public void AddExplanation(Action<SimulatedNode> check)
    {
        if (explains)
            _explanations.Add(check);
        else
            CanBeExplained = true;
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
        kernel.IsExplaining = true;
        try
        {
            kernel.States.Record(node);
        }
        catch (Exception error) when (error is not SuiteException)
        {
            // A state that can't be read is not shown.
        }

        kernel.IsExplaining = false;
    }

    /// <summary>Looks for a wrong state. The first one explains the failure, so the search ends there.</summary>
    public void Explain(SimulatedNode node)
    {
        kernel.IsExplaining = true;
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
                kernel.Trace.Note(kernel.Now, "world", EventKind.Explanation, violation.ToString());
                _explanations.Clear();
            }
        }

        kernel.IsExplaining = false;
    }
}
