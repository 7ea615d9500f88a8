using Labs.Checking;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Parses a history file into the <see cref="Checking.History"/> that the consistency checkers need, and remembers the line of
/// each operation, so that errors and counterexamples can point into the file.</summary>
/// <remarks>
/// <para>The file lists clients' operations with their times and results, usually as one JSON object per line. The format is described in
/// <c>framework/Labs.Checking/HISTORIES.md</c>.</para>
/// <para>A <i>model</i> specifies which operations exist, and which results are legal. It is either built in, such as <c>kv</c>, or comes
/// from a lab that declares its own service. This class rejects only malformed histories, and doesn't judge the results.</para>
/// </remarks>
internal sealed class HistoryFile
{
    // Operations are records, so two identical lines would give equal keys. Compare by reference instead.
    private readonly Dictionary<Operation, int> _lines = new(ReferenceEqualityComparer.Instance);

    private HistoryFile(HistoryText text, ServiceModel model, IEnumerable<(int Line, Operation Item)> parsed)
    {
        var operations = new List<Operation>();
        foreach (var (line, operation) in parsed)
        {
            // Objection says why the operation is malformed for this model, if it is: for example, a put lacks its value.
            if (model.Objection(operation) is { } objection) throw text.ErrorAt(line, objection);
            operations.Add(operation);
            _lines.Add(operation, line);
        }

        History = BuildHistory(text.Path, operations);
    }

    public History History { get; }

    /// <summary>Reads a history of a built-in model, in the grader's own format or in Jepsen's.</summary>
    /// <exception cref="InputException">The file has an invalid line.</exception>
    /// <exception cref="OperationCanceledException">The read was canceled.</exception>
    public static HistoryFile Read(HistoryText text, ServiceModel model, CancellationToken cancel) =>
        new(text, model, text.ParseItems(line => new OperationReader(model, line).Read(), new JepsenOperations(model).Read, cancel));

    /// <summary>Reads the history of a declared service, whose lab defines its own operations and model.</summary>
    /// <inheritdoc cref="Read(HistoryText, ServiceModel, CancellationToken)"/>
    public static HistoryFile Read(HistoryText text, ServiceDeployment service, CancellationToken cancel)
    {
        var wrongFormat = new FormatException($"a history of {service.Model.Name} must be in the format that 'labs run' writes");
        // The checker compares results as text, but releases 1.4.0 and 1.5.0 wrote some results differently. A file that doesn't name the
        // current format may be that old, so InModelWithEarlierTexts accepts either text.
        Func<Operation, Operation> completeOperation = text.NamesFormat() ? service.InModel : service.InModelWithEarlierTexts;
        // fromCall is used only for a file from the testing tool Jepsen, which can't be checked against a lab's own model.
        return new(text, service.Model,
            text.ParseItems(fromLine: line => completeOperation(ReadDeclaredOperation(line)), fromCall: _ => throw wrongFormat, cancel));

        // The file has no key. completeOperation later derives the key, and what else the model needs, from "op" and "input".
        static Operation ReadDeclaredOperation(HistoryLine line) =>
            new(line.Required("client"), OperationKind.Defined, Key: "", line.Required("call"), line.Number("return"))
            {
                Name = line.Text("op"),
                Input = line.Text("input") ?? "",
                Value = line.Text("value") ?? (line.Number("return") is null ? null : throw new FormatException("value is missing")),
            };
    }

    /// <summary>Returns the line number of an operation, which must be the very object from <see cref="History"/>, not a copy.</summary>
    public int Line(Operation operation) => _lines[operation];

    private History BuildHistory(string path, List<Operation> operations)
    {
        try
        {
            return new History(operations);
        }
        catch (HistoryException error)
        {
            // error.Operation is the index of the invalid operation. If it overlaps another operation of the same client, error.Other is
            // the index of that one. Otherwise the invalid operation returns before it is called.
            string hint = error.Other is { } index
                ? $" (line {Line(operations[index])}); a client has one operation at a time, so use another client number for concurrent ones"
                : "; take both times from a single clock that never goes back";
            throw new InputException($"{path}:{Line(operations[error.Operation])}: {error.Message}{hint}");
        }
    }
}
