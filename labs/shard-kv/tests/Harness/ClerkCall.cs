namespace Labs.ShardKvLab.Tests;

/// <summary>A get or a put that a client has begun.</summary>
/// <param name="Client">The client.</param>
/// <param name="Verb">What it does, as in <c>gets</c>.</param>
/// <param name="Key">The key.</param>
/// <param name="Began">The time of the call.</param>
/// <param name="Result">The task that completes when the call returns.</param>
internal sealed record ClerkCall(Client Client, string Verb, string Key, TimeSpan Began, Task Result)
{
    public override string ToString() => $"{Client} {Verb} \"{Key}\"";
}
