namespace Labs.KvServerLab.Tests;

/// <summary>The meaning of the clerk's answers, for the history of the clients' operations.</summary>
internal static class Contract
{
    /// <summary>Translates a clerk's answers into those of a history.</summary>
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
