using System.Text.Json;

namespace Labs.Grader.Running;

/// <summary>Reads the events of a Jepsen history: maps that follow each other, alone or in one list.</summary>
/// <param name="text">The history in UTF-8.</param>
internal abstract class EventReader(ReadOnlyMemory<byte> text)
{
    /// <summary>The most levels of lists and maps inside each other.</summary>
    public const int DepthMax = 200;

    private int _counted;
    private bool _hasBegun;
    private char? _closing;

    /// <summary>The line in which the last event began, or the one that could not be read.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>The number of bytes that have been read.</summary>
    protected int Position { get; set; }

    protected ReadOnlySpan<byte> Rest => text.Span[Position..];

    /// <summary>Reads the next event as a JSON object; returns null at the end.</summary>
    /// <exception cref="FormatException">The text is invalid.</exception>
    public JsonElement? Next()
    {
        Advance();
        if (!_hasBegun && Rest is [(byte)'[' or (byte)'(', ..])
        {
            _closing = Rest[0] == '[' ? ']' : ')';
            Position++;
            Advance();
        }

        _hasBegun = true;
        if (Rest.IsEmpty) return _closing is null ? null : throw new FormatException($"the file ends before the list's '{_closing}'; it may be cut off");
        if (Rest[0] != _closing) return ReadEvent();
        Position++;
        _closing = null;
        Advance();
        return Rest.IsEmpty ? null : throw new FormatException("there is more text after the list of operations; keep one history in a file");
    }

    /// <summary>Reads the map that begins here.</summary>
    protected abstract JsonElement ReadEvent();

    /// <summary>Skips spaces, commas and comments.</summary>
    protected virtual void SkipSpace()
    {
        while (!Rest.IsEmpty)
        {
            if (Rest[0] == ';') Position += Rest.IndexOfAny((byte)'\r', (byte)'\n') is >= 0 and var end ? end : Rest.Length;
            else if (Rest[0] is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n' or (byte)',') Position++;
            else return;
        }
    }

    private void Advance()
    {
        SkipSpace();
        var passed = text.Span[_counted..Position];
        Line += Math.Max(passed.Count((byte)'\n'), passed.Count((byte)'\r'));
        _counted = Position;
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
            throw new FormatException($"this operation is not valid JSON ({error.Message.Split(" LineNumber:")[0].TrimEnd('.')})", error);
        }
    }
}
