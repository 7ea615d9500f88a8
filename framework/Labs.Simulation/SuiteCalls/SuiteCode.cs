namespace Labs.Simulation;

/// <summary>Runs the code of a lab's test suite from inside a server's code, and turns the suite's exceptions into the end of the
/// run.</summary>
/// <remarks>The scenario runs on a separate node, the <i>tester</i>. But a server also calls the suite directly, for example to apply a
/// command, and the suite checks that call at once. A failed check is an exception. It must never pass through the student's code, which
/// could catch it and so hide the failure.</remarks>
internal sealed class SuiteCode(SimulatedNode tester)
{
    /// <summary>Says whether an exception that escapes from a server came from the lab's own code, and not from the submission.</summary>
    /// <remarks>Generated suites set it, so that a bug in the lab is not reported as the student's failure.</remarks>
    public Func<Exception, bool> IsLabError { get; set; } = _ => false;

    private Kernel Kernel => tester.Kernel;

    // The tester never crashes, so it always has an incarnation (a current life).
    private Incarnation Tester => tester.LiveIncarnation!;

    /// <summary>Runs the suite's code synchronously, with the tester as the current node. An exception ends the run, and doesn't reach the
    /// caller.</summary>
    public void Run(Action code)
    {
        // Until Leave, the running code counts as the tester's. A TurnContext is the synchronization context that makes the code after an
        // await resume as an event of that node.
        var previousContext = Kernel.EventLoop.Enter(Tester, new TurnContext(Tester));
        try
        {
            code();
        }
        catch (Exception error)
        {
            EndRunWithError(error);
        }
        finally
        {
            Kernel.EventLoop.Leave(previousContext);
        }
    }

    /// <summary>Completes a task that the scenario awaits, in a separate event of the tester at the current virtual time, so that the
    /// scenario doesn't resume in the middle of a server's code.</summary>
    public void CompleteTask(Action complete) =>
        Tester.Scheduler.Schedule(Kernel.Now, new CancelableCallback(static run => ((Action)run!)(), complete));

    /// <summary>Ends the run because the suite's code has thrown an exception: as failed after a failed check, as undecided after a check
    /// that can't tell, and otherwise as aborted.</summary>
    /// <param name="isScenario">Whether the scenario's own body threw the exception, and not, for example, an invariant.</param>
    public void EndRunWithError(Exception error, bool isScenario = false)
    {
        // A scenario announces its phases, such as "the leader is cut off", in using blocks. The report must name the phase in which the
        // exception was thrown, although unwinding may have left that block by now.
        Kernel.Announcer?.RestorePhaseOf(error);
        switch (error)
        {
            // To shrink a failure, Labs repeats the run with some faults left out. Even correct code may then fail a check of the
            // scenario that relies on such a fault. In that case, FailScenario ends the run as undecided instead of as failed.
            case FailureException failure when isScenario:
                Kernel.Judge.FailScenario(failure);
                break;
            case FailureException failure:
                Kernel.Judge.Fail(failure.Kind, failure.Violation);
                break;
            case InconclusiveException inconclusive:
                Kernel.Judge.Stop(new RunEnd.Undecided(inconclusive.Message, inconclusive.IsAtLimit));
                break;
            // Any other exception is an error in the suite, in the run's setup or in Labs itself.
            default:
                Kernel.Judge.Stop(new RunEnd.Aborted(error));
                break;
        }
    }
}
