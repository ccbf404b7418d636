namespace FedActors.Core.Selection;

/// <summary>
/// Estimates each site's task duration. A site that has completed a task is expected to take as long as it did last time. For a
/// new site, the estimate uses the median speed of the known sites and the new site's example count, core count and transfer
/// time. A false core count affects only the site that reported it, and only until that site is first selected.
/// </summary>
internal sealed class ExpectedTimes
{
    // The minimum fraction of a task's time that is attributed to training, regardless of the link speed that the site reports.
    private const double TrainingShareMin = 0.1;

    private readonly CohortDraw _draw;
    private readonly double _pace;

    public ExpectedTimes(CohortDraw draw)
    {
        _draw = draw;
        double[] paces = [.. draw.Known.Centres.Where(centre => centre.Value is { Seconds: not null, Counted: > 0 }).Select(centre => PaceOf(centre.Key, centre.Value)).Order()];
        _pace = paces.Length == 0 ? 0 : paces[paces.Length / 2];
    }

    /// <summary>
    /// Returns the site's expected task duration in seconds; 0 if there is no data on which to base an estimate.
    /// </summary>
    public double Of(int client)
    {
        if (_draw.Known.Of(client).Seconds is { } last)
        {
            return last;
        }

        Capabilities? machine = _draw.CapabilitiesOf(new ClientId(client));
        return _draw.LinkSecondsOf(machine) + (_pace * _draw.ExamplesOf(new ClientId(client)) / (machine?.Cores ?? 1));
    }

    /// <summary>Returns the site's training time per example, in core-seconds.</summary>
    private double PaceOf(int client, Participation centre)
    {
        Capabilities? machine = _draw.CapabilitiesOf(new ClientId(client));
        double seconds = centre.Seconds!.Value, training = Math.Max(seconds - _draw.LinkSecondsOf(machine), TrainingShareMin * seconds);
        return training * (machine?.Cores ?? 1) / Math.Max(1, centre.Examples);
    }
}
