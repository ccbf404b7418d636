namespace FedActors.Network.Client;

/// <summary>
/// Chooses which seed node to connect to next, and how long to wait first. It cycles through the seed nodes with exponential
/// backoff, and follows a redirect to the leader immediately.
/// </summary>
/// <param name="jitter">Returns random numbers in [0, 1), so that many nodes do not reconnect at the same moment.</param>
internal sealed class SeedRoute(Func<double> jitter)
{
    /// <summary>The maximum number of known seed nodes. Further addresses are ignored.</summary>
    public const int SeedsMax = 64;

    /// <summary>
    /// The retry delay if all seed nodes refuse the node and at least one reports that the certificate is expired or not yet
    /// valid. The delay allows time to renew the kit or correct the clock.
    /// </summary>
    public static readonly TimeSpan CertificateWait = TimeSpan.FromSeconds(30);

    // Limits redirects, so that two seed nodes that name each other as leader do not cause a tight loop.
    private const int HopsMax = 3;

    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskedWaitMax = TimeSpan.FromSeconds(30);

    // Timeouts grow to at most eight times their default, which gives a seed node enough time to answer ten thousand
    // simultaneous connections.
    private const int DoublingsMax = 3;

    // A session shorter than this does not reset the backoff. This avoids a tight reconnect loop if a seed node crashes after
    // every handshake.
    private static readonly TimeSpan LastingSession = TimeSpan.FromSeconds(0.5);

    // How long to avoid connecting to a hung seed node. This is longer than the lease duration, so another seed node will have
    // taken over by then.
    private static readonly TimeSpan HangingMax = TimeSpan.FromSeconds(5);

    private readonly List<Uri> _seeds = [];

    // The seed nodes that gave a non-retryable refusal, with the reason. An entry is cleared by a retryable response or by any
    // successful handshake.
    private readonly Dictionary<Uri, string> _against = [];
    private readonly Dictionary<Uri, Uri> _aliases = [];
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
    /// The multiplier for timeouts. It doubles whenever all seed nodes time out. Without it, thousands of nodes that connect at
    /// once would all time out and retry, and none would be admitted.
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

    /// <summary>Adds seed nodes, ignoring duplicates and invalid addresses.</summary>
    public void Learn(IEnumerable<string> addresses)
    {
        lock (_seeds)
        {
            foreach (string address in addresses)
            {
                if (_seeds.Count < SeedsMax && SeedUri.Parse(address) is { } seed && !_seeds.Contains(seed))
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

    /// <summary>Returns a seed node, followed by those to dial as well if it is slow.</summary>
    public IReadOnlyList<Uri> Candidates(Uri first)
    {
        lock (_seeds)
        {
            return [first, .. _seeds.Skip(_next).Concat(_seeds.Take(_next)).Where(seed => seed != first && !Hangs(seed))];
        }
    }

    /// <summary>Records the address that a seed node gives itself, which a site behind a port forwarding cannot reach.</summary>
    public void Alias(Uri dialled, string? advertised)
    {
        lock (_seeds)
        {
            if (SeedUri.Parse(advertised) is { } own && _seeds.Contains(own))
            {
                _aliases[own] = dialled;
            }
        }
    }

    /// <summary>Records a connection attempt that was neither accepted nor refused.</summary>
    /// <param name="isLate">Whether the seed node timed out, as opposed to being down.</param>
    public void Failed(bool isLate)
    {
        lock (_seeds)
        {
            _unanswered = isLate ? _unanswered + 1 : 0;
        }
    }

    /// <summary>Records a refusal, along with any leader address or retry delay that the refusal specifies.</summary>
    public void Refused(string? leader, int? retryAfterMilliseconds)
    {
        Failed(isLate: false);
        _named = leader is not null && SeedUri.Parse(leader) is { } named && !Hangs(named) ? named : null;
        _asked = TimeSpan.FromMilliseconds(Math.Min(retryAfterMilliseconds ?? 0, AskedWaitMax.TotalMilliseconds));
    }

    /// <summary>
    /// Whether a refusal is final. A single seed node can have a wrong clock, an outdated revocation list or a different
    /// release, so a refusal that could have such a cause is final only if all seed nodes refuse. A refusal because the
    /// certificate is expired or not yet valid is never final, since the kit can be renewed or the clock corrected.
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

            if (!_seeds.All(each => _against.ContainsKey(each) || _against.ContainsKey(_aliases.GetValueOrDefault(each, each))))
            {
                return false;
            }

            if (!_against.Values.Any(IsTemporary))
            {
                return true;
            }

            _asked = CertificateWait;
            return false;
        }
    }

    /// <summary>
    /// Whether time, a renewed kit or a repaired ingress (<see cref="DialFailure.LostCertificate"/>) can end it.
    /// </summary>
    public static bool IsTemporary(string reason) =>
        reason is Reasons.CertificateExpired or Reasons.CertificateNotYetValid or CertificateVerdict.Untrusted
            or Reasons.WrongRole;

    /// <summary>Records a successful handshake, which clears all earlier refusals.</summary>
    public void Welcomed()
    {
        lock (_seeds)
        {
            _against.Clear();
            _unanswered = 0;
        }
    }

    /// <summary>
    /// Records the end of a session. The next attempt starts with the next seed node in the list, because the session's seed
    /// node is probably down.
    /// </summary>
    /// <param name="isFarewell">
    /// Whether the seed node announced its shutdown. If so, another seed node is taking over, and the next attempt is made
    /// immediately.
    /// </param>
    /// <param name="isSilent">
    /// Whether the seed node has stopped responding. If so, it is skipped for a while, because the other seed nodes keep
    /// redirecting to it until its lease expires.
    /// </param>
    public void Lost(Uri seed, TimeSpan lasted, bool isFarewell = false, bool isSilent = false)
    {
        lock (_seeds)
        {
            _hanging = isSilent ? (seed, Environment.TickCount64 + (long)HangingMax.TotalMilliseconds) : null;
            _next = _seeds.IndexOf(seed) + 1;
            _hops = 0;
            if (lasted >= LastingSession)
            {
                // The first attempt after a session uses the initial delay, unless another seed node is known to be taking
                // over.
                _dials = isFarewell && _seeds.Count > 1 ? 0 : 1;
            }
        }
    }

    private bool Hangs(Uri seed) => _hanging is { } hanging && hanging.Seed == seed && Environment.TickCount64 < hanging.Until && _seeds.Count > 1;

    /// <summary>
    /// Whether the refusal is based on the shared store rather than on one seed node's files or clock. Every seed node would
    /// give such a refusal.
    /// </summary>
    private static bool IsOfTheRun(string reason) =>
        reason is Reasons.Superseded or Reasons.RunEnded or Reasons.UnknownRun or Reasons.SiteNumberTaken;

    private TimeSpan Wait()
    {
        if (_dials == 0)
        {
            return TimeSpan.Zero;
        }

        // The delay doubles after each full pass through the list, so every seed node is tried once at each delay.
        int rounds = Math.Min((_dials - 1) / _seeds.Count, 16);
        TimeSpan wait = FirstWait * (1 << rounds);
        wait = (wait < WaitMax ? wait : WaitMax) * Patience * (0.5 + jitter());
        return wait > _asked ? wait : _asked;
    }
}
