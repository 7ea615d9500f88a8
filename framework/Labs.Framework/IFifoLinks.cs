namespace Labs.Framework;

/// <summary>The reliable FIFO links from your server to all servers of its group. Only some labs pass them to your constructor.</summary>
/// <remarks>
/// <para>The messages from one server to another arrive exactly once, and in the order in which they were sent, whatever their types. They
/// can take any amount of time to arrive. If the sender stops for good, its last messages on each link may be lost.</para>
/// <para>In a trace, each message travels in a <c>Packet</c>, which the link resends until it gets an <c>Ack</c>. Your handler still gets
/// the message only once.</para>
/// </remarks>
public interface IFifoLinks
{
    /// <summary>Sends a message, and returns at once.</summary>
    /// <param name="receiver">The number of any server, even your own.</param>
    /// <param name="message">A record, with the same rules for its members as a request: see <see cref="IRequest{TReply}"/>. Later changes
    /// to it are not sent.</param>
    /// <exception cref="MessageException">The message has a member that can't be serialized.</exception>
    void Send<TMessage>(int receiver, TMessage message)
        where TMessage : class;

    /// <summary>Registers the handler for one type of message. Call it in the constructor, once for each type.</summary>
    /// <remarks>A handler for an abstract record gets all its kinds: the records in the same project that derive from it.</remarks>
    /// <param name="handler">Gets the sender's number and the message: <c>links.Handle((int sender, Marker m) =&gt; ...);</c>.</param>
    void Handle<TMessage>(Action<int, TMessage> handler)
        where TMessage : class;
}
