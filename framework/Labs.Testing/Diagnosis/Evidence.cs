using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One fact about a failed run, which the report shows as a row of its timeline unless it is merged or left out.</summary>
/// <remarks>
/// <para>A fact must be true, but need not be a cause of the failure. For example, these properties make up one row:</para>
/// <code>
/// At, Node, Text   1.250 s  server 0  gets Push(Number=7) from server 1
/// Changes                             _highest: 3 -> 7
/// Source                              the line of the student's code that made this change
/// </code>
/// <para>This row describes a <i>turn</i>: all that a node's code does at one instant because of one input. Most facts need only a text and
/// an event. The other properties are instructions for the later stages, which run in this order:</para>
/// <para>1. <see cref="Ranking"/> sorts the facts by <see cref="Kind"/> and <see cref="Relevance"/>, and picks the causes.</para>
/// <para>2. <see cref="RowMerge"/> makes one row of the facts about the same occurrence, such as two facts about that Push.</para>
/// <para>3. <see cref="RowLimit"/> shortens a long report, by using <see cref="SummaryRow"/> and dropping background.</para>
/// <para>4. For a result file, <see cref="EvidenceRedactor"/> uses <see cref="Origin"/> to hide what would reveal our solutions.</para>
/// <para>If you add a property, combine it in <c>RowMerge.Merge</c>, or else a merged row has the value of only one of its facts. If the
/// property holds a source line, also clear it in <see cref="EvidenceRedactor.Redact"/>.</para>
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

    /// <summary>A clause after the text, such as <c>; so do servers 1 and 2</c>.</summary>
    /// <remarks>A merged row has the first non-empty suffix among its facts, even if it takes its text from another fact.</remarks>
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

    /// <summary>The line of the submission that the row points to; null if none is known, or if there are <see
    /// cref="Candidates"/>.</summary>
    public SourceLine? Source { get; init => (field, Candidates) = (value, []); } = Event.Source;

    /// <summary>If any of several lines may have made the row's change, all of them; otherwise empty.</summary>
    public IReadOnlyList<SourceLine> Candidates { get; private init; } = [];

    /// <summary>The <see cref="Source"/> or the <see cref="Candidates"/>, whichever the row has.</summary>
    public IReadOnlyList<SourceLine> Sources
    {
        get => Source is null ? Candidates : [Source];
        init
        {
            Source = value is [var only] ? only : null;
            Candidates = value.Count > 1 ? value : [];
        }
    }

    /// <summary>The line that called the method of <see cref="Source"/>; null if none is known.</summary>
    public SourceLine? Caller { get; init; } = Event.Caller;

    /// <summary>For a request that passed through several of the student's classes, the line in the outermost one; otherwise
    /// null.</summary>
    /// <remarks>If a lock calls a client stub, <see cref="Source"/> is in the stub, and this line is in the lock. The bug could be in
    /// either, so such a row is never marked as the likely cause.</remarks>
    public SourceLine? OuterCaller { get; init; } = Event.Outer;

    // What decides whether the row is shown, and whether it is marked as the likely cause. See Ranking and EvidenceRedactor.

    /// <summary>The part that the fact may have played in the failure. It decides the fact's rank, and whether the fact can be a cause. The
    /// default, <see cref="FactKind.Other"/>, never is a cause.</summary>
    public FactKind Kind { get; init; }

    public Relevance Relevance { get; init; } = Relevance.Supporting;

    public EvidenceOrigin Origin { get; init; }

    /// <summary>Whether the fact only quotes a server's reply, at the end of the explanation of a timeout.</summary>
    /// <remarks>For example, a client retries forever, and the server promptly refuses each time. The bug could be in the request, the
    /// reply or the server's state. So this flag keeps the report from blaming any of the waits that led to the reply.</remarks>
    public bool IsReplyOnly { get; init; }

    /// <summary>Whether the fact is known to be among the failure's causes. Only <see cref="Ranking"/> sets this.</summary>
    public bool IsCause { get; init; }

    // Which facts are merged into one row. Suppose that one message makes a server execute three commands. That is one turn, with a step
    // (an uninterrupted stretch of code) for each command.
    // - A fact about one command sets StepIndex. It is merged only with facts about the same step, whatever else it sets.
    // - A fact about the message sets Input, DescribesTurn or both. It is merged with such facts that have the same Node, At and Input.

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

    /// <summary>Whether the fact says no more than that the node's code ran. Such a fact is dropped unless it has a source line.</summary>
    public bool IsBlankTurn => this is { DescribesTurn: true, Input: null, StepIndex: null, DetailLines.Count: 0 };

    /// <summary>The fields that the fact names. Each number stands for one value, such as <c>_table["k"].Version</c>, and is an index into
    /// <see cref="FieldHistory.Paths"/>.</summary>
    public IReadOnlyList<int> FieldPaths { get; init; } = [];

    // How a report lays the row out.

    /// <summary>Whether the failure's message refers to this fact. A report then quotes its code, unless it describes a turn.</summary>
    public bool IsCited { get; init; }

    /// <summary>Whether the fact has no event of its own, so that <see cref="Event"/> only gives it a place in the trace.</summary>
    /// <remarks>By default, this holds for the failure's event, at which the facts about the final state are placed.</remarks>
    public bool BorrowsEvent { get; init; } = Event.Event == EventKind.Failure;

    /// <summary>The row's level of indentation: the number of nested request handlers between the failed operation and this fact.</summary>
    public int Depth { get; init; }

    /// <summary>The row that can replace this row and its neighbors if the report is too long; null if there is none.</summary>
    /// <remarks>For example, in a list of ten calls, the second to the seventh may all have the same summary row.</remarks>
    public Evidence? SummaryRow { get; init; }

    /// <summary>For a row that stands for one or more calls, the expanded rows that a verbose report shows instead; otherwise
    /// null.</summary>
    public IEnumerable<Evidence>? VerboseRows { get; init; }

    /// <summary>Returns the same fact with one more detail.</summary>
    public Evidence WithDetail(string detail) => this with { Details = [.. Details, detail] };
}

/// <summary>Says whose code a row's text can reveal, so that <see cref="EvidenceRedactor"/> knows which rows it may have to hide.</summary>
/// <remarks>A student's code may run on top of the course's reference solution of an earlier lab, which must stay secret. A row's details
/// and changes need no such care, because the fields that they name are always the student's. Keep <see cref="AnyLab"/> first: it is the
/// default, and the only value with which a row can be hidden.</remarks>
internal enum EvidenceOrigin
{
    /// <summary>The text may quote a message, a call or a wait of any lab's code. It is hidden if that code isn't the student's.</summary>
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

    /// <summary>Context, such as a drifting clock, which an ordinary report shows if it has room.</summary>
    Background,

    /// <summary>A fact that could mislead, which only a verbose report shows, even if an ordinary one has room.</summary>
    Aside,
}
