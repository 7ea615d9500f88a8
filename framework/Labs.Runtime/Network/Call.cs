using Labs.Wire;

namespace Labs.Runtime;

/// <summary>A call that waits for its reply.</summary>
/// <remarks>It ends with the reply, its timeout or a lost connection, whichever comes first.</remarks>
internal abstract class Call(RealNode caller, string target, MessageType type)
{
    // As in the simulation, a caller learns within this time that a node can't be reached. Without a delay, a loop that tries again would
    // never wait.
    private static readonly TimeSpan LossDelayMax = TimeSpan.FromMilliseconds(100);

    public RealNode Caller => caller;

    public string Target => target;

    public bool IsDone { get; private set; }

    public CancelableEvent? Expiry { get; set; }

    public Action? Ended { get; set; }

    /// <summary>Ends the call, in a turn of its node.</summary>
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

    /// <summary>Ends the call soon, because no reply can come.</summary>
    public void Lose()
    {
        if (!IsDone)
            caller.PostAfter(Random.Shared.NextDouble() * LossDelayMax, _ => End(null));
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

/// <summary>A request that has arrived.</summary>
internal sealed record Request(string Type, byte[] Payload, Action<byte[]> Reply);
