namespace Labs.PaxosLab;

/// <summary>The promises and votes of a server, which the tests read to explain a failure.</summary>
/// <remarks>
/// No points depend on this interface, and you can leave it out. With it, the message of a failure begins with the first event that broke
/// a rule of section 2.2, which is often much earlier. A ballot is what the paper calls a proposal number: a later one is higher. Your
/// ballots may begin at 0. The members must not change anything.
/// </remarks>
public interface IPaxosProbe
{
    /// <summary>The highest ballot that this server has promised in an instance, and saved; 0 or -1 if there is none, or the instance is
    /// forgotten.</summary>
    long PromisedBallot(int sequence);

    /// <summary>The ballot of the proposal that this server accepted last in an instance, and saved; 0 or -1 if there is none, or the
    /// instance is forgotten.</summary>
    long AcceptedBallot(int sequence);

    /// <summary>The value of the proposal that this server accepted last in an instance; <see langword="null"/> if there is
    /// none.</summary>
    /// <remarks>If <see cref="AcceptedBallot"/> is 0, this value tells the tests whether the server has voted in ballot 0.</remarks>
    string? AcceptedValue(int sequence);
}
