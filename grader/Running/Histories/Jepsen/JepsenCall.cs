using System.Text.Json;

namespace Labs.Grader.Running;

/// <summary>One client call in a history from the testing tool Jepsen, which combines the invocation event with its completion
/// event.</summary>
/// <remarks>A call that succeeded (<c>ok</c>) has a <see cref="Return"/> and a <see cref="Result"/>. A call that failed (<c>fail</c>) has
/// only a <see cref="Return"/>. A call with an unknown outcome (<c>info</c>, or no completion) has neither.</remarks>
/// <param name="Line">The line number of the invocation.</param>
/// <param name="Process">The client's number.</param>
/// <param name="Function">The field <c>f</c>, which names the operation, such as <c>read</c>; null if it is missing.</param>
/// <param name="Key">The field <c>key</c>; null if it is missing.</param>
/// <param name="Argument">The field <c>value</c> of the invocation; an undefined element if it is missing.</param>
/// <param name="Call">The time of the invocation.</param>
internal sealed record JepsenCall(int Line, long Process, string? Function, string? Key, JsonElement Argument, long Call)
{
    /// <summary>The time of the completion; null if there was none, or if it doesn't tell whether the call took effect.</summary>
    public long? Return { get; init; }

    /// <summary>The field <c>value</c> of a successful completion; null if the call is not known to have succeeded.</summary>
    public JsonElement? Result { get; init; }

    /// <summary>Whether the call certainly had no effect.</summary>
    public bool HasFailed => Return is not null && Result is null;

    /// <summary>Returns a string, a keyword, a number or a Boolean as text; null for nil or a missing field.</summary>
    /// <param name="name">What error messages call the value.</param>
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
