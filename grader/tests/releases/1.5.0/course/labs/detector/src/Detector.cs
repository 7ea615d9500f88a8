using Labs.Framework;

namespace Labs.DetectorLab;

/// <summary>Suspects each server from which no heartbeat has come for three seconds.</summary>
public sealed class Detector : IDetector
{
    private const int MissedMax = 6;

    private readonly int[] _missed;

    public Detector(INode node)
    {
        _missed = new int[node.GroupSize];
        node.Handle((Heartbeat heartbeat) =>
        {
            _missed[heartbeat.Sender] = 0;
            return new Heard();
        });
        foreach (var peer in node.Others)
            node.Start(() => WatchAsync(node, peer));
    }

    public IReadOnlyCollection<int> Suspects => [.. Enumerable.Range(0, _missed.Length).Where(id => _missed[id] > MissedMax)];

    private async Task WatchAsync(INode node, IPeer peer)
    {
        while (true)
        {
            node.Start(() => peer.CallAsync(new Heartbeat(node.Id)));
            await node.Delay(500.Milliseconds());
            _missed[peer.Id]++;
        }
    }
}

internal sealed record Heartbeat(int Sender) : IRequest<Heard>;

internal sealed record Heard;
