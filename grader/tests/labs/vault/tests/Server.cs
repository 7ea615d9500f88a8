namespace Labs.Vault.Tests;

/// <summary>A handle on the server.</summary>
public sealed class Server(SimulatedNode node) : NodeHandle(node, $"server {node.Id}")
{
    /// <summary>Checks that the server doubles a number.</summary>
    public async Task CheckAsync(int number)
    {
        var answer = await Node.InvokeAsync<IVault, int>(server => server.Twice(number));
        Expect.Safety(answer == 2 * number, $"twice {number} is not {answer}");
    }
}
