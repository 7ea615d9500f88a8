using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>Rewrites node addresses such as <c>raft/0</c> to names such as <c>server 0</c>, so that a report calls nodes what the test
/// suites' messages call them.</summary>
/// <remarks>An address consists of a <i>group</i> and a number.</remarks>
internal static partial class NodeNames
{
    /// <summary>Returns the only group besides the clients, whose nodes can be called "server". Returns null if there is none, or if there
    /// are several, so that "server 0" would be ambiguous.</summary>
    public static string? FindOnlyServerGroup(IEnumerable<string> nodes) =>
        nodes.Select(TracedEvents.GroupOf).Except(["client"]).ToList() is [var only] ? only : null;

    /// <summary>Rewrites the addresses in a text that belong to clients, workers or <paramref name="onlyGroup"/>, the result of
    /// <see cref="FindOnlyServerGroup"/>. Other addresses stay as they are.</summary>
    public static string ReplaceAddresses(string text, string? onlyGroup) => Address().Replace(text, address =>
    {
        string group = address.Groups["group"].Value;
        string? name = group is "client" or "worker" ? group : group == onlyGroup ? "server" : null;
        return name is null ? address.Value : $"{name} {address.Groups["id"].Value}";
    });

    // Matches an address such as raft/0. Some suites write "server raft/0", so the match includes that word to avoid doubling it. The
    // lookarounds exclude an address in quotation marks, which is a value, and a part of a longer name or of a file path.
    [GeneratedRegex(@"(?:\bserver )?(?<![\w/""'-])(?<group>[a-z]+)/(?<id>\d+)\b(?!/)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Address();
}
