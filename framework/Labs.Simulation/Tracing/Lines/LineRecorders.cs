namespace Labs.Simulation;

/// <summary>Groups the recorders that link trace events to the submission's source lines, so that a report can cite them.</summary>
/// <remarks>
/// <para>The submission is instrumented with calls to <see cref="SourceMarks"/>, which feeds these recorders. Many of those calls only
/// leave a <i>hint</i> for what comes next, such as "line 50 is about to save". The remarks on <see cref="SourceMarks"/> show the
/// order of the calls.</para>
/// <para>The recorders exist only in a traced run. That run must match the untraced one, so nothing in this folder may change the run or
/// its hash.</para>
/// </remarks>
internal sealed class LineRecorders(Kernel kernel)
{
    public SourceTracker Sources { get; } = new();

    public ReplyOrigins Replies { get; } = new(kernel);

    public EntryEvents Entries { get; } = new(kernel);

    public ExitEvents Exits { get; } = new(kernel);

    public TaskTracker Tasks { get; } = new(kernel);

    public ByteResults Bytes { get; } = new(kernel);

    public ChannelEvents Channels { get; } = new(kernel);

    /// <summary>Drops unused hints at the start of a turn of the event loop, so that they aren't attributed to unrelated code.</summary>
    public void BeginTurn()
    {
        Tasks.BeginTurn();
        Entries.ForgetExpectedCall();
        Sources.BeginTurn();
    }

    /// <summary>Records the line that has created a reply, or another object that may be serialized.</summary>
    /// <remarks>The object may be sent as a reply or returned as bytes, so the line is remembered for both cases.</remarks>
    public void RecordCreation(object made, SourceLine line, string method)
    {
        // 'method' names the method that contains the line. OriginOf uses that name to add the line that called the method.
        var maker = Sources.OriginOf(line, method);
        Replies.RecordCreation(made, maker);
        Bytes.LastMade = maker;
    }

    /// <summary>Records that the submission's call of one of the lab's interfaces has returned: drops the hints that the callee didn't use,
    /// and watches the returned task, if any, for its result.</summary>
    public void EndContractCall(string method, Task? answer, SourceLine line)
    {
        // Two hints were left before the call: "this line is about to have an effect", and "the next call isn't from the tests".
        Sources.SetEffectOrigin(null);
        Entries.ForgetExpectedCall();
        if (answer is not null)
            Exits.WatchAnswer(method, answer, new Origin(line, Caller: null));
    }
}
