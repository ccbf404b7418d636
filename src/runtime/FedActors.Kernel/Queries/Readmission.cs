namespace FedActors.Core.Queries;

/// <summary>
/// Decides when a site that has left a computation's cohort may enter it again. The wait doubles with each stay that was too
/// short to be useful, so a site that keeps leaving and returning costs less and less, and cannot put off an expiry for ever.
/// </summary>
internal sealed class Readmission
{
    /// <summary>The number of sums that makes up for a change.</summary>
    public const int StayMin = 4;

    // Timers cannot exceed 49 days.
    private static readonly TimeSpan BarMax = TimeSpan.FromDays(40);

    private readonly Dictionary<ClientId, Standing> _sites = [];

    /// <summary>Returns until when the site is kept out, or null if it may enter.</summary>
    public Instant? FindBar(ClientId site, Instant now) =>
        _sites.GetValueOrDefault(site)?.BarredUntil is { } until && now < until ? until : null;

    public SlotOutcome FindCause(ClientId site) => _sites[site].Cause;

    public bool HasEnteredLate(ClientId site) => Track(site).HasEnteredLate;

    public void NoteEntries(IEnumerable<ClientId> sites)
    {
        foreach (Standing site in sites.Select(Track))
        {
            site.HasEnteredLate = true;
        }
    }

    public void NoteSum(IEnumerable<ClientId> cohort)
    {
        foreach (Standing site in cohort.Select(Track))
        {
            site.Sums++;
        }
    }

    /// <summary>Keeps a site out. A site that is kept out already keeps its cause and its time.</summary>
    public void Exclude(ClientId client, SlotOutcome cause, Instant now, TimeSpan firstWait)
    {
        if (FindBar(client, now) is not null)
        {
            return;
        }

        Standing site = Track(client);
        site.ShortStays = site.Sums < StayMin ? site.ShortStays + 1 : 0;
        double seconds = Math.Min(Math.ScaleB(firstWait.TotalSeconds, site.ShortStays), BarMax.TotalSeconds);
        (site.Sums, site.Cause, site.BarredUntil) = (0, cause, now + TimeSpan.FromSeconds(seconds));
    }

    private Standing Track(ClientId site) => _sites.TryGetValue(site, out Standing? known) ? known : _sites[site] = new();

    private sealed class Standing
    {
        public int Sums { get; set; }

        public int ShortStays { get; set; }

        public bool HasEnteredLate { get; set; }

        public SlotOutcome Cause { get; set; }

        public Instant? BarredUntil { get; set; }
    }
}
