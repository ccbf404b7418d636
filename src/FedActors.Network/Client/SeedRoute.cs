namespace FedActors.Network.Client;

/// <summary>
/// Which seed to dial next and how long to wait before: around the list with waits that double with each round, and at once where a seed
/// names the leader.
/// </summary>
/// <param name="jitter">Numbers in [0, 1), so that a thousand nodes do not dial at the same moment.</param>
internal sealed class SeedRoute(Func<double> jitter)
{
    /// <summary>The most seeds remembered; more that are learned are passed over.</summary>
    public const int SeedsMax = 64;

    /// <summary>
    /// How long to wait where no seed lets the node in and one of them because of the certificate's time: until a renewed kit lies on the
    /// disk, or that seed's clock is set.
    /// </summary>
    public static readonly TimeSpan CertificateWait = TimeSpan.FromSeconds(30);

    // Two seeds that each call the other leader must not be dialled in a tight loop.
    private const int HopsMax = 3;

    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskedWaitMax = TimeSpan.FromSeconds(30);

    // Eight times the usual patience: a seed that ten thousand nodes dial at once has answered them all within that time.
    private const int DoublingsMax = 3;

    // A session shorter than this does not make the waits short again: a seed that dies of each welcome is not to be hammered.
    private static readonly TimeSpan LastingSession = TimeSpan.FromSeconds(0.5);

    // Longer than a leader's lease lasts: then another seed leads, and names itself.
    private static readonly TimeSpan HangingMax = TimeSpan.FromSeconds(5);

    private readonly List<Uri> _seeds = [];

    // Who has refused in a way that it will not change by itself, and why; until it says something else, or any seed lets the node in.
    private readonly Dictionary<Uri, string> _against = [];
    private (Uri Seed, long Until)? _hanging;
    private Uri? _named;
    private TimeSpan _asked;
    private int _next;
    private int _dials;
    private int _hops;
    private int _unanswered;

    public IReadOnlyList<Uri> Seeds
    {
        get
        {
            lock (_seeds)
            {
                return [.. _seeds];
            }
        }
    }

    /// <summary>
    /// How many times the usual a seed may take to answer. It doubles each time that no seed has answered at all: where thousands dial a seed at once, each is
    /// answered late, and if all gave up and began anew, none would ever be let in.
    /// </summary>
    public int Patience
    {
        get
        {
            lock (_seeds)
            {
                return 1 << Math.Min(_unanswered / Math.Max(1, _seeds.Count), DoublingsMax);
            }
        }
    }

    /// <summary>Adds seeds; what is no https address or already known is passed over.</summary>
    public void Learn(IEnumerable<string> addresses)
    {
        lock (_seeds)
        {
            foreach (string address in addresses)
            {
                if (_seeds.Count < SeedsMax && Parse(address) is { } seed && !_seeds.Contains(seed))
                {
                    _seeds.Add(seed);
                }
            }
        }
    }

    public (Uri Seed, TimeSpan Wait) Next()
    {
        if (_named is { } leader && _hops < HopsMax)
        {
            (_named, _asked) = (null, TimeSpan.Zero);
            _hops++;
            return (leader, TimeSpan.Zero);
        }

        lock (_seeds)
        {
            TimeSpan wait = Wait();
            (_named, _asked, _hops) = (null, TimeSpan.Zero, 0);
            _dials++;
            _next %= _seeds.Count;
            _next = Hangs(_seeds[_next]) ? (_next + 1) % _seeds.Count : _next;
            return (_seeds[_next++], wait);
        }
    }

    /// <summary>A dial has ended without a welcome or a refusal.</summary>
    /// <param name="isLate">Whether the seed took longer than it may, rather than being gone.</param>
    public void Failed(bool isLate)
    {
        lock (_seeds)
        {
            _unanswered = isLate ? _unanswered + 1 : 0;
        }
    }

