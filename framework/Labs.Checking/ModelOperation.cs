using Labs.Checking.Models;

namespace Labs.Checking;

/// <summary>An operation that a <see cref="Model{TState}"/> has defined, such as a stack's push. Use it to turn each call that a client
/// made into an entry of a <see cref="History"/>.</summary>
/// <remarks>An entry holds its input and result as text, and carries the model's function for that input, which the checker runs.</remarks>
/// <typeparam name="TInput">The operation's input.</typeparam>
/// <typeparam name="TResult">The operation's result.</typeparam>
public sealed class ModelOperation<TInput, TResult>
{
    private readonly string _name;

    // Fixes the input of the model's function. The resulting call also lists the keys that this input touches.
    private readonly Func<TInput, ModelCall> _bind;

    // Turns a result into a canonical text. The checker compares that text with those of the results that the model allows.
    private readonly ContentEquality _equality;

    internal ModelOperation(string name, Func<TInput, ModelCall> bind, ContentEquality equality) =>
        (_name, _bind, _equality) = (name, bind, equality);

    /// <summary>Creates the entry for a call that has returned.</summary>
    /// <param name="result">The result that the client got.</param>
    /// <param name="called">The time of the call, in any unit.</param>
    public Operation Returned(long client, TInput input, TResult result, long called, long returned) =>
        Pending(client, input, called) with { Return = returned, Value = _equality.TextOfResult(result, typeof(TResult)) };

    /// <summary>Creates the entry for a call that has never returned. It may take effect at any later time, or not at all.</summary>
    /// <param name="called">The time of the call, in any unit.</param>
    public Operation Pending(long client, TInput input, long called)
    {
        var call = _bind(input);
        // An entry has room for only one key, so it gets the first, or "" if there is none. ModelCall keeps all of the keys.
        return new Operation(client, OperationKind.Defined, call.Keys is [var first, ..] ? first : "", called, Return: null)
        {
            Name = _name,
            Input = ContentText.OfArguments(input),
            ModelCall = call,
        };
    }
}
