namespace Labs.EventualLab.Tests;

/// <summary>Lets the interactive prompt of <c>labs run</c> call the methods of a student's server, which runs in another process.</summary>
/// <remarks>A scenario calls these methods directly, but the prompt has to send a message. So this class adds a request handler to the
/// server's node, and <see cref="PromptClient"/> sends the commands to it.</remarks>
public static class PromptServer
{
    /// <summary>Registers the handler. If the student has not implemented a method yet, the reply says so.</summary>
    public static void RegisterHandler(INode node, IEventualServer server) => node.Handle((PromptRequest request) =>
    {
        try
        {
            return new PromptReply(Execute(server, request), IsWritten: true);
        }
        catch (NotImplementedException error)
        {
            return new PromptReply(error.Message, IsWritten: false);
        }
    });

    /// <summary>Formats a key's value and stamp (the number that orders the key's puts) for the prompt.</summary>
    /// <remarks>Stamp 0 means that the key was never put. Otherwise a null value means that the key was deleted.</remarks>
    public static string Describe(string key, string? value, long stamp) =>
        stamp == 0 ? $"{key} has no value" : value is null ? $"{key} is deleted (stamp {stamp})" : $"{key} = {value} (stamp {stamp})";

    private static string Execute(IEventualServer server, PromptRequest request)
    {
        switch (request.Name)
        {
            case "add":
                server.Add(request.Key);
                return "done";
            case "count":
                server.Count(request.Change);
                return "done";
            case "elements":
                return $"elements {{{string.Join(", ", server.Elements().Order(StringComparer.Ordinal))}}}";
            case "total":
                return $"total {server.Total()}";
            case "get":
                var (value, stamp) = server.Find(request.Key);
                return Describe(request.Key, value, stamp);
            // "put" or "delete". A deletion is a put of null.
            default:
                return Describe(request.Key, request.Value, server.Put(request.Key, request.Value));
        }
    }

    /// <summary>A command of the prompt for one server.</summary>
    /// <param name="Name">The command, such as <c>add</c> or <c>get</c>.</param>
    /// <param name="Key">The key, or the element to add.</param>
    /// <param name="Value">The value to put; <see langword="null"/> for a deletion.</param>
    /// <param name="Change">The amount that <c>count</c> adds to the total.</param>
    public sealed record PromptRequest(string Name, string Key = "", string? Value = null, long Change = 0) : IRequest<PromptReply>;

    /// <summary>The text that the prompt prints for a command.</summary>
    /// <param name="Text">The result, or the message of the <see cref="NotImplementedException"/>.</param>
    /// <param name="IsWritten">Whether the student has implemented the method.</param>
    public sealed record PromptReply(string Text, bool IsWritten);
}
