using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Labs.Checking.Transactions;

namespace Labs.Grader.Running;

/// <summary>Parses the transactions of a list-append history, in which each key holds a list of numbers.</summary>
/// <remarks>A transaction is a list of steps, such as <c>[["read","x",[1,2]],["append","y",3]]</c>. The grader's own format and Jepsen's
/// both write steps this way, so they share a parser. Jepsen abbreviates <c>read</c> to <c>r</c>.</remarks>
internal static class TransactionReader
{
    /// <summary>Parses a line in the grader's own format.</summary>
    /// <exception cref="FormatException">A field is missing, or has an invalid value.</exception>
    public static Transaction Read(HistoryLine line)
    {
        long? returned = line.Number("return");
        string json = line.Text("txn") ?? throw new FormatException("txn is missing");
        ListStep[] steps = Steps(json, hasResults: returned is not null);
        return new Transaction(line.Required("client"), steps, line.Required("call"), returned)
        {
            IsAborted = line.Text("ok") is "false",
        };
    }

    /// <summary>Turns a call in a history from Jepsen into a transaction.</summary>
    /// <exception cref="FormatException">The call is not a transaction on lists.</exception>
    public static Transaction Read(JepsenCall call)
    {
        // Jepsen lists the steps twice: in the invocation (Argument), and again if the call succeeded (Result). Prefer Result, because only
        // it contains the lists that were read.
        if (call.Function is not (null or "txn") || (call.Result ?? call.Argument) is not { ValueKind: JsonValueKind.Array } steps)
            throw new FormatException("this is not a transaction: f must be txn, and value a list of steps");
        string json = Encoding.UTF8.GetString(JsonMarshal.GetRawUtf8Value(steps));
        return new Transaction(call.Process, Steps(json, call.Result is not null), call.Call, call.Return) { IsAborted = call.HasFailed };
    }

    private static ListStep[] Steps(string stepsJson, bool hasResults)
    {
        try
        {
            using var json = JsonDocument.Parse(stepsJson);
            return [.. json.RootElement.EnumerateArray().Select((step, i) => Step(step, i, hasResults))];
        }
        catch (JsonException error)
        {
            // The text has already been parsed once, with a higher depth limit. So only the depth can be at fault.
            throw new FormatException("txn has too many lists inside each other", error);
        }
        catch (InvalidOperationException error)
        {
            throw new FormatException("txn is not valid text: it contains half of a surrogate pair", error);
        }
    }

    private static ListStep Step(JsonElement step, int index, bool hasResults)
    {
        if (step.ValueKind == JsonValueKind.Array && step.GetArrayLength() is 2 or 3 && Key(step[1]) is { } key)
        {
            var value = step.GetArrayLength() == 3 ? step[2] : default;
            string? name = step[0].ValueKind == JsonValueKind.String ? step[0].GetString() : null;
            if (name == "append" && Number(value) is { } number) return ListStep.Append(key, number);
            if (name is "read" or "r")
            {
                // If the transaction has results, a read without a list saw an empty list. Otherwise what it saw is unknown (null).
                if (value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null) return ListStep.Read(key, hasResults ? [] : null);
                if (List(value) is { } list) return ListStep.Read(key, list);
            }
        }

        throw new FormatException($"""step {index + 1} of txn must be ["append", KEY, NUMBER] or ["read", KEY, [NUMBER, ...]], not {step.GetRawText()}""");
    }

    // Key, Number and List return null if the element has the wrong type.
    private static string? Key(JsonElement key) => key.ValueKind switch
    {
        JsonValueKind.String => key.GetString(),
        JsonValueKind.Number => key.GetRawText(),
        _ => null,
    };

    private static long? Number(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out long number) ? number : null;

    private static long[]? List(JsonElement list) =>
        list.ValueKind == JsonValueKind.Array && list.EnumerateArray().All(value => Number(value) is not null)
            ? [.. list.EnumerateArray().Select(value => value.GetInt64())]
            : null;
}
