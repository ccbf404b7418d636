using System.Text.RegularExpressions;
using FedActors.Network.Admin;
using FedActors.Network.Server;

namespace FedActors.Network.Tests.Server;

/// <summary>Checks that the Grafana dashboard uses only metrics that seed nodes export.</summary>
public sealed partial class GrafanaTests
{
    [Fact]
    public void Each_query_of_the_dashboard_names_figures_that_seeds_have()
    {
        SeedStatus status = new EmptyView().Status();
        using var metrics = new NetworkMetrics();
        string[] served =
        [
            .. StateFigure.Of(status).Select(figure => $"fedactors_{figure.Name}"),
            .. RunFigure.All.Select(figure => $"fedactors_{figure.Name}"),
            .. Served().Matches(MetricsPage.Of(status, metrics)).Select(match => match.Groups[1].Value),
        ];
        string[] asked = [.. Asked().Matches(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Grafana", "fedactors.json"))).Select(match => match.Value).Distinct()];
        Assert.NotEmpty(asked);
        Assert.Empty(asked.Except(served));
    }

    [GeneratedRegex("# TYPE ([a-z_]+) ")]
    private static partial Regex Served();

    [GeneratedRegex("fedactors_[a-z_]+")]
    private static partial Regex Asked();
}
