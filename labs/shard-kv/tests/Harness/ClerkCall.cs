namespace Labs.ShardKvLab.Tests;

/// <summary>A get or put that a client has begun, kept so that <see cref="OperationWatch"/> can time it and report it if late.</summary>
/// <param name="Verb">The word for the operation in a report: <c>gets</c> or <c>puts</c>.</param>
/// <param name="Began">The virtual time at which the clerk (the student's client library) was called.</param>
/// <param name="Result">The task that completes when the call returns.</param>
internal sealed record ClerkCall(Client Client, string Verb, string Key, TimeSpan Began, Task Result)
{
    public override string ToString() => $"{Client} {Verb} \"{Key}\"";
}
