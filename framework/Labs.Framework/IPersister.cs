namespace Labs.Framework;

/// <summary>A node's disk, for the data that must survive a crash. A crash erases everything else.</summary>
/// <remarks>
/// <para>The disk holds one state, which is a record, and one snapshot, which is plain bytes. The Raft paper calls this stable storage
/// (figure 2: "Updated on stable storage before responding to RPCs").</para>
/// <para>A save is atomic: after a crash you find either all of it or the previous save. It is durable when the call returns.</para>
/// </remarks>
public interface IPersister
{
    /// <summary>Returns the state that was saved last.</summary>
    /// <returns>A copy of the state, or <see langword="null"/> if nothing was ever saved.</returns>
    /// <exception cref="MessageException">The saved state is not a <typeparamref name="T"/>, or the type has a member that can't be
    /// serialized.</exception>
    T? Load<T>()
        where T : class;

    /// <summary>Saves a state in place of the previous state, and leaves the snapshot unchanged.</summary>
    /// <param name="state">A record. The rules for messages apply: see <see cref="IRequest{TReply}"/>.</param>
    /// <exception cref="MessageException">The state's type has a member that can't be serialized.</exception>
    void Save<T>(T state)
        where T : class;

    /// <summary>Saves a state and a snapshot together. After a crash you find both or neither.</summary>
    /// <param name="state">A record. The rules for messages apply: see <see cref="IRequest{TReply}"/>.</param>
    /// <param name="snapshot">The snapshot's bytes. They are copied.</param>
    /// <exception cref="MessageException">The state's type has a member that can't be serialized.</exception>
    void Save<T>(T state, ReadOnlyMemory<byte> snapshot)
        where T : class;

    /// <summary>The snapshot that was saved last, or empty if there is none.</summary>
    ReadOnlyMemory<byte> Snapshot { get; }

    /// <summary>The size of the saved state in bytes, without the snapshot. 0 if nothing was saved.</summary>
    /// <remarks>The size counts content, not encoded bytes: 8 for a number or an enum; 4 plus the length for bytes and for a string in
    /// UTF-8; 4 plus its elements for a collection.</remarks>
    long Size { get; }
}
