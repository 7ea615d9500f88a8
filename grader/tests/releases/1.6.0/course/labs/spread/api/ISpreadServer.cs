namespace Labs.SpreadLab;

/// <summary>One of the servers that agree on the highest number that any of them was offered.</summary>
/// <remarks>Your class has one constructor, <c>(INode node)</c>.</remarks>
public interface ISpreadServer
{
    /// <summary>The highest number that this server knows; 0 at first.</summary>
    int Highest { get; }

    /// <summary>Offers this server a positive number.</summary>
    void Offer(int number);
}
