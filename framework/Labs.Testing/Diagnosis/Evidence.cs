using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One fact of a failed run, which is one row of its timeline. It is true, but need not be a cause of the failure.</summary>
/// <param name="Text">What the node does, in the present tense and without a subject, such as <c>restarts</c>.</param>
/// <param name="Event">The event that shows it.</param>
internal sealed record Evidence(string Text, TraceEvent Event)
{
    // What the row prints, in this order.

    /// <summary>The virtual time. It is before that of the event if the code ran without any event.</summary>
    public TimeSpan At { get; init; } = Event.At;

    /// <summary>The node's address; empty for a fact about several nodes, whose text has its own subject.</summary>
    public string Node { get; init; } = Event.IsAtNode() ? Event.Node : "";

    /// <summary>A clause after the text, such as <c>; so do servers 1 and 2</c>. It stays even if a merge replaces the text.</summary>
    public string Sequel { get; init; } = "";

    /// <summary>More about the same fact. Each text begins a new line.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>The values that the turn has read, such as <c>reads _term = 3</c>; null if they are not shown.</summary>
    public string? Reads { get; init; }

    /// <summary>The changes of fields, such as <c>_term: 2 -> 3</c>.</summary>
    public IReadOnlyList<FieldChange> Changes { get; init; } = [];

    /// <summary>The details, the reads and the changes, as the lines below the text.</summary>
    public IReadOnlyList<string> Lines =>
        [.. Details.Append(Reads).Append(Changes.Count == 0 ? null : FieldChange.Describe(Changes)).OfType<string>()];

    /// <summary>A line of the submission that ran; null if none is known.</summary>
    public SourceLine? Source { get; init; } = Event.Source;

    /// <summary>The line that called the method of <see cref="Source"/>; null if none is known.</summary>
    public SourceLine? Caller { get; init; } = Event.Caller;

    /// <inheritdoc cref="TraceEvent.Outer"/>
    public SourceLine? Outer { get; init; } = Event.Outer;

    // What decides whether the row is shown, and whether it is the lead. See Ranking and OwnEvidence.

    public FactKind Kind { get; init; }

    public Relevance Relevance { get; init; } = Relevance.Supporting;

    public EvidenceOrigin Origin { get; init; }

    /// <summary>Whether it only tells what a handler has answered, without a wait.</summary>
    public bool IsPlainAnswer { get; init; }

    /// <summary>Whether it is known to be among the failure's causes. Only <see cref="Ranking"/> decides that.</summary>
    public bool IsCause { get; init; }

    // What the row is about. RowMerge makes one row of the facts with the same StepIndex. Facts that have an Input or are about a
    // whole turn share a row if they have the same Node, At and Input.

    /// <summary>The index of the one step that the text describes, such as the execution of a command; otherwise null.</summary>
    public int? StepIndex { get; init; }

    /// <summary>The arrival, call or start that the text describes; null if it describes something else.</summary>
    public TraceEvent? Input { get; init; }

    /// <summary>Whether it is about a whole turn, even one without an input. Its <see cref="Source"/> has then made the first change that
    /// the row lists. Without changes, that is only one of the lines that ran.</summary>
    public bool IsOfTurn { get; init; }

    /// <summary>Whether it only says that the node's code has run.</summary>
    public bool IsBlankTurn => this is { IsOfTurn: true, Input: null, StepIndex: null, Lines.Count: 0 };

    /// <summary>The <see cref="FieldHistory">paths</see> of the fields that it names. A merge uses them to leave out repetitions.</summary>
    public IReadOnlyList<int> Paths { get; init; } = [];

    // How a report lays the row out.

    /// <summary>Whether the failure's sentence speaks of it, so that the other rows make no sense without it.</summary>
    public bool IsCited { get; init; }

    /// <summary>The number of handlers between it and the failure's operation. Its text is indented as far.</summary>
    public int Depth { get; init; }

    /// <summary>For a row in the middle of a long list of calls, the summary that replaces the whole middle if the report is too long. All
    /// rows of that middle have the same summary. It is null for other rows.</summary>
    public Evidence? CountedIn { get; init; }

    /// <summary>For a row in a list of calls, the unfolded rows that a verbose report has in its place; otherwise null.</summary>
    public IEnumerable<Evidence>? InFull { get; init; }

    /// <summary>Returns the same fact with one more detail.</summary>
    public Evidence And(string detail) => this with { Details = [.. Details, detail] };
}

/// <summary>Whose code a row's text can reveal. A student may run on top of our solution of a lower lab, which must stay secret.</summary>
/// <remarks>Details that name fields are always about the student's code.</remarks>
internal enum EvidenceOrigin
{
    /// <summary>The text quotes a message, a call or a wait. It is hidden if the event's lines are not the student's.</summary>
    AnyLab,

    /// <summary>The text names only the student's methods and fields, even if a lower lab has called them.</summary>
    TestedLab,

    /// <summary>The text says only what the suite has done or seen, such as a restart or a new leader.</summary>
    Suite,
}

/// <summary>How much a report needs some evidence.</summary>
internal enum Relevance
{
    /// <summary>The evidence is connected with the failure.</summary>
    Supporting,

    /// <summary>The evidence helps sometimes. A long report leaves it out.</summary>
    Background,

    /// <summary>The evidence is usually harmless, and could mislead. Only a verbose report has it.</summary>
    Aside,
}
