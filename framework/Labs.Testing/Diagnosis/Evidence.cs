using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One fact of a failed run, which is one row of its timeline. It is true, but need not be the cause of the failure.</summary>
/// <param name="Text">What the node does, in the present tense and without a subject, such as <c>restarts</c>.</param>
/// <param name="Event">The event that shows it.</param>
internal sealed record Evidence(string Text, TraceEvent Event)
{
    /// <summary>The virtual time. It is before that of the event if the code ran without any event.</summary>
    public TimeSpan At { get; init; } = Event.At;

    /// <summary>The node's address; empty for a fact about several nodes, whose text has its own subject.</summary>
    public string Node { get; init; } = Event.IsAtNode() ? Event.Node : "";

    /// <summary>More about the same moment, such as the changes of fields. Each text begins a new line.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>The flags of the turn's reply, which the diagnosis adds to the text; empty if they don't matter.</summary>
    public string ReplyFlags { get; init; } = "";

    /// <summary>A line of the submission that ran; null if none is known.</summary>
    public SourceLine? Source { get; init; } = Event.Source;

    /// <summary>The line that called the method of <see cref="Source"/>; null if none is known.</summary>
    public SourceLine? Caller { get; init; } = Event.Caller;

    /// <summary>Whether it is about a whole turn, so that <see cref="Source"/> is only one of the lines that ran.</summary>
    public bool IsOfTurn { get; init; }

    /// <summary>Whether the failure's sentence speaks of it, so that the other rows make no sense without it.</summary>
    public bool IsCited { get; init; }

    /// <summary>The paths of the fields that it names.</summary>
    public IReadOnlyList<int> Paths { get; init; } = [];

    public Relevance Relevance { get; init; } = Relevance.Supporting;
}

/// <summary>The order in which evidence gets room in a short report.</summary>
internal enum Relevance
{
    /// <summary>The evidence is likely to show the bug.</summary>
    Key,

    /// <summary>The evidence connects the key evidence with the failure.</summary>
    Supporting,

    /// <summary>The evidence helps sometimes.</summary>
    Background,

    /// <summary>The evidence is usually harmless, and could mislead. Only a verbose report has it.</summary>
    Aside,
}
