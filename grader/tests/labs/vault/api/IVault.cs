namespace Labs.Vault;

/// <summary>A server that doubles numbers.</summary>
public interface IVault
{
    /// <summary>Returns twice a number.</summary>
    int Twice(int number);
}
