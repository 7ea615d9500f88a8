namespace Labs.Checking.Search;

/// <summary>A model compiled for the operations of one key.</summary>
/// <remarks>States are numbered from 0, and equal operations form a class. States that no operation can distinguish count as one, so that
/// the search visits them only once.</remarks>
internal abstract class Automaton
{
    private const int Unknown = 0;
    private const int Shift = 2;
    private const int TableMax = 1 << 22;

    private readonly Dictionary<StepClass, int> _numbers = [];
    private readonly List<StepClass> _classes = [];
    private readonly Dictionary<long, int> _computed = [];
    private int[] _table = [];

    /// <summary>The state before any operation.</summary>
    public int Initial { get; protected init; }

    /// <summary>The state that allows only what every other state allows, too; -1 if there is none.</summary>
    /// <remarks>So a legal order stays legal without an operation that leads to this state.</remarks>
    public int Bottom { get; protected init; } = -1;

    /// <summary>The bytes that the automaton has reserved for its states.</summary>
    public long Reserved { get; protected set; }

    /// <summary>Each operation's class.</summary>
    public int[] ClassOf { get; protected init; } = [];

    /// <summary>The classes.</summary>
    public IReadOnlyList<StepClass> Classes => _classes;

    /// <summary>The number of demands, which are conditions that the state must meet before certain operations can be done.</summary>
    /// <remarks>Their order matters if no remaining operation can meet several of them: the first ones then show best whether a state
    /// still leads to all.</remarks>
    public int Demands { get; protected init; }

    /// <summary>The demand of each class's operations; -1 for none.</summary>
    public int[] DemandOf => field ??= Demands == 0 ? Make(_ => -1) : Make(Demand);

    /// <summary>For each class, the demands that may be met after one of its operations, from any state.</summary>
    public ArraySegment<int>[] SourcesOf => field ??= Demands == 0 ? new ArraySegment<int>[_classes.Count] : Make(Sources);

    /// <summary>Whether the operations of a class lead to <see cref="Bottom"/> from every state.</summary>
    public virtual bool IsJunk(int kind) => Bottom >= 0 && _classes[kind].Rule == StepRule.Always && _classes[kind].Next == Bottom;

    /// <summary>Whether a state may lead to a demand without any of its sources.</summary>
    public virtual bool CanLeadTo(int state, int demand) => true;

    /// <summary>Performs a step whose rule is <see cref="StepRule.Computed"/>.</summary>
    /// <returns>The next state; -1 if the step is not legal.</returns>
    public int Step(int state, int kind)
    {
        long place = ((long)state * _classes.Count) + kind;
        if (place >= _table.Length) return StepOutside(state, kind, place);
        int known = _table[place];
        if (known == Unknown) _table[place] = known = Compute(state, _classes[kind].Detail) + Shift;
        return known - Shift;
    }

    /// <summary>Returns the demand of a class's operations; -1 for none.</summary>
    protected virtual int Demand(int kind) => -1;

    /// <summary>Returns the demands that may be met after an operation of a class.</summary>
    protected virtual ArraySegment<int> Sources(int kind) => [];

    /// <summary>Computes a step.</summary>
    protected virtual int Compute(int state, int detail) => throw new InvalidOperationException("this model computes no steps");

    // The table is for pairs that occur often. If there are very many states and classes, most pairs never occur, so a dictionary is
    // smaller.
    private int StepOutside(int state, int kind, long place)
    {
        if (place < TableMax)
        {
            Array.Resize(ref _table, (int)Math.Min(TableMax, Math.Max(2 * place, 64)));
            return Step(state, kind);
        }

        if (_computed.TryGetValue(place, out int next)) return next;
        next = Compute(state, _classes[kind].Detail);
        _computed.Add(place, next);
        return next;
    }

    private T[] Make<T>(Func<int, T> make) => [.. Enumerable.Range(0, _classes.Count).Select(make)];

    /// <summary>Returns the number of a class, and adds the class if it is new.</summary>
    protected int Number(StepClass kind)
    {
        if (_numbers.TryGetValue(kind, out int number)) return number;
        _numbers.Add(kind, number = _classes.Count);
        _classes.Add(kind);
        return number;
    }
}

/// <summary>The common properties of operations that do the same and had the same result.</summary>
/// <param name="Rule">The rule for when the operations are legal.</param>
/// <param name="Needs">The state that the rules <see cref="StepRule.If"/> and <see cref="StepRule.Unless"/> name.</param>
/// <param name="Next">The state that <see cref="StepRule.If"/> and <see cref="StepRule.Always"/> lead to.</param>
/// <param name="Detail">The automaton's number for an operation whose rule is <see cref="StepRule.Computed"/>.</param>
/// <param name="IsRead">Whether the operations never change the state.</param>
internal readonly record struct StepClass(StepRule Rule, int Needs, int Next, int Detail, bool IsRead)
{
    public static StepClass Read(int state) => new(StepRule.If, state, state, 0, IsRead: true);

    public static StepClass Set(int state) => new(StepRule.Always, -1, state, 0, IsRead: false);

    public static StepClass Swap(int needs, int next) => new(StepRule.If, needs, next, 0, IsRead: needs == next);

    public static StepClass ReadUnless(int state) => new(StepRule.Unless, state, -1, 0, IsRead: true);

    public static StepClass Compute(int detail, bool isRead) => new(StepRule.Computed, -1, -1, detail, isRead);
}

/// <summary>The rule for when a step is legal, and to which state it leads.</summary>
internal enum StepRule
{
    /// <summary>The step is legal in every state, and always leads to the same one.</summary>
    Always,

    /// <summary>The step is legal in only one state.</summary>
    If,

    /// <summary>The step is legal in all states except one, and doesn't change the state.</summary>
    Unless,

    /// <summary>The automaton computes the step.</summary>
    Computed,
}
