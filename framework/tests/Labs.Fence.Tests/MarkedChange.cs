using System.Text.RegularExpressions;

namespace Labs.Fence.Tests;

/// <summary>Reads code in which each change is written as «old|new».</summary>
internal static partial class MarkedChange
{
    public static string Before(string code) => Change().Replace(code, "${old}");

    public static string After(string code) => Change().Replace(code, "${new}");

    [GeneratedRegex(@"«(?<old>[^|]*)\|(?<new>[^»]*)»", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Change();
}
