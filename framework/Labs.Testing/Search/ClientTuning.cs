namespace Labs.Testing;

/// <summary>The tuning values with which a <i>search</i> (a scenario with random steps) generates its clients' input
/// (<see cref="KeyValueGenerator"/>) and the faults around their operations (<see cref="ClientMoves{TClient}"/>).</summary>
/// <remarks>
/// <para>Values are probabilities in percent, unless the name says otherwise. From an array, the search picks one entry at random, usually
/// for a whole trial or a <i>round</i> (a group of steps). So <c>[0, 0, 5, 20]</c> switches a feature off in half of the rounds, and gives
/// it 5 % or 20 % in the others.</para>
/// <para>Changing a value changes the steps that seeds generate, and so how often the searches find each bug.</para>
/// </remarks>
internal static class ClientTuning
{
    // The share of trials whose keys are edge-case strings (UnusualTexts). Finds keys that are encoded, compared or split wrongly.
    public const int UnusualKeys = 25;

    // The number of such strings in a pool of values that has more than two (see TwoValues).
    public const int UnusualValueCount = 3;

    // The share of trials in which each write gets a fresh value (apart from OldValue), to show which operation was lost or repeated. The
    // other trials take their values from a small pool, which finds servers that recognize duplicates by their content.
    public const int UniqueValues = 60;

    // The chance that this pool has just two values.
    public const int TwoValues = 60;

    // The chance that an operation picks its key afresh, instead of reusing the last key. Most bugs need several operations on one key.
    public const int OtherKey = 40;

    // The most operations per round that begin in the middle of other work (see Race).
    public const int RacesMax = 6;

    // The chance that a message on a slow link is delayed. Some must be on time, or none would overtake the delayed ones.
    public const int LateOnSlowLink = 70;

    // These two shape a forced retry: a client loses the reply to an operation, and is cut off for a while. RetryOfWrite is the chance
    // that this operation is a write, which a faulty server may execute twice. A retried get may instead receive another operation's
    // answer. OperationBeforeRetry is the chance that another client begins an extra operation before the retry.
    public const int RetryOfWrite = 75;
    public const int OperationBeforeRetry = 50;

    // A client's fault is chosen in this order, and each percentage applies to the cases that are left:
    // 1. A restart, which finds request numbers that begin again after a restart.
    // 2. A jump of the client's clock by one of JumpSeconds, which finds request numbers that come from the time of day.
    // 3. Any fault of a node.
    public const int ClientRestarts = 40;
    public const int ClientClockJumps = 50;
    public static readonly int[] JumpSeconds = [-3600, -1, 3600];

    // A trial starts with few keys, so that operations conflict. NewKey is the chance that a write adds a key, which finds copies of the
    // data that miss a key.
    public static readonly int[] PlainKeyCounts = [1, 1, 1, 2, 3];
    public static readonly int[] UnusualKeyCounts = [1, 2, 4];
    public static readonly int[] NewKey = [0, 0, 15, 50];

    // The chance that a put restores an earlier value of its key. Finds servers that skip a put because its value seems unchanged.
    public static readonly int[] OldValue = [0, 0, 40];

    // The chance of a fault at each point where a step can be interrupted, such as just before a message arrives, and the most such faults
    // per round. Too many faults would keep the service from doing anything.
    public static readonly int[] FaultsPerMille = [0, 0, 15, 40, 100];
    public static readonly int[] FaultCounts = [1, 2, 4, 8];

    // The chance that another operation begins just before a message arrives. Finds state that changes during an await.
    public static readonly int[] Race = [0, 0, 5, 20];

    // The chance that a client loses a reply and is cut off. Finds duplicate detection that doesn't survive what happens before the retry.
    public static readonly int[] LostAnswer = [0, 0, 0, 15];

    // The chance that an old request arrives again, just before a new one of the same type. Finds handlers that mistake it for a new one.
    public static readonly int[] EarlierRequest = [0, 0, 10, 100];

    // The number of old messages that are delivered together between steps, and how many of the latest messages each is chosen from.
    public static readonly int[] OldMessageCounts = [1, 2, 3];
    public static readonly int[] OldMessageAges = [30, 150, 600];

    // The chance that a reply is held back and its request duplicated, so that the caller gets the reply to the copy. Finds handlers that
    // answer a repeated request differently, and callers that misread that answer.
    public static readonly int[] ReplyToCopy = [0, 0, 0, 25];

    // The longest delay on a slow link, and the number of messages that it delays. Produces replies that arrive after their caller has
    // given up or moved on.
    public static readonly int[] SlowLinkMilliseconds = [8, 40, 150, 450, 1500];
    public static readonly int[] SlowLinkMessages = [2, 5, 12];

    // The longest wait between two steps, as a percentage of the time after which a usual solution gives up on another node
    // (RandomFaults.Timeout).
    public static readonly int[] WaitPercents = [5, 30, 30, 150, 300];
}
