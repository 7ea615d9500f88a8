using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Turns the exceptions in a node's code into the failure of the run, with a reason that a student understands.</summary>
/// <remarks>
/// <para>An exception that the code doesn't catch arrives at <see cref="Report"/>. In addition, .NET announces each exception when it is
/// thrown, before any catch block runs, and it then arrives at <see cref="NoteThrown"/>.</para>
/// <para>One mistake is so common that it has its own reason: a call returns null if no reply came, and the code after the await uses that
/// null. So this class watches the code that such a call resumes. The watching must add no event, or old seeds would give other
/// runs.</para>
/// <para>Two kinds of exception fail the run even if they are caught. They reveal state that the whole process shares, through which
/// servers could talk without the network.</para>
/// </remarks>
internal sealed class NodeExceptions(Incarnation owner)
{
    // These three follow a missing reply through its stages. First, its call is being completed with null, which queues the waiting code.
    private Envelope? _callBeingEnded;

    // Then, in a later event, that code runs.
    private Envelope? _callOfRunningCode;

    // Finally, that code may throw an exception about null.
    private (Exception Error, Envelope Call)? _causedByMissingReply;

    private Kernel Kernel => owner.Kernel;

    private string Address => owner.Node.Address;

    /// <summary>Ends the run because of an exception that the node's code didn't catch, unless the node has crashed.</summary>
    /// <param name="from">The code that it came from, for the reason: 'its constructor', 'an activity', and so on.</param>
    public void Report(Exception error, string from)
    {
        if (!owner.IsAlive || Kernel.IsOver)
            return;
        var suiteCode = owner.Node.World.SuiteCode;
        // The lab's test suite has code on nodes, too, above all the scenario on the tester node. Its exceptions are not the student's.
        if (owner.IsTester || error is SetupException or FailureException or InconclusiveException || suiteCode.IsLabError(error))
            suiteCode.EndRunBy(error, isScenario: owner.IsTester);
        else if (error is NotImplementedException or MessageException)
            FailWithOwnMessage(error);
        else
            Kernel.Judge.Fail(FailureKind.Exception, Describe(error, from), ExceptionText.WithStackTrace(error));
    }

    /// <summary>Looks at an exception at the moment when it is thrown, even if the node's code will catch it.</summary>
    public void NoteThrown(Exception error)
    {
        // .NET remembers a failed static initializer, and throws the same exception to every server that uses the type.
        if (error is TypeInitializationException)
            Kernel.PendingFailures.NoteCaught($"{Address} used a type whose static initializer had failed, and caught the exception; correct the initializer: {MessageOf(error)}");
        // All empty arrays and lists of a type share one enumerator, and the exception's text tells whether any server has moved it.
        if (error.GetType() == typeof(InvalidOperationException)
            && error.Message is "Enumeration already finished." or "Enumeration has not started. Call MoveNext.")
            Kernel.PendingFailures.NoteCaught($"{Address} read Current without an element, and caught the exception; read it only after MoveNext has returned true");
        // This is a guess: the null could have another source.
        if (_callOfRunningCode is { } call && error is NullReferenceException or ArgumentNullException)
            _causedByMissingReply = (error, call);
    }

    /// <summary>Runs the action that completes a call with null, and watches the code that this resumes.</summary>
    public void WatchMissingReply(Envelope call, Action completeWithNull)
    {
        _callBeingEnded = call;
        completeWithNull();
        _callBeingEnded = null;
    }

    /// <summary>Takes code that is about to be queued. If a missing reply resumes it, the result is a version that is watched.</summary>
    public Work WatchIfReplyIsMissing(in Work work) => _callBeingEnded is { } call ? Watched(work, call) : work;

    private static string MessageOf(Exception error) =>
        ExceptionText.Message(error is TypeInitializationException { InnerException: { } cause } ? cause : error);

    private Work Watched(Work work, Envelope call)
    {
        return work with { Run = Run };

        void Run(object? state)
        {
            _callOfRunningCode = call;
            try
            {
                work.Run(state);
            }
            finally
            {
                _callOfRunningCode = null;
            }
        }
    }

    // The messages of these exceptions were written for students: a method is not written yet, or a value can't be sent or saved.
    private void FailWithOwnMessage(Exception error)
    {
        var topic = error is MessageException ? default : ViolationTopic.MissingMethod;
        var violation = Violation.Quoting("", ExceptionText.Message(error)) with { Topic = topic };
        Kernel.Judge.Fail(FailureKind.Exception, violation, $"{Address}: {ExceptionText.WithStackTrace(error)}");
    }

    private Violation Describe(Exception error, string from)
    {
        string introduction = $"{Address} threw {error.GetType().Name} from {from}: ";
        return _causedByMissingReply is { } cause && ReferenceEquals(error, cause.Error)
            ? new Violation($"{introduction}{cause.Call.Unanswered}, so the call returned null")
            : Violation.Quoting(introduction, MessageOf(error));
    }
}
