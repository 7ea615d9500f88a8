using System.Text;
using Labs.Checking.Models;

namespace Labs.Checking;

/// <summary>Puts the operations of a history into words for failure messages, as in <c>client 1 got "ab" from "x", 30 to 41</c>.</summary>
/// <remarks>
/// <para>An operation belongs either to a built-in model (a key-value store or a register), or to a <see cref="Model{TState}"/> that a
/// lab's author wrote, in which case its kind is <c>Defined</c>. <c>Call</c> and <c>Return</c> are its times. If <c>Return</c> is null, the
/// operation never returned, and its <c>Result</c> has no meaning.</para>
/// <para>Values can be very long, so they are shortened. But a message often contrasts a wrong value with the right one, and shortening
/// must not hide the difference. So several methods take <c>beside</c>, the other value in the message (null if there is none), and keep
/// the first difference between the two visible.</para>
/// </remarks>
internal static class OperationText
{
    // A shortened value keeps a third of this many characters from its start, and half of this many from its end.
    private const int ShortenedLengthMax = 60;

    // Up to this length, shortening would save nothing, because it adds " ... " and "(72 characters)".
    private const int UncutLengthMax = 71;

    /// <summary>Returns the name that history files use for a kind.</summary>
    public static string Name(OperationKind kind) => kind.ToString().ToLowerInvariant();

    /// <summary>Returns the name that history files use for a result.</summary>
    public static string Name(OperationResult result) => result == OperationResult.NoKey ? "no-key" : result.ToString().ToLowerInvariant();

    /// <summary>Describes an operation with its times, which <paramref name="time"/> formats, and without a full stop.</summary>
    public static string Sentence(Operation operation, Func<long, string> time, string? beside = null) =>
        $"{WithoutTimes(operation, beside)}, {DescribeTimes(operation, time)}";

    /// <summary>Describes what a client asked for, and the result.</summary>
    /// <param name="beside">The value to contrast with <see cref="ObservedValue"/>, or with a <c>Defined</c> operation's result.</param>
    public static string WithoutTimes(Operation operation, string? beside = null) =>
        $"client {operation.Client} {DescribeAction(operation, beside)}";

    /// <summary>Returns the value that a built-in read returned or a compare-and-set expected; null for other writes.</summary>
    public static string? ObservedValue(Operation operation) => operation.IsRead ? operation.Value : operation.Expected;

    /// <summary>Writes the call of an operation that a <see cref="Model{TState}"/> defines, as in <c>transfer("a", "b", 5)</c>.</summary>
    public static string Call(Operation operation) => $"{operation.Name}({Shortening.InMiddle(operation.Input ?? "")})";

    /// <summary>Quotes a value on one line. A long value is shortened, and followed by its full length.</summary>
    public static string Quote(string? value, string? beside = null)
    {
        if (value is null) return "null";
        if (value.Length <= UncutLengthMax) return $"\"{Escape(value)}\"";
        // Shorten uses CutMiddle, unless that would hide the first difference from "beside". Then it keeps the text around the difference.
        return $"\"{Escape(TextContrast.Shorten(value, beside, CutMiddle))}\" ({value.Length:N0} characters)";
    }

    // Keeps more of the end than of the start, because the end shows the latest appends.
    private static string CutMiddle(string value) =>
        value.Length <= UncutLengthMax ? value : $"{value[..(ShortenedLengthMax / 3)]} ... {value[^(ShortenedLengthMax / 2)..]}";

    private static string DescribeAction(Operation operation, string? beside)
    {
        string key = Quote(operation.Key);
        return operation.Kind switch
        {
            // Value holds the result, already formatted as text such as [1, 2], so it is shortened but not quoted.
            OperationKind.Defined => $"called {Call(operation)}{(operation.Return is null ? "" : $" and got {Shortening.KeepingDifference(operation.Value!, beside)}")}",
            OperationKind.Get or OperationKind.Read => $"{DescribeRead(operation, beside)} from {key}",
            // A put's Version is the version that it expects the key to have. It is 0 for a plain put, and for one that creates its key.
            OperationKind.Put when operation is { Result: OperationResult.Ok, Version: 0 } => $"put {Quote(operation.Value)} in {key}",
            OperationKind.Append => $"appended {Quote(operation.Value)} to {key}",
            OperationKind.Write => $"wrote {Quote(operation.Value)} to {key}",
            OperationKind.Cas => $"{CasVerb(operation)} {key} from {Quote(operation.Expected, beside)} to {Quote(operation.Value)}",
            // Every other put is described as conditional.
            _ => $"put {Quote(operation.Value)} in {key} if its version was {operation.Version}{PutResultSuffix(operation)}",
        };
    }

    private static string DescribeRead(Operation operation, string? beside)
    {
        if (operation.Return is null) return "asked for the value";
        if (operation.Result == OperationResult.NoKey) return "got 'no such key'";
        // Version is 0 in a model without versions.
        string version = operation.Version > 0 ? $" of version {operation.Version}" : "";
        string value = Quote(operation.Value, beside);
        return operation.Kind == OperationKind.Get ? $"got {value}{version}" : $"read {value}";
    }

    private static string CasVerb(Operation operation) => (operation.Return, operation.Result) switch
    {
        (null, _) => "tried to change",
        (_, OperationResult.Ok) => "changed",
        _ => "could not change",
    };

    private static string PutResultSuffix(Operation operation) => (operation.Return, operation.Result) switch
    {
        (null, _) => "",
        (_, OperationResult.Version) => " and got 'another version'",
        (_, OperationResult.NoKey) => " and got 'no such key'",
        (_, OperationResult.Maybe) => " and got 'maybe'",
        _ => "",
    };

    /// <summary>Describes when an operation was called, and when it returned.</summary>
    public static string DescribeTimes(Operation operation, Func<long, string> time) => operation.Return is { } end
        ? $"{time(operation.Call)} to {time(end)}"
        : $"called at {time(operation.Call)} and never returned";

    // Writes control characters and surrogates as \uXXXX, so that the text stays on one line, and is valid even if a cut has split a
    // surrogate pair.
    private static string Escape(string text)
    {
        var escaped = new StringBuilder(text.Length);
        foreach (char character in text)
        {
            if (char.IsControl(character) || char.IsSurrogate(character)) escaped.Append($"\\u{(int)character:x4}");
            else escaped.Append(character);
        }

        return escaped.ToString();
    }
}
