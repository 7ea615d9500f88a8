namespace Labs.Simulation;

/// <summary>Runs the code of a lab's test suite in the middle of a server's code, and decides what the suite's exceptions mean.</summary>
/// <remarks>The scenario runs on a separate node, the <i>tester</i>. But a server also calls the suite directly, for example to apply a
/// command, and the suite checks that call at once. A failed check is an exception. It must never pass through the student's code, which
/// could catch it and so hide the failure.</remarks>
internal sealed class SuiteCode(SimulatedNode tester)
{
    /// <summary>Says whether an exception that escapes from a server came from the lab's own code, and not from the submission.</summary>
    public Func<Exception, bool> IsLabError { get; set; } = _ => false;

    private Kernel Kernel => tester.Kernel;

    // The tester never crashes.
    private Incarnation Tester => tester.Live!;

    /// <summary>Runs the suite's code at once, as the tester. An exception ends the run, and doesn't reach the caller.</summary>
    public void Run(Action code)
    {
        var outer = Kernel.EventLoop.Enter(Tester, new TurnContext(Tester));
        try
        {
            code();
        }
        catch (Exception error)
        {
            EndRunBy(error);
        }
        finally
        {
            Kernel.EventLoop.Leave(outer);
        }
    }

    /// <summary>Queues an action that completes a task of the scenario, so that this doesn't happen inside a server's code.</summary>
    public void CompleteTask(Action complete) =>
        Tester.Scheduler.Schedule(Kernel.Now, new CancelableEvent(static run => ((Action)run!)(), complete));

    /// <summary>Ends the run because the suite's code has thrown an exception.</summary>
    /// <param name="isScenario">Whether the scenario's own body threw it, and not an invariant. The scenario's checks may rely on its
    /// faults. So if Labs has left out a fault to simplify a failure, their failures make the run inconclusive.</param>
    public void EndRunBy(Exception error, bool isScenario = false)
    {
        // The report must name the phase of the scenario in which the exception was thrown.
        Kernel.Announcer?.EndBy(error);
        switch (error)
        {
            case FailureException failure when isScenario:
                Kernel.Judge.FailScenario(failure);
                break;
            case FailureException failure:
                Kernel.Judge.Fail(failure.Kind, failure.Violation);
                break;
            case InconclusiveException inconclusive:
                Kernel.Judge.Stop(new RunEnd.Undecided(inconclusive.Message, inconclusive.IsAtLimit));
                break;
            default:
                Kernel.Judge.Stop(new RunEnd.Aborted(error));
                break;
        }
    }
}
