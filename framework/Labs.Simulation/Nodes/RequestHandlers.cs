using Labs.Framework;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>The server's side of remote calls: it hands each request to the student's handler, and sends the handler's reply.</summary>
/// <remarks>The handlers belong to an <see cref="Incarnation"/>, so a restarted server registers them anew.
/// Unless the run fails, each request that reaches a handler stays open until it is answered or the node crashes. A change must keep that,
/// because a caller learns of the crash only through its open request.</remarks>
internal sealed class RequestHandlers(Incarnation owner)
{
    private readonly Dictionary<Type, Action<Envelope>> _handlers = [];

    // The order of this set depends only on its additions and removals, and not on hash codes, so it is the same in every process.
    private readonly HashSet<Envelope> _openRequests = [];

    private Kernel Kernel => owner.Kernel;

    private Network Network => owner.Node.World.Network;

    public void Add<TRequest, TReply>(Func<TRequest, TReply> handler)
        where TRequest : IRequest<TReply>
        where TReply : class
    {
        ArgumentNullException.ThrowIfNull(handler);
        var type = MessageType.Of(typeof(TRequest));
        var registeredAt = RecordRegistration(handler);
        Register(type, request => Reply(request, handler((TRequest)type.DecodeRequest(request.Payload)), registeredAt));
    }

    public void AddAwaiting<TRequest, TReply>(Func<TRequest, Task<TReply>> handler)
        where TRequest : IRequest<TReply>
        where TReply : class
    {
        ArgumentNullException.ThrowIfNull(handler);
        var type = MessageType.Of(typeof(TRequest));
        var registeredAt = RecordRegistration(handler);
        Register(type, request => ReplyLater(request, handler((TRequest)type.DecodeRequest(request.Payload)), registeredAt));
    }

    public void Receive(Envelope request)
    {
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
            Network.HandlerDied(request);
        _openRequests.Clear();
    }

    private void Register(MessageType type, Action<Envelope> handler)
    {
        bool isOnThread = owner.Guard.CheckThread();
        if (!isOnThread)
            return;
        // A node can crash in its constructor, whose code then runs on without any effect.
        if (owner.IsAlive)
        {
            bool isNew = _handlers.TryAdd(type.Request, handler);
            if (!isNew)
                throw new InvalidOperationException($"{type.Name} already has a handler; call {type.HandleMethod} only once for each type of request.");
        }

        Network.HandledRequests.Add(type.Name);
    }

    // For a report, the reply is attributed to the student's line that created it. If that is unknown, the fallback line is used.
    private void Reply(Envelope request, object? reply, Origin? fallback)
    {
        if (reply is null)
            throw new MessageException($"The handler of {request.Type.Name} returned null; return a reply. To the caller, null means that no reply came.");
        // A scenario can crash the node just before or after the reply. Before it, the request is still open, so the crash ends the call.
        bool happens = owner.BeginEffect(EffectKind.Reply);
        if (!happens)
            return;
        _openRequests.Remove(request);
        Network.SendReply(owner, request, reply, Kernel.Lines?.Sources.MakerOf(reply) ?? fallback);
        owner.EndEffect(EffectKind.Reply);
    }

    // Nobody awaits this method, and it catches all exceptions.
    private async void ReplyLater<TReply>(Envelope request, Task<TReply>? reply, Origin? registeredAt)
    {
        // These two only serve reports: they find out where the handler waits, and at which line it returns.
        Kernel.Waits?.Awaits.Return(reply);
        Kernel.Lines?.Tasks.TrackCompleter(owner, reply);
        try
        {
            object? result = reply is null ? null : await reply;
            Reply(request, result, Kernel.Lines?.Tasks.CompleterOf(reply) ?? registeredAt);
        }
        catch (Exception error)
        {
            ReportException(request, error);
        }
    }

    // Lets a report show the fields of the handler's object. Returns the student's line that registers the handler, if it is known.
    private Origin? RecordRegistration(Delegate handler)
    {
        var line = Kernel.Lines?.Sources.TakeActing();
        Kernel.Fields?.AddObject(handler);
        return line;
    }

    // This type of exception makes the report say that code is not written yet, instead of showing a bug.
    private void ReportMissingHandler(MessageType type) => owner.Exceptions.Report(
        new NotImplementedException($"{owner.Node.Address} has no handler for {type.Name}; register one in the constructor with {type.HandleMethod}."),
        "its handlers");

    private void ReportException(Envelope request, Exception error) =>
        owner.Exceptions.Report(error, $"its handler of {request.Type.Name}");
}
