namespace Labs.Vault;

/// <summary>A correct server.</summary>
public sealed class VaultServer : IVault
{
    /// <inheritdoc/>
    public int Twice(int number) => 2 * number;
}
