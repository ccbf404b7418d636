using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace FedActors.Export.OpenTelemetry;

/// <summary>Publishes the metrics of each round as gauges.</summary>
internal static class RunMeter
{
    private static readonly Meter s_meter = new(Telemetry.Name);

    // The gauge that is set for every round. Other gauges are created on first use.
    private static readonly Gauge<double> s_first = s_meter.CreateGauge<double>("fedactors.run.seconds", "s");
    private static readonly Dictionary<string, Gauge<double>> s_gauges = new() { ["seconds"] = s_first };

    /// <summary>Whether the meter has a listener.</summary>
    public static bool IsOn => s_first.Enabled;

    /// <summary>Sets the gauges of a run, or of one of its sites.</summary>
    public static void Record(News.Measured news)
    {
        var tags = new TagList { { "run", news.Run.Options.Name } };
        if (news.Site is { } site)
        {
            tags.Add("site", site);
        }

        lock (s_gauges)
        {
            foreach (Figure figure in news.Figures)
            {
                if (!s_gauges.TryGetValue(figure.Name, out Gauge<double>? gauge))
                {
                    gauge = s_gauges[figure.Name] = s_meter.CreateGauge<double>($"fedactors.run.{figure.Name}");
                }

                gauge.Record(figure.Value, tags);
            }
        }
    }
}
