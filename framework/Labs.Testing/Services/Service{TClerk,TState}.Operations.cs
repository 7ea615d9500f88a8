using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <content>The operations. Each kind has a form for no input, and for one, two and three.</content>
public abstract partial class Service<TClerk, TState>
{
    private enum Written
    {
        Done,
    }

    /// <summary>Declares an operation that changes nothing.</summary>
    /// <param name="name">Its name in plans, in messages and at the prompt of <c>labs run</c>: one word.</param>
    /// <param name="call">Calls the clerk.</param>
    /// <param name="model">Returns the right result in a state.</param>
    /// <returns>A function with which a staged scenario lets a client call the operation.</returns>
    /// <remarks>An operation can have up to three inputs. Each is declared by a <see cref="StepWord"/> after the name.</remarks>
    protected Func<NodeHandle, Task<TResult>> Read<TResult>(
        string name, Func<TClerk, Task<TResult>> call, Func<TState, TResult> model)
    {
        var perform = AddRead(
            name,
            [],
            (clerk, _) => call(clerk),
            (state, _) => model(state));
        return client => perform(client, []);
    }

    /// <inheritdoc cref="Read{TResult}"/>
    protected Func<NodeHandle, T1, Task<TResult>> Read<T1, TResult>(
        string name, StepWord<T1> first, Func<TClerk, T1, Task<TResult>> call, Func<TState, T1, TResult> model)
    {
        var perform = AddRead(
            name,
            [first],
            (clerk, input) => call(clerk, (T1)input[0]!),
            (state, input) => model(state, (T1)input[0]!));
        return (client, one) => perform(client, [one]);
    }

    /// <inheritdoc cref="Read{TResult}"/>
    protected Func<NodeHandle, T1, T2, Task<TResult>> Read<T1, T2, TResult>(
        string name, StepWord<T1> first, StepWord<T2> second, Func<TClerk, T1, T2, Task<TResult>> call, Func<TState, T1, T2, TResult> model)
    {
        var perform = AddRead(
            name,
            [first, second],
            (clerk, input) => call(clerk, (T1)input[0]!, (T2)input[1]!),
            (state, input) => model(state, (T1)input[0]!, (T2)input[1]!));
        return (client, one, two) => perform(client, [one, two]);
    }

    /// <inheritdoc cref="Read{TResult}"/>
    protected Func<NodeHandle, T1, T2, T3, Task<TResult>> Read<T1, T2, T3, TResult>(
        string name, StepWord<T1> first, StepWord<T2> second, StepWord<T3> third,
        Func<TClerk, T1, T2, T3, Task<TResult>> call,
        Func<TState, T1, T2, T3, TResult> model)
    {
        var perform = AddRead(
            name,
            [first, second, third],
            (clerk, input) => call(clerk, (T1)input[0]!, (T2)input[1]!, (T3)input[2]!),
            (state, input) => model(state, (T1)input[0]!, (T2)input[1]!, (T3)input[2]!));
        return (client, one, two, three) => perform(client, [one, two, three]);
    }

    /// <summary>Declares an operation that changes the state, and has no result.</summary>
    /// <param name="name">Its name in plans, in messages and at the prompt of <c>labs run</c>: one word.</param>
    /// <param name="call">Calls the clerk.</param>
    /// <param name="model">Returns the next state.</param>
    /// <returns>A function with which a staged scenario lets a client call the operation.</returns>
    /// <remarks>An operation can have up to three inputs. Each is declared by a <see cref="StepWord"/> after the name.</remarks>
    protected Func<NodeHandle, Task> Write(
        string name, Func<TClerk, Task> call, Func<TState, TState> model)
    {
        var perform = AddWrite(
            name,
            [],
            (clerk, _) => call(clerk),
            (state, _) => model(state));
        return client => perform(client, []);
    }

    /// <inheritdoc cref="Write"/>
    protected Func<NodeHandle, T1, Task> Write<T1>(
        string name, StepWord<T1> first, Func<TClerk, T1, Task> call, Func<TState, T1, TState> model)
    {
        var perform = AddWrite(
            name,
            [first],
            (clerk, input) => call(clerk, (T1)input[0]!),
            (state, input) => model(state, (T1)input[0]!));
        return (client, one) => perform(client, [one]);
    }

