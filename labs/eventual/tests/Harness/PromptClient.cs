using System.Globalization;
using static Labs.EventualLab.Tests.PromptServer;

namespace Labs.EventualLab.Tests;

/// <summary>One session at the prompt of <c>labs run</c>. Until part C is written, its gets and puts go straight to a server.</summary>
/// <param name="node">The client's node.</param>
/// <param name="servers">The servers' addresses.</param>
/// <param name="session">The student's session.</param>
/// <param name="keys">The keys that any session has used.</param>
public sealed class PromptClient(INode node, IReadOnlyList<string> servers, Func<ISession> session, SortedSet<string> keys)
{
    private static readonly TimeSpan Patience = 2.Seconds();

    private int _usual = node.Id % servers.Count;

    /// <summary>The commands that it carries out.</summary>
    public static IReadOnlyList<ServiceCommand> Commands =>
    [
        new("add ELEMENT", "adds an element to the set", EndsWithText: true),
        new("elements", "shows the elements of the set"),
        new("count CHANGE", "adds a number to the total"),
        new("total", "shows the total"),
        new("get KEY", "shows a key's value"),
        new("put KEY VALUE", "sets a key's value", EndsWithText: true),
        new("delete KEY", "deletes a key"),
        new("show [KEY]", "shows what each server has: the set, the total and the keys that you have used; or one key"),
    ];

    /// <summary>Carries out a command at the chosen server. Without a choice, it moves on only if a server can't answer.</summary>
    public async Task<CommandReply> DoAsync(CommandCall call)
    {
        string first = call.Arguments.ElementAtOrDefault(0) ?? "";
        if (call.Name == "show")
            return await ShowAsync(call.Arguments.Count == 0 ? null : first);
        var change = 0L;
        if (call.Name == "count" && !long.TryParse(first, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out change))
            return new CommandReply(CommandOutcome.Invalid, $"'{first}' is not a whole number; write count CHANGE, such as count -3");
        var request = new PromptRequest(call.Name, first, call.Arguments.ElementAtOrDefault(1), change);
        if (HasKey(request))
            keys.Add(first);

        var lines = new List<string>();
        while (true)
        {
            var (outcome, text, canRetry) = await AskAsync(call.Server ?? _usual, request);
            lines.Add(text);
            if (outcome != CommandOutcome.NotDone || call.Server is not null)
                return new CommandReply(outcome, lines);
            _usual = (_usual + 1) % servers.Count;
            if (!canRetry || lines.Count == servers.Count)
                return new CommandReply(outcome, lines);
        }
    }

    private static bool HasKey(PromptRequest request) => request.Name is "get" or "put" or "delete";

    private async Task<Result> AskAsync(int server, PromptRequest request)
    {
        var start = node.Clock.GetTimestamp();
        var own = HasKey(request) ? await AskSessionAsync(server, request) : null;
        var result = own ?? await AskServerAsync(server, request);
        var who = own is not null ? $", session {node.Id}" : HasKey(request) ? ", without a session" : "";
        var time = result.Outcome == CommandOutcome.Done ? $", in {node.Clock.GetElapsedTime(start).TotalMilliseconds:0.0} ms" : "";
        return result with { Text = $"server {server}{who}: {result.Text}{time}" };
    }

    // Returns null if part C is not written.
    private async Task<Result?> AskSessionAsync(int server, PromptRequest request)
    {
        Answer answer;
        try
        {
            answer = request.Name == "get"
                ? await session().GetAsync(servers[server], request.Key)
                : await session().PutAsync(servers[server], request.Key, request.Value);
        }
        catch (NotImplementedException)
        {
            return null;
        }

        var value = request.Name == "get" ? answer.Value : request.Value;
        return answer.Status switch
        {
            AnswerStatus.Ok => new(CommandOutcome.Done, Describe(request.Key, value, answer.Stamp)),
            AnswerStatus.Behind =>
                new(CommandOutcome.NotDone, "behind; the server lacks something that this session has read or written", CanRetry: true),
            _ => NoAnswer(request),
        };
    }

    private async Task<Result> AskServerAsync(int server, PromptRequest request) =>
        await node.Connect(servers[server]).CallAsync(request, Patience) is { } reply
            ? new Result(reply.IsWritten ? CommandOutcome.Done : CommandOutcome.Invalid, reply.Text)
            : NoAnswer(request);

    private static Result NoAnswer(PromptRequest request) => request.Name is "get" or "elements" or "total"
        ? new(CommandOutcome.NotDone, "no answer", CanRetry: true)
        : new(CommandOutcome.NotDone, "no answer; it may have been done");

    private async Task<CommandReply> ShowAsync(string? key)
    {
        PromptRequest[] requests = key is null
            ? [new("elements"), new("total"), .. keys.Select(known => new PromptRequest("get", known))]
            : [new("get", key)];
        var all = await Task.WhenAll(
            servers.Select((_, server) => Task.WhenAll(requests.Select(request => AskServerAsync(server, request)))));
        return new CommandReply(CommandOutcome.Done, [.. all.Select((results, server) => $"server {server}: {Summarize(results)}")]);
    }

    // Leaves out the parts that are not written, unless there is nothing else to say.
    private static string Summarize(Result[] results) =>
        results.Any(result => result.Outcome == CommandOutcome.NotDone) ? "no answer"
        : results.All(result => result.Outcome == CommandOutcome.Invalid) ? results[0].Text
        : string.Join("; ", results.Where(result => result.Outcome == CommandOutcome.Done).Select(result => result.Text));

    private sealed record Result(CommandOutcome Outcome, string Text, bool CanRetry = false);
}
