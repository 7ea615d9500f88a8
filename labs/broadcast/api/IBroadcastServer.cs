namespace Labs.BroadcastLab;

/// <summary>One server of a group in which every server delivers the values that any of them broadcasts.</summary>
/// <remarks>Your class needs the constructor <c>(INode node, Action&lt;int&gt; deliver)</c>. A server delivers a value by calling
/// <c>deliver</c>, which returns at once and never calls the server.</remarks>
public interface IBroadcastServer
{
    /// <summary>Begins to send a value to all servers, including this one, and returns without waiting for them.</summary>
    /// <param name="value">A number that no server has broadcast before. Its size says nothing about its order.</param>
    void Broadcast(int value);
}
