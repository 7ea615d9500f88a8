namespace Labs.Simulation;

/// <summary>Holds the recorders that tie a traced run's events to the lines of a submission.</summary>
/// <remarks>Woven code feeds them through <see cref="SourceMarks"/>, whose remarks show the order of the calls. An untraced run has no
/// recorders, so nothing in this folder may change the run or its hash.</remarks>
internal sealed class LineRecorders(Kernel kernel)
{
    public SourceTracker Sources { get; } = new();

    public EntryEvents Entries { get; } = new(kernel);

    public ExitEvents Exits { get; } = new(kernel);

    public TaskWatch Tasks { get; } = new(kernel);

    public ByteResults Bytes { get; } = new(kernel);

    public ChannelEvents Channels { get; } = new(kernel);

    /// <summary>Drops the hints that woven code has left in the previous turn.</summary>
    public void BeginTurn()
    {
        Tasks.BeginTurn();
        Entries.ForgetAnnouncement();
        Sources.BeginTurn();
    }

    /// <summary>Records that a line of a method has made a reply, or another object that may be serialized.</summary>
    public void AddMaker(object made, SourceLine line, string method)
    {
        var maker = Sources.OriginOf(line, method);
        Sources.AddMaker(made, maker with { MadeAt = kernel.Now });
        Bytes.LastMade = maker;
    }

    /// <summary>Drops the hints for a call of a contract that has returned, and watches its task, if it has one.</summary>
    public void EndContractCall(string method, Task? answer, SourceLine line)
    {
        Sources.SetActing(null);
        Entries.ForgetAnnouncement();
        if (answer is not null)
            Exits.WatchAnswer(method, answer, new Origin(line, Caller: null));
    }
}
