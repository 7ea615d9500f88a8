using Labs.Checking;
using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Tests a lab author's specification of a service with random calls, so that a mistake in it is found before it fails a correct
/// submission.</summary>
/// <remarks>
/// <para>The specification, or <i>model</i>, maps a state and an input to the allowed results and next states. A <i>walk</i> needs no
/// servers:</para>
/// <list type="number">
/// <item>It applies random calls to the model, one at a time. This finds a model that throws or mutates its state.</item>
/// <item>It gives the resulting history to the linearizability checker. The model itself produced the history, so a rejection means that
/// the model breaks an assumption of the checker.</item>
/// </list>
/// <para>For example, the checker treats calls with different keys as independent. Suppose that <c>move(from, to)</c> declares only
/// <c>from</c> as a key. Then <c>get(to)</c> returns a value that no call with that key has written, and the history is rejected.</para>
/// <para>The walks also note which operations block and which change the state. They are only a sample, so they can miss rare behaviour.
/// <c>ServiceTests</c> has faulty models that they must catch.</para>
/// </remarks>
internal static class ModelWalk
{
    private const int WalkCount = 12;
    private const int Steps = 25;

    // Calls alternate between this many clients. That affects only their arguments, such as a caller's number or its own last result.
    private const int Clients = 2;

    /// <exception cref="DeclarationException">The model has a mistake.</exception>
    public static ModelFacts Run(ServiceDeclaration service)
    {
        var facts = new ModelFacts([], []);
        for (int walk = 0; walk < WalkCount; walk++)
        {
            var history = Walk(service, new Dice(service.Cluster.World.RandomFor("model", walk)), facts);
            // An undecided check, which has reached StatesMax, has no contradictions. It passes, because it proves no mistake.
            var result = new LinearizabilityChecker(service.Model).Check(new History(history), new CheckLimit { StatesMax = 100_000 });
            if (result.Contradictions is [var contradiction, ..])
            {
                // Blocked is the first call whose result the checker can't explain. The message names the assumption that is suspect:
                // - If the call has keys, that calls with different keys are independent.
                // - Otherwise, that states with equal content behave alike.
                string cause = contradiction.Blocked.ModelCall!.Keys.Length > 0
                    ? "the earlier calls with its keys; declare each input that names a piece of the state as a key, or declare no keys at all"
                    : "the content of the state; if the order of a set or a dictionary matters, declare a list or an OrderedDictionary; leave nothing that matters out of CompareBy";
                throw new DeclarationException(
                    $"the result of {OperationText.Call(contradiction.Blocked)} depends on more than {cause}, and let the model use no fields");
            }
        }

        return facts;
    }

    /// <summary>Warns about types that can be compared only by their private fields. Call it after <see cref="Run"/>.</summary>
    public static IEnumerable<string> Warnings(ServiceDeclaration service) =>
        SearchModelOf(service).Equality.Warnings(service.Operations.Select(operation => (operation.Name, operation.ResultType)));

    private static CustomSearchModel SearchModelOf(ServiceDeclaration service) => (CustomSearchModel)service.Model.SearchModel!;

    private static List<Operation> Walk(ServiceDeclaration service, Dice dice, ModelFacts facts)
    {
        // KnownResults remembers results, such as versions, that later calls must take as arguments. The hasher compares states by their
        // content.
        var (inputs, known, hasher) = (
            new InputGenerator(dice, service.Timeout),
            new KnownResults(service.Operations),
            SearchModelOf(service).CreateStateHasher());
        // Choose this walk's pools of keys and values.
        inputs.DrawStyle();
        List<Operation> history = [];
        object? state = service.Initial;
        foreach (var (step, (operation, input)) in Calls(service, dice, inputs, known).Index())
        {
            // The call begins at the time 2 * step and returns one tick later, so no calls overlap. All entries can therefore name client
            // 0.
            var entry = operation.CreateEntry(0, input, 2 * step);
            try
            {
                // Called only for its checks: it throws if the model throws or mutates the state.
                entry.ModelCall!.CheckedOutcomes(state, hasher.HashState);
            }
            catch (Exception error)
            {
                throw new DeclarationException($"{OperationText.Call(entry)} fails in the model: {error.Message.TrimEnd('.')}", error);
            }

            // No outcome means that the call would block in this state, like take() on an empty queue. Leave it out of the history.
            if (operation.Outcomes(state, input) is not [_, ..] outcomes)
            {
                facts.Blocking.Add(operation.Name);
                continue;
            }

            var before = hasher.HashState(state);
            (var answer, state) = dice.Pick(outcomes);
            if (hasher.HashState(state) != before)
                facts.Changing.Add(operation.Name);
            known.Learn(step % Clients, operation, input, answer);
            history.Add(entry with { Return = (2 * step) + 1, Value = answer.Text });
        }

        return history;
    }

    // Generates the calls of a walk. This must stay lazy, because an input may be the result of an earlier call, which Walk passes to
    // KnownResults between two items.
    private static IEnumerable<(ServiceOperation, object?[])> Calls(
        ServiceDeclaration service, Dice dice, InputGenerator inputs, KnownResults known)
    {
        List<(object? Value, IStepParameter Word)> nonKeyInputs = [];
        for (int step = 0; step < Steps; step++)
        {
            var operation = dice.Pick(service.Operations);
            // Resolve replaces placeholders such as "the newest result" with real values.
            object?[] input = known.Resolve(step % Clients, operation, inputs.Draw(operation));
            // Words describes the operation's parameters. A key is a parameter that names the part of the state which the call touches.
            nonKeyInputs.AddRange(input.Zip(operation.Words).Where(argument => !argument.Second.IsKey));
            yield return (operation, input);
        }

        // Random reads may never hit an undeclared key, like 'to' in move(from, to). So finally try each non-key argument as a key, in each
        // operation that observes a single key.
        foreach (var reader in service.Operations.Where(operation => operation is { IsObserver: true, Words: [{ IsKey: true }] }))
        {
            var key = reader.Words[0];
            var values = nonKeyInputs.Where(argument => argument.Value is not null && argument.Word.Type == key.Type)
                .Select(argument => argument.Value);
            // Parsing a value's text checks that the value is in the range of the key.
            foreach (object? value in values.DistinctBy(key.Write).Where(value => key.TryRead(key.Write(value), out _)))
                yield return (reader, [value]);
        }
    }
}

/// <summary>What <see cref="ModelWalk"/> has seen the operations of a model do.</summary>
/// <param name="Blocking">The names of the operations that had no outcome in some state, so that a call would have had to wait.</param>
/// <param name="Changing">The names of the operations that changed the state at least once.</param>
internal sealed record ModelFacts(HashSet<string> Blocking, HashSet<string> Changing);
