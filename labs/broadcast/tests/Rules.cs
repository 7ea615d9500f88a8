namespace Labs.BroadcastLab.Tests;

/// <summary>The rules that a scenario checks. All other rules are in <see cref="BroadcastProtocol"/>.</summary>
internal static class Rules
{
    // The reference needs 312 bytes. Two copies of a list of all earlier values need more than 9,000.
    public static readonly AmountRule FewBytes = Rule.AtMost(
        "few-bytes",
        "C",
        "Without faults, a group of three servers sends a total of at most {} bytes for each value, even after hundreds of values "
        + "have been broadcast. Each number in a message counts as 8 bytes.",
        5000);
}
