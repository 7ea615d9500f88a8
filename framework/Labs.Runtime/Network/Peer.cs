using Labs.Framework;
using Labs.Wire;

namespace Labs.Runtime;

/// <summary>The handle through which a student's code calls another node when it runs in a real process.</summary>
/// <remarks>A request is encoded immediately, so later changes to its object have no effect. But it is sent only after all earlier saves of
/// the calling node are on the disk. The timeout includes that wait.</remarks>
internal sealed class Peer(RealNode owner, string address) : IPeer
{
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
        owner.CheckCaller();
        var type = MessageType.Of(request.GetType());
        var payload = type.EncodeRequest(request, out _);
        Frame.CheckSize(type.Name, payload);
        var call = new Call<TReply>(owner, address, type);
        call.Expiry = owner.PostAfter(timeLimit, _ => call.End(null));
        owner.WhenDurable(() => owner.Host.Network.Send(call, type.Request.ToString(), payload));
        return call.Task;
    }

    public override string ToString() => address;
}
