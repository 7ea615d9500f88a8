using BenchmarkDotNet.Attributes;
using Labs.Wire;

namespace Labs.Benchmarks;

/// <summary>Measures the cost of encoding and decoding messages.</summary>
[MemoryDiagnoser]
public class CodecBenchmarks
{
    private static readonly Heartbeat Empty = new(3, 1, 170, 2, 169, []);
    private static readonly Heartbeat Full = new(3, 1, 170, 2, 169, [.. Enumerable.Repeat(new byte[100], 4)]);
    private static readonly HeartbeatReply Reply = new(3, Success: true);
    private static readonly Promise Nested = new((3, 1), [0, 2, 4], new() { [(7, 1)] = new Put("key", "value") });

    /// <summary>Sends a heartbeat and its reply.</summary>
    [Benchmark]
    public object HeartbeatAndReply() => RoundTrip(Empty);

    /// <summary>Sends four entries of 100 bytes and the reply.</summary>
    [Benchmark]
    public object FourEntriesAndReply() => RoundTrip(Full);

    /// <summary>Sends a tuple, a set, and a dictionary from tuples to an abstract record.</summary>
    [Benchmark]
    public object SetsTuplesAndKinds() => MessageCodec.Decode<Promise>(MessageCodec.Encode(Nested));

    private static HeartbeatReply RoundTrip(Heartbeat heartbeat)
    {
        MessageCodec.Decode<Heartbeat>(MessageCodec.Encode(heartbeat));
        return MessageCodec.Decode<HeartbeatReply>(MessageCodec.Encode(Reply));
    }

    private abstract record Command;

    private sealed record Put(string Key, string Value) : Command;

    private sealed record Promise((int Round, int Server) Ballot, HashSet<int> Voters, Dictionary<(long, int), Command> Accepted);
}
