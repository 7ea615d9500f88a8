using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Replaces the addresses of nodes by the names that suites use in their messages, such as <c>server 0</c>.</summary>
internal static partial class NodeNames
{
    /// <summary>Returns the group of a run's servers; null if there are several, so that 'server 0' would be ambiguous.</summary>
    public static string? OnlyGroup(RunIndex index) => OnlyOne(index.Nodes.Select(TracedEvents.GroupOf));

    /// <summary>Returns the same for a run that may have kept no events.</summary>
    public static string? OnlyGroup(RunResult run) =>
        OnlyOne(run.Groups ?? run.Trace.Where(TracedEvents.IsAtNode).Select(happened => TracedEvents.GroupOf(happened.Node)));

    /// <summary>Replaces the addresses in a text.</summary>
    public static string In(string text, string? onlyGroup) => Address().Replace(text, address =>
    {
        string group = address.Groups["group"].Value;
        string? name = group is "client" or "worker" ? group : group == onlyGroup ? "server" : null;
        return name is null ? address.Value : $"{name} {address.Groups["id"].Value}";
    });

    private static string? OnlyOne(IEnumerable<string> groups) => groups.Except(["client"]).ToList() is [var only] ? only : null;

    // Some suites write 'server' before the address. An address in quotation marks is a value, and stays.
    [GeneratedRegex(@"(?:\bserver )?(?<![\w/""'-])(?<group>[a-z]+)/(?<id>\d+)\b(?!/)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Address();
}