    /// <summary>A seed refused and said who leads, or how long to wait.</summary>
    public void Refused(string? leader, int? retryAfterMilliseconds)
    {
        Failed(isLate: false);
        _named = leader is not null && Parse(leader) is { } named && !Hangs(named) ? named : null;
        _asked = TimeSpan.FromMilliseconds(Math.Min(retryAfterMilliseconds ?? 0, AskedWaitMax.TotalMilliseconds));
    }

    /// <summary>
    /// Whether dialling on is in vain: no retry changes the refusal, and it is no single seed's opinion. One seed may have a clock that is
    /// wrong, an older or a wrong list of revoked certificates, or another release during an upgrade: what such things decide is final only
    /// when all seeds say so, and what the certificate's time decides is never final, because a kit can be renewed and a clock be set.
    /// </summary>
    public bool IsFinal(Uri seed, Refusal refusal)
    {
        lock (_seeds)
        {
            if (refusal.Retryable)
            {
                _against.Remove(seed);
                return false;
            }

            if (IsOfTheRun(refusal.Reason))
            {
                return true;
            }

            if (_seeds.Contains(seed))
            {
                _against[seed] = refusal.Reason;
            }

            if (_against.Count < _seeds.Count)
            {
                return false;
            }

            if (!_against.Values.Any(IsOfTime))
            {
                return true;
            }

            _asked = CertificateWait;
            return false;
        }
    }

    /// <summary>Whether a refusal is about the certificate's time, by the seed's clock.</summary>
    public static bool IsOfTime(string reason) => reason is Reasons.CertificateExpired or Reasons.CertificateNotYetValid;

    /// <summary>A seed has let the node in: what others said before is to be asked anew.</summary>
    public void Welcomed()
    {
        lock (_seeds)
        {
            _against.Clear();
            _unanswered = 0;
        }
    }

    /// <summary>A session ended: begin behind its seed, which is probably gone.</summary>
    /// <param name="isFarewell">Whether the seed has said that it stops: another one takes over at this moment, and is dialled at once.</param>
    /// <param name="isSilent">Whether the seed's process hangs: the others may name it the leader for as long as its lease lasts, and it would take a dial that nobody answers.</param>
    public void Lost(Uri seed, TimeSpan lasted, bool isFarewell = false, bool isSilent = false)
    {
        lock (_seeds)
        {
            _hanging = isSilent ? (seed, Environment.TickCount64 + (long)HangingMax.TotalMilliseconds) : null;
            _next = _seeds.IndexOf(seed) + 1;
            _hops = 0;
            if (lasted >= LastingSession)
            {
                // The first dial after a session waits the first wait, not none, unless it goes to another seed that is known to be needed.
                _dials = isFarewell && _seeds.Count > 1 ? 0 : 1;
            }
        }
    }

    private bool Hangs(Uri seed) => _hanging is { } hanging && hanging.Seed == seed && Environment.TickCount64 < hanging.Until && _seeds.Count > 1;

    public static Uri? Parse(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out Uri? seed) && seed.Scheme == Uri.UriSchemeHttps && seed.UserInfo.Length == 0
            ? new Uri(seed.GetLeftPart(UriPartial.Authority))
            : null;

    /// <summary>What the store that all seeds share has decided, and not one seed by its own files or clock.</summary>
    private static bool IsOfTheRun(string reason) =>
        reason is Reasons.Superseded or Reasons.RunEnded or Reasons.UnknownRun or Reasons.SiteNumberTaken;

    private TimeSpan Wait()
    {
        if (_dials == 0)
        {
            return TimeSpan.Zero;
        }

        // One round around the list, then twice the wait: with three seeds the third is asked after three short waits.
        int rounds = Math.Min((_dials - 1) / _seeds.Count, 16);
        TimeSpan wait = FirstWait * (1 << rounds);
        wait = (wait < WaitMax ? wait : WaitMax) * Patience * (0.5 + jitter());
        return wait > _asked ? wait : _asked;
    }
}
