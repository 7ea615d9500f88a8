namespace Labs.Vault.Tests;

/// <summary>The scenarios that students get.</summary>
public sealed class VaultScenarios
{
    /// <summary>Small numbers are doubled.</summary>
    [Scenario(Part = "A", Servers = 1)]
    public Task Search_in_numbers(VaultCluster cluster) => new NumberSearch(cluster).RunAsync();

    private sealed class NumberSearch : PlanSearch
    {
        private readonly Action<string> _ask;

        public NumberSearch(VaultCluster cluster)
            : base(cluster)
        {
            var server = cluster.Servers[0];
            _ask = Steps.Define("double {}", StepWord.Text, text => Operate(server, () => server.CheckAsync(int.Parse(text, null))));
        }

        protected override void Draw() => _ask($"{Dice.Between(1, 5)}");

        protected override async Task FinishAsync() => await Operations;
    }
}
