using Labs.Framework;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>The server's side of remote calls: passes each request to the student's handler for its type, and sends the reply.</summary>
/// <remarks>
/// <para>The handlers belong to an <see cref="Incarnation"/>, one life of a node, so a restarted server registers them again.</para>
/// <para>If the node crashes while handling a request, the caller should get a connection error instead of waiting for its timeout. So a
/// request counts as <i>open</i> from when it reaches its handler until the reply is sent, and a crash ends the calls of all open requests.
/// A change must not close a request any earlier, unless the run has failed.</para>
/// <para>The kernel's <c>LineRecorders</c>, <c>WaitRecorders</c> and <c>FieldRecorder</c> only collect details for a failure report, and
/// are null in an ordinary run.</para>
/// </remarks>
internal sealed class RequestHandlers(Incarnation owner)
{
    private readonly Dictionary<Type, Action<Envelope>> _handlers = [];

    // A crash iterates over this set, so its order must be deterministic. It is, because a HashSet's order depends only on the additions
    // and removals, and not on hash codes.
    private readonly HashSet<Envelope> _openRequests = [];

    private Kernel Kernel => owner.Kernel;

    private Network Network => owner.Node.World.Network;

    public void Add<TRequest, TReply>(Func<TRequest, TReply> handler)
        where TRequest : IRequest<TReply>
        where TReply : class
    {
        ArgumentNullException.ThrowIfNull(handler);
        // Gets the request's serializer. It throws if the request or its reply has a member that can't be serialized.
        var type = MessageType.Of(typeof(TRequest));
        var registeredAt = RecordRegistration(handler);
        Register(type, request => Reply(request, handler((TRequest)type.DecodeRequest(request.Payload)), registeredAt));
    }

    /// <summary>Registers an asynchronous handler, whose reply is sent when its task completes.</summary>
    public void AddAwaiting<TRequest, TReply>(Func<TRequest, Task<TReply>> handler)
        where TRequest : IRequest<TReply>
        where TReply : class
    {
        ArgumentNullException.ThrowIfNull(handler);
        var type = MessageType.Of(typeof(TRequest));
        var registeredAt = RecordRegistration(handler);
        Register(type, request => ReplyWhenDone(request, handler((TRequest)type.DecodeRequest(request.Payload)), registeredAt));
    }

    /// <summary>Runs the handler for a request that has arrived. The run fails if there is no handler, or if it throws.</summary>
    public void Receive(Envelope request)
    {
        // In the trace, this makes the request the cause of whatever the handler does.
        Network.Recorder.RequestReceived(request);
        if (!_handlers.TryGetValue(request.Type.Request, out var handler))
        {
            ReportMissingHandler(request.Type);
            return;
        }

        _openRequests.Add(request);
        try
        {
            handler(request);
        }
        catch (Exception error)
        {
            ReportException(request, error);
        }
    }

    /// <summary>Ends the calls whose requests are still open, because the node has crashed.</summary>
    public void AbandonRequests()
    {
        foreach (var request in _openRequests)
            Network.ScheduleCrashError(request);
        _openRequests.Clear();
    }

    private void Register(MessageType type, Action<Envelope> handler)
    {
        // The simulator isn't thread-safe. On a foreign thread, CheckThread also fails the run, unless the node has crashed.
        bool isOnSimulationThread = owner.Guard.CheckThread();
        if (!isOnSimulationThread)
            return;
        // A node can crash in its constructor. The rest of the constructor still runs, but must have no effect on the node.
        if (owner.IsAlive)
        {
            bool isNew = _handlers.TryAdd(type.Request, handler);
            if (!isNew)
                throw new InvalidOperationException($"{type.Name} already has a handler; call {type.HandleMethod} only once for each type of request.");
        }

        // Scenarios aim faults at types of request, and learn from this set which types the submission uses.
        Network.HandledRequests.Add(type.Name);
    }

    // Sends a reply. A report attributes it to the student's line that created it, or to fallbackOrigin if that line is unknown.
    private void Reply(Envelope request, object? reply, Origin? fallbackOrigin)
    {
        if (reply is null)
            throw new MessageException($"The handler of {request.Type.Name} returned null; return a reply. To the caller, null means that no reply came.");
        // The scenario may crash the node in BeginEffect or EndEffect. The request is closed in between, so that a crash before the reply
        // ends the call with an error, and a crash after it doesn't.
        bool mayReply = owner.BeginEffect(EffectKind.Reply);
        if (!mayReply)
            return;
        _openRequests.Remove(request);
        Network.SendReply(owner, request, reply, Kernel.LineRecorders?.Replies.TakeOriginOf(reply) ?? fallbackOrigin);
        owner.EndEffect(EffectKind.Reply);
    }

    // Nobody awaits this method, so it must catch every exception. A null task is treated like a null reply.
    private async void ReplyWhenDone<TReply>(Envelope request, Task<TReply>? replyTask, Origin? registeredAt)
    {
        // RecordReturn lets a report show where the handler is waiting. TrackCompleter watches for the line that completes the task, which
        // CompleterOf returns below.
        Kernel.WaitRecorders?.Awaits.RecordReturn(replyTask);
        Kernel.LineRecorders?.Tasks.TrackCompleter(owner, replyTask);
        Kernel.LineRecorders?.Replies.Expect(replyTask);
        try
        {
            object? result = replyTask is null ? null : await replyTask;
            Reply(request, result, Kernel.LineRecorders?.Tasks.CompleterOf(replyTask) ?? registeredAt);
        }
        catch (Exception error)
        {
            ReportException(request, error);
        }
    }

    // Lets a report show the fields of the handler's object. Returns the origin for a reply whose line is unknown. The student's line that
    // registers the handler hasn't made that reply, so it is only the caller.
    private Origin? RecordRegistration(Delegate handler)
    {
        var registration = Kernel.LineRecorders?.Sources.TakeEffectOrigin();
        Kernel.FieldRecorder?.AddObject(handler);
        return registration is null ? null : new Origin(Line: null, Caller: registration.Line);
    }

    // NotImplementedException makes the report say that the code hasn't been written yet, instead of presenting a bug.
    private void ReportMissingHandler(MessageType type) => owner.Exceptions.FailRun(
        new NotImplementedException($"{owner.Node.Address} has no handler for {type.Name}; register one in the constructor with {type.HandleMethod}.")
        {
            Source = type.Request.Assembly.GetName().Name,
        },
        "its handlers");

    private void ReportException(Envelope request, Exception error) =>
        owner.Exceptions.FailRun(error, $"its handler of {request.Type.Name}");
}
