namespace Labs.MapReduceLab.Tests;

/// <summary>Tells <c>./lab run map-reduce</c> how to count the words of real files with the student's coordinator and workers, running as
/// real processes.</summary>
/// <remarks>The command finds this class by reflection. It starts the coordinator and several workers, kills some of the workers, and
/// finally compares the output files with the result of <see cref="Compute"/>. <c>subject.Create</c> constructs the student's class, with
/// the given constructor arguments.</remarks>
public sealed class WordCountDeployment : JobDeployment
{
    private const int Reduces = 10;

    public override Func<bool> StartCoordinator(Subject subject, INode node, IReadOnlyList<string> inputs)
    {
        var coordinator = subject.Create<ICoordinator>(node, new Job(inputs, Reduces));
        return () => coordinator.IsDone;
    }

    public override Task RunWorkerAsync(Subject subject, INode node, ISharedFolder files) =>
        subject.Create<IWorker>(node, CoordinatorAddress, files, new SlowWordCount(node)).RunAsync();

    public override IReadOnlyDictionary<string, string> Compute(IReadOnlyDictionary<string, string> inputs) =>
        new SequentialRun(Functions.WordCount, inputs, Reduces).Outputs;

    /// <summary>Adds half a second to each map, so that a worker that gets killed is likely to be in the middle of a task.</summary>
    private sealed class SlowWordCount(INode node) : IApplication
    {
        public async Task<IReadOnlyList<Pair>> MapAsync(string file, string text)
        {
            await node.Delay(500.Milliseconds());
            return Functions.WordCount.Map(file, text);
        }

        public Task<string> ReduceAsync(string key, IReadOnlyList<string> values) =>
            Task.FromResult(Functions.WordCount.Reduce(key, values));
    }
}
