namespace Labs.Checking.Search;

/// <summary>A model compiled for the operations of one key.</summary>
/// <remarks>
/// <para>States are numbered from 0, and equal operations form a <i>class</i>, such as all gets that returned "a". States that no operation
/// can distinguish count as one, so that the search visits them only once.</para>
/// <para>An automaton may also describe <i>demands</i>, with which <see cref="LookAhead"/> sees dead ends early. For example, the gets
/// that returned "a" have the demand that the value is "a", and a put of "a" <i>produces</i> that demand.</para>
/// </remarks>
internal abstract class Automaton
{
    /// <summary>Stands for the next state of a step that is not legal.</summary>
    public const int Illegal = -1;

    /// <summary>Stands for the demand of a class that has none.</summary>
    public const int NoDemand = -1;

    // The table stores each next state plus TableOffset. So even Illegal differs from the 0 of a new entry.
    private const int NotComputed = 0;
    private const int TableOffset = 2;
    private const int TableMax = 1 << 22;

    private readonly Dictionary<StepClass, int> _numbers = [];
    private readonly List<StepClass> _classes = [];

    // The computed steps, by a place for each state and class: the first TableMax places are in the table, the others in the dictionary.
    private readonly Dictionary<long, int> _computed = [];
    private int[] _table = [];

    public int Initial { get; protected init; }

    /// <summary>The state that allows only what every other state allows, too; -1 if there is none.</summary>
    /// <remarks>So a legal order stays legal without an operation that leads to this state.</remarks>
    public int UnobservedState { get; protected init; } = -1;

    /// <summary>The bytes that the automaton has reserved for its states.</summary>
    public long Reserved { get; protected set; }

    /// <summary>The number of each operation's class.</summary>
    public int[] ClassOf { get; protected init; } = [];

    public IReadOnlyList<StepClass> Classes => _classes;

    /// <summary>The number of demands, which are numbered from 0. With none, the search doesn't look ahead.</summary>
    /// <remarks>The look-ahead checks only the first two that nothing can produce. So those that must be met soonest should come
    /// first.</remarks>
    public int DemandCount { get; protected init; }

    /// <summary>The demand of each class's operations, or <see cref="NoDemand"/>.</summary>
    public int[] DemandOf => field ??= DemandCount == 0 ? ForEachClass(_ => NoDemand) : ForEachClass(Demand);

    /// <summary>For each class, the demands that may be met after one of its operations, from any state.</summary>
    public ArraySegment<int>[] ProducedBy => field ??= DemandCount == 0 ? new ArraySegment<int>[_classes.Count] : ForEachClass(Produces);

    /// <summary>Whether the operations of a class lead to <see cref="UnobservedState"/> from every state.</summary>
    public virtual bool IsUnobservedWrite(int classId) =>
        UnobservedState >= 0 && _classes[classId].Rule == StepRule.Always && _classes[classId].Next == UnobservedState;

    /// <summary>Whether a state may lead to a demand without any operation that produces it.</summary>
    public virtual bool CanLeadTo(int state, int demand) => true;

    /// <summary>Performs a step whose rule is <see cref="StepRule.Computed"/>.</summary>
    /// <returns>The next state, or <see cref="Illegal"/>.</returns>
    public int Step(int state, int classId)
    {
        long place = ((long)state * _classes.Count) + classId;
        if (place >= _table.Length) return StepBeyondTable(state, classId, place);
        int known = _table[place];
        if (known == NotComputed) _table[place] = known = Compute(state, _classes[classId].Detail) + TableOffset;
        return known - TableOffset;
    }

    /// <summary>Returns the demand of a class's operations, or <see cref="NoDemand"/>.</summary>
    protected virtual int Demand(int classId) => NoDemand;

    /// <summary>Returns the demands that may be met after an operation of a class.</summary>
    protected virtual ArraySegment<int> Produces(int classId) => [];

    /// <summary>Returns the next state, or <see cref="Illegal"/>. It is called at most once for each state and class.</summary>
    protected virtual int Compute(int state, int detail) => throw new InvalidOperationException("this model computes no steps");

    // The table is for pairs that occur often. If there are very many states and classes, most pairs never occur, so a dictionary is
    // smaller.
    private int StepBeyondTable(int state, int classId, long place)
    {
        if (place < TableMax)
        {
            Array.Resize(ref _table, (int)Math.Min(TableMax, Math.Max(2 * place, 64)));
            return Step(state, classId);
        }

        if (_computed.TryGetValue(place, out int next)) return next;
        next = Compute(state, _classes[classId].Detail);
        _computed.Add(place, next);
        return next;
    }

    private T[] ForEachClass<T>(Func<int, T> make) => [.. Enumerable.Range(0, _classes.Count).Select(make)];

    /// <summary>Returns the number of a class, and adds the class if it is new.</summary>
    protected int Number(StepClass stepClass)
    {
        if (_numbers.TryGetValue(stepClass, out int number)) return number;
        _numbers.Add(stepClass, number = _classes.Count);
        _classes.Add(stepClass);
        return number;
    }
}

/// <summary>The common properties of operations that do the same and had the same result.</summary>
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

    Computed,
}
