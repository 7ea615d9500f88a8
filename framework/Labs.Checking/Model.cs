using Labs.Checking.Models;
using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>A model of your own: a state, and what each operation does if operations happen one after the other.</summary>
/// <remarks>States and results are compared by the content of their declared types: records, tuples and collections. An operation's
/// function must not change the state that it gets, and must always return the same for the same arguments.</remarks>
/// <example>
/// <code>
/// var stack = new Model&lt;ImmutableStack&lt;int&gt;&gt;("stack", []);
/// var push = stack.Define&lt;int, bool&gt;("push", (items, item) =&gt; [(true, items.Push(item))]);
/// var history = new History([push.Returned(client: 0, 7, result: true, called: 1, returned: 2)]);
/// var verdict = new LinearizabilityChecker(stack).Check(history).Verdict;
/// </code>
/// </example>
/// <param name="name">The model's name in messages.</param>
/// <param name="initial">The state before the first operation.</param>
/// <typeparam name="TState">The state of the whole service.</typeparam>
public sealed class Model<TState>(string name, TState initial) : ServiceModel
{
    private readonly CustomSearchModel _orders = new(initial, typeof(TState));

    /// <inheritdoc/>
    public override string Name => name;

    /// <inheritdoc/>
    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Defined];

    internal override ISearchModel Orders => _orders;

    internal ContentEquality Equality => _orders.Equality;

    /// <summary>States when two values of a type are equal, wherever a state or result has that type. Call it before you define
    /// operations.</summary>
    /// <param name="content">Returns what counts of a value that is not null, such as a tuple of some of its properties. States with
    /// equal content must allow the same results from then on.</param>
    /// <typeparam name="T">The type, as it is declared.</typeparam>
    /// <typeparam name="TContent">The type that is compared, and shown in messages, in its place.</typeparam>
    public void CompareBy<T, TContent>(Func<T, TContent> content)
    {
        ArgumentNullException.ThrowIfNull(content);
        Equality.Stated[ContentShape.Of(typeof(T)).Type] = new ContentMember(typeof(TContent), value => content((T)value));
    }

    /// <summary>Defines an operation that may change the state.</summary>
    /// <param name="name">The operation's name in messages.</param>
    /// <param name="outcomes">Lists each possible result, with the state after it. A result such as <c>Maybe</c> is listed once for each
    /// state that it can leave. If the list is empty, the operation must wait for another state.</param>
    /// <param name="keys">Lists the keys that the operation reads or changes. Operations that no key connects are checked separately,
    /// which is much faster. By default, it touches the whole state.</param>
    /// <typeparam name="TInput">The input; a tuple for several values, and <see cref="ValueTuple"/> for none.</typeparam>
    /// <typeparam name="TResult">The result.</typeparam>
    public ModelOperation<TInput, TResult> Define<TInput, TResult>(
        string name,
        Func<TState, TInput, IEnumerable<(TResult Result, TState Next)>> outcomes,
        Func<TInput, IEnumerable<string>>? keys = null) =>
        Define(name, outcomes, keys, isRead: false);

    /// <summary>Defines an operation that changes nothing, and has one possible result.</summary>
    /// <param name="name">The operation's name in messages.</param>
    /// <param name="result">Returns the result.</param>
    /// <param name="keys">Lists the keys that the operation reads. By default, it reads the whole state.</param>
    /// <typeparam name="TInput">The input; a tuple for several values, and <see cref="ValueTuple"/> for none.</typeparam>
    /// <typeparam name="TResult">The result.</typeparam>
    public ModelOperation<TInput, TResult> DefineRead<TInput, TResult>(
        string name, Func<TState, TInput, TResult> result, Func<TInput, IEnumerable<string>>? keys = null) =>
        Define<TInput, TResult>(name, (state, input) => [(result(state, input), state)], keys, isRead: true);

    internal ModelOperation<TInput, TResult> Define<TInput, TResult>(
        string name, Func<TState, TInput, IEnumerable<(TResult, TState)>> outcomes, Func<TInput, IEnumerable<string>>? keys, bool isRead)
    {
        return new(name, Bind, Equality);

        ModelCall Bind(TInput input) => new(this, name, isRead, [.. keys?.Invoke(input).Distinct() ?? []], state =>
            outcomes((TState)state!, input)
                .Select(outcome => (Equality.TextOfResult(outcome.Item1, typeof(TResult)), (object?)outcome.Item2)));
    }

    private protected override string? Misuse(Operation operation) =>
        operation.Meaning?.Model == this ? null : $"{operation.Name} is not an operation of {Name}; create it with what Define returns";
}
