namespace Labs.KvServerLab.Tests;

/// <summary>Adapts the result types of this lab's API to the framework, whose history checks are shared by several labs.</summary>
internal static class Contract
{
    /// <summary>Converts a get's reply to (found, value, version), and a put's result to the framework's enum.</summary>
    /// <remarks>A faulty solution may return a null reply. That becomes a null value, which the history reports as a wrong
    /// answer.</remarks>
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
