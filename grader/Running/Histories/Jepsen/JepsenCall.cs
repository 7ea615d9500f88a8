using System.Text.Json;

namespace Labs.Grader.Running;

/// <summary>An invocation in a Jepsen history, together with its completion.</summary>
/// <param name="Line">The line of the invocation.</param>
/// <param name="Process">The client.</param>
/// <param name="Function">The field <c>f</c>; null if it is missing.</param>
/// <param name="Key">The field <c>key</c>; null if it is missing.</param>
/// <param name="Call">The time of the invocation.</param>
internal sealed record JepsenCall(int Line, long Process, string? Function, string? Key, JsonElement Argument, long Call)
{
    /// <summary>The time of the completion; null if there was none, or if it doesn't tell whether the call took effect.</summary>
    public long? Return { get; init; }

    /// <summary>The value of a successful completion; null for any other.</summary>
    public JsonElement? Result { get; init; }

    /// <summary>Whether the call certainly had no effect.</summary>
    public bool HasFailed => Return is not null && Result is null;

    /// <summary>Returns a string, a keyword, a number or a Boolean as text; null for nil.</summary>
    /// <exception cref="FormatException">The value is a collection, or is not valid text.</exception>
    public static string? Text(JsonElement value, string name)
    {
        try
        {
            return value.ValueKind switch
            {
                JsonValueKind.Undefined or JsonValueKind.Null => null,
                JsonValueKind.String => value.GetString(),
                JsonValueKind.Array or JsonValueKind.Object =>
                    throw new FormatException($"{name} is a collection, but must be a number, a string, a keyword or nil"),
                _ => value.GetRawText(),
            };
        }
        catch (InvalidOperationException error)
        {
            throw new FormatException($"{name} is not valid text; save the file as UTF-8", error);
        }
    }
}
