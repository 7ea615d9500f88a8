using Labs.Framework;

namespace Labs.KvServerLab;

/// <summary>A key/value server. It stores a value and a version for each key.</summary>
public sealed class KeyValueServer : IKeyValueServer
{
    private readonly INode _node;

    /// <summary>Starts the server, without any keys.</summary>
    public KeyValueServer(INode node)
    {
        _node = node;

        // TODO(A): register a handler for each request: node.Handle((GetRequest request) => OnGet(request)); and the same for OnPut.
    }

    // TODO(A): add a table with a value and a version for each key. It needs no lock: between two awaits, nothing else of this server
    // runs.

    private GetReply OnGet(GetRequest request)
    {
        // TODO(A): return the key's value and version, or NoKey.
        throw new NotImplementedException("KeyValueServer.OnGet: part A is not written yet");
    }

    private PutReply OnPut(PutRequest request)
    {
        // TODO(A): compare the versions. Only if they are equal, store the value and add 1 to the version. Otherwise return NoKey
        // or VersionMismatch. What happens if the same request arrives twice?
        throw new NotImplementedException("KeyValueServer.OnPut: part A is not written yet");
    }
}
