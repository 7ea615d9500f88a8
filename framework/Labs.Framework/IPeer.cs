namespace Labs.Framework;

/// <summary>Another node that this one can call.</summary>
public interface IPeer
{
    /// <summary>The other node's number in its group, counted from 0.</summary>
    int Id { get; }

    /// <summary>Sends a request and waits for the reply.</summary>
    /// <remarks>
    /// <para>A result of <see langword="null"/> means that no reply came. Then you can't know whether the request was executed: the request
    /// or its reply may have been lost, the other node may have crashed before or after it did the work, or that node may be slow.</para>
    /// <para>After the <c>await</c>, check again everything that you rely on.</para>
    /// </remarks>
    /// <param name="request">A record. It is serialized before this method returns, so later changes to it are not sent.</param>
    /// <param name="timeout">The longest time to wait, by this node's clock; 10 seconds by default. Must be positive.</param>
    /// <returns>The reply, or <see langword="null"/> if none came.</returns>
    /// <exception cref="MessageException">The request's type has a member that can't be serialized.</exception>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="timeout"/> is zero or negative.</exception>
    /// <exception cref="InvalidOperationException">The other node is a client. Only servers can be called.</exception>
    Task<TReply?> CallAsync<TReply>(IRequest<TReply> request, TimeSpan? timeout = null)
        where TReply : class;
}
