using Labs.Wire;

namespace Labs.Runtime;

/// <summary>Tracks a remote call on the caller's side while it waits for its reply.</summary>
/// <remarks>The call ends with its reply, its timeout or a lost connection, whichever comes first. In the last two cases the student's code
/// gets a null reply, and not an exception. Only the event loop's thread, which runs the process's nodes, can use this class.</remarks>
/// <param name="type">The serializer for the request and its reply.</param>
internal abstract class Call(RealNode caller, string target, MessageType type)
{
    // As in the simulator, a caller learns after a random delay of up to this time that a node is unreachable. If the call failed
    // instantly, a retry loop would spin.
    private static readonly TimeSpan LossDelayMax = TimeSpan.FromMilliseconds(100);

    public RealNode Caller => caller;

    /// <summary>The address of the node that is called.</summary>
    public string Target => target;

    public bool IsDone { get; private set; }

    /// <summary>The scheduled timeout, which is cancelled when the call ends.</summary>
    public DelayedWork? Expiry { get; set; }

    /// <summary>Runs when the call ends, so that the <see cref="Route"/> can remove it from its pending calls.</summary>
    public Action? Ended { get; set; }

    /// <summary>Completes the caller's task, unless the call has already ended.</summary>
    /// <remarks>This method must run as the calling node's code. So queue it with the <c>Post</c> or <c>PostAfter</c> method of
    /// <see cref="Caller"/>, instead of calling it directly.</remarks>
    /// <param name="reply">The encoded reply; <see langword="null"/> if none came.</param>
    public void End(byte[]? reply)
    {
        if (IsDone)
            return;
        IsDone = true;
        Expiry?.Cancel();
        Ended?.Invoke();
        SetResult(reply is null ? null : type.DecodeReply(reply));
    }

    /// <summary>Ends the call without a reply after a short random delay, for when it is known that no reply can come.</summary>
    public void EndWithoutReply()
    {
        if (!IsDone)
            caller.PostAfter(Random.Shared.NextDouble() * LossDelayMax, _ => End(reply: null));
    }

    protected abstract void SetResult(object? reply);
}

/// <summary>A call with the task that its caller awaits.</summary>
internal sealed class Call<TReply>(RealNode caller, string target, MessageType type) : Call(caller, target, type)
    where TReply : class
{
    private readonly TaskCompletionSource<TReply?> _reply = new();

    public Task<TReply?> Task => _reply.Task;

    protected override void SetResult(object? reply) => _reply.SetResult((TReply?)reply);
}

/// <summary>A remote call as the receiving node sees it.</summary>
/// <param name="Type">The full name of the request's type, which selects the handler.</param>
/// <param name="Payload">The encoded request.</param>
/// <param name="Reply">Sends an encoded reply back to the caller.</param>
internal sealed record Request(string Type, byte[] Payload, Action<byte[]> Reply);
