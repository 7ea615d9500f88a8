using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Turns an exception in a node's code into the failure of the run, with a reason that a student understands.</summary>
/// <remarks>
/// <para>An uncaught exception arrives at <see cref="FailRun"/>. In addition, <see cref="InspectFirstChance"/> sees each exception at the
/// moment it is thrown, before any catch block runs (a first-chance exception).</para>
/// <para>One mistake is so common that it gets its own reason: a remote call returns null if no reply came, and the code after the await
/// dereferences that null. To recognize the mistake, this class tracks which code such a call resumes. The tracking must not add events to
/// the queue, or existing seeds would give different runs.</para>
/// <para>Two exceptions fail the run even if they are caught: a failed static initializer, and reading <c>Current</c> without an element.
/// Both reveal state that the whole process shares, through which servers could communicate without the network.</para>
/// </remarks>
/// <param name="owner">The node, from one start until its crash.</param>
internal sealed class NodeExceptions(Incarnation owner)
{
    // The next three fields follow a call without a reply through three stages. An Envelope is the call's request.
    // Stage 1: the call's task is being completed with null, which queues the code that awaits it.
    private Envelope? _callBeingCompletedWithNull;

    // Stage 2: in a later event, that code is running.
    private Envelope? _callThatResumedCode;

    // Stage 3: that code has thrown an exception about a null value.
    private (Exception Error, Envelope Call)? _causedByMissingReply;

    private Kernel Kernel => owner.Kernel;

    private string Address => owner.Node.Address;

    /// <summary>Ends the run because of an exception that the node's code didn't catch, unless the node has crashed.</summary>
    /// <param name="from">Where the exception came from, as the reason words it, such as 'its constructor'.</param>
    public void FailRun(Exception error, string from)
    {
        if (!owner.IsAlive || Kernel.IsOver)
            return;
        var suiteCode = owner.Node.World.SuiteCode;
        // The lab's test suite also runs code on nodes, above all the scenario, which runs on the tester node. The suite's exceptions must
        // not be reported as the student's. That includes its failed checks (FailureException).
        if (owner.IsTester || error is SetupException or FailureException or InconclusiveException || suiteCode.IsLabError(error))
            suiteCode.EndRunWithError(error, isScenario: owner.IsTester);
        else if (error is NotImplementedException or MessageException)
            FailWithOwnMessage(error);
        else
            Kernel.Judge.Fail(FailureKind.Exception, Describe(error, from), ExceptionText.WithStackTrace(error));
    }

    /// <summary>Inspects an exception at the moment it is thrown, even if the node's code will catch it.</summary>
    /// <remarks><c>PendingFailures</c> fails the run only after the current event. If the exception goes uncaught in that event,
    /// <see cref="FailRun"/> comes first and its reason wins. So the reasons here say that the code caught the exception.</remarks>
    public void InspectFirstChance(Exception error)
    {
        // .NET remembers a failed static initializer, and throws the same exception to every server that uses the type.
        if (error is TypeInitializationException)
            Kernel.PendingFailures.AddException($"{Address} used a type whose static initializer had failed, and caught the exception; correct the initializer: {MessageOf(error)}");
        // All empty arrays and lists of a type share one enumerator. Reading its Current throws with one of these two messages, depending
        // on whether any server has called MoveNext on it. So the message would leak one bit between servers.
        if (error.GetType() == typeof(InvalidOperationException)
            && error.Message is "Enumeration already finished." or "Enumeration has not started. Call MoveNext.")
            Kernel.PendingFailures.AddException($"{Address} read Current without an element, and caught the exception; read it only after MoveNext has returned true");
        // Blame the missing reply if the code that it resumed trips over a null. This is a guess: the null could have another source.
        if (_callThatResumedCode is { } call && error is NullReferenceException or ArgumentNullException)
            _causedByMissingReply = (error, call);
    }

    /// <summary>Runs the action that completes an unanswered call with null, so that the code that it resumes gets tracked.</summary>
    public void WatchMissingReply(Envelope call, Action completeWithNull)
    {
        _callBeingCompletedWithNull = call;
        completeWithNull();
        _callBeingCompletedWithNull = null;
    }

    /// <summary>Returns the work item to queue for a continuation: a tracking wrapper if an unanswered call is resuming it, and otherwise
    /// the item itself.</summary>
    /// <remarks>Every continuation of the node passes through here. Those that are queued inside <see cref="WatchMissingReply"/> are the
    /// ones that await the unanswered call.</remarks>
    public QueuedEvent WatchIfReplyIsMissing(in QueuedEvent work) =>
        _callBeingCompletedWithNull is { } call ? WrapWithCallTracking(work, call) : work;

    private static string MessageOf(Exception error) =>
        ExceptionText.Message(error is TypeInitializationException { InnerException: { } cause } ? cause : error);

    private QueuedEvent WrapWithCallTracking(QueuedEvent work, Envelope call)
    {
        return work with { Run = Run };

        void Run(object? state)
        {
            _callThatResumedCode = call;
            try
            {
                work.Run(state);
            }
            finally
            {
                _callThatResumedCode = null;
            }
        }
    }

    // These exceptions carry messages that were written for students, so the reason is just the message. A NotImplementedException says
    // that a method is not written yet, and a MessageException that a value can't be sent or saved.
    private void FailWithOwnMessage(Exception error)
    {
        var topic = error is MessageException ? default : ViolationTopic.MissingMethod;
        // Quoting marks the message as a quotation, which reports never reword. MissingMethod lets them say that code is not written yet.
        var violation = Violation.Quoting(introduction: "", ExceptionText.Message(error)) with
        {
            Topic = topic,
            MissingLab = LowerLabOf(error),
        };
        Kernel.Judge.Fail(FailureKind.Exception, violation, $"{Address}: {ExceptionText.WithStackTrace(error)}");
    }

    // Source names the assembly that has thrown or, for a missing handler, the assembly that declares the request. A derived exception
    // could run the submission's code in that property.
    private string? LowerLabOf(Exception error) => error.GetType() == typeof(NotImplementedException) && error.Source is { } assembly
        ? Kernel.Options.LowerLabs?.GetValueOrDefault(assembly)
        : null;

    private Violation Describe(Exception error, string from)
    {
        string introduction = $"{Address} threw {error.GetType().Name} from {from}: ";
        // NoReplyText is, for example, "no reply to Vote from raft/2, sent at 1.250 s".
        return _causedByMissingReply is { } cause && ReferenceEquals(error, cause.Error)
            ? new Violation($"{introduction}{cause.Call.NoReplyText}, so the call returned null")
            : Violation.Quoting(introduction, MessageOf(error));
    }
}
