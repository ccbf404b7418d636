namespace FedActors.Seed.Membership;

/// <summary>
/// Collects the sites' decisions on one run, which their nodes repeat while they do not take part. Thread-safe.
/// </summary>
/// <param name="excluded">The sites that an earlier leader knew not to take part.</param>
internal sealed class SiteDecisions(TimeProvider time, IEnumerable<string>? excluded = null, IEnumerable<string>? accepted = null)
{
    // A reason can list the settings that the run needs.
    private const int ReasonLengthMax = 1000;

    // The leader stores each change of a decision, so one site must not change faster than the store writes.
    private const int ChangesPerSecond = 2, ChangesAtOnce = 50;

    // Nodes resend their decision twice a second. An older decision is from a node that is gone, and is not shown.
    private static readonly TimeSpan GoneAfter = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, (SiteVerdict Verdict, long At)> _said = new(StringComparer.Ordinal);
    private readonly HashSet<string> _excluded = [.. excluded ?? []], _accepted = [.. accepted ?? []], _otherCode = [];
    private readonly ConcurrentDictionary<string, TokenBucket> _changes = new(StringComparer.Ordinal);
    private volatile IReadOnlyList<string> _only = [];

    /// <summary>Called with each decision that differs from the site's last one. The handler must not block.</summary>
    public Action<SiteVerdict>? Changed { get; init; }

    /// <summary>The run's project. If it is binding, a site must belong to it, and accept the run to get the schema.</summary>
    public Subject Subject { get; init; } = new();

    public IReadOnlyList<string> Accepted => _gate.Read(_accepted.ToArray);

    /// <summary>The sites that have declined because their code is not the run's, and have not accepted since.</summary>
    public IReadOnlyList<string> WithOtherCode => _gate.Read(_otherCode.ToArray);

    /// <summary>Called when all sites must decide again.</summary>
    public Action? Cleared { get; init; }

    /// <summary>The sites that are waiting for manual approval or have declined the run.</summary>
    public IEnumerable<string> Objecting => ListUndecided().Where(verdict => verdict.Objects).Select(verdict => verdict.Site);

    /// <summary>The sites that waiting would not bring back.</summary>
    public IEnumerable<string> Lost => ListUndecided().Where(verdict => verdict.IsFinal).Select(verdict => verdict.Site);

    /// <summary>Whether the run's project leaves the site out. Such a site counts as declining, whatever it claims.</summary>
    public bool IsOutsider(string site) => Subject.IsBinding && Subject.Project?.HasSite(site) != true;

    public void Hear(SiteVerdict verdict)
    {
        verdict = !IsOutsider(verdict.Site) ? verdict
            : new(verdict.Site, Acceptance.Declined, DeclineCause.NotListed, "it is not in the run's project");
        verdict = verdict with { Text = verdict.Objects ? ShownText.OneLine(verdict.Text ?? "", ReasonLengthMax, '?').Replace('`', '\'') : null };
        lock (_gate)
        {
            // Verdicts are stored, and a seed node of an earlier release could not lead with a cause that it does not know.
            _ = verdict.Cause == DeclineCause.Code ? _otherCode.Add(verdict.Site)
                : verdict.Decision == Acceptance.Accepted && _otherCode.Remove(verdict.Site);
            verdict = verdict.Cause == DeclineCause.Code ? verdict with { Cause = DeclineCause.Misfit } : verdict;

            // A site that is re-reading its data keeps its earlier refusal.
            SiteVerdict? before = _said.GetValueOrDefault(verdict.Site).Verdict;
            verdict = verdict.Decision == Acceptance.Considering && before is { Decision: Acceptance.Declined }
                ? before : verdict;
            _said[verdict.Site] = (verdict, time.GetTimestamp());
            _ = verdict.Objects
                ? _excluded.Add(verdict.Site) : verdict.Decision == Acceptance.Accepted && _excluded.Remove(verdict.Site);
            _ = verdict.Decision == Acceptance.Accepted ? _accepted.Add(verdict.Site)
                : verdict is { Objects: true, Cause: not DeclineCause.Busy } && _accepted.Remove(verdict.Site);
            if (verdict != before)
            {
                _changes.GetOrAdd(verdict.Site, _ => new TokenBucket(ChangesPerSecond, ChangesAtOnce, time)).Charge(1);
                Changed?.Invoke(verdict);
            }
        }
    }

    /// <summary>Takes a site's joining as its acceptance. Nodes without a table do not report that separately.</summary>
    public void Join(string site)
    {
        if (IsOutsider(site) || _gate.Read(() =>
            (_accepted.Add(site) && Subject.HasProject) || _said.ContainsKey(site) || _excluded.Contains(site)))
        {
            Hear(new SiteVerdict(site, Acceptance.Accepted));
        }
    }

    /// <summary>How long a site that keeps changing its decision must wait until it is heard again.</summary>
    public TimeSpan PauseOf(string site) => _changes.GetValueOrDefault(site)?.Take(0) ?? TimeSpan.Zero;

    public bool Excludes(string site) =>
        IsOutsider(site) || _gate.Read(() => _excluded.Contains(site) || (Subject.IsBinding && !_accepted.Contains(site)));

    public bool HasAccepted(string site) => _gate.Read(() => _accepted.Contains(site));

    public void Clear()
    {
        lock (_gate)
        {
            _said.Clear();
            Cleared?.Invoke();
        }
    }

    /// <summary>Limits reporting to the sites that take part in the run. An empty list means all sites.</summary>
    public void Restrict(IReadOnlyList<string> sites) => _only = sites;

    public bool Matters(string site) => _only is [] || _only.Contains(site);

    public string[] With(Acceptance decision) =>
        [.. ListUndecided().Where(verdict => verdict.Decision == decision).Select(verdict => verdict.Site)];

    /// <summary>Returns the decisions of the connected sites that have not accepted the run.</summary>
    public SiteVerdict[] ListUndecided() => _gate.Read<SiteVerdict[]>(() => [.. _said.Values
        .Where(said => said.Verdict.Decision != Acceptance.Accepted && Matters(said.Verdict.Site)
            && time.GetElapsedTime(said.At) < GoneAfter)
        .Select(said => said.Verdict)]);
}
