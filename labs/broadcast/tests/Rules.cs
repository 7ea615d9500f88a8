namespace Labs.BroadcastLab.Tests;

/// <summary>The README's rules that a scripted scenario checks itself. All other rules are declared in
/// <see cref="BroadcastProtocol"/>.</summary>
internal static class Rules
{
    // "C" is the part of the lab whose table in the README lists the rule, and the limit replaces {} in the sentence.
    // The limit separates messages of a fixed size from messages that list all earlier values. The reference solution needs 312 bytes,
    // while just two copies of such a list need more than 9,000.
    public static readonly AmountRule FewBytes = Rule.AtMost(
        "few-bytes",
        "C",
        "Without faults, a group of three servers sends a total of at most {} bytes for each value, even after hundreds of values "
        + "have been broadcast. Each number in a message counts as 8 bytes.",
        5000);
}
