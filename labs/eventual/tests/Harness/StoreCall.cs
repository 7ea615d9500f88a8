namespace Labs.EventualLab.Tests;

/// <summary>A get or put that has begun. <see cref="StoreHistory"/> hands it out, and takes it back with the result to complete its record
/// of the operation.</summary>
/// <param name="Client">The client that makes the call, or the server if the scenario calls that server directly.</param>
/// <param name="Session">The session's number in the history.</param>
/// <param name="Key">The key.</param>
/// <param name="At">The virtual time at which the call began.</param>
/// <param name="Event">The number of the call's event in the trace; 0 in an untraced run.</param>
internal sealed record StoreCall(NodeHandle Client, long Session, string Key, TimeSpan At, int Event);