    /// <inheritdoc cref="Write"/>
    protected Func<NodeHandle, T1, T2, Task> Write<T1, T2>(
        string name, StepWord<T1> first, StepWord<T2> second, Func<TClerk, T1, T2, Task> call, Func<TState, T1, T2, TState> model)
    {
        var perform = AddWrite(
            name,
            [first, second],
            (clerk, input) => call(clerk, (T1)input[0]!, (T2)input[1]!),
            (state, input) => model(state, (T1)input[0]!, (T2)input[1]!));
        return (client, one, two) => perform(client, [one, two]);
    }

    /// <inheritdoc cref="Write"/>
    protected Func<NodeHandle, T1, T2, T3, Task> Write<T1, T2, T3>(
        string name, StepWord<T1> first, StepWord<T2> second, StepWord<T3> third,
        Func<TClerk, T1, T2, T3, Task> call,
        Func<TState, T1, T2, T3, TState> model)
    {
        var perform = AddWrite(
            name,
            [first, second, third],
            (clerk, input) => call(clerk, (T1)input[0]!, (T2)input[1]!, (T3)input[2]!),
            (state, input) => model(state, (T1)input[0]!, (T2)input[1]!, (T3)input[2]!));
        return (client, one, two, three) => perform(client, [one, two, three]);
    }

    /// <summary>Declares an operation that may change the state, and has a result.</summary>
    /// <param name="name">Its name in plans, in messages and at the prompt of <c>labs run</c>: one word.</param>
    /// <param name="call">Calls the clerk.</param>
    /// <param name="model">Lists each possible result with the next state. A result such as <c>Maybe</c> is listed once for each state that
    /// it can leave. If the list is empty, the call must wait for another state.</param>
    /// <returns>A function with which a staged scenario lets a client call the operation.</returns>
    /// <remarks>An operation can have up to three inputs. Each is declared by a <see cref="StepWord"/> after the name.</remarks>
    protected Func<NodeHandle, Task<TResult>> Update<TResult>(
        string name, Func<TClerk, Task<TResult>> call, Func<TState, IReadOnlyList<(TResult Result, TState Next)>> model)
    {
        var perform = AddUpdate(
            name,
            [],
            (clerk, _) => call(clerk),
            (state, _) => model(state));
        return client => perform(client, []);
    }

    /// <inheritdoc cref="Update{TResult}"/>
    protected Func<NodeHandle, T1, Task<TResult>> Update<T1, TResult>(
        string name, StepWord<T1> first,
        Func<TClerk, T1, Task<TResult>> call,
        Func<TState, T1, IReadOnlyList<(TResult Result, TState Next)>> model)
    {
        var perform = AddUpdate(
            name,
            [first],
            (clerk, input) => call(clerk, (T1)input[0]!),
            (state, input) => model(state, (T1)input[0]!));
        return (client, one) => perform(client, [one]);
    }

    /// <inheritdoc cref="Update{TResult}"/>
    protected Func<NodeHandle, T1, T2, Task<TResult>> Update<T1, T2, TResult>(
        string name, StepWord<T1> first, StepWord<T2> second,
        Func<TClerk, T1, T2, Task<TResult>> call,
        Func<TState, T1, T2, IReadOnlyList<(TResult Result, TState Next)>> model)
    {
        var perform = AddUpdate(
            name,
            [first, second],
            (clerk, input) => call(clerk, (T1)input[0]!, (T2)input[1]!),
            (state, input) => model(state, (T1)input[0]!, (T2)input[1]!));
        return (client, one, two) => perform(client, [one, two]);
    }

    /// <inheritdoc cref="Update{TResult}"/>
    protected Func<NodeHandle, T1, T2, T3, Task<TResult>> Update<T1, T2, T3, TResult>(
        string name, StepWord<T1> first, StepWord<T2> second, StepWord<T3> third,
        Func<TClerk, T1, T2, T3, Task<TResult>> call,
        Func<TState, T1, T2, T3, IReadOnlyList<(TResult Result, TState Next)>> model)
    {
        var perform = AddUpdate(
            name,
            [first, second, third],
            (clerk, input) => call(clerk, (T1)input[0]!, (T2)input[1]!, (T3)input[2]!),
            (state, input) => model(state, (T1)input[0]!, (T2)input[1]!, (T3)input[2]!));
        return (client, one, two, three) => perform(client, [one, two, three]);
    }

