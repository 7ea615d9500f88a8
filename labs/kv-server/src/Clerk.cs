using Labs.Framework;

namespace Labs.KvServerLab;

/// <summary>The client library of the key/value service.</summary>
public sealed class Clerk : IClerk
{
    private readonly INode _node;
    private readonly IPeer _server;

    /// <summary>Creates a clerk on a client's node.</summary>
    public Clerk(INode node, string serverAddress)
    {
        _node = node;
        _server = node.Connect(serverAddress);
    }

    /// <inheritdoc/>
    public Task<GetReply> GetAsync(string key)
    {
        // TODO(A): make this method async, send a GetRequest (await _server.CallAsync(...)), and return the reply. It isn't null yet.
        // TODO(B): if no reply came (null), pause (_node.Delay) and send the request again.
        throw new NotImplementedException("Clerk.GetAsync: part A is not written yet");
    }

    /// <inheritdoc/>
    public Task<PutResult> PutAsync(string key, string value, long version)
    {
        // TODO(A): make this method async, send a PutRequest to the server, and return the result in its reply.
        // TODO(B): if no reply came, pause and send the request again. What do you return if a resend finds another version?
        throw new NotImplementedException("Clerk.PutAsync: part A is not written yet");
    }
}
