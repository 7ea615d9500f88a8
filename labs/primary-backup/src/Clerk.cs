using Labs.Framework;

namespace Labs.PrimaryBackupLab;

/// <summary>The client library of the key/value service.</summary>
public sealed class Clerk : IClerk
{
    private readonly INode _node;
    private readonly IPeer _viewService;

    /// <summary>Creates a clerk on a client's node.</summary>
    public Clerk(INode node, string viewService)
    {
        _node = node;
        _viewService = node.Connect(viewService);

        // TODO(B): draw a number for this clerk from node.Random, so that servers can tell it from all others, even after a restart.
    }

    /// <inheritdoc/>
    public Task<string> GetAsync(string key)
    {
        // TODO(B): ask the view service for the primary (GetView), and remember it. Send the request to the primary. If no answer comes,
        // or it is no longer the primary, pause, and ask the view service again. Do the same if there is no primary yet.
        throw new NotImplementedException("Clerk.GetAsync: part B is not written yet");
    }

    /// <inheritdoc/>
    public Task PutAsync(string key, string value)
    {
        // TODO(B): do the same, and number the operation, so that servers recognize it if it is sent again.
        throw new NotImplementedException("Clerk.PutAsync: part B is not written yet");
    }

    /// <inheritdoc/>
    public Task AppendAsync(string key, string text)
    {
        // TODO(B): do the same for an append.
        throw new NotImplementedException("Clerk.AppendAsync: part B is not written yet");
    }
}
