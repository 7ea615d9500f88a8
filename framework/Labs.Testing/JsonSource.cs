using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;

namespace Labs.Testing;

/// <summary>Parses a JSON file that people edit by hand, so that an error message can name the line of a wrong value.</summary>
/// <remarks>
/// <para>Comments, trailing commas and a byte order mark are allowed.</para>
/// <para><see cref="JsonDocument"/> doesn't report positions. But it doesn't copy the bytes that it parses, so the raw text of each value
/// is a slice of <c>_bytes</c>, and the offset of that slice gives the line. Parsing a string or a stream instead would break this.</para>
/// </remarks>
internal sealed class JsonSource : IDisposable
{
    private const int ShownLengthMax = 40;

    private static readonly JsonDocumentOptions Options = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private readonly byte[] _bytes;
    private readonly JsonDocument _document;

    /// <exception cref="JsonException">The text is not JSON, or one of its strings is not valid Unicode.</exception>
    public JsonSource(string text)
    {
        _bytes = Encoding.UTF8.GetBytes(text.TrimStart('\uFEFF'));
        RejectLoneSurrogates();
        _document = JsonDocument.Parse(_bytes, Options);
    }

    public JsonElement Root => _document.RootElement;

    /// <summary>Returns a value's JSON text for an error message, truncated if it is long.</summary>
    public static string Show(JsonElement value) =>
        value.GetRawText() is { Length: <= ShownLengthMax } all ? all : $"{value.GetRawText()[..ShownLengthMax]}...";

    /// <summary>Returns the 1-based line on which a value begins. A value that is not from this document gives 1.</summary>
    public int LineOf(JsonElement value) =>
        _bytes.AsSpan().Overlaps(JsonMarshal.GetRawUtf8Value(value), out int offset) ? LinesBefore(offset) + 1 : 1;

    public void Dispose() => _document.Dispose();

    // JsonDocument accepts an escape for half of a surrogate pair, such as "\uD800". It throws only when the string is read, and without a
    // line number. So decode each escaped string in advance, while its position is known.
    private void RejectLoneSurrogates()
    {
        var reader = new Utf8JsonReader(_bytes, new() { CommentHandling = Options.CommentHandling, AllowTrailingCommas = true });
        while (reader.Read())
        {
            try
            {
                if (reader.ValueIsEscaped) _ = reader.GetString();
            }
            catch (InvalidOperationException error)
            {
                // JsonException counts lines from 0.
                int line = LinesBefore((int)reader.TokenStartIndex);
                throw new JsonException(error.Message, path: null, line, bytePositionInLine: null, error);
            }
        }
    }

    private int LinesBefore(int offset) => _bytes.AsSpan(0, offset).Count((byte)'\n');
}
