namespace FedActors.Security.Sums;

/// <summary>
/// The book of one masked attempt: which stage it is at, who is expected to answer in it, who has, and what each was asked.
/// </summary>
internal sealed class MaskedStages
{
    private readonly SortedSet<int> _expected = [];
    private readonly HashSet<int> _taking = [];
    private readonly HashSet<int> _away = [];
    private readonly Dictionary<int, SecAggAsk> _asks = [];

    /// <summary>The stage whose answers are awaited.</summary>
    public SecAggStage Stage { get; private set; }

    public Instant BeganAt { get; private set; }

    /// <summary>Whether what has come in this stage, one of the last two, is enough to end it.</summary>
    public bool HasEnough { get; set; }

    /// <summary>Whether the stage has lasted longer than its time, because too little had come.</summary>
    public bool IsOverdue { get; set; }

    /// <summary>Whether the end of the present stage is being worked on, or its begin.</summary>
    public bool IsBusy { get; set; }

    /// <summary>Slots that have not answered in this stage, in rising order.</summary>
    public IReadOnlyCollection<int> Expected => _expected;

    /// <summary>Answers that are being looked at.</summary>
    public int Taking => _taking.Count;

    /// <summary>Whether nobody is awaited any more.</summary>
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

    /// <summary>Notes what a slot is asked in this stage.</summary>
    public void Ask(int slot, SecAggAsk ask) => _asks[slot] = ask;

    /// <summary>What a slot was asked in this stage; null for stage 0 and for strangers.</summary>
    public SecAggAsk? AskOf(int slot) => _asks.GetValueOrDefault(slot);

    /// <summary>An answer has come; false if none is awaited from that slot in that stage.</summary>
    public bool StartTaking(int slot, SecAggStage stage) =>
        stage == Stage && !IsBusy && _expected.Remove(slot) && _taking.Add(slot);

    /// <summary>An answer was looked at.</summary>
    public void EndTaking(int slot) => _taking.Remove(slot);

    /// <summary>That slot will not answer, unless it comes back.</summary>
    public void Forget(int slot)
    {
        if (_expected.Remove(slot))
        {
            _away.Add(slot);
        }
    }

    /// <summary>A slot that was forgotten in this stage can answer after all; false if nothing is awaited from it.</summary>
    public bool ComeBack(int slot) => !IsBusy && _away.Remove(slot) && _expected.Add(slot);

    /// <summary>Nobody is awaited any more, whoever comes back.</summary>
    public void ForgetAll()
    {
        _expected.Clear();
        _away.Clear();
    }

    /// <summary>Whether that slot is awaited, or its answer is being looked at.</summary>
    public bool Awaits(int slot) => _expected.Contains(slot) || _taking.Contains(slot);
}
