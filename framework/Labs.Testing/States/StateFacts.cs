using System.Runtime.CompilerServices;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Chooses the few facts about the student's fields that a failure's report states.</summary>
internal static class StateFacts
{
    /// <summary>The most lines that a report has about state, including that of a wrong answer.</summary>
    public const int FactsMax = 5;

    private static readonly ConditionalWeakTable<RunResult, IReadOnlyList<StateFact>> Known = [];

    /// <summary>Returns the facts of a run, the most telling one first.</summary>
    public static IReadOnlyList<StateFact> In(RunResult run) => Known.GetValue(run, static run => [.. Find(run).Take(FactsMax)]);

    private static List<StateFact> Find(RunResult run)
    {
        // An exception and a budget already have their lines of code.
        if (run is not { Fields: not null, Trace.Count: > 0, Failure.Kind: FailureKind.Safety or FailureKind.Liveness })
            return [];
        var scene = new FailureScene(run);
        List<StateFact> partings = [.. new ReplicaFacts(scene).Find()];
        // The other facts are about the time of the failure, of which a full log knows too little.
        if (run.Fields.FullAt is not null)
            return partings;

        // One command often changes both the key and its shard, and is told only once.
        List<StateFact> ofKey = [.. KeyFacts.Of(scene)];
        var told = ofKey.Select(fact => fact.Event).Where(number => number != scene.Moment.Id).ToHashSet();
        List<StateFact> ofShard = [.. ShardFacts.Of(scene).Where(fact => !told.Contains(fact.Event))];
        List<StateFact> facts = [.. partings, .. ofShard.Take(1), .. ofKey, .. ofShard.Skip(1), .. ValueFacts.Of(scene)];
        facts.AddRange(new RestartFacts(scene).Find());
        // A plain list of fields says less than a difference between replicas, or the wrong state that a probe has shown.
        if (partings.Count == 0 && run.Explanation is null)
            facts.AddRange(NodeFacts.Of(scene, alreadyShown: [.. facts]));
        return facts;
    }
}
