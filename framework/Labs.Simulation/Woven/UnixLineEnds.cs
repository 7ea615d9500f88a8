using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Labs.Simulation;

/// <summary>Replaces the members of .NET that end lines with CR LF on Windows, so that a submission produces the same text on every
/// system.</summary>
/// <remarks>The content of a message helps to decide whether the simulator drops or delays it, so with other line endings a seed would give
/// a different run. Labs rewrites (<i>weaves</i>) a submission's compiled code to call these methods instead, and <c>LineEndWeaver</c>
/// finds them by name and parameter types. A replacement for an instance member takes the instance as its first parameter.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
[StackTraceHidden]
#pragma warning disable CA1062 // A null instance throws the same exception as in the member that is replaced.
public static class UnixLineEnds
{
    private const string LineFeed = "\n";

    /// <summary>Replaces <see cref="Environment.NewLine"/>.</summary>
    public static string NewLine() => LineFeed;

    /// <summary>Replaces <see cref="string.ReplaceLineEndings()"/>.</summary>
    public static string ReplaceLineEndings(string text) => text.ReplaceLineEndings(LineFeed);

    /// <summary>Replaces <see cref="StringBuilder.AppendLine()"/>.</summary>
    public static StringBuilder AppendLine(StringBuilder builder) => builder.Append('\n');

    /// <inheritdoc cref="AppendLine(StringBuilder)"/>
    public static StringBuilder AppendLine(StringBuilder builder, string? value) => builder.Append(value).Append('\n');

    /// <inheritdoc cref="AppendLine(StringBuilder)"/>
    /// <remarks>The handler has already appended the interpolated string to the builder, so only the line ending is missing.</remarks>
    public static StringBuilder AppendLine(StringBuilder builder, ref StringBuilder.AppendInterpolatedStringHandler appended) =>
        builder.Append('\n');

    /// <inheritdoc cref="AppendLine(StringBuilder)"/>
    public static StringBuilder AppendLine(
        StringBuilder builder, IFormatProvider? provider, ref StringBuilder.AppendInterpolatedStringHandler appended) =>
        builder.Append('\n');

    /// <summary>Replaces a constructor of <see cref="JsonSerializerOptions"/>.</summary>
    public static JsonSerializerOptions CreateOptions() => new() { NewLine = LineFeed };

    /// <inheritdoc cref="CreateOptions()"/>
    public static JsonSerializerOptions CreateOptions(JsonSerializerDefaults defaults) => new(defaults) { NewLine = LineFeed };

    /// <inheritdoc cref="CreateOptions()"/>
    /// <remarks>This replaces the copy constructor. Only .NET's shared instances have the system's line ending. Any other instance was
    /// created by one of these methods, and its copy keeps whatever the student has set.</remarks>
    public static JsonSerializerOptions CreateOptions(JsonSerializerOptions options) =>
        options == JsonSerializerOptions.Default || options == JsonSerializerOptions.Web || options == JsonSerializerOptions.Strict
            ? new(options) { NewLine = LineFeed }
            : new(options);

    /// <summary>Replaces <c>new JsonWriterOptions()</c>, which initializes the struct in place.</summary>
    public static void Initialize(out JsonWriterOptions options) => options = new JsonWriterOptions { NewLine = LineFeed };

    /// <summary>Replaces <see cref="Exception.Message"/>, to which two of .NET's exception types append a second line.</summary>
    public static string Message(Exception error) =>
        Environment.NewLine != LineFeed && error is ArgumentOutOfRangeException or ObjectDisposedException
            ? Convert(error.Message)
            : error.Message;

    /// <summary>Replaces <see cref="object.ToString"/>, because JSON objects and arrays format themselves as several indented
    /// lines.</summary>
    public static string? TextOf(object value) => value is JsonObject or JsonArray ? Convert(value.ToString()!) : value.ToString();

    /// <summary>Converts JSON to text before it is inserted into an interpolated string, where .NET would call the original
    /// <c>ToString</c>.</summary>
    public static string? InsertedTextOf(JsonNode? value) => value is null ? null : TextOf(value);

    private static string Convert(string text) => text.Replace("\r\n", LineFeed, StringComparison.Ordinal);
}
#pragma warning restore CA1062
