using System.Diagnostics;
using Labs.Checking;
using Labs.Framework;

namespace Labs.Grader.Running;

/// <summary>A client that performs one operation at a time with the student's code, and records the results.</summary>
internal sealed class Client(int id, INode node, ServiceModel model, Func<Operation, Task<Operation>> perform, Action<Operation> ended)
{
    public INode Node => node;

    /// <summary>The current operation; null between operations.</summary>
    public Operation? Current { get; private set; }

    /// <summary>Performs an operation.</summary>
    /// <returns>The operation with its times and result.</returns>
    public async Task<Operation> DoAsync(Operation operation)
    {
        Current = operation with { Client = id, Call = Stopwatch.GetTimestamp() };
        var done = await perform(Current);
        done = done with { Return = Stopwatch.GetTimestamp() };
        if (model.Objection(done) is { } objection)
            throw new InvalidOperationException($"the clerk's {done.Kind} of \"{done.Key}\" returned an impossible result: {objection}");
        Current = null;
        ended(done);
        return done;
    }
}
