using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One fact about a failed run, which the report shows as a row of its timeline.</summary>
/// <remarks>
/// <para>A fact must be true, but need not be a cause of the failure. For example, a row may say that server 0
/// <c>gets Push(Number=7) from server 1</c>, and list the change <c>_highest: 3 -> 7</c> and a source line below that.</para>
/// <para>Many facts describe a <see cref="InputTurn"/>: all that a node's code does at one instant because of one input, such as a message.
/// A turn changes the student's fields in <i>steps</i>, each an uninterrupted stretch of code.</para>
/// </remarks>
/// <param name="Text">What the node does, in the present tense and without a subject, such as <c>restarts</c>.</param>
/// <param name="Event">The trace event that shows the fact.</param>
internal sealed record Evidence(string Text, TraceEvent Event)
{
    // What the row prints, in this order.

    /// <summary>The virtual time. It is earlier than the event's time if the code ran without recording an event of its own.</summary>
    public TimeSpan At { get; init; } = Event.At;

    /// <summary>The node's address; empty for a fact about several nodes, whose text has its own subject.</summary>
    public string Node { get; init; } = Event.IsAtNode() ? Event.Node : "";

    /// <summary>A clause after the text, such as <c>; so do servers 1 and 2</c>. It can survive when <see cref="RowMerge"/> replaces the
    /// text with that of another fact.</summary>
    public string TextSuffix { get; init; } = "";

    /// <summary>More about the same fact. Each text begins a new line.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>The values that the turn has read, such as <c>reads _term = 3</c>; null if they are not shown.</summary>
    public string? Reads { get; init; }

    /// <summary>The changes of fields, such as <c>_term: 2 -> 3</c>.</summary>
    public IReadOnlyList<FieldChange> Changes { get; init; } = [];

    /// <summary>The details, the reads and the changes, as the lines below the text.</summary>
    public IReadOnlyList<string> DetailLines =>
        [.. Details.Append(Reads).Append(Changes.Count == 0 ? null : FieldChange.Describe(Changes)).OfType<string>()];

    /// <summary>The line of the submission that the row points to; null if none is known.</summary>
    public SourceLine? Source { get; init; } = Event.Source;

    /// <summary>The line that called the method of <see cref="Source"/>; null if none is known.</summary>
    public SourceLine? Caller { get; init; } = Event.Caller;

    /// <inheritdoc cref="TraceEvent.Outer"/>
    public SourceLine? OuterCaller { get; init; } = Event.Outer;

    // What decides whether the row is shown, and whether it is marked as the likely cause. See Ranking and EvidenceRedactor.

    public FactKind Kind { get; init; }

    public Relevance Relevance { get; init; } = Relevance.Supporting;

    public EvidenceOrigin Origin { get; init; }

    /// <summary>Whether the fact, a link in the explanation of a stall, only says what a handler replied, and names nothing that the
    /// handler waited for.</summary>
    public bool IsReplyOnly { get; init; }

    /// <summary>Whether the fact is known to be among the failure's causes. Only <see cref="Ranking"/> sets this.</summary>
    public bool IsCause { get; init; }

    // What the row is about. RowMerge makes one row of the facts with the same StepIndex. Facts that have an Input or are about a
    // whole turn share a row if they have the same Node, At and Input.

    /// <summary>If the text describes a single step, such as the execution of a command, its index in <see cref="FieldHistory.Steps"/>;
    /// otherwise null.</summary>
    public int? StepIndex { get; init; }

    /// <summary>The input that the text describes: a message's arrival, a timeout, a call of the node, or its start. Null for other
    /// facts.</summary>
    public TraceEvent? Input { get; init; }

    /// <summary>Whether the fact describes a whole turn, even one without an <see cref="Input"/>, such as a timer's callback.</summary>
    /// <remarks><see cref="Source"/> is then the line that made the first listed change or, without changes, just some line that
    /// ran.</remarks>
    public bool DescribesTurn { get; init; }

    /// <summary>Whether the fact says no more than that the node's code ran.</summary>
    public bool IsBlankTurn => this is { DescribesTurn: true, Input: null, StepIndex: null, DetailLines.Count: 0 };

    /// <summary>The fields that the fact names, as indexes into <see cref="FieldHistory.Paths"/>. <see cref="RowMerge"/> uses them to avoid
    /// describing a field twice.</summary>
    public IReadOnlyList<int> FieldPaths { get; init; } = [];

    // How a report lays the row out.

    /// <summary>Whether the failure's message refers to this fact, so that the other rows make no sense without it.</summary>
    public bool IsCited { get; init; }

    /// <summary>The row's level of indentation: the number of nested request handlers between the failed operation and this fact.</summary>
    public int Depth { get; init; }

    /// <summary>For a row in the middle of a long list of calls, the summary row that replaces the whole middle if the report is too long;
    /// otherwise null. All rows of that middle share the same summary.</summary>
    public Evidence? SummaryRow { get; init; }

    /// <summary>For a row that stands for one or more calls, the expanded rows that a verbose report shows instead; otherwise
    /// null.</summary>
    public IEnumerable<Evidence>? VerboseRows { get; init; }

    /// <summary>Returns the same fact with one more detail.</summary>
    public Evidence WithDetail(string detail) => this with { Details = [.. Details, detail] };
}

/// <summary>Says whose code a row's text can reveal, so that <see cref="EvidenceRedactor"/> knows which rows it may have to hide.</summary>
/// <remarks>A student may run on top of our solution of an earlier lab, which must stay secret. Only the text is at risk, because details
/// that name fields are always about the student's code.</remarks>
internal enum EvidenceOrigin
{
    /// <summary>The text quotes a message, a call or a wait of any lab. It is hidden if the event has a line of code that isn't the
    /// student's.</summary>
    AnyLab,

    /// <summary>The text names only the student's methods and fields, even if an earlier lab's code has called them.</summary>
    TestedLab,

    /// <summary>The text says only what the suite has done or seen, such as a restart or a new leader.</summary>
    Suite,
}

/// <summary>How much a report needs a piece of evidence. Facts are sorted by this value, so the members' order matters.</summary>
internal enum Relevance
{
    /// <summary>The evidence is connected with the failure.</summary>
    Supporting,

    /// <summary>The evidence helps sometimes. A long report leaves it out.</summary>
    Background,

    /// <summary>The evidence is usually harmless, and could mislead. Only a verbose report shows it.</summary>
    Aside,
}
