using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Harness;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Measures the time that the nodes' exit and site log add to a round. Short intervals with and without them alternate, so that
/// changing load affects both equally.
/// </summary>
internal static class ExitCost
{
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(100), RoundMax = TimeSpan.FromMinutes(1);

    public static void Measure(BenchReport report, LoadFleet fleet, string receipts)
    {
        double[] percent = new double[report.IsQuick ? 20 : 200];
        for (int pair = 0; pair < percent.Length; pair++)
        {
            bool exitFirst = pair % 2 == 0;
            (double first, double second) = (RoundSeconds(fleet, exitFirst), RoundSeconds(fleet, !exitFirst));
            percent[pair] = 100 * ((exitFirst ? first / second : second / first) - 1);
        }

        fleet.UsesExit = true;
        Array.Sort(percent);

        // The ranks that bound a 95 % confidence interval for the median.
        int middle = percent.Length / 2, spread = (int)Math.Sqrt(percent.Length);
        report.Ours($"time that the exit and the site log add to a round, receipts {receipts}", percent[middle], "%", atMost: 3, note: string.Create(
            CultureInfo.InvariantCulture, $"median of {percent.Length} pairs, 95 % interval {percent[middle - spread]:0.0} to {percent[middle + spread]:0.0}"));
    }

    private static double RoundSeconds(LoadFleet fleet, bool usesExit)
    {
        fleet.UsesExit = usesExit;
        fleet.AwaitPast(fleet.Rounds.Latest + 1, RoundMax);
        int first = fleet.Rounds.Latest - 1;
        Thread.Sleep(Slice);
        fleet.AwaitPast(fleet.Rounds.Latest, RoundMax);
        int last = fleet.Rounds.Latest - 1;
        return Stopwatch.GetElapsedTime(fleet.Rounds.EndOf(first), fleet.Rounds.EndOf(last)).TotalSeconds / (last - first);
    }
}
