using Labs.Checking.Models;
using Labs.Checking.Search;

namespace Labs.Checking;

/// <summary>A sequential specification that you write yourself, so that <see cref="LinearizabilityChecker"/> can check a service that no
/// built-in model describes.</summary>
/// <remarks>
/// <para>You give an initial state, and for each operation a function that lists its possible results and next states, as if operations ran
/// one at a time. The checker backtracks and reuses states, so a function must not mutate the state that it gets, and must always give the
/// same outcomes for the same arguments.</para>
/// <para>States and results are compared by content, and not with <c>Equals</c>. The declared type decides what the content is: the fields
/// of a record or tuple, and the items of a collection. <see cref="CompareBy"/> overrides this for a type.</para>
/// </remarks>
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
    // The view of this model that the checker's search uses, without the type parameter.
    private readonly CustomSearchModel _searchModel = new(initial, typeof(TState));

    /// <inheritdoc/>
    public override string Name => name;

    /// <inheritdoc/>
    public override IReadOnlyList<OperationKind> Kinds { get; } = [OperationKind.Defined];

    internal override ISearchModel SearchModel => _searchModel;

    /// <summary>Turns states and results into canonical texts, which the checker compares in their place.</summary>
    internal ContentEquality Equality => _searchModel.Equality;

    /// <summary>Overrides how values of a type are compared, wherever that type occurs in a state or result.</summary>
    /// <remarks>Call this before you define operations, because the analysis of a result's type is cached.</remarks>
    /// <param name="content">Maps a non-null value to what should be compared, such as a tuple of some of its properties. States with equal
    /// content are treated as one state, so the content must include everything that affects later results.</param>
    /// <typeparam name="T">The type, as it is declared.</typeparam>
    /// <typeparam name="TContent">The type that is compared, and shown in messages, instead.</typeparam>
    public void CompareBy<T, TContent>(Func<T, TContent> content)
    {
        ArgumentNullException.ThrowIfNull(content);
        // ContentShape strips Nullable from a value type, so one override covers both int and int?.
        Equality.Overrides[ContentShape.Of(typeof(T)).Type] = new ContentMember(typeof(TContent), value => content((T)value));
    }

    /// <summary>Defines an operation that may change the state.</summary>
    /// <param name="name">The operation's name in messages.</param>
    /// <param name="outcomes">Given a state and an input, lists each possible result with the next state. If a result leaves the state
    /// uncertain, such as "the write may or may not have happened", list it once for each possible next state. An empty list means that the
    /// operation blocks until the state changes.</param>
    /// <param name="keys">Lists the keys that the operation reads or changes. Operations that share no key, directly or through other
    /// operations, are checked separately, which is much faster. An operation without keys, the default, touches the whole state.</param>
    /// <typeparam name="TInput">The input; a tuple for several values, and <see cref="ValueTuple"/> for none.</typeparam>
    /// <typeparam name="TResult">The result.</typeparam>
    public ModelOperation<TInput, TResult> Define<TInput, TResult>(
        string name,
        Func<TState, TInput, IEnumerable<(TResult Result, TState Next)>> outcomes,
        Func<TInput, IEnumerable<string>>? keys = null) =>
        Define(name, outcomes, keys, isRead: false);

    /// <summary>Defines an operation that changes nothing, and has one possible result.</summary>
    /// <param name="name">The operation's name in messages.</param>
    /// <param name="result">Computes the result from the state and the input.</param>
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

        // Runs for each call that is recorded in a history, such as push(7). It fixes the input, and erases the types for the search:
        // states become objects, and results become texts, which are equal if the results have the same content.
        ModelCall Bind(TInput input) => new(this, name, isRead, Keys: [.. keys?.Invoke(input).Distinct() ?? []], Outcomes: state =>
            outcomes((TState)state!, input)
                .Select(outcome => (Equality.TextOfResult(outcome.Item1, typeof(TResult)), (object?)outcome.Item2)));
    }

    // Says why an entry of a history is malformed, or returns null. The search needs the ModelCall that this model's Bind has created.
    private protected override string? DescribeMisuse(Operation operation) =>
        operation.ModelCall?.Model == this ? null : $"{operation.Name} is not an operation of {Name}; create it with what Define returns";
}
