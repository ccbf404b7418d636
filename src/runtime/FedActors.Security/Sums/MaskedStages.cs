namespace FedActors.Security.Sums;

/// <summary>
/// Tracks one masked attempt: the current stage, the request sent to each slot, and the replies that are outstanding.
/// </summary>
internal sealed class MaskedStages
{
    private readonly SortedSet<int> _expected = [];
    private readonly HashSet<int> _taking = [];
    private readonly HashSet<int> _away = [];
    private readonly Dictionary<int, SecAggAsk> _asks = [];

    /// <summary>The stage whose replies are being collected.</summary>
    public SecAggStage Stage { get; private set; }

    public Instant BeganAt { get; private set; }

    /// <summary>Whether enough replies have arrived to end the signing or revealing stage.</summary>
    public bool HasEnough { get; set; }

    /// <summary>Whether the stage has run past its timeout because too few replies arrived.</summary>
    public bool IsOverdue { get; set; }

    /// <summary>Whether a transition between stages is in progress.</summary>
    public bool IsBusy { get; set; }

    /// <summary>The slots that have not replied in this stage, in ascending order.</summary>
    public IReadOnlyCollection<int> Expected => _expected;

    /// <summary>The number of replies that are being validated.</summary>
    public int Taking => _taking.Count;

    /// <summary>Whether no replies are outstanding or being validated.</summary>
    public bool IsSettled => !IsBusy && _expected.Count == 0 && _taking.Count == 0;

    public void Begin(SecAggStage stage, IEnumerable<int> slots, Instant now)
    {
        (Stage, BeganAt, IsBusy, HasEnough, IsOverdue) = (stage, now, false, false, false);
        _expected.Clear();
        _taking.Clear();
        _away.Clear();
        _asks.Clear();
        _expected.UnionWith(slots);
    }

    /// <summary>Records the request sent to a slot in this stage.</summary>
    public void Ask(int slot, SecAggAsk ask) => _asks[slot] = ask;

    /// <summary>Returns the request sent to a slot in this stage, or null in stage 0 and for unknown slots.</summary>
    public SecAggAsk? AskOf(int slot) => _asks.GetValueOrDefault(slot);

    /// <summary>
    /// Marks a reply as received. Returns false if no reply is expected from the given slot in the given stage.
    /// </summary>
    public bool StartTaking(int slot, SecAggStage stage) =>
        stage == Stage && !IsBusy && _expected.Remove(slot) && _taking.Add(slot);

    /// <summary>Marks a reply as validated.</summary>
    public void EndTaking(int slot) => _taking.Remove(slot);

    /// <summary>Stops waiting for a slot's reply. Waiting resumes if its client reconnects.</summary>
    public void Forget(int slot)
    {
        if (_expected.Remove(slot))
        {
            _away.Add(slot);
        }
    }

    /// <summary>
    /// Resumes waiting for a slot whose client disconnected during this stage. Returns false if no reply is needed from that
    /// client.
    /// </summary>
    public bool ComeBack(int slot) => !IsBusy && _away.Remove(slot) && _expected.Add(slot);

    /// <summary>Stops waiting for replies from all slots, even if their clients reconnect later.</summary>
    public void ForgetAll()
    {
        _expected.Clear();
        _away.Clear();
    }
}
