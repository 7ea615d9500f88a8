using System.Text;
using Labs.Checking.Models;

namespace Labs.Checking;

/// <summary>Describes operations in words.</summary>
internal static class OperationText
{
    private const int CharsMax = 60;

    // Up to this length, a cut would save less than its dots and its count add.
    private const int WholeMax = 71;

    /// <summary>Returns the name in history files.</summary>
    public static string Name(OperationKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>Returns the name in history files.</summary>
    public static string Name(OperationResult result) => result == OperationResult.NoKey ? "no-key" : result.ToString().ToLowerInvariant();

    /// <summary>Describes an operation with its times, without a full stop.</summary>
    public static string Sentence(Operation operation, Func<long, string> time, string? beside = null) =>
        $"{WithoutTimes(operation, beside)}, {Span(operation, time)}";

    /// <summary>Describes what a client asked for, and the result.</summary>
    /// <param name="beside">The value with which the message contrasts the operation's <see cref="Observed"/> value, if any.</param>
    public static string WithoutTimes(Operation operation, string? beside = null) =>
        $"client {operation.Client} {DescribeAction(operation, beside)}";

    /// <summary>Returns the value that an operation of a built-in model has found in its key, or has expected there.</summary>
    public static string? Observed(Operation operation) => operation.IsRead ? operation.Value : operation.Expected;

    /// <summary>Writes the call of an operation that a <see cref="Model{TState}"/> defines, as in <c>transfer("a", "b", 5)</c>.</summary>
    public static string Call(Operation operation) => $"{operation.Name}({Shortening.InMiddle(operation.Input ?? "")})";

    /// <summary>Quotes a value in one line, and shortens a long one in the middle.</summary>
    /// <param name="beside">The value with which the message contrasts it, if any. Their first difference stays visible.</param>
    public static string Quote(string? value, string? beside = null)
    {
        if (value is null) return "null";
        if (value.Length <= WholeMax) return $"\"{Escape(value)}\"";
        return $"\"{Escape(TextContrast.Shorten(value, beside, CutMiddle))}\" ({value.Length:N0} characters)";
    }

    // The end is more useful than the middle, because it shows the latest appends.
    private static string CutMiddle(string value) =>
        value.Length <= WholeMax ? value : $"{value[..(CharsMax / 3)]} ... {value[^(CharsMax / 2)..]}";

    private static string DescribeAction(Operation operation, string? beside)
    {
        string key = Quote(operation.Key);
        return operation.Kind switch
        {
            OperationKind.Defined => $"called {Call(operation)}{(operation.Return is null ? "" : $" and got {Shortening.Beside(operation.Value!, beside)}")}",
            OperationKind.Get or OperationKind.Read => $"{DescribeRead(operation, beside)} from {key}",
            OperationKind.Put when operation is { Result: OperationResult.Ok, Version: 0 } => $"put {Quote(operation.Value)} in {key}",
            OperationKind.Append => $"appended {Quote(operation.Value)} to {key}",
            OperationKind.Write => $"wrote {Quote(operation.Value)} to {key}",
            OperationKind.Cas => $"{Change(operation)} {key} from {Quote(operation.Expected, beside)} to {Quote(operation.Value)}",
            _ => $"put {Quote(operation.Value)} in {key} if its version was {operation.Version}{Outcome(operation)}",
        };
    }

    private static string DescribeRead(Operation operation, string? beside)
    {
        if (operation.Return is null) return "asked for the value";
        if (operation.Result == OperationResult.NoKey) return "got 'no such key'";
        string version = operation.Version > 0 ? $" of version {operation.Version}" : "";
        string value = Quote(operation.Value, beside);
        return operation.Kind == OperationKind.Get ? $"got {value}{version}" : $"read {value}";
    }

    private static string Change(Operation operation) => (operation.Return, operation.Result) switch
    {
        (null, _) => "tried to change",
        (_, OperationResult.Ok) => "changed",
        _ => "could not change",
    };

    private static string Outcome(Operation operation) => (operation.Return, operation.Result) switch
    {
        (null, _) => "",
        (_, OperationResult.Version) => " and got 'another version'",
        (_, OperationResult.NoKey) => " and got 'no such key'",
        (_, OperationResult.Maybe) => " and got 'maybe'",
        _ => "",
    };

    /// <summary>Describes when an operation was called, and when it returned.</summary>
    public static string Span(Operation operation, Func<long, string> time) => operation.Return is { } end
        ? $"{time(operation.Call)} to {time(end)}"
        : $"called at {time(operation.Call)} and never returned";

    private static string Escape(string text)
    {
        var plain = new StringBuilder(text.Length);
        foreach (char letter in text)
        {
            if (char.IsControl(letter) || char.IsSurrogate(letter)) plain.Append($"\\u{(int)letter:x4}");
            else plain.Append(letter);
        }

        return plain.ToString();
    }
}
