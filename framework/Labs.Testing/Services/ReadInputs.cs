using System.Collections;

namespace Labs.Testing;

/// <summary>Chooses the arguments with which to read back what a test has stored in a service, such as the key for <c>get</c> after
/// <c>put(key, value)</c>.</summary>
/// <remarks>
/// <para>Nothing declares which read belongs to which write, so this class guesses. An earlier value <i>fits</i> a parameter of the read if
/// it has the parameter's type, range and meaning (a key fits only a key). Trying all combinations of fitting values would take too many
/// calls. Say that the test has called <c>link(a, b)</c> and <c>link(c, d)</c>, and that the read is <c>distance(from, to)</c>:</para>
/// <list type="number">
/// <item>The first pass uses each fitting argument once for each parameter: (a, a), (b, b), (c, c), (d, d).</item>
/// <item>The second pass combines the values within each call: (a, b), (b, a), (c, d), (d, c). It never tries (a, c). Only this pass uses
/// the calls' results too, such as an id that <c>submit()</c> has returned.</item>
/// </list>
/// <para>A poor guess can miss a lost write, but no result is judged here. Changing the inputs or their order changes the trials of stored
/// seeds, so raise <see cref="Release.SameFinalReadsSince"/> and <see cref="Release.SameDeclaredPlansSince"/>. Check with
/// <c>ServiceTests</c>.</para>
/// </remarks>
internal sealed class ReadInputs(IReadOnlyList<PastCall> earlier)
{
    /// <summary>Lists the inputs for an operation, without duplicates. Each input is an array with one argument per parameter.</summary>
    public List<object?[]> ListFor(ServiceOperation reader)
    {
        // First pass. Words are the operation's parameters. An operation without parameters gets one empty input.
        var valuesPerParameter = reader.Words.Select(EarlierArguments).ToList();
        int rowCount = valuesPerParameter.Select(values => values.Count).DefaultIfEmpty(1).Max();
        var inputs = Enumerable.Range(0, rowCount).Select(Row).ToList();
        // Second pass. A call counts if it returned a fitting value, or wrote one. It may not have a value for every parameter, as when
        // put(key) is read back by get(key, index). The missing arguments are then taken from Row(i).
        foreach (var (i, call) in earlier.Index())
        {
            bool isChange = call.Operation.Role != OperationRole.Read;
            if (reader.Words.Any(parameter => FittingResults(call, parameter).Any() || (isChange && FittingInputs(call, parameter).Any())))
                inputs.AddRange(Combinations(reader, call, fallbacks: Row(i)));
        }

        // Write formats an argument as text, so inputs are compared by their content.
        return [.. inputs.DistinctBy(input => string.Join('\n', reader.Words.Zip(input, (parameter, value) => parameter.Write(value))))];

        // The i-th value of each parameter. A parameter with fewer values wraps around.
        object?[] Row(int i) => [.. valuesPerParameter.Select(values => values[i % values.Count])];
    }

    // The Cartesian product of the call's values that fit each parameter, because the reader may take its keys in another order than the
    // call did. If none of the call's values fits a parameter, it gets its entry in 'fallbacks'.
    private static List<object?[]> Combinations(ServiceOperation reader, PastCall call, object?[] fallbacks)
    {
        List<object?[]> inputs = [[]];
        foreach (var (parameter, fallback) in reader.Words.Zip(fallbacks))
        {
            var values = FittingInputs(call, parameter).Concat(FittingResults(call, parameter)).DefaultIfEmpty(fallback).ToList();
            // Extend each partial input with each value: [a] and [b] become [a, a], [a, b], [b, a] and [b, b].
            inputs = [.. inputs.SelectMany(_ => values, object?[] (prefix, value) => [.. prefix, value])];
        }

        return inputs;
    }

    // The call's arguments that fit a parameter of the reader. If the call took a list of keys and the parameter is a single key, each item
    // of the list is a candidate.
    private static IEnumerable<object?> FittingInputs(PastCall call, IStepParameter parameter)
    {
        foreach (var (value, callParameter) in call.Input.Zip(call.Operation.Words))
        {
            if (!HaveSameMeaning(callParameter, parameter))
                continue;
            var values = callParameter.Type != parameter.Type && value is IEnumerable list and not string ? list.Cast<object?>() : [value];
            foreach (object? item in values.Where(item => Accepts(parameter, item)))
                yield return item;
        }
    }

    // The value from the call's result that fits a parameter of the reader, if any.
    private static IEnumerable<object?> FittingResults(PastCall call, IStepParameter parameter)
    {
        // The lab's author may have declared where the values come from, as in "claim(id) takes the ids that submit() returns".
        if (parameter.Source is { } source)
            return source.Operation == call.Operation.Name && source.Take(call.Result) is { } value ? [value] : [];
        // Otherwise guess: the result of an update (a call that changes the state and answers) fits if it lies in the parameter's range,
        // such as a small number. The guess skips parameters that contain strings (HasTexts), where a range tells too little.
        return call.Operation.Role == OperationRole.Update && !parameter.HasTexts && Accepts(parameter, call.Result) ? [call.Result] : [];
    }

    // A key fits only a key, a client's number only a client's number, and an earlier result only a parameter with the same source.
    private static bool HaveSameMeaning(IStepParameter first, IStepParameter second) =>
        first.IsKey == second.IsKey && first.IsCaller == second.IsCaller && first.Source == second.Source;

    // A parameter checks a value's range when it parses it, so print the value and parse it again. With a Source, the type is enough.
    private static bool Accepts(IStepParameter parameter, object? value) =>
        parameter.Type.IsInstanceOfType(value) && (parameter.Source is not null || parameter.TryRead(parameter.Write(value), out _));

    // The distinct arguments of all earlier calls that fit the parameter. If none fits, the list holds one example value.
    private List<object?> EarlierArguments(IStepParameter parameter) =>
        [.. earlier.SelectMany(call => FittingInputs(call, parameter)).DistinctBy(parameter.Write)
            .DefaultIfEmpty(ExampleInput.ValueFor(parameter))];
}

/// <summary>The operation, arguments and result of a call, from which the arguments of other calls are derived.</summary>
/// <param name="Result">The result, or null if it is unknown.</param>
internal sealed record PastCall(ServiceOperation Operation, object?[] Input, object? Result = null);
