using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Instruments a submission's accesses to fields and collections, so that a failure report can say which values the code read, and
/// which line changed them.</summary>
/// <remarks>
/// <para>Comparing an object's fields before and after shows what changed, but not which line did it, or what the code read. So each access
/// is preceded by a <i>mark</i>, a call to <see cref="FieldMarks"/>. For each method, <see cref="AccessFinder"/> first finds the accesses,
/// and <see cref="BuildMarkCode"/> then makes the IL to insert. For <c>_term = 5</c>:</para>
/// <code>
/// ldarg.0; ldc.i4.5                                    original: the object and the value
/// stloc temp                                           inserted: uncover the object,
/// dup; ldstr "_term"; ldstr file; ldc.i4 line; call    call FieldMarks.Writes with a copy of it,
/// ldloc temp                                           and restore the stack
/// stfld _term                                          original
/// </code>
/// <para>A mark that upsets the stack, or a local of the wrong type, breaks the student's code. That includes grading, where the marks run
/// but record nothing. Keeping a second, unmarked assembly for grading wouldn't work: the student's own tests can reference the types of
/// only one of the two.</para>
/// <para><see cref="Weaver"/> runs this pass after the one that makes the code count its calls and loop iterations. This pass must not
/// change that count, so it adds no branches. After a change, run <c>WeavingTests</c> for valid IL, and <c>FieldUseTests</c> and
/// <c>ChangeLineTests</c> for what is recorded.</para>
/// </remarks>
internal sealed class FieldWeaver(ModuleDefinition module)
{
    // Longer methods are skipped. Each insertion takes time proportional to the method's length, and in practice only a table of values is
    // this long.
    private const int InstructionsMax = 10_000;

    private readonly MethodReference _readsItem = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.ReadsItem));
    private readonly Dictionary<UseKind, MethodReference> _marks = new()
    {
        [UseKind.ReadsField] = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.Reads)),
        [UseKind.ReadsCount] = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.ReadsCount)),
        [UseKind.WritesField] = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.Writes)),
        [UseKind.InitializesField] = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.Initializes)),
        [UseKind.MayWriteField] = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.MayWrite)),
        [UseKind.WritesItems] = module.ImportMethod(typeof(FieldMarks), nameof(FieldMarks.WritesItems)),
    };

    /// <summary>Adds the marks. Code without line information gets none.</summary>
    public void Weave()
    {
        // Static constructors are skipped, because their uses are never recorded.
        foreach (var method in module.MethodsWithBody().Where(method => method is not { IsConstructor: true, IsStatic: true }))
        {
            if (method.Body.Instructions.Count <= InstructionsMax && !AccessFinder.HasNoSourceCode(method))
                Weave(method.Body);
        }
    }

    private void Weave(MethodBody body)
    {
        // A short branch might not reach across the inserted code, so all branches are long while it is added.
        body.SimplifyMacros();
        var lines = RenumberAndFindLines(body.Method);
        var finder = new AccessFinder(body);
        List<(Instruction Instruction, Instruction[] Code)> insertions = [];
        foreach (var instruction in body.Instructions.Where(lines.ContainsKey))
        {
            if (finder.AccessAt(instruction) is { } access)
                insertions.Add((instruction, BuildMarkCode(body, access, lines)));
        }

        // InsertBefore moves the original instruction to a new object further down. A search that ran at the same time would find it again,
        // which is why all accesses were collected first.
        foreach (var (instruction, code) in insertions)
            body.InsertBefore(instruction, code);
        body.OptimizeMacros();
    }

    // Maps each instruction to the last visible sequence point (source position) at or before it.
    private static Dictionary<Instruction, SequencePoint> RenumberAndFindLines(MethodDefinition method)
    {
        // GetSequencePointMapping matches by offset, but an inserted instruction starts with offset 0. Any distinct, ascending numbers will
        // do. The sequence points stay in step, because each one refers to its Instruction object and reports that object's offset.
        foreach (var (index, instruction) in method.Body.Instructions.Index())
            instruction.Offset = index;
        var points = method.DebugInformation.GetSequencePointMapping();
        Dictionary<Instruction, SequencePoint> lines = [];
        SequencePoint? line = null;
        foreach (var instruction in method.Body.Instructions)
        {
            if (points.TryGetValue(instruction, out var point) && !point.IsHidden)
                line = point;
            if (line is not null)
                lines[instruction] = line;
        }

        return lines;
    }

    // A mark needs the accessed object, but the instruction's other operands are above it on the stack. So spill the operands into locals,
    // copy the object for each mark, and reload the operands.
    private Instruction[] BuildMarkCode(MethodBody body, Access access, Dictionary<Instruction, SequencePoint> lines)
    {
        var operands = Array.ConvertAll(access.Operands, body.AddVariable);
        return
        [
            .. operands.Reverse().Select(operand => Instruction.Create(OpCodes.Stloc, operand)),
            .. access.Marks.SelectMany(mark => LoadOwner(mark, access, operands).Concat(BuildMarkCall(mark, access, operands, lines))),
            .. operands.Select(operand => Instruction.Create(OpCodes.Ldloc, operand)),
        ];
    }

    private static Instruction[] LoadOwner(AccessMark mark, Access access, VariableDefinition[] operands)
    {
        if (mark.Owner != LibraryCalls.Receiver)
            return [Instruction.Create(OpCodes.Ldloc, operands[mark.Owner])];
        return access.Constraint is { } type
            ? [Instruction.Create(OpCodes.Dup), Instruction.Create(OpCodes.Ldobj, type), Instruction.Create(OpCodes.Box, type)]
            : [Instruction.Create(OpCodes.Dup)];
    }

    // Returns IL that pushes a mark's remaining arguments and calls it. The first argument, the object, is already on the stack.
    private Instruction[] BuildMarkCall(
        AccessMark mark, Access access, VariableDefinition[] operands, Dictionary<Instruction, SequencePoint> lines)
    {
        // NameInSource turns "<Term>k__BackingField" into "Term".
        var name = Instruction.Create(OpCodes.Ldstr, InstanceField.NameInSource(access.Field));
        var line = mark.Writer is null ? null : lines.GetValueOrDefault(mark.Writer);
        Instruction[] place =
            [Instruction.Create(OpCodes.Ldstr, line?.Document.Url ?? ""), Instruction.Create(OpCodes.Ldc_I4, line?.StartLine ?? 0)];
        return mark.Kind switch
        {
            UseKind.ReadsItem => ReadItem(operands[mark.Owner + 1]),
            UseKind.ReadsField => [name, Call(_marks[mark.Kind])],
            UseKind.ReadsCount => [Call(_marks[mark.Kind])],
            UseKind.WritesItems => [.. place, Call(_marks[mark.Kind])],
            _ => [name, .. place, Call(_marks[mark.Kind])],
        };
    }

    // In C#: FieldMarks.ReadsItem<TKey>(collection, key).
    private Instruction[] ReadItem(VariableDefinition key) =>
        [Instruction.Create(OpCodes.Ldloc, key), Call(new GenericInstanceMethod(_readsItem) { GenericArguments = { key.VariableType } })];

    private static Instruction Call(MethodReference mark) => Instruction.Create(OpCodes.Call, mark);
}
