using System.Runtime.CompilerServices;
using Labs.Checking;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>An operation of a declared service, without the types of its input and result.</summary>
internal sealed class ServiceOperation(string name, OperationRole role, IStepWord[] words, Type resultType)
{
    public string Name => name;

    public OperationRole Role => role;

    public IReadOnlyList<IStepWord> Words => words;

    public Type ResultType => resultType;

    /// <summary>Whether a client can call it with nothing but keys, to learn something about the state.</summary>
    public bool IsObserver => role == OperationRole.Read || (role == OperationRole.Update && Array.TrueForAll(words, word => word.IsKey));

    /// <summary>The words as a plan states them: an earlier result is named by its age.</summary>
    public IStepWord[] PlanWords => field ??= Array.ConvertAll(words, word => word.Source is null ? word : KnownResults.Word);

    /// <summary>Creates the history's entry for a client, an input and the time of the call.</summary>
    public required Func<long, object?[], long, Operation> Begin { get; init; }

    /// <summary>Calls a clerk, on its node.</summary>
    public required Func<object, object?[], Task<ServiceAnswer>> CallAsync { get; init; }

    /// <summary>Lists what the model allows for a state and an input.</summary>
    public required Func<object?, object?[], (ServiceAnswer Answer, object? Next)[]> Outcomes { get; init; }

    /// <summary>Returns an input in which each word for the caller has a client's number.</summary>
    public object?[] CalledBy(int client, object?[] input) => [.. input.Select((value, i) => words[i].IsCaller ? client : value)];

    /// <summary>Returns the first key of an input; null if the operation has none.</summary>
    public string? KeyOf(object?[] input) => new Arguments(input).KeysFor(words).FirstOrDefault();
}

internal enum OperationRole
{
    /// <summary>It has a result, and changes nothing.</summary>
    Read,

    /// <summary>It changes the state, and has no result.</summary>
    Write,

    /// <summary>It has a result, and may change the state.</summary>
    Update,
}

/// <summary>The result of an operation, with the text of its content.</summary>
internal sealed record ServiceAnswer(object? Value, string Text);

/// <summary>The inputs of a call, as the one input of a model's operation.</summary>
internal sealed record Arguments(object?[] Values) : ITuple
{
    public int Length => Values.Length;

    public object? this[int index] => Values[index];

    /// <summary>Lists the keys among the inputs. A list is a key for each of its items.</summary>
    public IEnumerable<string> KeysFor(IStepWord[] words) => Values.Where((_, i) => words[i].IsKey)
        .SelectMany(key => key is System.Collections.IEnumerable list and not string ? list.Cast<object?>() : [key])
        .Select(key => key as string ?? ContentText.Of(key));
}
