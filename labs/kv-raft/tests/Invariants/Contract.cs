namespace Labs.KvRaftLab.Tests;

/// <summary>Translates the results of this lab's clerk (<see cref="IClerk"/>) into the framework's terms, so that its history of operations
/// can check them.</summary>
/// <remarks>The suite of <c>shard-kv</c> tests the same clerk interface, and compiles this file, too.</remarks>
internal static class Contract
{
    /// <summary>Maps a get's reply to (whether the key exists, its value, its version), and a put's result to an
    /// <see cref="OperationResult"/>. A null reply counts as a missing key.</summary>
    public static VersionedAnswers<GetReply, PutResult> Answers { get; } = new(
        reply => (reply?.Status == GetStatus.Ok, reply?.Value, reply?.Version ?? 0),
        result => result switch
        {
            PutResult.Ok => OperationResult.Ok,
            PutResult.NoKey => OperationResult.NoKey,
            PutResult.VersionMismatch => OperationResult.Version,
            _ => OperationResult.Maybe,
        });
}
