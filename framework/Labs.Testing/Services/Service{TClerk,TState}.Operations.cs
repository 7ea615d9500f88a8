using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

// Read, Write and Update each have four overloads, for zero to three inputs, so that a lab's author can write typed lambdas. An overload
// only converts between its typed inputs and an object array. All of them end in Add, at the bottom of this file, which has the logic.
//
// The two lambdas of the example below don't run when they are declared, but later:
// 1. During a trial, a test picks a client and a key. The first lambda runs on that client's node, and its result is recorded.
// 2. After the trial, the checker looks for an order of the calls that explains all results. It runs the second lambda on many states.
//
// Existing labs compile against these signatures, which PublicSurfaceTests guards. Check Add with ServiceTests and ServiceVerdictTests.

/// <content>The methods with which a lab's author declares the operations of a service. Each declaration pairs a call of the student's
/// client library (the <i>clerk</i>) with a <i>model</i>, a pure function that says what a single copy of the service would do. Labs
/// generates random calls of the operations, and checks that their results are linearizable with respect to the models.
/// <code>
/// Read("get", StepWord.Key, (clerk, key) =&gt; clerk.GetAsync(key), (state, key) =&gt; state.GetValueOrDefault(key, ""));
/// </code>
/// </content>
public abstract partial class Service<TClerk, TState>
{
    // The placeholder result of a write, so that writes can share the code for operations that have a result.
    private enum Written
    {
        Done,
    }

    /// <summary>Declares an operation that changes nothing.</summary>
    /// <param name="name">A single word that names the operation in test steps, in messages and at the prompt of <c>labs run</c>.</param>
    /// <param name="call">Calls the clerk.</param>
    /// <param name="model">Returns the correct result for a given state.</param>
    /// <returns>A function that a hand-written scenario can use to make a client call the operation.</returns>
    /// <remarks>An operation can have up to three inputs. For each input, pass a <see cref="StepWord"/> after the name, which says what
    /// values the generated tests may choose.</remarks>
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
    /// <param name="name">A single word that names the operation in test steps, in messages and at the prompt of <c>labs run</c>.</param>
    /// <param name="call">Calls the clerk.</param>
    /// <param name="model">Returns the next state. It must not modify the state that it is given.</param>
    /// <returns>A function that a hand-written scenario can use to make a client call the operation.</returns>
    /// <remarks>An operation can have up to three inputs. For each input, pass a <see cref="StepWord"/> after the name, which says what
    /// values the generated tests may choose.</remarks>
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
    /// <param name="name">A single word that names the operation in test steps, in messages and at the prompt of <c>labs run</c>.</param>
    /// <param name="call">Calls the clerk.</param>
    /// <param name="model">Lists each allowed result with the state that follows it. An ambiguous result such as <c>Maybe</c> is listed
    /// once for each state that can follow. An empty list means that the call blocks until the state changes.</param>
    /// <returns>A function that a hand-written scenario can use to make a client call the operation.</returns>
    /// <remarks>An operation can have up to three inputs. For each input, pass a <see cref="StepWord"/> after the name, which says what
    /// values the generated tests may choose.</remarks>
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

    /// <summary>Declares an input that can't be made up, because a client must have received it from the service, such as a version or a
    /// receipt.</summary>
    /// <remarks>A generated test doesn't record the value itself. It records whether the call uses the newest such result for its key, the
    /// newest that the same client received, an older one, or <paramref name="first"/>.</remarks>
    /// <param name="operation">The name of the operation that returns the value. It must be declared already.</param>
    /// <param name="take">Extracts the value from a result, or returns <see langword="null"/> if the result has none.</param>
    /// <param name="first">The value to use until some result has supplied one.</param>
    protected StepWord<T> ResultOf<TResult, T>(string operation, Func<TResult, T?> take, T first) =>
        _declared.ResultOf(operation, take, first);

    /// <summary>Makes Labs compare the values of a type by the content that a function extracts, wherever a state or result has that
    /// type.</summary>
    /// <inheritdoc cref="Checking.Model{TState}.CompareBy"/>
    protected void CompareBy<T, TContent>(Func<T, TContent> content) => _model.CompareBy(content);

