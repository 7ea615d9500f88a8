using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One fact of a failed run, which is one row of its timeline. It is true, but need not be a cause of the failure.</summary>
/// <param name="Text">What the node does, in the present tense and without a subject, such as <c>restarts</c>.</param>
/// <param name="Event">The event that shows it.</param>
internal sealed record Evidence(string Text, TraceEvent Event)
{
    /// <summary>The virtual time. It is before that of the event if the code ran without any event.</summary>
    public TimeSpan At { get; init; } = Event.At;

    /// <summary>The node's address; empty for a fact about several nodes, whose text has its own subject.</summary>
    public string Node { get; init; } = Event.IsAtNode() ? Event.Node : "";

    public FactKind Kind { get; init; }

    public EvidenceOrigin Origin { get; init; }

    public Relevance Relevance { get; init; } = Relevance.Supporting;

    /// <summary>A clause with its punctuation that follows the text, even if another finder's text tells of the same turn.</summary>
    public string Sequel { get; init; } = "";

    /// <summary>More about the same moment. Each text begins a new line.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>The values that the turn has read; null if they are not told.</summary>
    public string? Reads { get; init; }

    /// <summary>The changes of fields that are listed after the details.</summary>
    public IReadOnlyList<FieldChange> Changes { get; init; } = [];

    /// <summary>All that is printed below the text.</summary>
    public IReadOnlyList<string> Lines =>
        [.. Details.Append(Reads).Append(Changes.Count == 0 ? null : FieldChange.Describe(Changes)).OfType<string>()];

    /// <summary>The paths of the fields that it names.</summary>
    public IReadOnlyList<int> Paths { get; init; } = [];

    /// <summary>A line of the submission that ran; null if none is known.</summary>
    public SourceLine? Source { get; init; } = Event.Source;

    /// <summary>The line that called the method of <see cref="Source"/>; null if none is known.</summary>
    public SourceLine? Caller { get; init; } = Event.Caller;

    /// <inheritdoc cref="TraceEvent.Outer"/>
    public SourceLine? Outer { get; init; } = Event.Outer;

    /// <summary>The row that counts it together with its neighbours, if it is in the middle of a list of calls; otherwise null.</summary>
    public Evidence? CountedIn { get; init; }

    /// <summary>The number of handlers between it and the failure's operation. Its text is indented as far.</summary>
    public int Depth { get; init; }

    /// <summary>The rows that a verbose report has in its place; null if it folds nothing.</summary>
    public IEnumerable<Evidence>? InFull { get; init; }

    /// <summary>Whether it is about a whole turn, whose <see cref="Source"/> has made the first change that the row lists. Without
    /// changes, it is only one of the lines that ran.</summary>
    public bool IsOfTurn { get; init; }

    /// <summary>Whether it only says that the node's code has run.</summary>
    public bool IsBlankTurn => this is { IsOfTurn: true, Input: null, Step: null, Lines.Count: 0 };

    /// <summary>The arrival, call or start that the text tells of; null if it tells of something else.</summary>
    public TraceEvent? Input { get; init; }

    /// <summary>The moment of the one step that the text tells of, such as the execution of a command; otherwise null.</summary>
    public int? Step { get; init; }

    /// <summary>Whether the failure's sentence speaks of it, so that the other rows make no sense without it.</summary>
    public bool IsCited { get; init; }

    /// <summary>Whether it only tells what a handler has answered, without a wait.</summary>
    public bool IsPlainAnswer { get; init; }

    /// <summary>Whether it is known to be among the failure's causes. Only <see cref="Ranking"/> decides that.</summary>
    public bool IsCause { get; init; }

    /// <summary>Returns the same fact with one more detail.</summary>
    public Evidence And(string detail) => this with { Details = [.. Details, detail] };
}

/// <summary>The code that the text of some evidence can reveal. Details that name fields are always about the student's code.</summary>
internal enum EvidenceOrigin
{
    /// <summary>The text quotes a message, a call or a wait. So it is the student's or a lower lab's, as the event's lines are.</summary>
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
