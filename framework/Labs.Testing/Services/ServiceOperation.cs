using System.Runtime.CompilerServices;
using Labs.Checking;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Describes one operation of a service, such as <c>put(key, value)</c>: its parameters, how to call it, and which results are
/// correct.</summary>
/// <remarks>
/// <para>The lab's author declares an operation with typed lambdas in <see cref="Service{TClerk, TState}"/>. Here the types are erased, so
/// that the framework can generate and check calls for any service.</para>
/// <para>The <i>model</i> is the author's sequential specification, against which the calls are checked for linearizability. A <i>word</i>
/// describes one parameter. An <i>input</i> is an array with one argument for each word, in the same order.</para>
/// </remarks>
internal sealed class ServiceOperation(string name, OperationRole role, IStepParameter[] words, Type resultType)
{
    public string Name => name;

    public OperationRole Role => role;

    /// <summary>The parameters. Each word can generate, print and parse its values, and says whether it is a <i>key</i>, which names the
    /// part of the state that a call touches.</summary>
    public IReadOnlyList<IStepParameter> Words => words;

    public Type ResultType => resultType;

    /// <summary>Whether tests can use the operation to find out what the service has stored.</summary>
    /// <remarks>Every read is an observer. So is an update that takes nothing but keys, such as <c>pop()</c>, although it changes the
    /// state.</remarks>
    public bool IsObserver => role == OperationRole.Read || (role == OperationRole.Update && Array.TrueForAll(words, word => word.IsKey));

    /// <summary>The parameters as they appear in a <i>plan</i>, the replayable list of a trial's steps.</summary>
    /// <remarks>A word with a <c>Source</c> takes its value from an earlier result, such as a version that a get returned. Instead of that
    /// value, a plan stores a reference such as "the newest result"; see <see cref="KnownResults"/>.</remarks>
    public IStepParameter[] PlanWords => field ??= Array.ConvertAll(words, word => word.Source is null ? word : KnownResults.Word);

    /// <summary>Creates the linearizability checker's entry for a call that has not returned, from the client's number, the input and the
    /// start time. It doesn't call the service.</summary>
    public required Func<long, object?[], long, Operation> CreateEntry { get; init; }

    /// <summary>Calls the operation on a clerk, the student's client object, with an input. It must run on the clerk's node.</summary>
    public required Func<object, object?[], Task<ServiceAnswer>> CallAsync { get; init; }

    /// <summary>Given a state of the model and an input, lists each allowed result with the state that follows. An empty list means that
    /// the call blocks in this state.</summary>
    public required Func<object?, object?[], (ServiceAnswer Answer, object? Next)[]> Outcomes { get; init; }

    /// <summary>Copies an input, and fills in the client's number for each parameter that stands for the caller, such as the new holder of
    /// a lock.</summary>
    public object?[] WithCaller(int client, object?[] input) => [.. input.Select((value, i) => words[i].IsCaller ? client : value)];

    /// <summary>Returns the first key of an input; null if the operation has none.</summary>
    public string? KeyOf(object?[] input) => new Arguments(input).KeysFor(words).FirstOrDefault();
}

/// <summary>Whether an operation returns a result, changes the state, or both.</summary>
/// <remarks>The order matters: <see cref="FinalReads"/> sorts by it, to read before it updates.</remarks>
internal enum OperationRole
{
    /// <summary>It has a result, and changes nothing.</summary>
    Read,

    /// <summary>It changes the state, and has no result.</summary>
    Write,

    /// <summary>It has a result, and may change the state.</summary>
    Update,
}

/// <summary>The result of a call, together with its text form, by which results are compared.</summary>
internal sealed record ServiceAnswer(object? Value, string Text);

/// <summary>Wraps the arguments of a call as a tuple, because an operation of the checker's model takes a single input.</summary>
internal sealed record Arguments(object?[] Values) : ITuple
{
    public int Length => Values.Length;

    public object? this[int index] => Values[index];

    /// <summary>Lists, as text, the arguments that are keys. If such an argument is a list, each of its items is a key.</summary>
    public IEnumerable<string> KeysFor(IStepParameter[] words) => Values.Where((_, i) => words[i].IsKey)
        .SelectMany(key => key is System.Collections.IEnumerable list and not string ? list.Cast<object?>() : [key])
        .Select(key => key as string ?? ContentText.Of(key));
}
