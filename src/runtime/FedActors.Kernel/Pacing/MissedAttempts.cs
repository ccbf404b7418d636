namespace FedActors.Core.Pacing;

/// <summary>Counts the attempts that a site has missed by their cause, and moves them if later evidence changes it.</summary>
internal sealed class MissedAttempts(SiteEstimate estimate)
{
    // The open incident, and the attempts that are counted under its cause.
    private Incident? _open;
    private double _attempts;
    private int _onLink;

    /// <summary>Counts an attempt that ended while the site had a task.</summary>
    public void AddOverdue(bool wasTransferring)
    {
        if (_open is null)
        {
            estimate.Late++;
            estimate.LateOnLink += wasTransferring ? 1 : 0;
            return;
        }

        AddToOpen(_open, attempts: 1, onLink: wasTransferring ? 1 : 0);
    }

    /// <param name="attempts">The chance that the attempt would have selected the site.</param>
    public void AddAbsence(double attempts)
    {
        if (_open is null)
        {
            estimate.Absent += attempts;
            return;
        }

        AddToOpen(_open, attempts, onLink: 0);
    }

    public void Follow(Incident incident)
    {
        if (_open is not null)
        {
            Count(_open, -_attempts, -_onLink);
            Count(incident, _attempts, _onLink);
        }

        _open = incident.IsOpen ? incident : null;
        if (_open is null)
        {
            (_attempts, _onLink) = (0, 0);
        }
    }

    private void AddToOpen(Incident open, double attempts, int onLink)
    {
        (_attempts, _onLink) = (_attempts + attempts, _onLink + onLink);
        Count(open, attempts, onLink);
    }

    private void Count(Incident incident, double attempts, int onLink)
    {
        if (incident.Kind == IncidentKind.Straggler)
        {
            estimate.Late += (int)Math.Round(attempts);
            estimate.LateOnLink += onLink;
            return;
        }

        estimate.Absent += attempts;
        estimate.Unreachable += incident.IsUnreachable ? attempts : 0;
    }
}
