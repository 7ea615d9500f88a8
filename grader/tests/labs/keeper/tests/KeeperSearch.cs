namespace Labs.KeeperLab.Tests;

/// <summary>The search: it draws plans of writes, reads and crashes, and finds bugs that no scenario was written for.</summary>
/// <remarks><c>framework/LAB-SUITES.md</c> explains how to add steps and faults.</remarks>
internal sealed class KeeperSearch : PlanSearch
{
    private readonly Server _server;
    private readonly Action<string> _write;
    private readonly Action _read;

    // The values that a read may return. A write that a crash has interrupted may have happened, or not.
    private List<string> _possible = [""];

    public KeeperSearch(KeeperCluster cluster)
        : base(cluster)
    {
        _server = cluster.Servers[0];
        Faults.Allow(Harm.Crash, _server);
        _write = Steps.Define("write {}", StepWord.Text, value => Operate(_server, () => WriteAsync(value)));
        _read = Steps.Define("read", () => Operate(_server, ReadAsync));
        DefineStart("two writes and a read", () =>
        {
            _write("a");
            _write("b");
            _read();
        });
        Sometimes("a crash interrupts a write", point => point is null && _possible.Count > 1);
    }

    protected override void Draw()
    {
        RandomFaults.DrawStyle();
        for (var left = Dice.Between(3, 20); left > 0; left--)
        {
            Dice.OneOf<Action>(
                () => _write(Dice.OneOf("", "a", "b", $"value {left}")),
                _read,
                () => RandomFaults.HarmNode(),
                () => Time.Wait(Dice.Between(TimeSpan.Zero, 2.Seconds())))();
        }
    }

    protected override async Task FinishAsync()
    {
        Repair();
        await Operations;
        await ReadAsync();
    }

    private async Task WriteAsync(string value)
    {
        _possible.Add(value);
        await _server.WriteAsync(value);
        _possible = [value];
    }

    private async Task ReadAsync()
    {
        var read = await _server.ReadAsync();
        Expect.Safety(
            _possible.Contains(read), $"{_server} says '{read}', but '{_possible[0]}' was written; see labs/keeper/README.md#forgotten");
        _possible = [read];
    }
}
