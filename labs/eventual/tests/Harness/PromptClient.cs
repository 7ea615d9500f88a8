using System.Globalization;
using static Labs.EventualLab.Tests.PromptServer;

namespace Labs.EventualLab.Tests;

/// <summary>Carries out the commands that a user types at the prompt of <c>labs run</c>, such as <c>put x 1</c>, on behalf of one
/// client.</summary>
/// <remarks>
/// <para>Gets, puts and deletes go through the student's <see cref="ISession"/>, which a server refuses as <i>behind</i> if it lacks
/// something that the session has seen. All other commands go straight to a server, where <see cref="PromptServer"/> handles them. The
/// prompt must work with a half-finished lab, so if the session (part C) throws <see cref="NotImplementedException"/>, its commands go
/// straight to a server too.</para>
/// <para>A command's outcome is <c>Done</c>, <c>NotDone</c> (refused, or no reply) or <c>Invalid</c> (a wrong argument, or a method that
/// the student hasn't implemented). Only <c>NotDone</c> can lead to a retry.</para>
/// </remarks>
/// <param name="node">The client's node.</param>
/// <param name="servers">The servers' addresses.</param>
/// <param name="session">Returns the student's session, creating it on first use.</param>
/// <param name="keys">The keys that have been used so far, shared by all clients. <c>show</c> displays these keys.</param>
public sealed class PromptClient(INode node, IReadOnlyList<string> servers, Func<ISession> session, SortedSet<string> keys)
{
    // The timeout of a call that goes straight to a server.
    private static readonly TimeSpan Patience = 2.Seconds();

    // The index of the server to ask if the user doesn't choose one with "at N".
    private int _defaultServer = node.Id % servers.Count;

    /// <summary>The usage and help text of each command.</summary>
    /// <remarks>The prompt checks the number of arguments against the usage. <c>EndsWithText</c> lets the last argument contain spaces. A
    /// new command also needs a case in <see cref="PromptServer"/>, which treats any unknown name as a put.</remarks>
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

    /// <summary>Carries out a command, and returns one line of output for each server that was asked.</summary>
    /// <remarks>If the user has chosen a server, only that server is asked. Otherwise the default server is asked. If it is behind or
    /// doesn't reply, the next server becomes the default, and the command is retried there if that is safe, at most once on each
    /// server.</remarks>
    public async Task<CommandReply> RunCommandAsync(CommandCall call)
    {
        string first = call.Arguments.ElementAtOrDefault(0) ?? "";
        if (call.Name == "show")
            return await ShowAsync(call.Arguments.Count == 0 ? null : first);
        var change = 0L;
        if (call.Name == "count" && !long.TryParse(first, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out change))
            return new CommandReply(CommandOutcome.Invalid, $"'{first}' is not a whole number; write count CHANGE, such as count -3");
        // The first argument is the key, or the element for "add". "delete" has no second argument, which makes it a put of null.
        var request = new PromptRequest(call.Name, first, call.Arguments.ElementAtOrDefault(1), change);
        if (HasKey(request))
            keys.Add(first);

        var lines = new List<string>();
        while (true)
        {
            var (outcome, text, canRetry) = await AskAsync(call.Server ?? _defaultServer, request);
            lines.Add(text);
            if (outcome != CommandOutcome.NotDone || call.Server is not null)
                return new CommandReply(outcome, lines);
            _defaultServer = (_defaultServer + 1) % servers.Count;
            if (!canRetry || lines.Count == servers.Count)
                return new CommandReply(outcome, lines);
        }
    }

    private static bool HasKey(PromptRequest request) => request.Name is "get" or "put" or "delete";

    // Makes one attempt at one server, and formats the line of output, such as "server 0, session 0: x = 1 (stamp 3), in 0.4 ms".
    private async Task<Result> AskAsync(int server, PromptRequest request)
    {
        var start = node.Clock.GetTimestamp();
        var sessionResult = HasKey(request) ? await AskSessionAsync(server, request) : null;
        var result = sessionResult ?? await AskServerAsync(server, request);
        var sessionNote = sessionResult is not null ? $", session {node.Id}" : HasKey(request) ? ", without a session" : "";
        var time = result.Outcome == CommandOutcome.Done ? $", in {node.Clock.GetElapsedTime(start).TotalMilliseconds:0.0} ms" : "";
        return result with { Text = $"server {server}{sessionNote}: {result.Text}{time}" };
    }

    // Returns null if the student hasn't implemented the session yet.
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

    // Bypasses the session. CallAsync returns null if no reply comes. IsWritten is false if the student hasn't implemented the server's
    // method yet, and the reply's text then says so.
    private async Task<Result> AskServerAsync(int server, PromptRequest request) =>
        await node.Connect(servers[server]).CallAsync(request, Patience) is { } reply
            ? new Result(reply.IsWritten ? CommandOutcome.Done : CommandOutcome.Invalid, reply.Text)
            : NoAnswer(request);

    // A read can safely be retried. A change can't, because the server may have executed it, and only the reply was lost.
    private static Result NoAnswer(PromptRequest request) => request.Name is "get" or "elements" or "total"
        ? new(CommandOutcome.NotDone, "no answer", CanRetry: true)
        : new(CommandOutcome.NotDone, "no answer; it may have been done");

    // Shows one key, or everything if key is null. It bypasses the session, so that even a server that is behind shows what it has.
    private async Task<CommandReply> ShowAsync(string? key)
    {
        PromptRequest[] requests = key is null
            ? [new("elements"), new("total"), .. keys.Select(known => new PromptRequest("get", known))]
            : [new("get", key)];
        var resultsByServer = await Task.WhenAll(
            servers.Select((_, server) => Task.WhenAll(requests.Select(request => AskServerAsync(server, request)))));
        return new CommandReply(
            CommandOutcome.Done, [.. resultsByServer.Select((results, server) => $"server {server}: {Summarize(results)}")]);
    }

    // Joins one server's results into a line. Results of unimplemented methods (Invalid) are left out, unless there are no others.
    private static string Summarize(Result[] results) =>
        results.Any(result => result.Outcome == CommandOutcome.NotDone) ? "no answer"
        : results.All(result => result.Outcome == CommandOutcome.Invalid) ? results[0].Text
        : string.Join("; ", results.Where(result => result.Outcome == CommandOutcome.Done).Select(result => result.Text));

    private sealed record Result(CommandOutcome Outcome, string Text, bool CanRetry = false);
}
