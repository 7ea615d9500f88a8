using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>Replaces the addresses of nodes by the names that suites use in their messages, such as <c>server 0</c>.</summary>
internal static partial class NodeNames
{
    /// <summary>Returns the group of a run's servers; null if there are several, so that 'server 0' would be ambiguous.</summary>
    public static string? OnlyGroup(IEnumerable<string> nodes) =>
        nodes.Select(TracedEvents.GroupOf).Except(["client"]).ToList() is [var only] ? only : null;

    public static string In(string text, string? onlyGroup) => Address().Replace(text, address =>
    {
        string group = address.Groups["group"].Value;
        string? name = group is "client" or "worker" ? group : group == onlyGroup ? "server" : null;
        return name is null ? address.Value : $"{name} {address.Groups["id"].Value}";
    });

    // Some suites write 'server' before the address. An address in quotation marks is a value, and stays.
    [GeneratedRegex(@"(?:\bserver )?(?<![\w/""'-])(?<group>[a-z]+)/(?<id>\d+)\b(?!/)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Address();
}