    private Func<NodeHandle, object?[], Task<TResult>> AddRead<TResult>(
        string name, IStepParameter[] words, Func<TClerk, object?[], Task<TResult>> call, Func<TState, object?[], TResult> model) =>
        Add<TResult>(name, OperationRole.Read, words, call, (state, input) => [(model(state, input), state)]);

    private Func<NodeHandle, object?[], Task<Written>> AddWrite(
        string name, IStepParameter[] words, Func<TClerk, object?[], Task> call, Func<TState, object?[], TState> model)
    {
        return Add<Written>(name, OperationRole.Write, words, CallAsync, (state, input) => [(Written.Done, model(state, input))]);

        async Task<Written> CallAsync(TClerk clerk, object?[] input)
        {
            // RequireTask throws if the student's code has returned null instead of a task.
            await SimulatedNode.RequireTask(call(clerk, input));
            return Written.Done;
        }
    }

    private Func<NodeHandle, object?[], Task<TResult>> AddUpdate<TResult>(
        string name,
        IStepParameter[] words,
        Func<TClerk, object?[], Task<TResult>> call,
        Func<TState, object?[], IReadOnlyList<(TResult, TState)>> model) => Add(name, OperationRole.Update, words, call, model);

    // Registers the operation with _model, against which the calls are checked for linearizability, and with _declared, from which the
    // tests are generated. Each of the "words" describes one input. Reads and writes arrive here as updates with a single outcome.
    private Func<NodeHandle, object?[], Task<TResult>> Add<TResult>(
        string name,
        OperationRole role,
        IStepParameter[] words,
        Func<TClerk, object?[], Task<TResult>> call,
        Func<TState, object?[], IReadOnlyList<(TResult Result, TState Next)>> model)
    {
        // An operation with keys touches only the state that belongs to those keys. KeysFor picks the keys from the inputs.
        var modelOperation = _model.Define<Arguments, TResult>(
            name,
            (state, input) => RunModelForChecker(state, input.Values),
            keys: input => input.KeysFor(words),
            isRead: role == OperationRole.Read);
        var operation = new ServiceOperation(name, role, words, typeof(TResult))
        {
            // Pending creates the checker's record of a call that has not returned yet.
            CreateEntry = (client, input, time) => modelOperation.Pending(client, new Arguments(input), time),
            CallAsync = async (clerk, input) => Answer(await SimulatedNode.RequireTask(CallClerk(clerk, input))),
            // This is for predictions outside the checker, such as what an empty service would answer. It calls the model directly, so an
            // exception lacks the note that RunModelForChecker adds.
            Outcomes = (state, input) =>
                [.. model((TState)state!, input).Select(outcome => (Answer(outcome.Result), (object?)outcome.Next))],
        };
        _declared.Add(operation);

        // The function for hand-written scenarios. It makes the call and adds it to the checked history. It fails the trial if the call
        // exceeds Patience, the cluster's time limit for an operation.
        return async (client, input) => (TResult)(await _declared.History.CallWithPatienceAsync(client, operation, input)).Value!;

        // CallSubmission normally just runs the author's lambda. It also helps to assign the blame if the lambda throws:
        // 1. The student's clerk returns null, and the lambda dereferences it. The stack trace shows only the author's code.
        // 2. Labs therefore runs the whole trial again. This time, CallSubmission records what the clerk returns, which reveals the null.
        // The first two arguments only name the lambda in messages.
        Task<TResult> CallClerk(object clerk, object?[] input) =>
            CallSubmission("operation", name, clerk, (TClerk typedClerk) => call(typedClerk, input));

        // An exception from the author's model is rethrown with a note for the report.
        IReadOnlyList<(TResult, TState)> RunModelForChecker(TState state, object?[] input)
        {
            try
            {
                return model(state, input);
            }
            catch (Exception error)
            {
                // Show the inputs, because one of them may be an earlier result of the submission that the model didn't expect.
                SuiteErrors.AttachContext(error, $"the model of '{name}', with the inputs {Shortening.InMiddle(ContentText.Of(input))}");
                throw;
            }
        }

        // Results are compared by this text, which follows the functions given to CompareBy.
        ServiceAnswer Answer(TResult result) => new(result, _model.Equality.TextOfResult(result, typeof(TResult)));
    }
}
