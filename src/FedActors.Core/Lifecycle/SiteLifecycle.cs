namespace FedActors.Core.Lifecycle;

/// <summary>
/// The pure state machine for all runs at one site. It decides which addresses the node follows, when a run is reviewed, and
/// which runs have a place. Places go to runs in the order of arrival, so nodes with the same limit join the same runs.
/// </summary>
/// <param name="runsMax">The value of <c>node.runs-max</c>.</param>
internal sealed class SiteLifecycle(int runsMax)
{
    /// <summary>The number of addresses that a node follows at once. Declined and waiting runs count too.</summary>
    public const int AddressesMax = 512;

    /// <summary>
    /// The time until a declined run is reviewed again, and until an address is followed again after a failure.
    /// </summary>
    public static readonly TimeSpan Retry = TimeSpan.FromSeconds(10);

    /// <summary>The time that a run gets to claim its place before later runs may take it.</summary>
    public static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(1);

    /// <summary>The time until an address that is still listed is followed again. Its run may have been resumed.</summary>
    public static readonly TimeSpan Rejoin = TimeSpan.FromMilliseconds(200);

    private readonly List<Entry> _entries = [new Entry("")];
    private SiteInput.Listed? _listed;

    /// <summary>The number of addresses that the machine remembers, including the default address.</summary>
    public int Count => _entries.Count;

    public SiteStage StageAt(string address) => Find(address)?.Stage ?? SiteStage.Ended;

    /// <summary>Processes one input and appends the resulting effects. The first input also starts the default address.</summary>
    public void Take(Instant now, SiteInput input, List<SiteEffect> effects)
    {
        if (input is SiteInput.Listed listed)
        {
            OnListed(now, listed);
        }
        else if (input is SiteInput.At addressed && Find(addressed.Address) is { } entry)
        {
            Take(now, entry, addressed, effects);
        }

        // A followed address is kept even if the list omits it, because a new leader may not know all runs yet.
        _entries.RemoveAll(each => each is { Rest: not null, Address.Length: > 0 } && !_listed!.Addresses.Contains(each.Address));
        var clock = new LifecycleClock(now);
        foreach (Entry each in _entries.ToArray())
        {
            Proceed(clock, each, effects);
        }

        if (clock.NextDue is { } due)
        {
            effects.Add(new SiteEffect.StartTimer(due));
        }
    }

    private void OnListed(Instant now, SiteInput.Listed listed)
    {
        // If the places are too few, the run at the default address comes first, as on nodes that started earlier.
        TimeSpan rest = _listed is null && listed.Addresses.Count >= runsMax ? HeadStart : TimeSpan.Zero;
        _listed = listed;
        foreach (string address in listed.Addresses.Where(address => Find(address) is null && Count < AddressesMax))
        {
            _entries.Add(new Entry(address) { Since = now, Rest = rest });
        }
    }

    private void Take(Instant now, Entry entry, SiteInput.At input, List<SiteEffect> effects)
    {
        switch (input)
        {
            case SiteInput.Offered offer when offer != entry.Offer || IsDue(now, entry):
                // The next run at an address lines up behind the runs that are already waiting for a place.
                entry.IsInLine &= entry.Offer is null || entry.Offer.Run == offer.Run;
                entry.Offer = offer;
                Move(now, entry, SiteStage.UnderReview, isInLine: true);
                effects.Add(new SiteEffect.Review(entry.Address, HasPlace(now, entry)));
                break;
            case SiteInput.Decided decided when entry.Offer is not null:
                SiteStage stage = decided.Decision switch
                {
                    Acceptance.Considering => SiteStage.Offered,
                    Acceptance.Waiting => SiteStage.UnderReview,
                    Acceptance.Declined => SiteStage.Declined,
                    _ => entry.Stage == SiteStage.TakingPart ? SiteStage.TakingPart : SiteStage.Accepted,
                };
                Move(now, entry, stage, decided is { Decision: Acceptance.Accepted } or { Cause: DeclineCause.Busy },
                    decided.Cause);
                break;
            case SiteInput.Joined when entry.Stage == SiteStage.Accepted:
                entry.Stage = SiteStage.TakingPart;
                break;
            case SiteInput.RunEnded:
                (entry.Stage, entry.Offer, entry.IsInLine) = (SiteStage.Ended, null, false);
                break;
            case SiteInput.Left left:
                _entries[_entries.IndexOf(entry)] =
                    new Entry(entry.Address) { Since = now, Rest = left.HasFailed ? Retry : Rejoin };
                break;
        }
    }

    private void Proceed(LifecycleClock clock, Entry entry, List<SiteEffect> effects)
    {
        if (entry.Rest is { } rest && (rest == TimeSpan.Zero || clock.HasPassed(entry.Since, rest)))
        {
            entry.Rest = null;
            effects.Add(new SiteEffect.Follow(entry.Address));
            if (entry.Address.Length > 0)
            {
                Move(clock.Now, entry, SiteStage.Offered, isInLine: true);
            }
        }
        else if (Computes(entry) && Ahead(entry).Count(Computes) >= runsMax)
        {
            Move(clock.Now, entry, SiteStage.Declined, isInLine: true, DeclineCause.Busy);
            effects.Add(new SiteEffect.Yield(entry.Address));
        }
    }

    private bool IsDue(Instant now, Entry entry) => entry switch
    {
        { Stage: SiteStage.Offered } => true,
        { Cause: DeclineCause.Busy } => HasPlace(now, entry),
        { Cause: not (null or DeclineCause.Rejected) } => now - entry.Since >= Retry,
        _ => false,
    };

    /// <summary>A waiting run holds no place, even if its review hangs, unless it waits for a place at this site.</summary>
    private bool HasPlace(Instant now, Entry entry) => Ahead(entry)
        .Count(other => other.Cause == DeclineCause.Busy || !Waits(other) || now - other.Since < HeadStart) < runsMax;

    private bool Computes(Entry entry) => entry.IsAccepted && !Waits(entry);

    private bool Waits(Entry entry) => _listed?.Waiting.Contains(entry.Address) == true;

    private IEnumerable<Entry> Ahead(Entry entry) => _entries.TakeWhile(other => other != entry).Where(other => other.IsInLine);

    private Entry? Find(string address) => _entries.Find(entry => entry.Address == address);

    private void Move(Instant now, Entry entry, SiteStage stage, bool isInLine, DeclineCause? cause = null)
    {
        if (isInLine && !entry.IsInLine)
        {
            _entries.Remove(entry);
            _entries.Add(entry);
        }

        entry.Since = (stage, cause) == (entry.Stage, entry.Cause) ? entry.Since : now;
        (entry.Stage, entry.Cause, entry.IsInLine) = (stage, cause, isInLine);
    }

    private sealed class Entry(string address)
    {
        public string Address => address;

        public SiteInput.Offered? Offer { get; set; }

        public SiteStage Stage { get; set; } = SiteStage.Ended;

        public DeclineCause? Cause { get; set; }

        public Instant Since { get; set; }

        /// <summary>Whether the run has a place or waits for one.</summary>
        public bool IsInLine { get; set; }

        /// <summary>How long after <see cref="Since"/> to follow the address; null while it is followed.</summary>
        public TimeSpan? Rest { get; set; } = TimeSpan.Zero;

        public bool IsAccepted => Stage is SiteStage.Accepted or SiteStage.TakingPart;
    }
}
