using System.Numerics;

namespace FedActors.Core.Queries;

/// <summary>
/// Chooses the share of a query's work that lets a slow site keep pace. Queries differ in size, so each site is compared with
/// the median site of the same sum. A share changes only after several sums agree, because each change costs work.
/// </summary>
internal sealed class WorkShares
{
    // A sample makes the sums inexact, so a site may take this many times as long as the median site.
    private const double LagMax = 3;

    private const int SumsMin = 3;

    private readonly Dictionary<ClientId, (int Stride, Queue<double> Lags)> _sites = [];

    /// <summary>Returns the stride that the site should have, or null if it has not been measured.</summary>
    public int? FindStride(ClientId client)
    {
        if (!_sites.TryGetValue(client, out (int Stride, Queue<double> Lags) site))
        {
            return null;
        }

        if (site.Lags.Count < SumsMin)
        {
            return site.Stride;
        }

        if (site.Lags.Min() is > 1 and var lag)
        {
            return (int)BitOperations.RoundUpToPowerOf2((uint)Math.Min(Math.Ceiling(site.Stride * lag), Attendee.StrideMax));
        }

        // Twice the work must still leave a margin, or the share would swing.
        return site.Lags.Max() < 0.4 ? Math.Max(1, site.Stride / 2) : site.Stride;
    }

    /// <param name="paceMin">The duration below which no task is shortened.</param>
    public void Learn(RoundPlan plan, SlotTime[] times, TimeSpan paceMin)
    {
        TimeSpan median = times.Select(time => time.Taken).Order().ElementAt((times.Length - 1) / 2);
        double pace = Math.Max(LagMax * median.TotalSeconds, paceMin.TotalSeconds);
        foreach (SlotTime time in times)
        {
            CohortSeat seat = plan.Attendance!.Cohort[time.Slot];
            if (_sites.GetValueOrDefault(seat.Client).Stride != seat.Stride)
            {
                _sites[seat.Client] = (seat.Stride, []);
            }

            if (seat.Stride > 1 && !plan.Query!.IsSampled)
            {
                continue;
            }

            Queue<double> lags = _sites[seat.Client].Lags;
            lags.Enqueue(time.Taken.TotalSeconds / pace);
            if (lags.Count > SumsMin)
            {
                lags.Dequeue();
            }
        }
    }
}
