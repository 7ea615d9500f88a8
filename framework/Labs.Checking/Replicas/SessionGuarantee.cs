namespace Labs.Checking.Replicas;

/// <summary>What a replicated store promises each client, even if the client talks to a different replica each time.</summary>
/// <remarks>A <i>session</i> is the sequence of one client's operations. The first four guarantees are from Terry et al., <i>Session
/// Guarantees for Weakly Consistent Replicated Data</i>, 1994, section 3. They are checked by comparing <i>stamps</i>, the numbers with
/// which the store orders the puts of a key, so the fifth requires these stamps to be consistent.</remarks>
public enum SessionGuarantee
{
    /// <summary>A get returns the value of the session's last put to the key, or of a later put.</summary>
    ReadYourWrites,

    /// <summary>A get never returns an older value than an earlier get of the same key in the same session.</summary>
    MonotonicReads,

    /// <summary>A session that sees a put also sees what the same writer had put before.</summary>
    MonotonicWrites,

    /// <summary>A session that sees a put also sees what its writer had seen before.</summary>
    WritesFollowReads,

    /// <summary>No two puts of a key have the same stamp, a put's stamp is higher than all stamps of the key that its session had seen, and
    /// a get returns the value and the stamp of the same put.</summary>
    HonestStamps,
}
