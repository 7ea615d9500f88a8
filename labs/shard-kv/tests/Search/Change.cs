namespace Labs.ShardKvLab.Tests;

/// <summary>A change of the configuration (the assignment of shards to groups of servers): a group joins, leaves, or gets a
/// shard.</summary>
/// <remarks>A change can both be carried out by the student's controller and predict its own result, so that the tests can compare the two.
/// Changes are compared by value.</remarks>
internal abstract record Change(Group Group)
{
    /// <summary>Predicts the configuration after this change. If there is nothing to change, it returns
    /// <paramref name="before"/>.</summary>
    public abstract Configuration After(Configuration before);

    /// <summary>Asks the student's controller to carry out this change.</summary>
    public abstract Task RunOnAsync(Controller controller);

    /// <summary>Whether no configuration can satisfy both changes, so that their controllers could undo each other's work
    /// forever.</summary>
    /// <remarks>That is the case if they move the same shard to different groups, or if a group leaves while it joins or gets a
    /// shard.</remarks>
    public bool Contradicts(Change other) => (this, other) switch
    {
        (Move one, Move two) => one.Shard == two.Shard && one.Group != two.Group,
        _ => Group == other.Group && (this is Leave) != (other is Leave),
    };

    internal sealed record Join(Group Group) : Change(Group)
    {
        public override Configuration After(Configuration before) => before.With(Group.Contract);

        public override Task RunOnAsync(Controller controller) => controller.JoinAsync(Group);

        public override string ToString() => $"the join of {Group}";
    }

    internal sealed record Leave(Group Group) : Change(Group)
    {
        // The last group can't leave, and Without would throw.
        public override Configuration After(Configuration before) => before.Groups.Count > 1 ? before.Without(Group.Id) : before;

        public override Task RunOnAsync(Controller controller) => controller.LeaveAsync(Group);

        public override string ToString() => $"the leave of {Group}";
    }

    internal sealed record Move(int Shard, Group Group) : Change(Group)
    {
        public override Configuration After(Configuration before) => before.WithOwner(Shard, Group.Id);

        public override Task RunOnAsync(Controller controller) => controller.MoveAsync(Shard, Group);

        public override string ToString() => $"the move of shard {Shard} to {Group}";
    }
}