    /// <summary>Creates a word for an input that a client must have got from the service, such as a version or a receipt.</summary>
    /// <remarks>A plan doesn't state the value. It says whether the call uses the newest such result for its key, the client's own newest
    /// one, an older one, or the first value.</remarks>
    /// <param name="operation">The name of the operation that returns it, which must be declared already.</param>
    /// <param name="take">Returns the value in a result; <see langword="null"/> if it has none.</param>
    /// <param name="first">The value until a result has had one.</param>
    protected StepWord<T> ResultOf<TResult, T>(string operation, Func<TResult, T?> take, T first) =>
        _declared.ResultOf(operation, take, first);

    /// <summary>States when two values of a type are equal, wherever a state or result has that type.</summary>
    /// <inheritdoc cref="Checking.Model{TState}.CompareBy"/>
    protected void CompareBy<T, TContent>(Func<T, TContent> content) => _model.CompareBy(content);

    private Func<NodeHandle, object?[], Task<TResult>> AddRead<TResult>(
        string name, IStepWord[] words, Func<TClerk, object?[], Task<TResult>> call, Func<TState, object?[], TResult> model) =>
        Add<TResult>(name, OperationRole.Read, words, call, (state, input) => [(model(state, input), state)]);

    private Func<NodeHandle, object?[], Task<Written>> AddWrite(
        string name, IStepWord[] words, Func<TClerk, object?[], Task> call, Func<TState, object?[], TState> model)
    {
        return Add<Written>(name, OperationRole.Write, words, CallAsync, (state, input) => [(Written.Done, model(state, input))]);

        async Task<Written> CallAsync(TClerk clerk, object?[] input)
        {
            await SimulatedNode.NotNull(call(clerk, input));
            return Written.Done;
        }
    }

    private Func<NodeHandle, object?[], Task<TResult>> AddUpdate<TResult>(
        string name,
        IStepWord[] words,
        Func<TClerk, object?[], Task<TResult>> call,
        Func<TState, object?[], IReadOnlyList<(TResult, TState)>> model) => Add(name, OperationRole.Update, words, call, model);

    private Func<NodeHandle, object?[], Task<TResult>> Add<TResult>(
        string name,
        OperationRole role,
        IStepWord[] words,
        Func<TClerk, object?[], Task<TResult>> call,
        Func<TState, object?[], IReadOnlyList<(TResult Result, TState Next)>> model)
    {
        var defined = _model.Define<Arguments, TResult>(
            name, (state, input) => Outcomes(state, input.Values), input => input.KeysFor(words), role == OperationRole.Read);
        var operation = new ServiceOperation(name, role, words, typeof(TResult))
        {
            Begin = (client, input, time) => defined.Pending(client, new Arguments(input), time),
            CallAsync = async (clerk, input) => Answer(await SimulatedNode.NotNull(CallClerk(clerk, input))),
            Outcomes = (state, input) => [.. model((TState)state!, input).Select(one => (Answer(one.Result), (object?)one.Next))],
        };
        _declared.Add(operation);
        return async (client, input) => (TResult)(await _declared.History.CallWithPatienceAsync(client, operation, input)).Value!;

        Task<TResult> CallClerk(object clerk, object?[] input) =>
            CallSubmission("operation", name, clerk, (TClerk own) => call(own, input));

        IReadOnlyList<(TResult, TState)> Outcomes(TState state, object?[] input)
        {
            try
            {
                return model(state, input);
            }
            catch (Exception error)
            {
                // An input may be an earlier result of the submission.
                SuiteErrors.NotePlace(error, $"the model of '{name}', with the inputs {Shortening.InMiddle(ContentText.Of(input))}");
                throw;
            }
        }

        ServiceAnswer Answer(TResult result) => new(result, _model.Equality.TextOfResult(result, typeof(TResult)));
    }
}
