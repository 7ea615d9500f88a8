using System.Diagnostics;
using Labs.Checking;
using Labs.Framework;

namespace Labs.Grader.Running;

/// <summary>Wraps the student's client object (the <i>clerk</i>) in <c>labs run</c>, and timestamps each of its operations for the history
/// that is checked later.</summary>
/// <remarks>A client performs one operation at a time. The times are raw <see cref="Stopwatch"/> timestamps.</remarks>
/// <param name="perform">Calls the clerk, and returns the operation with its result.</param>
/// <param name="ended">Receives each operation that has returned, for the history.</param>
internal sealed class Client(int id, INode node, ServiceModel model, Func<Operation, Task<Operation>> perform, Action<Operation> ended)
{
    public INode Node => node;

    /// <summary>The operation in progress; null between operations. It stays set if the operation throws, so that the operation can be
    /// reported as unfinished.</summary>
    public Operation? Current { get; private set; }

    /// <summary>Performs an operation.</summary>
    /// <returns>The operation with its times and result.</returns>
    public async Task<Operation> DoAsync(Operation operation)
    {
        Current = operation with { Client = id, Call = Stopwatch.GetTimestamp() };
        var done = await perform(Current);
        done = done with { Return = Stopwatch.GetTimestamp() };
        // Objection looks at this operation alone, and says why it is malformed for the lab's model. It doesn't judge whether the result is
        // right.
        if (model.Objection(done) is { } objection)
            throw new InvalidOperationException($"the clerk's {done.Kind} of \"{done.Key}\" returned an impossible result: {objection}");
        Current = null;
        ended(done);
        return done;
    }
}
