using Labs.Simulation;

namespace Labs.Testing;

/// <summary>One link of the chain that explains why a run made no progress.</summary>
/// <param name="Text">A sentence without a full stop. It names no place in the code.</param>
/// <param name="Event">The event that shows it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StallClue(string Text, TraceEvent Event)
{
    /// <summary>The submission's line that did what the sentence says; null if none is known. The bug may be elsewhere.</summary>
    public SourceLine? Source { get; init; } = Event.Source;

    /// <summary>The line that called the method of <see cref="Source"/>; null if none is known.</summary>
    internal SourceLine? Caller { get; init; } = Event.Caller;

    /// <summary>Whether the chain can be understood without this link, so that it is the first to be left out of a long one.</summary>
    internal bool IsAside { get; init; }

    /// <summary>Returns the whole sentence, with its place in the code.</summary>
    /// <param name="pathFor">Converts the path of a source file.</param>
    /// <param name="textOf">Returns the text of a line; null to quote no code.</param>
    internal string Sentence(Func<string, string> pathFor, Func<CodePlace, string?>? textOf = null)
    {
        if (Source is null)
            return $"{Text}.";
        string place = textOf is null ? Wording.Place(Source, Caller, pathFor) : CodeQuote.Place(Source, Caller, pathFor, textOf);
        return $"{Text} ({place}).";
    }
}
