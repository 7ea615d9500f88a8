using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Labs.Simulation;

/// <summary>Replaces the members of the base library that end lines with CR LF on Windows, so that a submission writes the same text on
/// every system.</summary>
/// <remarks>The content of a message decides what happens to it, so other line ends would give another run. The weaver adds calls to this
/// class when it loads a submission. A method that replaces an instance member takes the instance first.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
[StackTraceHidden]
#pragma warning disable CA1062 // A null instance throws the same exception as in the member that is replaced.
public static class UnixLineEnds
{
    private const string End = "\n";

    /// <summary>Replaces <see cref="Environment.NewLine"/>.</summary>
    public static string NewLine() => End;

    /// <summary>Replaces <see cref="string.ReplaceLineEndings()"/>.</summary>
    public static string ReplaceLineEndings(string text) => text.ReplaceLineEndings(End);

    /// <summary>Replaces <see cref="StringBuilder.AppendLine()"/>.</summary>
    public static StringBuilder AppendLine(StringBuilder builder) => builder.Append('\n');

    /// <inheritdoc cref="AppendLine(StringBuilder)"/>
    public static StringBuilder AppendLine(StringBuilder builder, string? value) => builder.Append(value).Append('\n');

    /// <inheritdoc cref="AppendLine(StringBuilder)"/>
    public static StringBuilder AppendLine(StringBuilder builder, ref StringBuilder.AppendInterpolatedStringHandler appended) =>
        builder.Append('\n');

    /// <inheritdoc cref="AppendLine(StringBuilder)"/>
    public static StringBuilder AppendLine(
        StringBuilder builder, IFormatProvider? provider, ref StringBuilder.AppendInterpolatedStringHandler appended) =>
        builder.Append('\n');

    /// <summary>Replaces a constructor of <see cref="JsonSerializerOptions"/>.</summary>
    public static JsonSerializerOptions CreateOptions() => new() { NewLine = End };

    /// <inheritdoc cref="CreateOptions()"/>
    public static JsonSerializerOptions CreateOptions(JsonSerializerDefaults defaults) => new(defaults) { NewLine = End };

    /// <inheritdoc cref="CreateOptions()"/>
    public static JsonSerializerOptions CreateOptions(JsonSerializerOptions options) =>
        options == JsonSerializerOptions.Default || options == JsonSerializerOptions.Web || options == JsonSerializerOptions.Strict
            ? new(options) { NewLine = End }
            : new(options);

    /// <summary>Replaces the default value of <see cref="JsonWriterOptions"/>.</summary>
    public static void Initialize(out JsonWriterOptions options) => options = new JsonWriterOptions { NewLine = End };

    /// <summary>Replaces <see cref="Exception.Message"/>, which has a second line in two exceptions of the base library.</summary>
    public static string Message(Exception error) =>
        Environment.NewLine != End && error is ArgumentOutOfRangeException or ObjectDisposedException
            ? Convert(error.Message)
            : error.Message;

    /// <summary>Replaces <see cref="object.ToString"/>, which indents JSON objects and arrays.</summary>
    public static string? TextOf(object value) => value is JsonObject or JsonArray ? Convert(value.ToString()!) : value.ToString();

    /// <summary>Converts JSON to text before it is inserted into an interpolated string.</summary>
    public static string? InsertedTextOf(JsonNode? value) => value is null ? null : TextOf(value);

    private static string Convert(string text) => text.Replace("\r\n", End, StringComparison.Ordinal);
}
#pragma warning restore CA1062
