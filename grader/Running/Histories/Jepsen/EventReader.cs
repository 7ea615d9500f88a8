using System.Text.Json;

namespace Labs.Grader.Running;

/// <summary>Splits a history from the testing tool Jepsen into its events, one at a time, and tracks line numbers for error
/// messages.</summary>
/// <remarks>Each event is a map. A file is either a bare sequence, <c>{...} {...}</c>, or a single list, <c>[{...} {...}]</c>. This class
/// handles that outer structure, and a subclass parses the maps in its notation: JSON, or Clojure's EDN, in which a list may also be
/// written in parentheses.</remarks>
/// <param name="text">The history in UTF-8.</param>
internal abstract class EventReader(ReadOnlyMemory<byte> text)
{
    /// <summary>The maximum nesting depth in an event, which keeps a recursive parser from overflowing the stack.</summary>
    public const int DepthMax = 200;

    private int _linesCountedUpTo;
    private bool _hasBegun;

    // The bracket that will end the list around the events; null outside such a list.
    private char? _closingBracket;

    /// <summary>The line on which the latest event begins, even if that event could not be parsed.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>The number of bytes that have been read.</summary>
    protected int Position { get; set; }

    /// <summary>The input that has not been read yet.</summary>
    protected ReadOnlySpan<byte> Rest => text.Span[Position..];

    /// <summary>Reads the next event as a JSON object; returns null at the end.</summary>
    /// <exception cref="FormatException">The text is invalid.</exception>
    public JsonElement? Next()
    {
        SkipSpaceAndCountLines();
        if (!_hasBegun && Rest is [(byte)'[' or (byte)'(', ..])
        {
            _closingBracket = Rest[0] == '[' ? ']' : ')';
            Position++;
            SkipSpaceAndCountLines();
        }

        _hasBegun = true;
        if (Rest.IsEmpty)
            return _closingBracket is null
                ? null
                : throw new FormatException($"the file ends before the list's '{_closingBracket}'; it may be cut off");
        if (Rest[0] != _closingBracket) return ReadEvent();
        Position++;
        _closingBracket = null;
        SkipSpaceAndCountLines();
        return Rest.IsEmpty ? null : throw new FormatException("there is more text after the list of operations; keep one history in a file");
    }

    /// <summary>Parses the map at <see cref="Position"/>, and advances past it. <see cref="Rest"/> is not empty at the call.</summary>
    protected abstract JsonElement ReadEvent();

    /// <summary>Skips whitespace, commas, and comments from a semicolon to the end of the line.</summary>
    protected virtual void SkipSpace()
    {
        while (!Rest.IsEmpty)
        {
            if (Rest[0] == ';') Position += Rest.IndexOfAny((byte)'\r', (byte)'\n') is >= 0 and var end ? end : Rest.Length;
            else if (Rest[0] is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n' or (byte)',') Position++;
            else return;
        }
    }

    private void SkipSpaceAndCountLines()
    {
        SkipSpace();
        var passed = text.Span[_linesCountedUpTo..Position];
        // Taking the larger count works for all three kinds of line ending: LF, CR and CR LF.
        Line += Math.Max(passed.Count((byte)'\n'), passed.Count((byte)'\r'));
        _linesCountedUpTo = Position;
    }
}

/// <summary>Reads the events of a Jepsen history in JSON.</summary>
/// <param name="text">The history in UTF-8.</param>
internal sealed class JsonEventReader(ReadOnlyMemory<byte> text) : EventReader(text)
{
    protected override JsonElement ReadEvent()
    {
        if (Rest[0] != '{') throw new FormatException("""expected an operation, such as {"type":"invoke","process":0,"f":"read"}""");
        try
        {
            var reader = new Utf8JsonReader(Rest, new JsonReaderOptions { MaxDepth = DepthMax, AllowTrailingCommas = true });
            var map = JsonElement.ParseValue(ref reader);
            Position += (int)reader.BytesConsumed;
            return map;
        }
        catch (JsonException error)
        {
            // The parser counts lines from the start of the event, so cut the misleading line number off its message.
            throw new FormatException($"this operation is not valid JSON ({error.Message.Split(" LineNumber:")[0].TrimEnd('.')})", error);
        }
    }
}
