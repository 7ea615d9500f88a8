namespace Labs.EventualLab;

/// <summary>One client's session, which may ask a different server each time. Part C.</summary>
/// <remarks>
/// <para>
/// Your class is <c>public sealed class Session : ISession</c>, with one constructor, <c>Session(INode node)</c>. It runs on the client's
/// node; <c>node.Connect(serverAddress)</c> is the way to a server. You design the messages. A client waits for one operation to return
/// before its next.
/// </para>
/// <para>
/// A session keeps four guarantees, whichever servers it asks. <b>Read your writes</b>: a get shows the session's last put of the key, or a
/// later one. <b>Monotonic reads</b>: a get never shows an older put than an earlier get did. <b>Monotonic writes</b>: whoever reads a
/// put has also seen the earlier puts of the writer's session. <b>Writes follow reads</b>: whoever reads a put has also seen all that the
/// writer's session had read or seen before, through any number of sessions.
/// </para>
/// <para>
/// Once a session has seen a put in any of these ways, its gets of that key show that put or a later one, on every server. A server that
/// has neither must answer <see cref="AnswerStatus.Behind"/>.
/// </para>
/// </remarks>
public interface ISession
{
    /// <summary>Gets a key from one server.</summary>
    /// <param name="serverAddress">The server's address.</param>
    /// <param name="key">The key; any string.</param>
    /// <returns>The answer, within 2 seconds.</returns>
    Task<Answer> GetAsync(string serverAddress, string key);

    /// <summary>Puts a key on one server, once.</summary>
    /// <param name="serverAddress">The server's address.</param>
    /// <param name="key">The key; any string.</param>
    /// <param name="value">The new value; <see langword="null"/> deletes the key.</param>
    /// <returns>The answer, within 2 seconds.</returns>
    Task<Answer> PutAsync(string serverAddress, string key, string? value);
}
