using Labs.Framework;
using Labs.Wire;

namespace Labs.Runtime;

/// <summary>The handle through which a student's code calls another node when it runs in a real process.</summary>
/// <remarks>A request is encoded immediately, so later changes to its object have no effect. But it is sent only after all earlier saves of
/// the calling node are on the disk. The timeout includes that wait.</remarks>
/// <param name="owner">The calling node.</param>
/// <param name="address">The called node's address, such as <c>raft/2</c>.</param>
internal sealed class Peer(RealNode owner, string address) : IPeer
{
    // IPeer.CallAsync documents this value for students, and the simulator's Peer must use the same.
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(10);

    private readonly bool _isClient = NodeAddress.IsOfClient(address);

    public int Id { get; } = NodeAddress.NumberOf(address);

    public Task<TReply?> CallAsync<TReply>(IRequest<TReply> request, TimeSpan? timeout = null)
        where TReply : class
    {
        ArgumentNullException.ThrowIfNull(request);
        if (_isClient)
            throw new InvalidOperationException(
                $"{address} can't be called, because it is not a server; call the addresses that your constructor gets.");
        var timeLimit = timeout ?? DefaultTimeout;
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(timeLimit, TimeSpan.Zero, nameof(timeout));
        // Stops the process's nodes and throws, unless the owner's own code is making this call.
        owner.CheckCaller();
        // Gets the serializer. It throws if the request or its reply has a member that can't be serialized.
        var type = MessageType.Of(request.GetType());
        var payload = type.EncodeRequest(request, size: out _);
        Frame.CheckSize(type.Name, payload);
        var call = new Call<TReply>(owner, address, type);
        call.Expiry = owner.PostAfter(timeLimit, _ => call.End(reply: null));
        // The receiver looks up its handler by this full name of the request's type.
        owner.WhenDurable(() => owner.Host.Network.Send(call, type.Request.ToString(), payload));
        return call.Task;
    }

    public override string ToString() => address;
}
