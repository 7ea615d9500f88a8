namespace Labs.EventualLab.Tests;

/// <summary>A call of a client, from its begin on.</summary>
/// <param name="Client">The client; a server if the scenario calls it directly.</param>
/// <param name="Session">The session's number.</param>
/// <param name="Key">The key.</param>
/// <param name="At">The time of the call.</param>
/// <param name="Event">The call's event in the trace; 0 if no events are kept.</param>
internal sealed record StoreCall(NodeHandle Client, long Session, string Key, TimeSpan At, int Event);
