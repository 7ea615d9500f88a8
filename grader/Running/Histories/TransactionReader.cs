using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using Labs.Checking.Transactions;

namespace Labs.Grader.Running;

/// <summary>Parses the transaction in a line of a history.</summary>
internal static class TransactionReader
{
    /// <summary>Parses the transaction.</summary>
    /// <exception cref="FormatException">A field is missing, or has an invalid value.</exception>
    public static Transaction Read(HistoryLine line)
    {
        long? returned = line.Number("return");
        string steps = line.Text("txn") ?? throw new FormatException("txn is missing");
        ListStep[] read = Steps(steps, returned is not null);
        return new Transaction(line.Required("client"), read, line.Required("call"), returned)
        {
            IsAborted = line.Text("ok") is "false",
        };
    }

    /// <summary>Turns a call in a history from Jepsen into a transaction.</summary>
    /// <exception cref="FormatException">The call is not a transaction on lists.</exception>
    public static Transaction Read(JepsenCall call)
    {
        if (call.Function is not (null or "txn") || (call.Result ?? call.Argument) is not { ValueKind: JsonValueKind.Array } steps)
            throw new FormatException("this is not a transaction: f must be txn, and value a list of steps");
        string json = Encoding.UTF8.GetString(JsonMarshal.GetRawUtf8Value(steps));
        return new Transaction(call.Process, Steps(json, call.Result is not null), call.Call, call.Return) { IsAborted = call.HasFailed };
    }

    private static ListStep[] Steps(string steps, bool hasReturned)
    {
        try
        {
            using var json = JsonDocument.Parse(steps);
            return [.. json.RootElement.EnumerateArray().Select((step, i) => Step(step, i, hasReturned))];
        }
        catch (JsonException error)
        {
            throw new FormatException("txn has too many lists inside each other", error);
        }
        catch (InvalidOperationException error)
        {
            throw new FormatException("txn is not valid text: it contains half of a surrogate pair", error);
        }
    }

    private static ListStep Step(JsonElement step, int i, bool hasReturned)
    {
        if (step.ValueKind == JsonValueKind.Array && step.GetArrayLength() is 2 or 3 && Key(step[1]) is { } key)
        {
            var value = step.GetArrayLength() == 3 ? step[2] : default;
            string? name = step[0].ValueKind == JsonValueKind.String ? step[0].GetString() : null;
            if (name == "append" && Number(value) is { } number) return ListStep.Append(key, number);
            if (name is "read" or "r")
            {
                if (value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null) return ListStep.Read(key, hasReturned ? [] : null);
                if (List(value) is { } list) return ListStep.Read(key, list);
            }
        }

        throw new FormatException($"""step {i + 1} of txn must be ["append", KEY, NUMBER] or ["read", KEY, [NUMBER, ...]], not {step.GetRawText()}""");
    }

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
