namespace Labs.EventualLab.Tests;

/// <summary>Lets the prompt of <c>labs run</c> call the methods of a server directly, as a scenario does.</summary>
public static class PromptServer
{
    /// <summary>Registers the handler on the server's node.</summary>
    public static void Serve(INode node, IEventualServer server) => node.Handle((PromptRequest request) =>
    {
        try
        {
            return new PromptReply(Do(server, request), IsWritten: true);
        }
        catch (NotImplementedException error)
        {
            return new PromptReply(error.Message, IsWritten: false);
        }
    });

    /// <summary>Describes a key's value.</summary>
    public static string Describe(string key, string? value, long stamp) =>
        stamp == 0 ? $"{key} has no value" : value is null ? $"{key} is deleted (stamp {stamp})" : $"{key} = {value} (stamp {stamp})";

    private static string Do(IEventualServer server, PromptRequest request)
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
            default:
                return Describe(request.Key, request.Value, server.Put(request.Key, request.Value));
        }
    }

    /// <summary>A command of the prompt for one server.</summary>
    public sealed record PromptRequest(string Name, string Key = "", string? Value = null, long Change = 0) : IRequest<PromptReply>;

    /// <summary>The answer as text; or the message of a method that is not written yet.</summary>
    public sealed record PromptReply(string Text, bool IsWritten);
}
